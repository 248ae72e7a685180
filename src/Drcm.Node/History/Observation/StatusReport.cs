using System.Text.Json;
using Drcm.Consensus;
using Drcm.Node.Host.Network;
using Drcm.Node.Peers.Datagrams;
using Drcm.Node.Spool.Identity;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Building;

namespace Drcm.Node.History.Observation;

/// <summary>A node's view of the cluster as the control protocol shows it.</summary>
internal static class StatusReport
{
    /// <param name="doAgentsEndHosts">False: the fence agent of the other node is known to be missing, or to leave its
    /// host running.</param>
    public static ClusterStatus Of(
        NodeIdentity identity,
        NodeSnapshot seen,
        Leadership leadership,
        long leaderChanges,
        ImmutableArray<CounterLine> counters,
        bool doAgentsEndHosts = true
    )
    {
        var definition = seen.State.Definition ?? identity.Definition;
        var asksGateway = Arbitrators.AreGateways(definition);
        var daemon = new DaemonFacts(identity.Id, definition, TimeProvider.System.GetUtcNow(), leadership.Leader)
        {
            Version = ProductVersion.Text,
            ShortVersion = ProductVersion.Short,
            LogTiming = (seen.State.Level >= FeatureLevel.Fifth ? definition : identity.Places).Timing,
            Term = leadership.Term,
            LeaderChanges = leaderChanges,
            SpoolDir = identity.Local.SpoolDir,
            DoAgentsEndHosts = doAgentsEndHosts,
            LacksRouter = asksGateway && DefaultGateways.Read().IsEmpty,
        };
        return StatusBuilder.Of(daemon, seen) with { Counters = counters };
    }

    public static RefusedLine Refused(NodeIdentity identity, IPAddress address, string reason, TimeSpan ago)
    {
        var plain = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
        var node = identity.Definition.Nodes.FirstOrDefault(n =>
            n.KeepAliveAddresses.Any(a => IPAddress.Parse(a).Equals(plain))
        );
        return new RefusedLine(plain.ToString(), node?.Id.Value, reason, Math.Round(ago.TotalMilliseconds, 1));
    }

    /// <summary>The value of an enum as the control protocol, HTTP and metrics write it: <c>in_force</c>.</summary>
    public static string Word<T>(T value)
        where T : struct, Enum => JsonNamingPolicy.SnakeCaseLower.ConvertName(value.ToString());

    public static ImmutableSortedSet<NodeId> VotersOf(NodeSnapshot seen, ClusterDefinition definition) =>
        Quorum.VotersOf(seen, definition);

    /// <summary>How many voters are reachable, including this node.</summary>
    public static int ConnectedOf(
        NodeIdentity identity,
        NodeSnapshot seen,
        ClusterDefinition definition,
        ImmutableSortedSet<NodeId> voters
    ) => Quorum.ConnectedOf(identity.Id, seen, definition, voters);

    public static bool HasQuorum(
        NodeIdentity identity,
        NodeSnapshot seen,
        ClusterDefinition definition,
        Leadership leadership
    ) => Quorum.Exists(identity.Id, seen, definition, leadership.Leader);

    /// <summary>The network paths to a node. Empty if there is only one, because the node's line shows the
    /// same.</summary>
    public static ImmutableArray<PathLine> Paths(UdpLink udp, NodeId node, double deadAfterMs) =>
        udp.EndPointsOf(node).Count < 2
            ? []
            :
            [
                .. udp.PathsTo(node)
                    .Select(p => new PathLine(
                        p.Path.Own.ToString(),
                        p.Path.Other.ToString(),
                        p.HeardAgo is { } ago ? Math.Round(ago.TotalMilliseconds, 1) : null,
                        p.HeardAgo?.TotalMilliseconds <= deadAfterMs
                    )
                    {
                        IsLost = udp.Paths.SilenceOf(p.Path) >= PathLine.LostAfter,
                    }),
            ];
}
