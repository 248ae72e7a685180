namespace Drcm.StateMachine.Configuration.Model;

/// <summary>An address of a host, as the network that it is in.</summary>
/// <param name="Interface">Without an alias.</param>
public readonly record struct HostNetwork(string Interface, IPAddress Own, int PrefixLength)
{
    /// <summary>This interface has no neighbours.</summary>
    public const string Loopback = "lo";

    /// <summary>The network for a floating address whose row has no netmask and no interface: the smallest one that
    /// contains it. Null if there is none.</summary>
    public static HostNetwork? For(IPAddress floating, IEnumerable<HostNetwork> networks)
    {
        HostNetwork? best = null;
        foreach (var network in networks)
        {
            // The floating address itself may be left from an earlier row.
            if (network.Own.Equals(floating) || network.Interface == Loopback)
                continue;
            if (network.PrefixLength > (best?.PrefixLength ?? 0) && network.Contains(floating))
                best = network;
        }
        return best;
    }

    private bool Contains(IPAddress address) =>
        Own.AddressFamily == address.AddressFamily && new IPNetwork(Own, PrefixLength).Contains(address);
}
