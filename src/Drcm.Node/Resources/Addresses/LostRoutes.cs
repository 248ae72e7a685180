using Drcm.Node.Host.Network;

namespace Drcm.Node.Resources.Addresses;

/// <summary>Routes that the kernel has removed together with a floating address: those that send from it, and all
/// routes of an interface without another address. They are restored when the address returns. Until then, a route
/// without the source address replaces each one that works with the other addresses. <see cref="RouteKeeper"/>
/// has usually added it already. Not thread-safe.</summary>
internal sealed class LostRoutes
{
    /// <summary>Further routes are not remembered. An ordinary host has a handful of routes.</summary>
    private const int CountMax = 1000;

    /// <summary>The removed routes, each with whether a substitute is in its place.</summary>
    private readonly Dictionary<HostRoute, bool> _lost = [];

    /// <summary>Call before addresses are removed.</summary>
    /// <returns>The routes of the host; empty if they cannot be read.</returns>
    public static HashSet<HostRoute> Present()
    {
        try
        {
            return HostRoute.List();
        }
        catch (IOException)
        {
            // The host is a router with very many routes, or the kernel does not answer. The addresses are more
            // important.
            return [];
        }
    }

    /// <summary>Call after addresses were removed or added.</summary>
    /// <param name="before">The routes before a removal; empty if nothing was removed.</param>
    /// <returns>Routes that are gone now and have no substitute.</returns>
    /// <exception cref="IOException">The kernel did not answer.</exception>
    public List<HostRoute> Restore(HashSet<HostRoute> before)
    {
        var gone = new List<HostRoute>();
        if (before.Count == 0 && _lost.Count == 0)
            return gone;
        var now = Present();
        foreach (var route in before.Where(r => !now.Contains(r) && _lost.Count < CountMax))
        {
            if (_lost.TryAdd(route, false))
                gone.Add(route);
        }
        if (_lost.Count == 0)
            return gone;
        using var socket = NetlinkSocket.Open();
        foreach (var (route, hasSubstitute) in _lost)
            Restore(socket, route, hasSubstitute && now.Contains(route.WithoutSource), now);
        gone.RemoveAll(r => !_lost.TryGetValue(r, out var hasSubstitute) || hasSubstitute);
        return gone;
    }

    private void Restore(NetlinkSocket socket, HostRoute route, bool isReplacing, HashSet<HostRoute> now)
    {
        var result = route.Add(socket, isReplacing);
        // The route is restored, or another route to the same destination exists, or the interface is gone.
        if (result.IsDone || result.WasThere || result.WasGone)
            _lost.Remove(route);
        else if (route.Source is not null && !isReplacing)
        {
            var substitute = route.WithoutSource;
            // With IPv6, the kernel leaves the substitute there itself.
            _lost[route] = now.Contains(substitute) || substitute.Add(socket, isReplacing: false).IsDone;
        }
    }
}
