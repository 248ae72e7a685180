using System.Collections.Concurrent;
using Drcm.Consensus;
using Drcm.Node.History.Observation;
using Drcm.Node.Host.Scripts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.History.Audit;

/// <summary>Writes the committed log to audit.db, on a thread of its own with its own log reader. The rest of the
/// daemon never waits for it, and no decision reads the file. A slow or full disk only delays it; a damaged file is set
/// aside and rebuilt.</summary>
internal sealed partial class AuditWriter : IDisposable
{
    /// <summary>Longest wait for the open transaction when the daemon ends: a disk that hangs must not keep it from
    /// ending.</summary>
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(3);

    private readonly IReplicatedLog _log;
    private readonly AuditOptions _options;
    private readonly TimeProvider _wallClock;
    private readonly ILogger _logger;
    private readonly Thread _thread;
    private readonly CancellationTokenSource _stopping = new();
    private readonly ManualResetEventSlim _news = new();
    private readonly ConcurrentQueue<ScriptRunRow> _runs = new();
    private int _runsWaiting;

    /// <summary>Runs that were dropped because too many waited, and not reported yet.</summary>
    private long _runsLost;
    private long _applied;
    private readonly ChangeSignal _advance = new();
    private volatile string? _trouble;
    private volatile FormerLogEnd? _formerEnd;
    private long? _prunedAt;

    public AuditWriter(IReplicatedLog log, AuditOptions options, TimeProvider wallClock, ILogger<AuditWriter> logger)
    {
        _log = log;
        _options = options;
        _wallClock = wallClock;
        _logger = logger;
        _thread = new Thread(Run) { IsBackground = true, Name = "audit" };
    }

    /// <summary>Newest entry of the log in a committed transaction.</summary>
    public LogIndex Applied => new(Interlocked.Read(ref _applied));

    /// <summary>Why the history is late; null: it is not.</summary>
    public string? Trouble => _trouble;

    /// <summary>Starts the thread. The log must have been started.</summary>
    public void Start() => _thread.Start();

    /// <summary>Records a script that has ended. Successful <c>watch</c> and <c>status</c> calls are left out: there
    /// are thousands a day. Any thread; never waits.</summary>
    public void Ran(ScriptCall call, ScriptResult result)
    {
        if (call.Action is ScriptAction.Watch or ScriptAction.Status && result.Succeeded)
            return;
        if (Interlocked.Increment(ref _runsWaiting) > _options.RunsWaitingMax)
        {
            Interlocked.Decrement(ref _runsWaiting);
            Interlocked.Increment(ref _runsLost);
            return;
        }
        _runs.Enqueue(ScriptRunRow.Of(call, result, _wallClock.GetUtcNow()));
        _news.Set();
    }

    /// <summary>Call before the log of a new generation opens. Any thread; never waits.</summary>
    public void LogEnds(FormerLogEnd end) => _formerEnd = end;

    /// <summary>Writes everything that is committed in the log by now, unless the disk takes too long.</summary>
    public void Dispose()
    {
        _stopping.Cancel();
        _news.Set();
        // A thread that hangs on its disk ends with the process.
        if (_thread.IsAlive && !_thread.Join(EndTimeout))
            return;
        _news.Dispose();
        _stopping.Dispose();
    }

