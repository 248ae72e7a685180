using Drcm.Consensus;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;

namespace Drcm.Node.History.Observation;

/// <summary>The last entries of this node's log when it began a new generation (T5). They count, because the first
/// state of the new log contains their result. But they may never have been committed, so no reader of the log is sure
/// to receive them.</summary>
/// <param name="After">The entry before them.</param>
/// <param name="NewLogAt">Index of the snapshot with which the new log begins.</param>
internal sealed record FormerLogEnd(LogIndex After, IEnumerable<CommittedEntry> Entries, LogIndex NewLogAt)
{
    /// <summary>Adds the applied entries that a slower reader still lacks, if they are in memory. After an orderly
    /// stop of the other node, the log ends directly after its last commits.</summary>
    /// <param name="read">The newest entry that the reader has.</param>
    public FormerLogEnd Since(LogIndex read, EventHistory history)
    {
        var applied = history
            .After(read)
            .Entries.Where(e => e.Index <= After)
            .Select(e => new CommittedEntry(e.Index.Value, e.Term.Value, EventCodec.Encode(e.Batch)));
        return read < After && history.DroppedUpTo <= read ? new(read, applied.Concat(Entries), NewLogAt) : this;
    }
}
