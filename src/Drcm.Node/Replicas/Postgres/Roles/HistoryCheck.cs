using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Checks that the promotions in the log explain the history of this node's data (rule 9). Otherwise it marks
/// the copy as stray, to be set aside and replaced. Timeline numbers are not enough: somebody may have promoted a
/// replica, or started it as a primary, and then the next promotion of the log takes the same number.</summary>
/// <remarks>A copy is a node's data, under a name by which the cluster log knows them. A stray copy counts in no
/// takeover unless an operator chooses it. A detached replica receives no WAL. Data are set back if they have lost
/// flushed WAL, for example to a snapshot. <c>Lineage</c> compares timelines with the logged promotions
/// (<c>order.History</c>). The numbered rules are in docs/internals/postgres.md.</remarks>
internal sealed class HistoryCheck(ReplicaContext context, MaintenanceHold maintenance)
{
    private const string PrimaryHistoryQuery = """
        select system_identifier, (select encode(pg_read_binary_file('pg_wal/' || max(f)), 'escape')
          from pg_ls_dir('pg_wal', true, false) f where f ~ '^[0-9A-F]{8}[.]history$'), pg_is_in_recovery(),
          case when not pg_is_in_recovery() then (pg_current_wal_insert_lsn() - '0/0')::bigint end
        from pg_control_system()
        """;

    /// <summary>Since the start of the daemon and of the server, the data were compared with the primary, or were
    /// rewound or copied from it. Until then, drcm does not rewind them, and keeps them for the operator if it replaces
    /// them.</summary>
    public bool IsComparedWithPrimary { get; set; }

    /// <summary>The data have run as a primary: a promotion has removed <c>standby.signal</c>, and drcm has not put it
    /// back. A detach stops such a server first.</summary>
    public bool LacksStandbySignal =>
        File.Exists(context.Files.OwnSettings) && !File.Exists(context.Files.StandbySignal) && !IsUnstarted;

    /// <summary>The data have run as a primary without a promotion by drcm. They may have commits that no other node
    /// has, so drcm sets them aside instead of rewinding them.</summary>
    public bool HasRunByHand => LacksStandbySignal && !context.StateFile.Stored.IsPromoting;

    /// <summary>The data come fresh from a backup or a rewind, so a missing <c>standby.signal</c> does not show that
    /// they were a primary.</summary>
    private bool IsUnstarted => File.Exists(context.Files.BackupLabel) || new RewindMark(context.Files).IsSet;

    /// <summary>Marks the copy as stray if it was a primary without a promotion in the log. Call before the server
    /// starts as a replica, which hides that it was a primary.</summary>
    /// <exception cref="IOException">The result is not stored.</exception>
    public void CheckStopped(ReplicaOrder order)
    {
        if (order.History.IsEmpty || IsUnstarted || !File.Exists(context.Files.OwnSettings))
            return;
        // In doubt: after a split brain of two nodes, drcm may have promoted this copy in log entries that were
        // discarded (rule 8).
        if (!HasRunByHand && (Control.IsReplica || order.IsInDoubt))
            return;
        var timeline = TimelineFile.Newest(context.Files);
        if (!WasPromotedByLog(order, timeline))
            MarkStray(
                HasRunByHand
                    ? $"has run as a primary without an order of the cluster{ArchiveWarning(timeline)}"
                    : "was a primary in a history that the cluster does not continue"
            );
    }

    /// <summary>Whether somebody else has begun the timeline of the running primary.</summary>
    public bool WasPromotedByHand(ReplicaOrder order) =>
        HasRunByHand && !order.History.IsEmpty && !WasPromotedByLog(order, TimelineFile.Newest(context.Files));

    private bool WasPromotedByLog(ReplicaOrder order, int timeline)
    {
        var stored = context.StateFile.Stored;
        return ParentsOf(timeline)
            .Any(parent => Lineage.HasPromoted(order.History, stored.Name, stored.UsedPromotion, timeline, parent));
    }

    /// <summary>Marks the copy as stray if no promotion in the log has begun its timeline.</summary>
    /// <param name="end">End of the WAL of the detached replica.</param>
    /// <exception cref="IOException">The result is not stored.</exception>
    public void CheckDetached(ReplicaOrder order, WalEnd end)
    {
        if (
            !order.IsInDoubt
            && !ParentsOf(end.Timeline).Any(parent => Lineage.Explains(order.History, end.Timeline, parent))
        )
            MarkStray($"is on timeline {end.Timeline}, which no promotion of the cluster has begun");
        // Rule 6 trusts a copy on the newest timeline to have all WAL that the promotion names.
        if (
            order is DetachReplica { IsInDoubt: false, History: [.., var last] }
            && context.StateFile.Stored.IsInHistoryAfter(order.Loss)
            && TimelineFile.ForksOf(context.Files, end.Timeline) is [.., var fork]
            && Lineage.IsEarly(fork, last.From)
        )
            MarkStray($"is on a timeline that began at {fork}, although the database had WAL up to {last.From}");
    }

