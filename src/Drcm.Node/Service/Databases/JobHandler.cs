using System.Net.Sockets;
using Drcm.Node.Replicas.Databases;
using Drcm.Node.Service.Control;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Replicas.Databases.Agent;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Service.Databases;

/// <summary>Runs a job on a database for an operator, who receives its progress and may leave at any time.</summary>
internal sealed partial class JobHandler(NodeId self, JobParts parts, ILogger logger)
{
    private const string Cancelled = "an operator has cancelled the command";

    private static readonly TimeSpan RenewInterval = NodeJobSteps.HoldTime / 5;

    public void AddTo(ControlRoutes routes) => routes.AddCommand<DatabaseJobRequest>(AnswerAsync);

    private async Task<CommandAnswer?> AnswerAsync(ControlCall call, DatabaseJobRequest request, CancellationToken stop)
    {
        if (!ResourceId.TryParse(request.Database ?? "", out var id) || !id.Kind.IsDatabase())
            return CommandAnswer.Refused(RefusalCode.Invalid, $"'{request.Database}' is not a database");
        var title = $"{id.Kind.Command($"{CommandWord(request)} {id.Nickname}")} on {self}";
        var mark = new JobMark(title, self, parts.Loop.State.Nodes.GetValueOrDefault(self)?.Incarnation ?? default);
        using var cancellation = new JobCancellation(stop);
        var job = new Job(parts, id, call.Actor, mark, text => SayAsync(call, title, text, stop), cancellation, stop);
        if (!request.IsDryRun && request.Job != DatabaseJobs.Cancel)
            parts.Copies.Jobs.Add(job);
        try
        {
            var plan = await PlanAsync(job, request);
            var steps = plan.StepsAsync();
            // What would be refused at any step is refused before the first one.
            var texts = await steps.SelectMany(step => step.Text.Split('\n')).ToListAsync(stop);
            if (request.IsDryRun)
                return new CommandAnswer(CommandOutcome.Committed, 0, [.. texts]);
            await WhileHeldAsync(job, plan.Nodes, steps, stop);
            return new CommandAnswer(CommandOutcome.Committed, 0, await plan.ResultAsync());
        }
        catch (OperationCanceledException) when (cancellation.IsRequested && !stop.IsCancellationRequested)
        {
            LogProgress(title, Cancelled);
            cancellation.Answer(whyNotUndone: null);
            return CommandAnswer.Refused(RefusalCode.CannotRun, Cancelled);
        }
        catch (Exception e) when (IsFailure(e))
        {
            cancellation.Answer($"it has failed: {e.Message}");
            if (!request.IsDryRun)
                LogProgress(title, $"not done: {e.Message}");
            return CommandAnswer.Refused((e as JobException)?.Code ?? RefusalCode.CannotRun, e.Message);
        }
    }

    private static bool IsFailure(Exception e) =>
        e is JobException or ReplicaException or IOException or UnauthorizedAccessException;

    private static async Task<IJobPlan> PlanAsync(Job job, DatabaseJobRequest request)
    {
        var status = await job.StatusAsync();
        return request switch
        {
            SwitchoverRequest r => new SwitchoverPlan(job, new RunningDatabase(job, status), r.Target),
            RestoreRequest r => new RestorePlan(job, status, await job.SnapshotAsync(), r),
            UpgradeRequest r => new UpgradePlan(job, status, await job.SnapshotAsync(), r),
            { Job: DatabaseJobs.Cancel } => new CancelPlan(job, status),
            _ => new ServerJobPlan(job, new RunningDatabase(job, status), (ServerJobRequest)request),
        };
    }

    /// <summary>The command that the operator has typed, for the title of the job.</summary>
    private static string? CommandWord(DatabaseJobRequest request) =>
        request switch
        {
            RestoreRequest { Job: DatabaseJobs.Rehearse } => $"{DatabaseJobs.Restore} --rehearse",
            RestoreRequest => DatabaseJobs.Restore,
            UpgradeRequest => DatabaseJobs.Upgrade,
            _ => request.Job,
        };

    private static async Task WhileHeldAsync(
        Job job,
        ImmutableArray<string> nodes,
        IAsyncEnumerable<JobStep> steps,
        CancellationToken stop
    )
    {
        try
        {
            // In the same order for all jobs, so that one of two gets all nodes.
            foreach (var node in nodes)
                await job.OnAsync(node, NodeJobStep.Hold);
            var work = RunAsync(job, steps);
            while (await Task.WhenAny(work, Task.Delay(RenewInterval, CancellationToken.None)) != work)
                await job.TellAsync(nodes, NodeJobStep.Hold);
            await work;
        }
        finally
        {
            if (!stop.IsCancellationRequested)
                await job.TellAsync(nodes, NodeJobStep.Release);
        }
    }

    private static async Task RunAsync(Job job, IAsyncEnumerable<JobStep> steps)
    {
        var begun = new Stack<JobStep>();
        try
        {
            await foreach (var step in steps)
            {
                job.Cancellation.ThrowIfRequested();
                await job.SayAsync(step.Text);
                begun.Push(step);
                await step.RunAsync();
            }
        }
        catch (Exception e) when (job.Cancellation.IsRequested && (e is OperationCanceledException || IsFailure(e)))
        {
            foreach (var undo in begun.Select(step => step.UndoAsync).OfType<Func<Task>>())
                await undo();
            // A node that does not answer may still be in its step.
            if (e is JobException { Code: RefusalCode.NotYet })
                throw;
            throw new OperationCanceledException(Cancelled, e);
        }
    }

    private async Task SayAsync(ControlCall call, string title, string text, CancellationToken stop)
    {
        LogProgress(title, text);
        try
        {
            await call.Send(new ControlAnswer(Text: text), stop);
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            // The operator has left, and finds the progress in the log.
        }
    }

    [LoggerMessage(3950, LogLevel.Information, "{Job}: {Text}")]
    private partial void LogProgress(string job, string text);
}
