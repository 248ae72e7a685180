namespace Drcm.StateMachine.Configuration.Model;

/// <summary>An address with its prefix length, as <c>ip</c> and keepalived write it: <c>10.0.0.50/24</c>.</summary>
internal static class AddressPrefix
{
    /// <summary>The beginning of the netmask column if the row has a prefix length, but no interface.</summary>
    private const string Auto = $"{IpAddressDefinition.Auto}/";

    /// <summary>The row with the prefix length in the column of the netmask; null if its address has none, or if a
    /// netmask follows.</summary>
    public static ImmutableArray<CmToken>? Split(ImmutableArray<CmToken> row)
    {
        if (row is not [var nickname, var both, .. var rest] || both.Text.Split('/') is not [var address, var bits])
            return null;
        if (AddressList.Is(both.Text) || (rest is [var next, ..] && Addresses.IsNetmask(next.Text, address)))
            return null;
        string[] columns = rest.IsEmpty ? [address, Auto + bits, IpAddressDefinition.Auto] : [address, bits];
        return [nickname, .. columns.Select(text => both with { Text = text }), .. rest];
    }

    /// <summary>The prefix length in the netmask column of a row without an interface; otherwise null.</summary>
    public static string? In(string netmask) =>
        netmask.StartsWith(Auto, StringComparison.Ordinal) ? netmask[Auto.Length..] : null;

    /// <summary>The error for a text in the address column that is no address.</summary>
    public static (string What, string Remedy) NoAddress(string text) =>
        (
            $"{Diagnostic.Shown(text)} is not an IP address",
            text.Contains('/')
                ? "remove the prefix length if the row has a netmask, or several addresses"
                : "write a literal IPv4 or IPv6 address"
        );
}
