using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Wal;

/// <summary>Keeps the WAL archive complete across takeovers. PostgreSQL treats all WAL that a replica receives as
/// archived, and a former primary archives nothing more. So each primary publishes its progress as an
/// <see cref="ArchiveMark"/>. The next primary queues the files from there on (docs/internals/postgres.md).</summary>
/// <remarks>The queue is the set of <c>.ready</c> files in <c>archive_status</c>. A mark has the log index of its
/// primary's promotion (<c>At</c>), the first file not known to be archived (<c>Waiting</c>), and how many files may
/// have been archived since (<c>Unsure</c>). <c>Doubtful</c> is the last such file of the former primary. The archive
/// may lack WAL before the timeline <c>GapBefore</c>. <c>History</c> lists the promotions.</remarks>
internal sealed class WalArchive(ReplicaContext context)
{
    /// <summary>How many files a primary that is cut off may have archived after its last mark: usually 1 GB.</summary>
    private const int UnreportedFilesMax = 64;

    /// <summary>The queue length that is normal in a busy database, and never counts as a backlog.</summary>
    private const int NormalQueueLength = 4;

    /// <summary>Reads the file whose archiving has failed since the last success and the server's start, and
    /// <c>wal_keep_size</c>. No row: <c>archive_mode</c> is not <c>on</c>, so drcm has nothing to do.</summary>
    private const string ArchiverQuery = """
        select case when last_failed_time > greatest(last_archived_time, pg_postmaster_start_time())
            then last_failed_wal end,
          pg_size_bytes(current_setting('wal_keep_size'))
        from pg_stat_archiver where current_setting('archive_mode') = 'on'
        """;

    /// <summary>The time within which the last mark of the former primary arrives after a switchover.</summary>
    private static readonly TimeSpan MarkTimeout = TimeSpan.FromSeconds(2);

    /// <summary>How long a former primary repeats its last mark, so that the next primary sees it.</summary>
    private static readonly TimeSpan LastMarkTime = TimeSpan.FromSeconds(10);

    private readonly ArchiveMarkFile _markFile = new($"{context.StateFile.Path}@archive");
    private readonly ArchiveQueue _queue = new(context.Files);

    private long? _stoppedAt;
    private long? _promotedAt;

    /// <summary>The newest stored mark. Reports may read it at any time.</summary>
    public ArchiveMark? Mark => _markFile.Mark;

    /// <summary>A primary: why backups are at risk, with the remedy; null: they are not.</summary>
    public string? Problem { get; private set; }

    /// <summary>Whether over half of <c>wal_keep_size</c> waits for the archive. The leader then holds back a
    /// switchover, because the replicas may no longer have all of that WAL. The other half is for the WAL that is
    /// written until a switchover is done.</summary>
    public bool IsBehind { get; private set; }

    /// <summary>On a primary: updates <see cref="IsBehind"/>, and changes nothing else.</summary>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public async Task CheckBacklogAsync(DatabaseSession session, CancellationToken cancellationToken) =>
        IsBehind =
            await session.AskAsync(ArchiverQuery, cancellationToken) is [[_, { } walKeepBytes]]
            && BestEffort.Read(() => HasBacklog(walKeepBytes), false);

    /// <summary>On a replica: stores the newest mark, and takes the archived files out of the local queue.</summary>
    /// <exception cref="IOException">Not stored.</exception>
    public async Task FollowAsync(ReplicaOrder order, CancellationToken cancellationToken)
    {
        (Problem, IsBehind) = (null, false);
        if (
            IsWithin(_stoppedAt, LastMarkTime)
            || await NewestMarkAsync(order, cancellationToken) is not { } mark
            || mark == Mark
        )
            return;
        _markFile.Store(mark);
        _ = _queue.RemoveArchived(mark);
    }

    /// <summary>Queues the files that may not be archived, so that the first checkpoint keeps them, and then promotes.
    /// If the disk refuses, they are queued later.</summary>
    /// <param name="session">Null: the server accepts none yet, so the files are queued later.</param>
    /// <exception cref="DatabaseException">The server does not answer, or the promotion has failed.</exception>
    public async Task PromoteAsync(Promote order, DatabaseSession? session, Func<Task> promote)
    {
        var mark = await NewestMarkAsync(order, CancellationToken.None);
        var isQueued =
            mark is not null
            && mark.At != order.Entry
            && session is not null
            && await session.AskAsync(ArchiverQuery, CancellationToken.None) is [_]
            && BestEffort.Do(() => QueueUnarchived(order, mark));
        await promote();
        _promotedAt = context.Time.GetTimestamp();
        if (isQueued)
            _ = BestEffort.Do(() => StoreFirstMark(order, mark));
    }

