using System.Diagnostics;
using Drcm.Consensus.Transport;
using Drcm.Node.Loop;
using Drcm.Node.Replicas.Databases;
using Drcm.Node.Service.Commands;
using Drcm.Node.Service.Control;
using Drcm.Node.Spool.Identity;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Service.Databases;

/// <summary>What the jobs of a daemon work with.</summary>
internal sealed record JobParts(
    NodeLoop Loop,
    INodeView View,
    CommandForwarder Commands,
    ForecastHandler Forecasts,
    NodeJobSteps Copies,
    string ConfigFile
);

/// <summary>The steps of one job. It is refused before the first of them has run.</summary>
internal interface IJobPlan
{
    /// <summary>The nodes that serve no other job meanwhile.</summary>
    ImmutableArray<string> Nodes { get; }

    /// <summary>A step may depend on what the steps before it have found, if they have run.</summary>
    /// <exception cref="JobException">The job is refused.</exception>
    IAsyncEnumerable<JobStep> StepsAsync();

    /// <summary>Sentences, after the last step.</summary>
    Task<ImmutableArray<string>> ResultAsync();
}

/// <param name="Text">What it does, as a sentence.</param>
internal sealed record JobStep(string Text, Func<Task> RunAsync)
{
    /// <summary>Undoes the step, or the part of it that has run, if the job is cancelled; null: nothing to do.
    /// </summary>
    public Func<Task>? UndoAsync { get; init; }
}

/// <summary>A job cannot begin, or cannot go on.</summary>
internal sealed class JobException(RefusalCode code, string message) : Exception(message)
{
    public RefusalCode Code => code;
}

