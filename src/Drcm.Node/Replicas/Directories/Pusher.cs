using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Replicas.Directories;

/// <summary>Copies (pushes) one directory, configured by a row of <c>[CM_REPLICATION]</c> in cm.cfg, to a node that may
/// need it after a failover. <c>Replicator</c> calls it on the owner of the resource that the row follows. It asks the
/// receiver for permission, runs rsync, and reports the completion. A former owner must not overwrite newer files, so
/// rsync is killed when that resource stops or the node's lease ends, or by a watchdog process if the daemon hangs. The
/// fencing token identifies this ownership; the lineage lists the tokens whose changes the directory has.</summary>
internal sealed class Pusher(
    NodeId self,
    CopyHistory copies,
    PushReceiver receiver,
    ScriptRunner runner,
    StartedGroups groups,
    ResourceLogs logs,
    TimeProvider time
)
{
    /// <param name="cancellationToken">Cancelled: this node may not push any longer, or a handover has run out of time.
    /// rsync is killed at once.</param>
    public async Task<PushResult> RunAsync(
        ReplicationDefinition row,
        NodeDefinition to,
        LogIndex token,
        PushOptions options,
        CancellationToken cancellationToken
    )
    {
        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            var ending = await PushAsync(row, to, token, options, cancellationToken);
            cancellationToken.ThrowIfCancellationRequested();
            return Result(ending.Outcome, ending.Detail) with { Warning = ending.Warning, Source = ending.Source };
        }
        catch (OperationCanceledException)
        {
            return Result(
                PushOutcome.Ended,
                "this node lost the resource before the push ended; the next owner continues"
            );
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return Result(PushOutcome.Refused, e.Message);
        }

        PushResult Result(PushOutcome outcome, string detail) =>
            new(to.Id, token, outcome, detail, time.GetUtcNow()) { EndedAt = MonotonicClock.Now };
    }

    private async Task<Ending> PushAsync(
        ReplicationDefinition row,
        NodeDefinition to,
        LogIndex token,
        PushOptions options,
        CancellationToken cancellationToken
    )
    {
        var place = CopyPlace.Of(row);
        if (DirectoryCheck.WhyNotSource(row) is { } unfit)
            return unfit;
        if (WhyNoTools(row) is { } missing)
            return new(PushOutcome.Refused, missing);
        var (lineage, mounts) = (copies.Of(place.Name), copies.Records.FactsOf(place).Mount);
        if (lineage.Newest > token)
            return new(PushOutcome.Refused, $"the copy is newer than the start of {row.Follows}; stop and start that");
        if (lineage.Newest != token)
            return new(PushOutcome.Refused, $"{self} has not noted yet that it owns {row.Follows} under token {token}");
        var question = new PeerQuestion(
            row.Name,
            token.Value,
            lineage.ToString(),
            IsDone: false,
            "",
            "",
            options.IsOverwriting,
            SetsAside: true
        );
        if (!options.IsDryRun)
        {
            var versions = copies.Records.Pushing(place, token);
            question = question with
            {
                Directory = row.Directory,
                Rules = place.Rules,
                Versions = versions,
                User = row.User,
                HasLateWrites = copies.Records.Of(place)?.MayPushLateWrites() == true,
            };
        }
        var permission = await (
            options.IsDryRun
                ? receiver.AskAsync(to.Id, question, cancellationToken)
                : receiver.AskToBeginAsync(to.Id, question, cancellationToken)
        );
        if (permission.WhyNot.Length > 0)
            return new(PushOutcome.Refused, permission.WhyNot);
        // The receiver may have taken seconds to answer.
        if (DirectoryCheck.WhyNotSource(row) is { } emptied)
            return emptied;
        if (MountChange(place, mounts) is { } remounted)
            return new(PushOutcome.Refused, remounted);
        var limit = options.Limit is { } shorter && shorter < row.Timeout ? shorter : row.Timeout;
        var transfer = new Transfer(row, to, permission, limit, (words, left) =>
            RsyncAsync(row, to, token, words, left, cancellationToken)
        );
        var ending = await transfer.RunAsync(options.IsDryRun);
        if (options.IsDryRun || ending.Outcome != PushOutcome.Complete)
            return ending;
        if (MountChange(place, mounts) is { } changed)
            return new(PushOutcome.Failed, changed);
        var done = question with
        {
            IsDone = true,
            IsDirectoryDone = true,
            HasLateWrites = question.HasLateWrites && copies.Records.HasLateWrites(place),
        };
        var recorded = await receiver.AskAsync(to.Id, done, cancellationToken);
        if (recorded.WhyNot.Length > 0)
            return new(
                PushOutcome.Failed,
                $"the files were copied, but {to.Id} could not record it: {recorded.WhyNot}"
            );
        BestEffort.Do(() => copies.Records.Change(place, record => record.Pushed()));
        // Aside is the receiver's folder for replaced files. A receiver of an earlier release does not name one
        // (IsJudged is false), so this node has chosen it.
        var aside = recorded.IsJudged ? recorded.Aside : Path.GetDirectoryName(permission.Aside);
        return string.IsNullOrEmpty(aside)
            ? ending
            : ending with
            {
                Detail = $"{ending.Detail}; any files that it replaced are in {aside} on {to.Id}",
            };
    }

    /// <summary>The receiver's permission holds only for the file systems that were mounted when it was asked.
    /// </summary>
    private string? MountChange(CopyPlace place, string mounts) =>
        copies.Records.FactsOf(place).Mount == mounts
            ? null
            : $"a file system in {place.Directory} was mounted or unmounted during the push; check its mounts";

    private async Task<ScriptResult> RsyncAsync(
        ReplicationDefinition row,
        NodeDefinition to,
        LogIndex token,
        ImmutableArray<string> words,
        TimeSpan left,
        CancellationToken cancellationToken
    )
    {
        cancellationToken.ThrowIfCancellationRequested();
        var call = new ScriptCall
        {
            Resource = row.Follows,
            Action = ScriptAction.Push,
            Context = new ScriptContext(self, token, $"push {row.Name} to {to.Id}"),
            Words = words,
            Timeout = left,
            IsAcquirer = true,
            OnStarted = group => groups.Remember(row.Follows, group),
        };
        var result = await runner.RunAsync(call, cancellationToken);
        logs.Append(call, result);
        groups.Tidy(row.Follows);
        return result;
    }

    private static string? WhyNoTools(ReplicationDefinition row)
    {
        foreach (var tool in new[] { "rsync", "ssh" })
        {
            if (LaunchPlan.Find(tool) is null)
                return $"{tool} is not installed on this node; install rsync and openssh-client";
        }
        return row.KeyFile.Length == 0 || File.Exists(row.KeyFile)
            ? null
            : $"the key {row.KeyFile} does not exist; create it with ssh-keygen, and add its public key to "
                + $"authorized_keys of {row.User} on the other nodes";
    }
}