    /// <summary>Gives the copy a new name if it lacks WAL that it once had. Such data come from a backup or a snapshot,
    /// and may lack commits that the former copy has confirmed (rule 7).</summary>
    /// <param name="end">End of the WAL of the detached replica.</param>
    /// <exception cref="IOException">The result is not stored.</exception>
    public void CheckSetBack(WalEnd end)
    {
        if (context.StateFile.Stored is not { IsStray: false, DurableWalEnd: var known } || end >= known)
            return;
        context.StateFile.RenameAfterRestore();
        context.Notice(
            $"{context.Database}: the data of this node were set back: their WAL ends at {end}, and has reached "
                + $"{known} before. They count as a new copy"
        );
    }

    /// <summary>Compares system identifier and timeline history with the primary's, once after each start of the daemon
    /// or of the server, because the data may have changed meanwhile.</summary>
    /// <returns>Why the comparison has to be repeated; null: the replica may continue.</returns>
    /// <exception cref="IOException">The result is not stored.</exception>
    public async Task<string?> WhyNotComparedAsync(
        ReplicaOrder order,
        PrimaryAddress primary,
        WalEnd end,
        CancellationToken cancellationToken
    )
    {
        try
        {
            if (!IsComparedWithPrimary)
                await CompareAsync(order, primary, end, cancellationToken);
        }
        catch (DatabaseException e)
        {
            // Clients may have taken all sessions because their commits wait for this replica. It needs none of these
            // to receive WAL.
            if (!e.IsFull || IsFromBeforeInit(order, end))
                return e.Message;
        }
        await CheckAheadAsync(order, end, cancellationToken);
        return null;
    }

    /// <summary>Marks the copy as stray if it has WAL that the primary lost by being set back, and the replica answered
    /// too late for the takeover to notice (rule 11).</summary>
    private async Task CheckAheadAsync(ReplicaOrder order, WalEnd end, CancellationToken cancellationToken)
    {
        if (Lineage.SetBackTo(order.History, end) is null)
            return;
        // After an ordinary crash, a replica may have the first pages of a record that the primary has dropped. If the
        // WAL cannot be read, keeping the data is the safe side.
        var lastRecordEnd = Lineage.EndsRecord(end)
            ? end
            : await Task.Run(
                () => BestEffort.Read(() => WalReader.EndOf(context.Files, cancellationToken), end),
                cancellationToken
            );
        if (Lineage.SetBackTo(order.History, lastRecordEnd) is { } fork)
            MarkStray(
                $"may have acknowledged rows that the primary lacks, which was set back from {lastRecordEnd} to {fork}"
            );
    }

