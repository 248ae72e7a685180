namespace Drcm.StateMachine.Configuration.Model;

/// <summary>Finds addresses that have the right form, but that no host can offer to others.</summary>
internal static class UnusableAddress
{
    /// <summary>From this prefix length on, a network has no address of its own and no broadcast address.</summary>
    private const int PointToPointBits = 31;

    /// <summary>Why no single host can have an address; null if one can.</summary>
    public static string? Reason(string address)
    {
        if (!Addresses.TryNormalize(address, out var normal))
            return null;
        var parsed = IPAddress.Parse(normal);
        return parsed.Equals(IPAddress.Any) || parsed.Equals(IPAddress.IPv6Any) ? "means every address of a host"
            : parsed.Equals(IPAddress.Broadcast) ? "is the broadcast address of every network"
            : parsed.IsIPv6Multicast || parsed.GetAddressBytes() is [>= 224 and <= 239, _, _, _]
                ? "is a multicast address"
            : null;
    }

    /// <summary>What is wrong with a floating address that has the right form; null if nothing is.</summary>
    public static (string What, string Remedy)? Fault(string address, string netmask)
    {
        var prefix = int.Parse(Addresses.PrefixLength(netmask), System.Globalization.CultureInfo.InvariantCulture);
        if (prefix == 0)
            return (
                $"the netmask {Diagnostic.Shown(netmask)} makes every address a neighbour",
                "write that of the network, such as 24"
            );
        return (Reason(address) ?? ReasonIn(address, prefix)) is { } reason
            ? ($"{address} {reason}", "write the address that clients connect to")
            : null;
    }

    private static string? ReasonIn(string address, int prefix)
    {
        var parsed = IPAddress.Parse(address);
        if (IPAddress.IsLoopback(parsed))
            return "is reachable on its own host alone";
        if (parsed.GetAddressBytes() is not [var a, var b, var c, var d] || prefix >= PointToPointBits)
            return null;
        var hosts = uint.MaxValue >> prefix;
        var host = ((uint)a << 24 | (uint)b << 16 | (uint)c << 8 | d) & hosts;
        return host == 0 ? $"is the network itself, with the netmask {prefix}"
            : host == hosts ? $"is the broadcast address of its network, with the netmask {prefix}"
            : null;
    }
}
