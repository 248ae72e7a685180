using Drcm.Consensus;
using Drcm.StateMachine;

namespace Drcm.Node.History.Observation;

/// <summary>The last entries of this node's log when it began a new generation (T5). They count, because the first
/// state of the new log contains their result. But they may never have been committed, so no reader of the log is sure
/// to receive them.</summary>
/// <param name="After">The entry before them.</param>
/// <param name="NewLogAt">Index of the snapshot with which the new log begins.</param>
internal sealed record FormerLogEnd(LogIndex After, IReadOnlyList<CommittedEntry> Entries, LogIndex NewLogAt);