    private void Run()
    {
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                RunSession();
            }
            catch (Exception e)
                when (e
                        is LogDamagedException
                            or ObjectDisposedException
                            or StateSnapshotException
                            or UnknownEventException
                            or CorruptEventException
                )
            {
                // The node loop reads the same log: it reports the error and ends the daemon.
                LogEnded(e.Message);
                return;
            }
            catch (Exception e) when (e is AuditDamagedException || (e is SqliteException damaged && IsDamage(damaged)))
            {
                SetAside(e.Message);
            }
            catch (Exception e) when (e is SqliteException or IOException or UnauthorizedAccessException)
            {
                Refused(e.Message);
            }
        }
    }

    /// <summary>Runs from the opening of the file until an error, the end of the daemon, or a request to reopen the
    /// file.</summary>
    private void RunSession()
    {
        using var database = AuditDatabase.Open(_options.Path);
        using var projector = new AuditProjector(database, _wallClock);
        Interlocked.Exchange(ref _applied, projector.Applied.Value);
        using var reader = new AuditReader(_log, _news);
        var (isReopened, isMended) = (false, false);
        while (!isReopened)
        {
            var isIdle = !reader.TryNext(out var entry);
            if (!isIdle)
            {
                var gaps = projector.Gaps;
                Take(projector, entry);
                if (projector.Gaps > gaps)
                    LogGap(entry.Index);
                if (projector.Mended && !isMended)
                    LogMended();
                isMended = projector.Mended;
                if (projector.RowsWaiting < _options.RowsPerTransactionMax)
                    continue;
            }
            Commit(database, projector);
            isReopened = Answer(database, projector);
            if (!isIdle || isReopened)
                continue;
            if (_stopping.IsCancellationRequested)
            {
                TakeRest(database, projector);
                return;
            }
            database.FreeCache();
            _news.Wait(_options.RetentionInterval);
            // Lets more entries arrive for the same transaction: see Pace.
            if (!_stopping.IsCancellationRequested)
                _stopping.Token.WaitHandle.WaitOne(_options.Pace);
            _news.Reset();
        }
    }

    /// <summary>Reads everything that is committed now with a second reader, because the waiting reader learns of new
    /// entries slightly late.</summary>
    private void TakeRest(AuditDatabase database, AuditProjector projector)
    {
        using var reader = new AuditReader(_log, _news, projector.Applied.Value);
        while (reader.TryNext(out var entry))
            Take(projector, entry);
        Commit(database, projector);
    }

    private void Take(AuditProjector projector, CommittedEntry entry)
    {
        if (entry.IsSnapshot && _formerEnd is { } end && end.NewLogAt.Value == entry.Index)
            projector.Take(end);
        projector.Take(entry);
    }

    private void Commit(AuditDatabase database, AuditProjector projector)
    {
        var runs = _runs.ToArray();
        foreach (var run in runs)
            projector.Take(run);
        projector.Commit();
        // Removed only now, because a transaction that fails is repeated.
        foreach (var _ in runs)
            _runs.TryDequeue(out var _);
        Interlocked.Add(ref _runsWaiting, -runs.Length);
        if (Interlocked.Exchange(ref _runsLost, 0) is > 0 and var lost)
            LogRunsLost(lost, _options.RunsWaitingMax);
        if (_trouble is not null)
            LogGoesOn(_options.Path);
        _trouble = null;
        // Last, so that nobody sees the newest entry together with a trouble that has ended.
        if (Interlocked.Exchange(ref _applied, projector.Committed.Value) != projector.Committed.Value)
            _advance.Raise();
        var elapsed = _prunedAt is { } before ? _wallClock.GetElapsedTime(before) : (TimeSpan?)null;
        if (elapsed < _options.RetentionInterval && AuditRetention.UsedBytes(database) <= _options.BytesMax)
            return;
        _prunedAt = _wallClock.GetTimestamp();
        var now = HistoryClock.Advance(database, _wallClock.GetUtcNow(), elapsed ?? TimeSpan.Zero);
        if (AuditRetention.Prune(database, _options, now) is > 0 and var pruned)
            LogPruned(pruned);
    }

    /// <summary>Call after <see cref="Dispose"/>. Sets the file aside, because it contains a history that no longer
    /// counts. The next run begins a new file.</summary>
    public void SetAsideAs(string history) =>
        BestEffort.Do(
            () =>
                LogSetAside(
                    $"it contains {history}, which no longer counts",
                    AuditDatabase.SetAside(_options.Path, $".{history}")
                ),
            // The next run finds two different entries under one index, and sets the file aside then.
            whyNot => LogRefused(_options.Path, whyNot, 0)
        );

    private void SetAside(string why) =>
        BestEffort.Do(
            () => LogSetAside(why, AuditDatabase.SetAside(_options.Path)),
            whyNot => Refused($"{why}; and it cannot be set aside: {whyNot}")
        );

    private void Refused(string why)
    {
        if (_trouble != why)
            LogRefused(_options.Path, why, _options.RetryPause.TotalSeconds);
        _trouble = why;
        _stopping.Token.WaitHandle.WaitOne(_options.RetryPause);
    }

    // SQLITE_CORRUPT, SQLITE_CONSTRAINT (an entry is there already), SQLITE_NOTADB
    private static bool IsDamage(SqliteException e) => e.SqliteErrorCode is 11 or 19 or 26;

    [LoggerMessage(
        2340,
        LogLevel.Warning,
        "the audit history cannot be continued ({Why}): it was moved to {Path}, and a new one is built from the log"
    )]
    private partial void LogSetAside(string why, string path);

    [LoggerMessage(
        2341,
        LogLevel.Warning,
        "{Path} cannot be written: {Why}; the cluster is not affected, and the write is tried again every {Seconds} s"
    )]
    private partial void LogRefused(string path, string why, double seconds);

    [LoggerMessage(2342, LogLevel.Information, "{Path} is written again")]
    private partial void LogGoesOn(string path);

    [LoggerMessage(
        2343,
        LogLevel.Warning,
        "the audit history has a gap up to entry {Index}: this node does not have the events before it"
    )]
    private partial void LogGap(long index);

    [LoggerMessage(
        2344,
        LogLevel.Information,
        "{Count} old events were deleted from the audit history (audit_days_to_keep, max_audit_size)"
    )]
    private partial void LogPruned(int count);

    [LoggerMessage(
        2346,
        LogLevel.Warning,
        "rows of the audit history differed from the log and were corrected: another program has written to the file"
    )]
    private partial void LogMended();

    [LoggerMessage(
        2347,
        LogLevel.Warning,
        "{Count} runs of scripts are missing in the audit history: the file could not be written, and at most {Max} "
            + "runs are kept meanwhile"
    )]
    private partial void LogRunsLost(long count, int max);

    [LoggerMessage(2345, LogLevel.Debug, "the audit history ends with its log: {Why}")]
    private partial void LogEnded(string why);
}
