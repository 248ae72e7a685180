namespace Drcm.Node.History.Audit;

/// <param name="Path">Path of audit.db.</param>
/// <param name="KeepFor">Events older than this are deleted (<c>audit_days_to_keep</c>).</param>
/// <param name="BytesMax">If the file is larger than this, the oldest events are deleted
/// (<c>max_audit_size</c>).</param>
internal sealed record AuditOptions(string Path, TimeSpan KeepFor, long BytesMax)
{
    /// <summary>Most rows in one transaction. After a long absence, readers see the history grow in these steps. Each
    /// transaction rewrites the newest pages of every slot, so a few large ones cost less than many small ones; the
    /// pages fit into the cache.</summary>
    public int RowsPerTransactionMax { get; init; } = RowsPerTransactionDefault;

    public const int RowsPerTransactionDefault = 32_768;

    /// <summary>Pause after a new entry in the log. It leaves the processor to a takeover, and puts all entries of the
    /// takeover into one transaction.</summary>
    public TimeSpan Pace { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>Pause after the disk has refused a write. A full disk lasts for minutes, so there is no
    /// hurry.</summary>
    public TimeSpan RetryPause { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long a compaction waits for the history. Normally, the history is late by only a small part of
    /// this.</summary>
    public TimeSpan ReachTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a rebuild waits for the first entry of the log: a learner asks one voter after the other, and
    /// a snapshot comes in parts.</summary>
    public TimeSpan FirstEntryTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Time between two searches for events that are too old.</summary>
    public TimeSpan RetentionInterval { get; init; } = TimeSpan.FromHours(1);

    /// <summary>Most script runs that wait to be written: minutes of a busy node. After that, the newest are left out
    /// and counted.</summary>
    public int RunsWaitingMax { get; init; } = 1024;
}