/// <summary>One job on one database: what its steps can do and ask. It gives only commands that an operator could
/// give, so the rules of the database hold if it ends at any point.</summary>
/// <param name="actor"><c>operator:NAME</c>.</param>
/// <param name="say">Receives its progress.</param>
internal sealed class Job(
    JobParts parts,
    ResourceId database,
    string actor,
    JobMark mark,
    Func<string, Task> say,
    JobCancellation cancellation,
    CancellationToken stop
)
{
    private static readonly TimeSpan AskInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>A wait ends with each entry of the log. Reports of other nodes change without one, so it also ends after
    /// this time.</summary>
    private static readonly TimeSpan ReportInterval = TimeSpan.FromMilliseconds(250);

    private int _steps;

    public Guid Id { get; } = Guid.NewGuid();

    public JobCancellation Cancellation => cancellation;

    public ResourceId Database => database;

    public JobMark Mark => mark;

    /// <inheritdoc cref="JobStepRequest.Rehearsal"/>
    public string? Rehearsal { get; set; }

    public ClusterState State => parts.Loop.State;

    /// <inheritdoc cref="OwnFile.InForce"/>
    public string Configuration => OwnFile.InForce(State, parts.ConfigFile);

    /// <summary>Ends with the daemon or a cancellation, not with the operator's terminal.</summary>
    public CancellationToken Stop => Cancellation.Token;

    /// <summary>Null: this node has none.</summary>
    public LocalReplica? LocalReplica => parts.Copies.LocalReplicaOf(database);

    /// <summary>The state of the log, and what this node has heard at that moment.</summary>
    public Task<NodeSnapshot> SnapshotAsync() => parts.Loop.AskAsync((core, now) => core.SnapshotAt(now));

    /// <summary>The slot of the database.</summary>
    /// <exception cref="JobException">There is none, or the cluster can do no job now.</exception>
    public SlotId SlotIn(ClusterStatus status)
    {
        if (status.Slots.FirstOrDefault(s => s.Resource == database.ToString() && !s.IsRetired) is not { } slot)
        {
            var known = status.Slots.Where(s => s.Kind == database.Kind.Word()).Select(s => s.Nickname).ToArray();
            var remedy = known.Length == 0 ? "it has none" : Nearest.Remedy(database.Nickname, [.. known]);
            throw new JobException(RefusalCode.NotFound, $"{database} is not a database of this cluster; {remedy}");
        }
        if (!status.Cluster.HasQuorum)
            throw new JobException(RefusalCode.NotYet, "this node reaches no majority of the voters; see drcm status");
        return State.Level < FeatureLevel.Fourth
            ? throw new JobException(RefusalCode.NeedsUpgrade, "all nodes need this release of drcm for that")
            : new SlotId(database, new NodeId(slot.Home));
    }

    public Task SayAsync(string text) => say(text);

    public Task<ClusterStatus> StatusAsync() => parts.View.StatusAsync(stop);

    /// <returns>Null: an operator has stopped the database, or it has left the configuration.</returns>
    public DatabaseLine? LineIn(ClusterStatus status) =>
        status.Databases.FirstOrDefault(line => line.Database == database.ToString());

    /// <summary>Has a node do a step, and waits for its end. A cancellation asks the node to end it early.
    /// </summary>
    /// <param name="meanwhile">Called about once a second.</param>
    /// <exception cref="JobException">It has failed, or the node does not answer any more.</exception>
    public Task<JobStepAnswer> OnAsync(
        string node,
        NodeJobStep step,
        Func<Task>? meanwhile = null,
        UpgradeGoal? goal = null
    )
    {
        var question = Question(step) with { Number = Interlocked.Increment(ref _steps), Goal = goal };
        return UntilDoneAsync(node, question, meanwhile);
    }

    /// <summary>Cancels another job, and waits until it is undone.</summary>
    /// <exception cref="JobException">It is not undone, or its node does not answer any more.</exception>
    public Task CancelOtherAsync(string node, Guid other) =>
        UntilDoneAsync(node, Question(NodeJobStep.CancelJob) with { Job = other }, meanwhile: null);

    private async Task<JobStepAnswer> UntilDoneAsync(string node, JobStepRequest question, Func<Task>? meanwhile)
    {
        for (var heard = Stopwatch.GetTimestamp(); ; await Task.Delay(AskInterval, stop))
        {
            try
            {
                var answer = await parts.Copies.AskAsync(node, question, stop);
                if (answer.Problem is { } problem)
                    throw new JobException(RefusalCode.CannotRun, $"{node}: {problem}");
                if (answer.IsDone)
                    return answer;
                heard = Stopwatch.GetTimestamp();
                if (Cancellation.IsRequested)
                    await TellAsync([node], NodeJobStep.Interrupt);
                if (meanwhile is not null)
                    await meanwhile();
            }
            catch (PeerUnreachableException e)
            {
                if (Stopwatch.GetElapsedTime(heard) > NodeJobSteps.HoldTime)
                    throw new JobException(RefusalCode.NotYet, $"{node} does not answer: {e.Message}");
            }
        }
    }

    /// <summary>Renews or ends the hold of nodes. One that does not answer forgets it by itself.</summary>
    public Task TellAsync(IEnumerable<string> nodes, NodeJobStep step) =>
        Task.WhenAll(
            nodes.Select(async node =>
            {
                try
                {
                    _ = await parts.Copies.AskAsync(node, Question(step), stop);
                }
                catch (PeerUnreachableException)
                {
                    // The next step on that node says so.
                }
            })
        );

    /// <summary>Gives a command. That nothing had to change is no failure.</summary>
    /// <exception cref="JobException">It was refused, or its result is not known.</exception>
    public async Task CommandAsync(ControlRequest request)
    {
        var answer = await parts.Commands.RunAsync(actor, request, stop)
            ?? throw new JobException(RefusalCode.NotYet, "there is no leader");
        if (answer.Outcome != CommandOutcome.Committed && answer.Refusal != RefusalCode.Unchanged.Word())
            throw new JobException(RefusalCode.CannotRun, string.Join("; ", answer.Lines));
    }

    /// <exception cref="JobException">There is no forecast.</exception>
    public async Task<ForecastAnswer> ForecastAsync(ControlRequest request)
    {
        var answer = await parts.Forecasts.RunAsync(actor, new ForecastRequest(request), stop);
        return answer.Forecast ?? throw new JobException(RefusalCode.NotYet, answer.Error ?? "there is no forecast");
    }

    /// <summary>Waits until the status fulfils the condition.</summary>
    /// <param name="whyNot">Returns what is still missing, as a clause; null: nothing.</param>
    /// <exception cref="JobException">Not within that time.</exception>
    public Task UntilAsync(TimeSpan timeout, Func<ClusterStatus, string?> whyNot) =>
        UntilAsync(timeout, async () => whyNot(await StatusAsync()));

    /// <summary>The same for a condition that needs more than the status.</summary>
    public async Task UntilAsync(TimeSpan timeout, Func<Task<string?>> whyNot)
    {
        var began = Stopwatch.GetTimestamp();
        while (parts.Loop.NextState is var next && await whyNot() is { } why)
        {
            if (Stopwatch.GetElapsedTime(began) > timeout)
                throw new JobException(RefusalCode.NotYet, $"after {Words.Span(timeout)}, {why}");
            await next.WaitAsync(ReportInterval, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            stop.ThrowIfCancellationRequested();
        }
    }

    private JobStepRequest Question(NodeJobStep step) =>
        new(Id, mark.Title, database.ToString(), step, 0) { Rehearsal = Rehearsal };
}
