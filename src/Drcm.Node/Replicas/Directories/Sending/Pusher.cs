using System.Collections.Concurrent;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Replicas.Directories.Receiving;
using Drcm.Node.Replicas.Directories.Trees;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Replicas.Directories;

namespace Drcm.Node.Replicas.Directories.Sending;

/// <summary>Pushes one directory of a row or a list to one other node: it asks the receiver, has it keep the files that
/// only it may have, sends the changes, and reports the end. The caller runs one push to a node at a time.</summary>
internal sealed class Pusher(CopyHistory copies, PushReceiver receiver, PushTools tools)
{
    /// <summary>A scan before a move finds what the watcher cannot see. It is left out if it takes longer.</summary>
    private static readonly TimeSpan QuickScan = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<(CopyName, string), Source> _sources = new();

    public PushTools Tools => tools;

    /// <returns>Null: the next push begins with a scan.</returns>
    public Feed? FeedOf(CopyPlace place, NodeId to) =>
        _sources.GetValueOrDefault((place.Name, place.Directory))?.Feeds.GetValueOrDefault(to);

    /// <summary>Stops watching the directories that this node no longer owns.</summary>
    public void Retain(Func<CopyName, LogIndex, bool> isOwned)
    {
        foreach (var entry in _sources.Where(entry => !isOwned(entry.Key.Item1, entry.Value.Token)))
        {
            if (_sources.TryRemove(entry))
                entry.Value.Dispose();
        }
    }

    /// <param name="cancellationToken">Cancelled: this node may not push any longer, or a handover has run out of time.
    /// rsync is killed at once.</param>
    public async Task<PushResult> RunAsync(PushOrder order, CancellationToken cancellationToken)
    {
        var result = await TryAsync(order, cancellationToken);
        // A file that changes its type under rsync is no reason to call a copy behind.
        if (result is { Outcome: PushOutcome.Failed, Rsync.ExitCode: RsyncOutput.Partial })
            result = await TryAsync(order, cancellationToken);
        return result with { Token = order.Token };
    }

    /// <summary>Scans while pushes go on. After a failure, the next push finds out why.</summary>
    public async Task ScanAsync(PushOrder order, Feed feed, CancellationToken cancellationToken)
    {
        try
        {
            var words = new RsyncWords(order.Job, feed.ScanLock, DirectoryInspector.ExtrasOf(order.Job.Directory));
            await new Transfer(new(tools, order, cancellationToken), feed, () => { }).ScanAsync(words);
        }
        catch (PushException)
        {
            feed.Rescan();
        }
        catch (OperationCanceledException)
        {
            // A move or an operator has ended it.
        }
    }

    private async Task<PushResult> TryAsync(PushOrder order, CancellationToken cancellationToken)
    {
        try
        {
            return await Task.Run(() => PushAsync(order, cancellationToken), cancellationToken);
        }
        catch (PushException e)
        {
            return e.Result;
        }
        catch (OperationCanceledException)
        {
            return new(
                PushOutcome.Ended,
                "this node lost the resource before the push ended; the next owner continues"
            );
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new(PushOutcome.Refused, e.Message);
        }
    }

    private async Task<PushResult> PushAsync(PushOrder order, CancellationToken cancellationToken)
    {
        var (place, copy) = (order.Place, copies.Records.Of(order.Place));
        _ = tools.Folder();
        if (!order.IsOverwriting && copy.WhyNoDisk() is { } why)
        {
            var remedy = $"{LocalCopy.MountOrGiveUp} push what is there with {place.Name.Overwriting}";
            throw new PushException(PushOutcome.Refused, $"{why}; {remedy}");
        }
        var lineage = Check(order);
        var facts = copies.Records.FactsOf(place);
        var isKnownPlace = copy.Record.Place == facts.Place;
        var mayBeEmptied = isKnownPlace && order.Delay > TimeSpan.Zero;
        var line = copy.Own(order.Token, facts, order.Script?.Revision ?? "", mayBeEmptied);
        var isDue = order.Kind == PushKind.Last || order.IsAwaited;
        if (order.Kind == PushKind.Last)
            copy.Stopping(order.Token, facts.Now);
        if (facts.IsEmpty && !mayBeEmptied && !isDue)
            throw Empty(place);
        var question = PeerQuestion.Of(order, lineage, line);
        var permission = await AskAsync(order, question, cancellationToken);
        if (facts.IsEmpty && !isKnownPlace && !permission.IsEmpty)
            throw Empty(place);
        var feed = await SourceOf(order, line).FeedAsync(order, cancellationToken);
        feed.ScanLock = permission.ScanLock.Length > 0 ? permission.ScanLock : permission.Lock;
        var runs = new RsyncRuns(tools, order with { FindsEmpty = permission.IsEmpty }, cancellationToken);
        // A source that cannot have ACLs would remove those of the other copy.
        var extras = DirectoryInspector.ExtrasOf(place.Directory);
        var words = new RsyncWords(order.Job, feed.ScanLock, extras, permission.IsOneFilesystem);
        if (order.Kind == PushKind.DryRun)
        {
            await runs.SendAsync(words, each => each.Whole(deletes: true, "--dry-run"));
            return new(PushOutcome.Complete, $"would push {runs.Statistics.Text}");
        }
        var (transfer, aside) = (new Transfer(runs, feed, CheckUnchanged), "");
        if (permission.Aside.Length > 0 && (permission.IsJudged || !feed.HasKept))
        {
            await new Keeping(runs, words, permission, JudgeAsync).RunAsync(transfer, line.Began, copies.Folder);
            CheckUnchanged();
            feed.HasKept = true;
            if (permission.ScanLock.Length > 0)
            {
                permission = await AskAsync(order, question with { Step = PushStep.Kept }, cancellationToken);
                aside = permission.Aside;
            }
        }
        else if (!transfer.IsWhole && (NeedsScan(order, feed) || (permission.IsEmpty && !facts.IsEmpty)))
            await transfer.ScanAsync(words);
        var (through, changedAt) = await transfer.SendAsync(words with { Lock = permission.Lock });
        CheckUnchanged();
        var done = question with
        {
            IsDone = order.Script is null,
            IsDirectoryDone = true,
            HasLateWrites = false,
            Through = through,
            ChangedAt = changedAt,
        };
        var recorded = await receiver.AskAsync(order.To, done, cancellationToken);
        return recorded.WhyNot.Length > 0
            ? new(PushOutcome.Failed, $"the files were copied, but {order.To} could not record it: {recorded.WhyNot}")
            : Complete(runs, feed, aside + recorded.Aside);

        // A receiver of an earlier release keeps all that differs.
        async Task<string> JudgeAsync(string[] names) =>
            permission.ScanLock.Length == 0
                ? new('1', names.Length)
                : (
                    await AskAsync(order, question with { Step = PushStep.Judge, Names = names }, cancellationToken)
                ).Fates;

        // The receiver's permission holds only for the files that were here when it was asked.
        void CheckUnchanged()
        {
            var now = copies.Records.FactsOf(place);
            if ((now.Place, now.Mount) != (facts.Place, facts.Mount))
                throw new PushException(
                    PushOutcome.Failed,
                    $"{place.Directory} or a mount in it has changed during the push"
                );
            if (!now.IsEmpty || facts.IsEmpty || mayBeEmptied)
                return;
            copy.Look();
            throw Empty(place);
        }
    }

