using System.Diagnostics;
using System.Text.Json.Serialization;
using Drcm.Consensus;
using Drcm.Consensus.Transport;
using Drcm.Node.Loop;
using Drcm.Node.Peers.Requests;
using Drcm.Node.Replicas.Databases;
using Drcm.StateMachine;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Service.Databases;

/// <summary>The part of one node in a job on a database. A node serves one job at a time, and a job needs all nodes
/// that it can reach, so two jobs do not overlap. Thread-safe.</summary>
internal sealed class NodeJobSteps
{
    /// <summary>A job whose daemon has died no longer counts after this time.</summary>
    public static readonly TimeSpan HoldTime = TimeSpan.FromSeconds(10);

    private static readonly PeerCall<JobStepRequest, JobStepAnswer> Call = new(
        PeerKind.DatabaseJob,
        JobJson.Default.JobStepRequest,
        JobJson.Default.JobStepAnswer
    );

    /// <summary>An answer waits so long for the end of a step.</summary>
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(1);

    private static readonly JobStepAnswer Done = new(true, null);

    private readonly Lock _lock = new();
    private readonly Dictionary<ResourceId, Held> _held = [];
    private readonly NodeId _self;
    private readonly IPeerRequests _peers;
    private readonly LocalReplicas _copies;
    private readonly IReplicatedLog _log;
    private readonly NodeLoop _loop;

    public NodeJobSteps(NodeId self, IPeerRequests peers, LocalReplicas copies, IReplicatedLog log, NodeLoop loop)
    {
        (_self, _peers, _copies, _log, _loop) = (self, peers, copies, log, loop);
        Call.Serve(peers, (_, question, stop) => AnswerAsync(question, stop), why => new JobStepAnswer(true, why));
    }

    public LocalJobs Jobs { get; } = new();

    /// <returns>Null: this node has no copy.</returns>
    public LocalReplica? LocalReplicaOf(ResourceId database) => _copies.Of(database);

    /// <summary>The same question again does not repeat the step.</summary>
    /// <exception cref="PeerUnreachableException">There was no answer.</exception>
    public Task<JobStepAnswer> AskAsync(string node, JobStepRequest question, CancellationToken cancellationToken) =>
        node == _self.Value
            ? AnswerAsync(question, cancellationToken)
            : Call.AskAsync(_peers, node, question, cancellationToken);

    private async Task<JobStepAnswer> AnswerAsync(JobStepRequest question, CancellationToken cancellationToken)
    {
        if (question.Step == NodeJobStep.ListJobs)
            return Done with { Jobs = Jobs.Of(question.Database) };
        if (question.Step == NodeJobStep.CancelJob)
            return await AnswerSoFarAsync(Jobs.CancelAsync(question.Job), cancellationToken);
        if (!ResourceId.TryParse(question.Database, out var id) || _copies.Of(id) is not { } copy)
            return new JobStepAnswer(
                true,
                $"it has restarted, or has no copy of {question.Database}; repeat the command"
            );
        var answer = await AnswerSoFarAsync(WorkAsync(id, copy, question), cancellationToken);
        var pending = _loop.State.Level >= FeatureLevel.Fifth ? copy.Settings.Pending : null;
        return answer with { HasLowerLimit = copy.Settings.HasLowerLimit, PendingRestart = pending };
    }

