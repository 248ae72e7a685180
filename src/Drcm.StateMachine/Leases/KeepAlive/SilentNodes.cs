using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>Finds the nodes whose messages this node misses. Only the status uses that; no decision does.</summary>
internal static class SilentNodes
{
    /// <summary>The nodes that are up in the log and silent for longer than D, each with its silence.</summary>
    public static ImmutableSortedDictionary<NodeId, TimeSpan> Of(LeaseView view, TimeSpan now)
    {
        var self = view.Node.Self;
        // Inactive nodes, and learners of a large cluster, get no keep-alives. Only the voters answer them.
        var hearsAll =
            view.Voters.Contains(self)
            || (!view.IsLarge && view.Definition.Nodes.Any(node => node.Id == self && node.IsActive));
        var silent =
            from peer in view.Peers.Values
            where peer.Id != self && view.State.Nodes.GetValueOrDefault(peer.Id)?.Status == NodeStatus.Up
            where hearsAll || view.Voters.Contains(peer.Id)
            let silence = now
                - (
                    (hearsAll && (peer.HeardAt is not null || !peer.IsForgotten) ? peer.HeardAt : peer.VoiceAt)
                    ?? peer.KnownSince
                )
            where silence > view.Definition.Timing.DeadAfter
            select KeyValuePair.Create(peer.Id, silence);
        return silent.ToImmutableSortedDictionary();
    }
}
