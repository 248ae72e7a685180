namespace Drcm.StateMachine.Configuration.Model;

/// <summary>The address column of a row with one address for each network: <c>'10.1.0.50|10.2.0.50'</c>.</summary>
internal static class AddressList
{
    public const char Separator = '|';

    /// <summary>Most addresses of a row. Each of them takes a place in the gate and in the guard's table.</summary>
    private const int CountMax = 8;

    public static bool Is(string column) => column.Contains(Separator);

    /// <summary>A list without its quotes and blanks. A single address stays as it is.</summary>
    public static string Bare(string column) => Is(column) ? string.Join(Separator, Split(column)) : column;

    /// <summary>The addresses of a bare list for a sentence.</summary>
    public static string InWords(string list) => string.Join(" or ", list.Split(Separator));

    /// <summary>What is wrong with a row that has a list; null if nothing is.</summary>
    public static (string What, string Remedy)? Fault(string column, string netmask, string device, string script)
    {
        var written = Split(column);
        if (written.Length > CountMax)
            return ($"the row has {written.Length} addresses", $"list at most {CountMax}");
        List<string> seen = [];
        foreach (var text in written)
        {
            if (text.Length == 0)
                return ("an address is missing beside a |", "write it, or remove the |");
            if (!Addresses.TryNormalize(text, out var address))
                return AddressPrefix.NoAddress(text);
            if (seen.Contains(address))
                return ($"the row has {address} twice", "write one address for each network");
            if (Addresses.IsLinkLocal(address))
                return ($"{address} is link-local, so every interface is in its network", "give it a row of its own");
            if (UnusableAddress.Fault(address, address.Contains(':') ? "128" : "32") is { } fault)
                return fault;
            seen.Add(address);
        }
        if (seen.Exists(address => address.Contains(':') != seen[0].Contains(':')))
            return ("the row mixes IPv4 and IPv6, but a node takes only one address", "write a row for each of them");
        if (netmask == IpAddressDefinition.Auto && device == netmask && script == ShortRow.ScriptOf(column))
            return null;
        return (
            "a row with several addresses cannot have a netmask, an interface or a script",
            "leave them out; each node takes netmask and interface from its own address"
        );
    }

    private static string[] Split(string column) => column.Trim('\'').Split(Separator, StringSplitOptions.TrimEntries);
}
