using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Replicas.Directories;

namespace Drcm.Node.Replicas.Directories;

/// <summary>Pushes one row to one node: asks that node for permission, runs rsync, and reports the end to that node. The rsync belongs to the resource that the row follows:
/// the stop of that resource, the end of the lease and the guard end it (O17).</summary>
internal sealed class Pusher(NodeId self, CopyHistory copies, PushReceiver receiver, ScriptRunner runner, StartedGroups groups, ResourceLogs logs, TimeProvider time)
{
    /// <param name="cancellationToken">Cancelled: this node may not push any longer, and rsync is killed at once.</param>
    public async Task<PushResult> RunAsync(
        ReplicationDefinition row, NodeDefinition to, LogIndex token, PushOptions options, CancellationToken cancellationToken)
    {
        try
        {
            var (outcome, detail) = await PushAsync(row, to, token, options, cancellationToken);
            if (cancellationToken.IsCancellationRequested) (outcome, detail) = (PushOutcome.Ended, "this node lost the resource before the push ended; the next owner continues");
            return Result(outcome, detail);
        }
        catch (OperationCanceledException)
        {
            return Result(PushOutcome.Ended, "this node lost the resource before the push ended; the next owner continues");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return Result(PushOutcome.Refused, e.Message);
        }

        PushResult Result(PushOutcome outcome, string detail) => new(to.Id, token, outcome, detail, time.GetUtcNow()) { EndedAt = MonotonicClock.Now };
    }

    private async Task<(PushOutcome, string)> PushAsync(
        ReplicationDefinition row, NodeDefinition to, LogIndex token, PushOptions options, CancellationToken cancellationToken)
    {
        if (DirectoryCheck.WhyNotSource(row) is { } unfit) return (PushOutcome.Refused, unfit);
        if (WhyNoTools(row) is { } missing) return (PushOutcome.Refused, missing);
        var lineage = copies.Of(new CopyName(row.Name, IsList: false));
        if (lineage.Newest != token) return (PushOutcome.Refused, $"{self} has not noted yet that it owns {row.Follows} under token {token}");
        var question = new PeerQuestion(row.Name, token.Value, lineage.ToString(), IsDone: false, "", "", options.IsOverwriting);
        var leave = await receiver.AskAsync(to.Id, question, cancellationToken);
        if (leave.WhyNot.Length > 0) return (PushOutcome.Refused, leave.WhyNot);
        var address = to.KeepAliveAddresses[0];
        var call = new ScriptCall
        {
            Resource = row.Follows,
            Action = ScriptAction.Push,
            Context = new ScriptContext(self, token, $"push {row.Name} to {to.Id}"),
            Words = RsyncWords.Of(row, address, leave.Lock, options.IsDryRun),
            Timeout = options.Limit is { } limit && limit < row.Timeout ? limit : row.Timeout,
            IsAcquirer = true,
            OnStarted = group => groups.Remember(row.Follows, group),
        };
        var result = await runner.RunAsync(call, cancellationToken);
        logs.Append(call, result);
        groups.Tidy(row.Follows);
        var output = RsyncOutput.Read(result.Output);
        if (result.TimedOut) return (PushOutcome.Failed, $"it took longer than {call.Timeout.TotalSeconds:0} s and was ended; allow more, or less at a time");
        if (!result.HasStarted) return (PushOutcome.Failed, result.Output);
        if (!RsyncOutput.IsComplete(result.ExitCode))
            return (PushOutcome.Failed, RsyncOutput.Explain(result.ExitCode, result.Output, $"{row.User}@{address}", row.Directory));
        if (options.IsDryRun) return (PushOutcome.Complete, $"would push {output.Text}");
        var noted = await receiver.AskAsync(to.Id, question with { IsDone = true }, cancellationToken);
        return noted.WhyNot.Length == 0
            ? (PushOutcome.Complete, output.Text)
            : (PushOutcome.Failed, $"the files were copied, but {to.Id} could not record it: {noted.WhyNot}");
    }

    private static string? WhyNoTools(ReplicationDefinition row)
    {
        foreach (var tool in new[] { "rsync", "ssh" })
        {
            if (LaunchPlan.Find(tool) is null)
                return $"{tool} is not installed on this node; install rsync and openssh-client";
        }
        return row.KeyFile.Length == 0 || File.Exists(row.KeyFile) ? null : $"the key {row.KeyFile} does not exist; create it with ssh-keygen, and add its public key to authorized_keys of {row.User} on the other nodes";
    }
}