    /// <summary>Marks the copy as stray if its system identifier, timeline history or WAL contradict the primary's.
    /// Throws instead if the primary may be the one with the wrong data.</summary>
    private async Task CompareAsync(
        ReplicaOrder order,
        PrimaryAddress primary,
        WalEnd end,
        CancellationToken cancellationToken
    )
    {
        await using var session = await WalSenderSession.OpenOrFallBackAsync(primary, context.Files, cancellationToken);
        var columns = (await session.AskAsync(PrimaryHistoryQuery, cancellationToken))[0];
        var (primarySystemId, primaryHistoryFile, primaryInsertPosition) = (columns[0], columns[1], columns[3]);
        var isPrimaryInRecovery = columns[2] == "t";
        var localForks = TimelineFile.ForksOf(context.Files, end.Timeline);
        var primaryForks = TimelineFile.Parse(primaryHistoryFile ?? "");
        var isSameSystem = primarySystemId == $"{unchecked((long)Control.System)}";
        var primaryContinuesLocalHistory = isSameSystem && primaryForks.AsSpan().StartsWith(localForks.AsSpan());
        if (!context.StateFile.Stored.IsStray && !primaryContinuesLocalHistory)
        {
            // Somebody may have restored a backup there. Then this copy is the one with the commits.
            var isPrimaryOnOlderTimeline = isSameSystem && localForks.AsSpan().StartsWith(primaryForks.AsSpan());
            if (isPrimaryInRecovery || maintenance.IsOn || isPrimaryOnOlderTimeline)
                throw new DatabaseException($"the server at {primary.Host} does not have the history of this copy");
            MarkStray(
                isSameSystem
                    ? $"has another timeline {end.Timeline} than the primary"
                    : "is another database than the primary"
            );
        }
        else if (!context.StateFile.Stored.IsStray && IsFromBeforeInit(order, end))
        {
            // The log does not know where the database began on this timeline. That may have been a backup from before
            // the end of this copy.
            if (primaryForks.Where(f => f.Timeline == end.Timeline).ToArray() is not [var fork])
                throw new DatabaseException("it is not promoted yet");
            if (fork < end)
                MarkStray("has newer rows than the data with which the database began");
            else if (await SharedWal.IsSameAsync(session, context.Files, end, cancellationToken) != true)
                MarkStray("may have rows that the data with which the database began lack");
        }
        else if (
            !context.StateFile.Stored.IsStray
            && long.TryParse(primaryInsertPosition, out var primaryWalEnd)
            && await HasWalThatPrimaryLacksAsync(primaryWalEnd)
        )
        {
            // A server that drcm has not promoted may run on a restored backup. Then this copy has the commits.
            var reports = await context.ReplicaReports().WaitAsync(cancellationToken);
            var hasPrimaryUsedPromotion = reports.Any(r => r.Role == ReplicaRole.Primary && r.Used == order.Entry);
            if (maintenance.IsOn || !hasPrimaryUsedPromotion)
                throw new DatabaseException($"the server at {primary.Host} lacks WAL that this copy has");
            // Somebody has run it as a primary and put standby.signal back. It would confirm commits that it lacks.
            MarkStray($"has WAL on timeline {end.Timeline} that the primary has not written");
        }
        IsComparedWithPrimary = true;

        async Task<bool> HasWalThatPrimaryLacksAsync(long primaryWalEnd)
        {
            if (localForks.Length == primaryForks.Length && end.Position > primaryWalEnd)
                return true;
            // WAL beyond the fork was never acknowledged, and is rewound.
            var sharedWalEnd =
                localForks.Length < primaryForks.Length && primaryForks[localForks.Length] < end
                    ? primaryForks[localForks.Length]
                    : end;
            return await SharedWal.IsSameAsync(session, context.Files, sharedWalEnd, cancellationToken) == false;
        }
    }

    /// <summary>The copy is still on the timeline that the data had before <c>drcm postgres init</c>.</summary>
    private static bool IsFromBeforeInit(ReplicaOrder order, WalEnd end) =>
        order.History.LastOrDefault(p => p.From.Timeline == end.Timeline) is { From.Position: long.MaxValue };

    /// <summary>After a promotion: whether the replay has ended before the WAL that the copy had reported.</summary>
    /// <returns>True: the copy is stray from now on.</returns>
    /// <exception cref="IOException">The result is not stored.</exception>
    public bool MarkStrayIfPromotedEarly(WalEnd reported)
    {
        if (
            TimelineFile.ForksOf(context.Files, TimelineFile.Newest(context.Files)) is not [.., var fork]
            || !Lineage.IsEarly(fork, reported)
        )
            return false;
        MarkStray($"was promoted at {fork}, although it had WAL up to {reported}");
        return true;
    }

    private ControlFile Control =>
        ControlFile.Of(context.Files) is { System: not 0 } control
            ? control
            : throw new IOException($"{context.Files.Data}/global/pg_control cannot be read");

    /// <summary>A warning if that timeline has reached the WAL archive; otherwise empty. A server that was started by
    /// hand uses the administrator's <c>archive_command</c>.</summary>
    private string ArchiveWarning(int timeline) =>
        timeline > context.StateFile.Stored.DurableWalEnd.Timeline
        && new ArchiveQueue(context.Files).HasArchived(new WalEnd(timeline, 0))
            ? $", and has archived its timeline {timeline} (remove these files from the WAL archive, "
                + "and take a new backup)"
            : "";

    private int[] ParentsOf(int timeline) => TimelineFile.Parents(TimelineFile.ForksOf(context.Files, timeline));

    private void MarkStray(string why)
    {
        if (context.StateFile.Stored.IsStray)
            return;
        context.StateFile.MarkStray();
        context.SetAside(why);
        context.Notice(
            $"{context.Database}: the copy of this node {why}. It counts for nothing, and is replaced; "
                + "its data will be kept"
        );
    }
}
