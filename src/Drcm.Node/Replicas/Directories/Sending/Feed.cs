using System.Collections.Concurrent;
using Drcm.Node.Host.Clock;
using Drcm.Node.Replicas.Directories.Trees;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Replicas.Directories;

namespace Drcm.Node.Replicas.Directories.Sending;

/// <summary>A directory that this node owns under one token and line: its watcher, and what each receiver lacks.
/// Thread-safe.</summary>
internal sealed class Source(string directory, CopyLine line, bool takesNames) : IDisposable
{
    private readonly TreeWatch _watch = new(directory, takesNames);
    private readonly bool _isLocal = DirectoryInspector.IsLocal(directory);

    public LogIndex Token => line.Token;

    public ConcurrentDictionary<NodeId, Feed> Feeds { get; } = new();

    /// <summary>After a failure of inotify, it is tried again by a push that scans and sends everything anyway.
    /// </summary>
    public bool Serves(CopyLine present, PushOrder order) =>
        (line.Name, line.Token) == (present.Name, present.Token)
        && (
            _watch.Problem.Length == 0
            || order is not ({ Kind: PushKind.Manual } or { Kind: PushKind.Scheduled, Delay.Ticks: 0 })
        );

    /// <summary>A node that has been away gets a new feed, which begins with a scan.</summary>
    public async Task<Feed> FeedAsync(PushOrder order, CancellationToken cancellationToken)
    {
        await _watch.Ready.WaitAsync(cancellationToken);
        lock (_watch.Lock)
        {
            if (Feeds.GetValueOrDefault(order.To) is { } known && known.Epoch == order.Epoch)
                return known;
            var feed = Feeds[order.To] = new(_watch, order.Epoch, _isLocal);
            _watch.Lists.Clear();
            _watch.Lists.AddRange(Feeds.Values.Select(each => each.Changes));
            return feed;
        }
    }

    public void Dispose() => _watch.Dispose();
}

/// <summary>The changes of a directory that one receiver lacks, and whether that list is complete.</summary>
/// <param name="isLocal">All changes pass through this host's kernel.</param>
internal sealed class Feed(TreeWatch watch, LogIndex epoch, bool isLocal)
{
    /// <summary>Scans that stand in for the watcher take at most one part in so many of the time.</summary>
    private const int ScanShare = 20;

    /// <summary>The same for scans of a trusted list. They find what was changed on the receiver.</summary>
    private const int TrustedScanShare = 1000;

    private static readonly TimeSpan ScanIntervalMax = TimeSpan.FromDays(1);

    private long? _gapsAtScan;
    private long _doubts;
    private bool _hasMissed;

    public LogIndex Epoch => epoch;

    public TreeWatch Watch => watch;

    /// <summary>Only for <see cref="With{T}"/>, except for its times.</summary>
    public ChangeList Changes { get; } = new();

    /// <summary>The newest complete scan: its wall clock time in ticks, its monotonic time, and its length.</summary>
    public (long Ticks, TimeSpan At, TimeSpan Took)? Scanned { get; private set; }

    /// <summary>The newest scan beside the pushes.</summary>
    public Task Scan { get; set; } = Task.CompletedTask;

    /// <summary>The receiver's files were kept. One below feature level 5 does not remember that itself.</summary>
    public bool HasKept { get; set; }

    /// <summary>The lock file under which scans run on the receiver.</summary>
    public string ScanLock { get; set; } = "";

    /// <summary>Whether the list has every change, so that a last push needs no scan.</summary>
    public bool IsTrusted => !HasGap && isLocal && !_hasMissed;

    private long? Gaps => watch.Gaps + Interlocked.Read(ref _doubts);

    private bool HasGap => _gapsAtScan is null || _gapsAtScan != Gaps || Changes.OverflowedAt is not null;

    /// <summary>Uses the list, with all changes up to now.</summary>
    public T With<T>(Func<ChangeList, T> use)
    {
        lock (watch.Lock)
        {
            watch.Drain();
            return use(Changes);
        }
    }

    public void With(Action<ChangeList> use) =>
        With(changes =>
        {
            use(changes);
            return true;
        });

    /// <summary>Notes that the watcher has not named everything.</summary>
    public void Distrust() => Interlocked.Increment(ref _doubts);

    /// <summary>Has the next push begin with a scan.</summary>
    public void Rescan() => (_gapsAtScan, Scanned) = (null, null);

    /// <summary>Runs something that compares the whole tree, after which the list is complete.</summary>
    public async Task ScanAsync(Func<Task> scan)
    {
        var (wasTrusted, gaps) = With(changes =>
        {
            changes.BeginScan();
            return (!HasGap, Gaps);
        });
        var (ticks, at, isComplete) = (TimeProvider.System.GetUtcNow().UtcTicks, MonotonicClock.Now, false);
        try
        {
            await scan();
            isComplete = true;
        }
        finally
        {
            var hasMissed = With(changes => changes.EndScan(isComplete));
            if (isComplete)
                (_gapsAtScan, _hasMissed) = (gaps, hasMissed && wasTrusted && gaps == Gaps);
        }
        Scanned = (ticks, at, MonotonicClock.Now - at);
    }

    /// <summary>For a row with a delay: whether it has changes whose time has come.</summary>
    public bool IsDue(ReplicationDefinition row, TimeSpan now) =>
        Changes.OverflowedAt is null
            ? now - Changes.ChangedAt >= row.Delay || now - Changes.WaitingSince >= row.Every
            : NeedsScan(row, now);

    public bool HasNamesDue(ReplicationDefinition row, TimeSpan now) =>
        Changes.OverflowedAt is null && IsDue(row, now) && !NeedsScan(row, now);

    /// <summary>For a row with a delay.</summary>
    public bool NeedsScan(ReplicationDefinition row, TimeSpan now) =>
        Scanned is not var (_, at, took)
        || now - at
            >= (
                HasGap ? Between(row.Delay, took * ScanShare, row.Every)
                : IsTrusted ? Between(row.Every, took * TrustedScanShare, ScanIntervalMax)
                : row.Every
            );

    private static TimeSpan Between(TimeSpan least, TimeSpan time, TimeSpan most) =>
        new(Math.Min(most.Ticks, Math.Max(least.Ticks, time.Ticks)));
}