    private static bool NeedsScan(PushOrder order, Feed feed) =>
        feed.Scanned is not { Took: var took }
        || order.Kind switch
        {
            PushKind.Scheduled => order.Delay == TimeSpan.Zero,
            PushKind.Early => took < QuickScan && took < order.Limit / 4,
            _ => order.Kind == PushKind.Manual,
        };

    private static PushResult Complete(RsyncRuns runs, Feed feed, string aside)
    {
        var to = runs.Order.To;
        var warning = RsyncOutput.Warning(runs.Refused, to) is [_, ..] lack ? lack : feed.Watch.Problem;
        var detail =
            runs.Statistics.Text
            + (warning.Length > 0 ? $"; warning: {warning}" : "")
            + (aside.Length > 0 ? $"; the files that it replaced are in {aside} on {to}" : "");
        return new(PushOutcome.Complete, detail)
        {
            Warning = warning,
            Aside = aside,
            Rsync = runs.Summary,
        };
    }

    /// <summary>A missing mount looks like an empty directory, and pushing that would empty the other side.</summary>
    private static PushException Empty(CopyPlace place) =>
        new(
            new PushResult(
                PushOutcome.Refused,
                $"{place.Directory} is empty, and is not pushed because that could empty the other "
                    + "copies; mount it, or "
                    + "create a file in it",
                PushSource.Empty
            )
        );

    private Source SourceOf(PushOrder order, CopyLine line)
    {
        lock (_sources)
        {
            var key = (order.Place.Name, order.Place.Directory);
            if (_sources.GetValueOrDefault(key) is { } known && known.Serves(line, order))
                return known;
            _sources.GetValueOrDefault(key)?.Dispose();
            return _sources[key] = new(order.Place.Directory, line, order.Job.TakesNames);
        }
    }

    private async Task<PeerAnswer> AskAsync(PushOrder order, PeerQuestion question, CancellationToken cancellationToken)
    {
        var answer = await (
            question.Step == PushStep.Begin
                ? receiver.AskToBeginAsync(order.To, question, cancellationToken)
                : receiver.AskAsync(order.To, question, cancellationToken)
        );
        return answer.WhyNot.Length == 0 ? answer : throw new PushException(PushOutcome.Refused, answer.WhyNot);
    }

    /// <exception cref="PushException">This node cannot push.</exception>
    private CopyLineage Check(PushOrder order)
    {
        var (row, lineage) = (order.Row, copies.Of(order.Place.Name));
        if (row is not null && DirectoryCheck.WhyNot(row) is { } unfit)
            throw new PushException(new PushResult(PushOutcome.Refused, unfit, PushSource.Unusable));
        var why =
            row is not null && ((string[])["rsync", "ssh"]).FirstOrDefault(t => LaunchPlan.Find(t) is null) is { } tool
                ? $"{tool} is not installed on this node; install rsync and openssh-client"
            : row is { KeyFile.Length: > 0 } && !File.Exists(row.KeyFile)
                ? $"the key {row.KeyFile} does not exist; create it with ssh-keygen, and add its public key to "
                    + $"authorized_keys of {row.User} on the other nodes"
            : lineage.Newest > order.Token ? $"the copy is newer than the start of {order.Follows}; stop and start that"
            : lineage.Newest < order.Token ? $"{tools.Self} has not noted yet that it owns {order.Follows}"
            : null;
        return why is null ? lineage : throw new PushException(PushOutcome.Refused, why);
    }
}