    private static async Task<JobStepAnswer> AnswerSoFarAsync(
        Task<JobStepAnswer> work,
        CancellationToken cancellationToken
    )
    {
        await ((Task)work.WaitAsync(AnswerTime, cancellationToken)).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing
        );
        return work.IsCompleted ? await work : new JobStepAnswer(false, null);
    }

    private Task<JobStepAnswer> WorkAsync(ResourceId id, LocalReplica copy, JobStepRequest question)
    {
        lock (_lock)
        {
            var held = _held.GetValueOrDefault(id);
            if (held is not null && held.Newest.Job != question.Job)
            {
                var other = $"{held.Newest.Title} is under way, or its node has died in the last seconds";
                var givesWay =
                    held.Newest.Rehearsal is not null && question is { Rehearsal: null, Step: NodeJobStep.Hold };
                if (held.IsInForce && !givesWay)
                    return Task.FromResult(new JobStepAnswer(true, other));
                held = null;
            }
            held ??= new Held(question, Task.FromResult(Done));
            var isWork = question.Step is not (NodeJobStep.Hold or NodeJobStep.Release or NodeJobStep.Interrupt);
            if (isWork && question != held.Newest)
            {
                var end = new CancellationTokenSource();
                held = new Held(question, Task.Run(() => RunAsync(copy, question, end.Token)), end);
            }
            if (question.Step == NodeJobStep.Interrupt)
                _ = held.Interruption?.CancelAsync();
            _held[id] = held with { SeenAt = question.Step == NodeJobStep.Release ? null : Stopwatch.GetTimestamp() };
            return isWork ? held.Work : Task.FromResult(Done);
        }
    }

    private async Task<JobStepAnswer> RunAsync(
        LocalReplica copy,
        JobStepRequest question,
        CancellationToken interruption
    )
    {
        var (step, goal) = (question.Step, question.Goal);
        if (copy.IsPrimary && step is NodeJobStep.Restart or NodeJobStep.Replace)
            return new JobStepAnswer(true, "it has become the primary");
        try
        {
            if (goal is not null)
                return Done with { Upgrade = await UpgradeAsync(copy.Upgrader, step, goal, interruption) };
            if (step == NodeJobStep.CheckSettings)
                copy.CheckSettings();
            await (
                step switch
                {
                    NodeJobStep.Reload => ReloadAsync(copy),
                    NodeJobStep.Restart => copy.RestartAsync(CancellationToken.None),
                    NodeJobStep.Replace => copy.ReplaceAsync(interruption),
                    NodeJobStep.Flush => copy.FlushAsync(interruption),
                    NodeJobStep.Archive => copy.Restorer.ArchiveAsync(question.Rehearsal, interruption),
                    NodeJobStep.DiscardUpgrade => copy.Upgrader.DiscardAsync(),
                    NodeJobStep.PauseClients => copy.Hooks.PauseForStopAsync(interruption),
                    NodeJobStep.AwaitStop => copy.UntilStopIsCompleteAsync(interruption),
                    _ => Task.CompletedTask,
                }
            );
            return Done;
        }
        catch (OperationCanceledException)
        {
            return new JobStepAnswer(true, "the step was interrupted");
        }
        catch (Exception e) when (e is ReplicaException or IOException or UnauthorizedAccessException)
        {
            return new JobStepAnswer(true, e.Message);
        }
    }

    /// <summary>Reads the log first, because the operator may just have applied the settings on another node. A node
    /// that does not reach the leader reloads those that it knows.</summary>
    private async Task ReloadAsync(LocalReplica copy)
    {
        using var timeout = new CancellationTokenSource(HoldTime);
        await _loop.CatchUpAsync(_log, timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        // The loop answers after it has passed the new state on to the replica.
        _ = await _loop.AskAsync((core, _) => core.State);
        await copy.ReloadAsync(CancellationToken.None);
    }

    private static Task<UpgradeFacts> UpgradeAsync(
        IUpgrader upgrader,
        NodeJobStep step,
        UpgradeGoal goal,
        CancellationToken interruption
    ) =>
        step == NodeJobStep.Upgrade ? upgrader.RunAsync(goal, interruption)
        : step == NodeJobStep.PrepareUpgrade ? upgrader.PrepareAsync(goal, interruption)
        : upgrader.InspectAsync(goal);

    /// <param name="Newest">The newest step, whose result <paramref name="Work"/> has.</param>
    private sealed record Held(
        JobStepRequest Newest,
        Task<JobStepAnswer> Work,
        CancellationTokenSource? Interruption = null
    )
    {
        /// <summary>When the job has asked last; null: it has ended.</summary>
        public long? SeenAt { get; init; }

        public bool IsInForce => SeenAt is { } at && Stopwatch.GetElapsedTime(at) < HoldTime;
    }
}

/// <summary>Sent as numbers, so new ones go to the end.</summary>
internal enum NodeJobStep
{
    /// <summary>The node serves no other job, for <see cref="NodeJobSteps.HoldTime"/>.</summary>
    Hold,
    Release,
    Reload,
    Restart,
    Replace,
    Flush,
    CheckSettings,
    Archive,
    InspectUpgrade,
    PrepareUpgrade,
    Upgrade,
    DiscardUpgrade,

    /// <summary>Ends the step that runs, if it can end early. From here on, steps need feature level 5.</summary>
    Interrupt,
    ListJobs,

    /// <summary>Cancels the job that the request names, on the node that runs it.</summary>
    CancelJob,
    PauseClients,
    AwaitStop,
}

/// <param name="Title">Names the job for people.</param>
/// <param name="Database"><c>kind:nickname</c>.</param>
/// <param name="Number">Tells two equal steps of a job apart.</param>
/// <param name="Goal">For the steps of an upgrade.</param>
internal sealed record JobStepRequest(
    Guid Job,
    string Title,
    string Database,
    NodeJobStep Step,
    int Number,
    UpgradeGoal? Goal = null
)
{
    /// <summary>The restore point of a rehearsal, whose hold gives way to other jobs; null: it is no
    /// rehearsal.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Rehearsal { get; init; }
}

/// <param name="Problem">Why the step has failed; null: it has not.</param>
/// <param name="HasLowerLimit">See <see cref="IReplicaDriver.Settings"/>; newer than the status.</param>
/// <param name="PendingRestart">From the same source; null: the node does not tell it.</param>
internal sealed record JobStepAnswer(
    bool IsDone,
    string? Problem,
    [property: JsonPropertyName("lowers")] bool HasLowerLimit = false,
    UpgradeFacts? Upgrade = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] RunningJob[]? Jobs = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? PendingRestart = null
);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(JobStepRequest))]
[JsonSerializable(typeof(JobStepAnswer))]
internal sealed partial class JobJson : JsonSerializerContext;
