using Drcm.StateMachine.Nodes;

namespace Drcm.StateMachine.Views.Status.Building;

/// <summary>Whether a node is part of a majority, as that node sees it.</summary>
public static class Quorum
{
    public static ImmutableSortedSet<NodeId> VotersOf(NodeSnapshot seen, ClusterDefinition definition) =>
        seen.State.Voters.IsEmpty ? Topology.Of(definition).WantedVoters : seen.State.Voters;

    /// <summary>How many voters are reachable, including this node.</summary>
    public static int ConnectedOf(
        NodeId self,
        NodeSnapshot seen,
        ClusterDefinition definition,
        ImmutableSortedSet<NodeId> voters
    ) => voters.Count(v => v == self || seen.Heard.GetValueOrDefault(v)?.Ago < definition.Timing.DeadAfter);

    public static bool Exists(NodeId self, NodeSnapshot seen, ClusterDefinition definition, string? leader)
    {
        var voters = VotersOf(seen, definition);
        var connected = ConnectedOf(self, seen, definition, voters);
        // In a large cluster, learners receive only answers from voters. A lease needs answers from a majority.
        return leader is not null && (connected * 2 > voters.Count || seen.LeaseRemaining > TimeSpan.Zero);
    }
}
