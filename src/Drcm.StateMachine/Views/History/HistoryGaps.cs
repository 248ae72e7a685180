using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.History;

/// <summary>Decides whether a reader of the log has missed entries when it receives a snapshot.</summary>
public static class HistoryGaps
{
    /// <summary>The log of a node that continues alone begins with a snapshot at an index of its own (T5). No entry has
    /// that index, so a reader that has the index before it misses nothing.</summary>
    /// <param name="known">The newest entry that the reader has.</param>
    public static bool Exists(LogIndex known, ClusterState snapshot) =>
        snapshot.Version.Value > known.Value + (BeginsSolo(snapshot) ? 1 : 0);

    /// <summary>Why the reader has missed them, for people.</summary>
    public static string Why(LogIndex known, ClusterState snapshot) =>
        known == LogIndex.None
            ? "this node's log begins with a snapshot: what came before is on the nodes that were there"
        : BeginsSolo(snapshot) ? "one of two nodes continued alone before these events were written here"
        : BeginsRecovery(snapshot) ? "the cluster was recovered without some of its hosts, and skipped unused numbers"
        : "the log was compacted, or this node fell far behind, before these events were written here";

    private static bool BeginsSolo(ClusterState state) =>
        state.VotersAt == state.Version && state.Pair is { IsSolo: true, IsTold: false };

    private static bool BeginsRecovery(ClusterState state) =>
        state.VotersAt == state.Version && state.Recovery is { IsTold: false };
}
