using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Loop;

/// <summary>Hosts that are no nodes of the cluster and still connect, for the status. Thread-safe.</summary>
/// <param name="atStart">This node's cm.cfg at its start.</param>
internal sealed class RemovedHosts(ClusterDefinition atStart, TimeProvider clock)
{
    /// <summary>The oldest is dropped: a host can give any number of names.</summary>
    private const int HostsMax = 64;

    /// <summary>A daemon asks each voter within a few seconds. One that is silent for this long has ended.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(15);

    /// <summary>A host that joins, and a daemon that <c>drcm node remove</c> ends, connect for less time.</summary>
    private static readonly TimeSpan Lasting = TimeSpan.FromSeconds(5);

    private readonly List<(string Node, string Address, long First, long Newest)> _hosts = [];

    /// <summary>A request has arrived under a name that the cluster does not have.</summary>
    public void Note(string node, IPAddress? from)
    {
        var now = clock.GetTimestamp();
        var address = (from is { IsIPv4MappedToIPv6: true } ? from.MapToIPv4() : from)?.ToString() ?? "";
        lock (_hosts)
        {
            var known = _hosts.FindIndex(host => host.Node == node);
            var continues = known >= 0 && clock.GetElapsedTime(_hosts[known].Newest, now) <= SilenceMax;
            var first = continues ? _hosts[known].First : now;
            if (known >= 0 || _hosts.Count == HostsMax)
                _hosts.RemoveAt(Math.Max(known, 0));
            _hosts.Add((node, address, first, now));
        }
    }

    /// <summary>Adds the hosts. One whose key is refused gives no name, so it is known by its address.</summary>
    public ClusterStatus AddTo(ClusterStatus status)
    {
        if (status.Nodes.IsEmpty)
            return status;
        bool IsGone(string? node) => node is not null && !status.Nodes.Any(line => line.Name == node);
        (string Node, string Address, long First, long Newest)[] hosts;
        lock (_hosts)
            hosts = [.. _hosts.Where(host => IsGone(host.Node))];
        string? FormerAt(string address) =>
            status.Nodes.Any(line => line.Address == address)
                ? null
                : hosts.LastOrDefault(host => host.Address == address).Node
                    ?? atStart.Nodes.FirstOrDefault(node => node.KeepAliveAddresses.Contains(address))?.Id.Value;
        var refused = status
            .Refused.Select(line => (line.Address, Node: FormerAt(line.Address)))
            .Where(line => IsGone(line.Node))
            .Select(line => new RemovedLine(line.Node!, line.Address, HasKey: false));
        var asking = hosts
            .Where(host => clock.GetElapsedTime(host.Newest) <= SilenceMax)
            .Where(host => clock.GetElapsedTime(host.First, host.Newest) >= Lasting)
            .Select(host => new RemovedLine(host.Node, host.Address, HasKey: true));
        return status with
        {
            // That a removed host is refused is no fault of the cluster.
            Refused = [.. status.Refused.Select(line => IsGone(line.Node) ? line with { Node = null } : line)],
            RemovedHosts =
            [
                .. refused.Concat(asking).DistinctBy(line => line.Node).OrderBy(l => l.Node, StringComparer.Ordinal),
            ],
        };
    }
}
