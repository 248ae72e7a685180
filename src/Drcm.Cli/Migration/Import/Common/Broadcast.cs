namespace Drcm.Cli.Migration.Import.Common;

/// <summary>The broadcast address that belongs to a floating address.</summary>
internal static class Broadcast
{
    /// <summary>True if it is the last address of the network, which drcm uses as well.</summary>
    /// <param name="netmask">As a prefix length.</param>
    public static bool IsUsual(string broadcast, string address, string netmask)
    {
        if (broadcast == "+")
            return true;
        if (!int.TryParse(netmask, out var prefix) || prefix is < 1 or > 31)
            return false;
        if (!IPAddress.TryParse(address, out var ip) || ip.GetAddressBytes() is not { Length: 4 } bytes)
            return false;
        var hosts = uint.MaxValue >> prefix;
        for (var i = 0; i < bytes.Length; i++)
            bytes[i] |= (byte)(hosts >> (8 * (3 - i)));
        return broadcast == new IPAddress(bytes).ToString();
    }
}
