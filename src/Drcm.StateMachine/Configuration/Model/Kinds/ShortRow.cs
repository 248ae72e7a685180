namespace Drcm.StateMachine.Configuration.Model;

/// <summary>The values that the row of a resource may leave out at its end.</summary>
public static class ShortRow
{
    /// <summary>For cm.cfg(5), the template and the configuration page.</summary>
    public const string Remark =
        $"You can omit resource_script to use the standard script in {Scripts}: ipv4addr.sh, ipv6addr.sh, "
        + "service.sh, crontab.sh, or nfs.sh for SERVER:/DIRECTORY. For an address, you can also omit netmask and "
        + "interface. Each node then takes them from its own address in that network. You can write an address and "
        + "its netmask as 10.0.0.50/24.";

    private const string Scripts = "/etc/drcm/resources";

    /// <summary>The row with all its values; null if it leaves out nothing, or something that has no default.</summary>
    /// <param name="values">The nickname first.</param>
    public static ImmutableArray<string>? Completed(KindLayout kind, ImmutableArray<string> values)
    {
        // A row that ends with its script has lost another value.
        if (values is [_, .., var last] && IsScript(last))
            return null;
        return (kind.Kind, values) switch
        {
            (ResourceKind.Ip, [_, var address]) =>
            [
                .. values,
                IpAddressDefinition.Auto,
                IpAddressDefinition.Auto,
                ScriptOf(address),
            ],
            (ResourceKind.Ip, [_, var address, _, var device]) when !device.Contains('/') => values.Add(
                ScriptOf(address)
            ),
            (ResourceKind.Service, [_, [not '/', ..]]) => values.Add($"{Scripts}/service.sh"),
            (ResourceKind.Cron, [_, _, _]) => values.Add($"{Scripts}/crontab.sh"),
            (ResourceKind.Filesystem, [_, [not '/', ..] source, _])
                when source.Contains(":/", StringComparison.Ordinal) => values.Add($"{Scripts}/nfs.sh"),
            _ => null,
        };
    }

    /// <summary>The inverse of <see cref="Completed"/>, for a row with netmask and interface.</summary>
    public static ImmutableArray<string> Shortened(KindLayout kind, ImmutableArray<string> values) =>
        Completed(kind, values[..^1]) is { } whole && whole.SequenceEqual(values) ? values[..^1] : values;

    internal static string ScriptOf(string address) => $"{Scripts}/ipv{(address.Contains(':') ? 6 : 4)}addr.sh";

    private static bool IsScript(string value) =>
        ScriptWords.First(value).EndsWith(".sh", StringComparison.Ordinal)
        || value.StartsWith("ocf:", StringComparison.Ordinal);
}
