namespace Drcm.StateMachine.Configuration.Model;

/// <summary>A disk that is named by a label or a UUID: <c>UUID=…</c> of mount(8), <c>-U …</c> of mount(8) and of the
/// OCF agent <c>Filesystem</c>, or the link of udev in <c>/dev/disk</c>.</summary>
/// <param name="Name"><c>UUID</c>, <c>LABEL</c>, <c>PARTUUID</c>, <c>PARTLABEL</c> or <c>ID</c>.</param>
/// <param name="Value">Without quotes and escapes.</param>
public sealed record DiskTag(string Name, string Value)
{
    private const string Links = "/dev/disk/by-";

    /// <summary>The names with their options of mount(8); empty: there is no such option.</summary>
    private static readonly ImmutableArray<(string Name, string Short, string Long)> Known =
    [
        ("UUID", "-U", "--uuid"),
        ("LABEL", "-L", "--label"),
        ("PARTUUID", "", ""),
        ("PARTLABEL", "", ""),
        ("ID", "", ""),
    ];

    /// <summary>The link of udev to the disk. udev writes special characters as <c>\x20</c>.</summary>
    public string Path => $"{Links}{Name.ToLowerInvariant()}/{Escaped(Value)}";

    /// <summary>The name for the OCF agent <c>Filesystem</c>, which does not understand <c>UUID=…</c>.</summary>
    internal string ForAgent =>
        Known.First(k => k.Name == Name).Short is { Length: > 0 } option ? $"{option} {Value}" : Path;

    /// <summary>The same for every spelling. Case does not matter in a UUID.</summary>
    internal string Identity =>
        $"{Name}={(Name.EndsWith("UUID", StringComparison.Ordinal) ? Value.ToLowerInvariant() : Value)}";

    public override string ToString() => $"{Name}={Value}";

    /// <summary>Null: the source names no disk in one of these ways.</summary>
    public static DiskTag? Of(string source)
    {
        ArgumentNullException.ThrowIfNull(source);
        if (source.StartsWith(Links, StringComparison.Ordinal))
        {
            var name = source[Links.Length..].Split('/', 2);
            return name.Length == 2 && Known.Any(k => k.Name.Equals(name[0], StringComparison.OrdinalIgnoreCase))
                ? new DiskTag(name[0].ToUpperInvariant(), Unescaped(name[1]))
                : null;
        }
        foreach (var (name, shortOption, longOption) in Known)
        {
            if (source.StartsWith($"{name}=", StringComparison.OrdinalIgnoreCase))
                return Unquoted(name, source[(name.Length + 1)..]);
            if (shortOption.Length == 0)
                continue;
            if (source.StartsWith(shortOption, StringComparison.Ordinal))
                return Unquoted(name, source[shortOption.Length..]);
            if (source.StartsWith(longOption, StringComparison.Ordinal))
                return Unquoted(name, source[longOption.Length..].TrimStart('='));
        }
        return null;
    }

    private static DiskTag Unquoted(string name, string value) => new(name, value.Trim().Trim('"'));

    /// <summary>As blkid_encode_string of libblkid: letters, digits, these signs and everything beyond ASCII stay as
    /// they are.</summary>
    private static string Escaped(string value) =>
        string.Concat(
            value.Select(c =>
                char.IsAsciiLetterOrDigit(c) || c > 127 || "#+-.:=@_".Contains(c) ? $"{c}" : $"\\x{(int)c:x2}"
            )
        );

    private static string Unescaped(string name)
    {
        var parts = name.Split("\\x");
        return parts[0]
            + string.Concat(
                parts
                    .Skip(1)
                    .Select(p =>
                        p.Length >= 2
                        && byte.TryParse(
                            p[..2],
                            NumberStyles.AllowHexSpecifier,
                            CultureInfo.InvariantCulture,
                            out var code
                        )
                            ? $"{(char)code}{p[2..]}"
                            : $"\\x{p}"
                    )
            );
    }
}
