using Drcm.Node.Host.Network;
using Drcm.Node.Resources.Announcements;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;

namespace Drcm.Node.Resources.Checks;

/// <summary>Finds what is wrong between this node and the others: closed ports, a wrong MTU, clocks and files that
/// differ, and machines that have this node's address.</summary>
/// <param name="look">Asks the node loop.</param>
internal sealed class PeerReadiness(NodeId self, PeerVisits visits, Func<Task<NodeSnapshot>> look)
{
    /// <summary>Most nodes that one node visits, so that the work at rest does not grow with the cluster.</summary>
    private const int PeersMax = 12;

    /// <summary>No takeover waits for these questions, so slow machines get more time to answer.</summary>
    private readonly NeighbourProbe _neighbours = new() { Interval = TimeSpan.FromMilliseconds(50) };

    /// <summary>Every node visits the voters. In a large cluster, they do that one after the other, two seconds apart:
    /// a start or a new cm.cfg reaches all of them at the same moment.</summary>
    public static TimeSpan TurnOf(NodeId node, ClusterDefinition definition) =>
        definition.Nodes.Length <= PeersMax
            ? TimeSpan.Zero
            : TimeSpan.FromSeconds(2 * definition.Nodes.TakeWhile(n => n.Id != node).Count());

    public async Task<ImmutableArray<UnfitReport>> CheckAsync(CancellationToken cancellationToken)
    {
        var before = await look().WaitAsync(cancellationToken);
        // Older releases do not answer these questions.
        if (before.State is not { Level: >= FeatureLevel.Third, Definition: { } definition })
            return [];
        if (definition.Nodes.FirstOrDefault(n => n.Id == self) is not { } here)
            return [];
        var homes = here.Backups.Select(b => b.Home).ToHashSet();
        var visited = await Task.WhenAll(
            definition
                .Nodes.Where(n => n.Id != self && IsAlive(before, n.Id))
                .OrderBy(n =>
                    n.IsVoter ? 0
                    : homes.Contains(n.Id) ? 1
                    : 2
                )
                .Take(PeersMax)
                .Select(n => visits.VisitAsync(n.Id, definition, cancellationToken))
        );
        var after = await look().WaitAsync(cancellationToken);
        // A node that has died or restarted meanwhile has no closed port.
        var peers = visited
            .Where(p => IsAlive(after, p.Node) && RunOf(after, p.Node) == RunOf(before, p.Node))
            .Select(p => p with { IsOfOtherRelease = IsOfOtherRelease(after, p.Node) })
            .ToArray();
        return
        [
            .. PeerSight.OfClock(peers),
            .. await TakenAddressesAsync(definition, here, cancellationToken),
            .. peers.SelectMany(p => p.Faults).DistinctBy(f => f.What),
            .. PeerSight.OfFiles(self, visits.OwnFiles(definition), peers),
        ];
    }

    /// <summary>A closed port may be the reason why the log has the node as down, so its messages count as
    /// well.</summary>
    private static bool IsAlive(NodeSnapshot seen, NodeId node) =>
        seen.Heard.GetValueOrDefault(node)?.Ago < seen.State.Definition!.Timing.DeadAfter
        || (seen.LeaseRemaining > TimeSpan.Zero && seen.State.Nodes.GetValueOrDefault(node)?.Status == NodeStatus.Up);

    private static bool IsOfOtherRelease(NodeSnapshot seen, NodeId node) =>
        seen.Heard.TryGetValue(node, out var heard) && heard.Report.Release != ProductVersion.Short;

    private static Incarnation? RunOf(NodeSnapshot seen, NodeId node) =>
        seen.State.Nodes.GetValueOrDefault(node)?.Incarnation;

    private async Task<List<UnfitReport>> TakenAddressesAsync(
        ClusterDefinition definition,
        NodeDefinition here,
        CancellationToken cancellationToken
    )
    {
        var found = new List<UnfitReport>();
        var own = here.KeepAliveAddresses.Select(IPAddress.Parse).Where(a => !IPAddress.IsLoopback(a)).ToArray();
        if (own.Length == 0)
            return found;
        foreach (
            var (device, address, _) in BestEffort.Read(NetlinkAddresses.List, []).Where(a => own.Contains(a.Address))
        )
        {
            if (await _neighbours.AskAsync(device, address, cancellationToken) is not { } mac)
                continue;
            // In some networks, a router answers for every address.
            var other = definition
                .Nodes.Where(n => n.Id != self)
                .SelectMany(n => n.KeepAliveAddresses)
                .Select(IPAddress.Parse)
                .Where(a => a.AddressFamily == address.AddressFamily)
                .Take(PeersMax)
                .Select(a => _neighbours.AskAsync(device, a, cancellationToken));
            if ((await Task.WhenAll(other)).Any(answer => answer is not null && mac.SequenceEqual(answer)))
                continue;
            found.Add(
                new UnfitReport(
                    new HostFault(HostFaultKind.Address, address.ToString()).ToString(),
                    $"{NeighbourProbe.Text(mac)} answers for it on {device}"
                )
            );
        }
        return found;
    }
}
