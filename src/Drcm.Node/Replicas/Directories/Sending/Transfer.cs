using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Replicas.Directories.Trees;
using Drcm.StateMachine.Replicas.Directories;

namespace Drcm.Node.Replicas.Directories.Sending;

/// <summary>Finds and sends what one receiver lacks of a directory: the names of its <see cref="Feed"/>, or the whole
/// tree if there are too many.</summary>
/// <param name="check">Throws if the directory must no longer be pushed.</param>
internal sealed class Transfer(RsyncRuns runs, Feed feed, Action check)
{
    /// <summary>A scan that could not read some files here. The others are sent, but nothing is deleted.</summary>
    private ScriptResult? _partial;

    private long? _scannedAt;

    private PushOrder Order => runs.Order;

    /// <summary>Whether no list of names is used, so that a scan would be in vain.</summary>
    public bool IsWhole => !Order.Job.TakesNames || feed.Changes.OverflowedAt is not null;

    /// <summary>Adds the names that differ to the feed.</summary>
    /// <param name="found">Also receives each of them, on another thread.</param>
    public async Task ScanAsync(RsyncWords words, Action<ScanLine>? found = null)
    {
        await feed.ScanAsync(async () =>
        {
            _scannedAt = TimeProvider.System.GetUtcNow().UtcTicks;
            var deletes = Order.Job.Deletes;
            var result = await runs.ScanAsync((words with { Lock = feed.ScanLock }).Scan(), line =>
            {
                found?.Invoke(line);
                lock (feed.Watch.Lock)
                {
                    if (deletes || !line.IsMissing)
                        feed.Changes.Found(line, MonotonicClock.Now);
                    if (line.Twin is not null)
                        feed.Changes.Found(line with { Name = line.Twin }, MonotonicClock.Now);
                }
            });
            // What the receiver cannot read would not be kept.
            if (RsyncOutput.IsUnreadable(result.ExitCode, result.Output) && !RsyncOutput.HasFailedThere(result.Output))
                _partial = result;
            else
                runs.Require(result);
        });
        if (_partial is not null)
            feed.Rescan();
    }

    /// <returns>The wall clock time up to which the receiver has all writes now, and that of the newest one.</returns>
    /// <exception cref="PushException">Not all has arrived.</exception>
    public async Task<(long Through, long ChangedAt)> SendAsync(RsyncWords words)
    {
        var (began, now) = (TimeProvider.System.GetUtcNow().UtcTicks, MonotonicClock.Now);
        var waits = Order is { Kind: PushKind.Scheduled, Delay.Ticks: > 0 };
        var due = waits ? now - Order.Row!.Every : TimeSpan.MaxValue;
        var (cut, changedAt) = feed.With(changes => (changes.Take(due), feed.Watch.ChangedAt));
        if (IsWhole)
        {
            await SendWholeAsync(words, due);
            return (began, feed.IsTrusted ? changedAt : began);
        }
        cut.Sort(new Tree(Order.Job.Directory).Look, Order.Job.Deletes);
        if (cut.HasLinkedWrite)
            feed.Distrust();
        if (Order.Kind == PushKind.Last && _scannedAt is null && !feed.IsTrusted)
        {
            await ScanAsync(words);
            return await SendAsync(words);
        }
        var since = feed.IsTrusted ? began : feed.Scanned?.Ticks ?? began;
        await SendNamesAsync(words, cut, _scannedAt ?? began);
        var unsent = began - (now - cut.UnsentSince)?.Ticks ?? since;
        return (Math.Min(since, unsent), feed.IsTrusted ? changedAt : since);
    }

    private async Task SendNamesAsync(RsyncWords words, ChangeCut cut, long listedAt)
    {
        try
        {
            await SendAsync(words, cut.Files, areLinks: false);
        }
        catch (PushException e) when (_partial is null && RsyncOutput.IsFull(e.Result.Rsync?.Output ?? ""))
        {
            // The deletions may make room for the next attempt.
            cut.HoldRenames();
            await DeleteAsync(words, cut);
            throw;
        }
        var tree = new Tree(Order.Job.Directory);
        // A link that has changed again may lead to files that were not sent.
        foreach (
            var link in cut.Links.Where(l => Order.Kind != PushKind.Last && tree.Look(l).Changed > listedAt).ToList()
        )
            cut.Hold(link);
        await SendAsync(words, cut.Links, areLinks: true);
        if (_partial is not null)
            runs.Require(_partial);
        if (cut.Gone.Count > 0 && Order.Kind != PushKind.Last)
        {
            var hasVanished = cut.HasVanished(new Tree(Order.Job.Directory).Look);
            feed.With(changes => changes.HoldRenamed(cut, hasVanished));
        }
        await DeleteAsync(words, cut);
        feed.With(changes => changes.Sent(cut, MonotonicClock.Now));
    }

    private async Task DeleteAsync(RsyncWords words, ChangeCut cut)
    {
        if (cut.Gone.Count == 0)
            return;
        var rules = feed.With(changes => changes.RulesFor(cut));
        check();
        await runs.WithListAsync(rules, list => runs.SendAsync(words, each => each.Deletions(list)));
    }

    private Task SendAsync(RsyncWords words, HashSet<string> names, bool areLinks) =>
        names.Count == 0
            ? Task.CompletedTask
            : runs.WithListAsync(names.Select(RsyncRuns.Listed), list =>
                runs.SendAsync(words, each => each.Names(list, areLinks))
            );

    /// <summary>Deletions wait as long as the list's overflow, which an <c>rm -rf</c> may have caused.</summary>
    private async Task SendWholeAsync(RsyncWords words, TimeSpan due)
    {
        var overflowedAt = feed.Changes.OverflowedAt;
        var (deletes, isDone) = (!(overflowedAt > due) || !Order.Job.Deletes || Order.FindsEmpty, false);
        feed.With(changes => changes.Reset(null));
        try
        {
            await feed.ScanAsync(async () =>
            {
                if (Order.Job.TakesNames)
                    await runs.SendAsync(words, each => each.Whole(deletes: false, "--no-links"));
                check();
                await runs.SendAsync(words, each => each.Whole(deletes));
            });
            isDone = deletes;
        }
        finally
        {
            if (!isDone && overflowedAt is not null)
                feed.With(changes => changes.Reset(overflowedAt));
        }
    }
}