    /// <summary>On a primary: updates the mark, <see cref="IsBehind"/> and <see cref="Problem"/>. It skips a refused
    /// file that the former primary may have archived.</summary>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    /// <exception cref="IOException">The disk refuses.</exception>
    public async Task ServeAsync(Serve order, DatabaseSession session, CancellationToken cancellationToken)
    {
        if (
            order.History is not [.., var promotion]
            || await session.AskAsync(ArchiverQuery, cancellationToken) is not [[var refusedFile, { } walKeepBytes]]
        )
        {
            (Problem, IsBehind) = (null, false);
            return;
        }
        var reportedMarks = await ReportedMarksAsync(cancellationToken);
        if (Mark?.At != promotion.At)
        {
            var formerMark = ArchiveMark.Newest(order, [Mark, .. reportedMarks]);
            if (formerMark is not null && formerMark.At != promotion.At)
                QueueUnarchived(order, formerMark);
            StoreFirstMark(order, formerMark);
        }
        var (mark, timeline) = (Mark!, TimelineFile.Newest(context.Files));
        // The last mark of the former primary may have come after the promotion.
        if (
            order.History is [.., var previousPromotion, _]
            && reportedMarks.Where(m => m?.At == previousPromotion.At).MaxBy(m => m!.Number) is { } last
        )
        {
            if (_queue.RemoveArchived(last))
                Postmaster.WakeArchiver(context.Files);
            mark = mark with { Doubtful = Unarchived(order, last).Take(last.Unsure).LastOrDefault() };
        }
        // The archive may refuse a file because the former primary has already archived it.
        if (
            refusedFile is not null
            && _queue.Waits(refusedFile)
            && _queue.Segments.FileOf(refusedFile) is { } file
            && mark.Doubts(file, timeline)
            && !IsWithin(_promotedAt, MarkTimeout)
        )
        {
            StoreProgress(mark = mark with { GapBefore = timeline }, timeline);
            SkipRefused(refusedFile, timeline);
        }
        if (refusedFile is not null && !_queue.Waits(refusedFile))
            refusedFile = null;
        if (mark.GapBefore > 0 && _queue.HasBackupSince(mark.GapBefore))
            mark = mark with { GapBefore = 0 };
        // While the archive refuses a file, PostgreSQL archives no later one, so the mark is exact.
        StoreProgress(mark with { Unsure = refusedFile is null ? UnreportedFilesMax : 0 }, timeline);
        IsBehind = HasBacklog(walKeepBytes);
        Problem = ProblemOf(Mark!, refusedFile);
    }

    /// <summary>Stores the last mark of a stopped primary, before it starts as a replica. At most one queued file may
    /// be in the archive already: the one that the archiver was working on at the stop.</summary>
    public void NoteStop()
    {
        if (
            Mark is not { } mark
            || mark.At != context.StateFile.Stored.UsedPromotion
            || ControlFile.Of(context.Files) is not { System: not 0, IsReplica: false }
        )
            return;
        _stoppedAt = context.Time.GetTimestamp();
        _ = BestEffort.Do(() =>
            StoreProgress(mark with { Unsure = Math.Min(mark.Unsure, 1) }, TimelineFile.Newest(context.Files))
        );
    }

    private bool IsWithin(long? since, TimeSpan time) => since is { } at && context.Time.GetElapsedTime(at) < time;

    private async Task<ArchiveMark?> NewestMarkAsync(ReplicaOrder order, CancellationToken cancellationToken) =>
        ArchiveMark.Newest(order, [Mark, .. await ReportedMarksAsync(cancellationToken)]);

    private async Task<ArchiveMark?[]> ReportedMarksAsync(CancellationToken cancellationToken) =>
        [.. (await context.ReplicaReports().WaitAsync(cancellationToken)).Select(report => report.Archive)];

    private void QueueUnarchived(ReplicaOrder order, ArchiveMark mark)
    {
        _ = _queue.RemoveArchived(mark);
        _queue.Add(Unarchived(order, mark));
    }

    /// <summary>Stores the first mark of this primary, with a gap if an unarchived file is missing here. That is known
    /// only after the promotion, because a replica removes old files even if they are queued.</summary>
    private void StoreFirstMark(ReplicaOrder order, ArchiveMark? formerMark)
    {
        var (promotion, timeline) = (order.History[^1], TimelineFile.Newest(context.Files));
        var firstMark = new ArchiveMark(promotion.At, 0, default) { Unsure = UnreportedFilesMax };
        if (formerMark is null)
        {
            // Without a mark, the archive is known to be complete only if this node has always been the primary.
            var wasAlwaysPrimary = order.Loss is null && order.History.All(p => p.Node == promotion.Node);
            StoreProgress(wasAlwaysPrimary ? firstMark : firstMark with { GapBefore = timeline }, timeline);
        }
        else if (formerMark.At == promotion.At)
            _markFile.Store(formerMark);
        else
        {
            var present = _queue.Present();
            var newestMissing = Unarchived(order, formerMark).Where(f => !present.Contains(f)).DefaultIfEmpty().Max();
            if (newestMissing != default)
                context.Notice(
                    $"{context.Database}: the former primary had not archived all WAL up to "
                        + $"{_queue.Segments.NameOf(newestMissing)}, and this node no longer has it; take a new backup"
                );
            // A primary in between may have left no mark.
            var doubtful = Unarchived(order, formerMark)
                .Take(formerMark.At == order.History[^2].At ? formerMark.Unsure : UnreportedFilesMax)
                .LastOrDefault();
            StoreProgress(
                firstMark with
                {
                    Waiting = formerMark.Waiting,
                    Doubtful = doubtful,
                    GapBefore = newestMissing == default ? formerMark.GapBefore : timeline,
                },
                timeline
            );
        }
    }

    /// <summary>The files from the mark to the newest promotion, in the archiver's order: history first.</summary>
    private IEnumerable<WalEnd> Unarchived(ReplicaOrder order, ArchiveMark mark)
    {
        var from = order.History[^1].From;
        return _queue
            .From(mark.Waiting, TimelineFile.ForksOf(context.Files, from.Timeline).Add(from))
            .Where(f => !mark.Covers(f))
            .OrderBy(f => f.Position > 0);
    }

    /// <summary>Takes a refused file out of the queue. Many archive commands refuse a file that the archive has.
    /// PostgreSQL would retry it forever, and archive nothing after it. The archived file may be incomplete, so the
    /// local one is set aside.</summary>
    private void SkipRefused(string refusedFile, int timeline)
    {
        const string reason = "the archive has refused this WAL, and may not have all of it";
        var folder = KeptData.FolderFor(context, $"{KeptData.Unarchived}{timeline}");
        // Records the folder before it is filled. The second call records its size.
        context.Safety.SetAside(context.Subject, folder, reason);
        context.Files.Owner.Do(() => DivergedWal.CopyDurably(Path.Combine(context.Files.Wal, refusedFile), folder));
        context.Safety.SetAside(context.Subject, folder, reason);
        _queue.Remove(refusedFile);
        Postmaster.WakeArchiver(context.Files);
        context.Notice(
            $"{context.Database}: the archive refuses {refusedFile}, which the former primary may have archived. "
                + $"It is left out, and stays in {folder}"
        );
    }

    /// <summary>The most urgent problem of the archive. A refused file comes first, because no backup can end while it
    /// waits.</summary>
    private string? ProblemOf(ArchiveMark mark, string? refusedFile) =>
        refusedFile is not null ? $"the archive refuses {refusedFile}; PostgreSQL's log has the reason"
        : mark.GapBefore > 0 ? DatabaseRemarks.ArchiveGap
        : IsBehind ? DatabaseRemarks.ArchiveBehind
        : null;

    private bool HasBacklog(string walKeepBytes) =>
        _queue.Waiting().Length
        > Math.Max(
            NormalQueueLength,
            long.Parse(walKeepBytes, CultureInfo.InvariantCulture) / 2 / _queue.Segments.Bytes
        );

    /// <summary>Updates the mark from the queue. If it has changed, stores it with the next sequence number.</summary>
    private void StoreProgress(ArchiveMark mark, int timeline)
    {
        if (_queue.Next(timeline) is var next && next > mark.Waiting)
            mark = mark with { Waiting = next };
        mark = mark with { LastHistory = _queue.LastHistory(timeline) };
        if (Mark is { } last && last.At == mark.At)
            mark = mark with { Number = last.Number };
        if (mark != Mark)
            _markFile.Store(mark with { Number = mark.Number + 1 });
    }
}
