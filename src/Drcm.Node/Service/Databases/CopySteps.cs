using System.Diagnostics;
using System.Text.Json.Serialization;
using Drcm.Consensus.Transport;
using Drcm.Node.Peers.Requests;
using Drcm.Node.Replicas.Databases;
using Drcm.StateMachine;

namespace Drcm.Node.Service.Databases;

/// <summary>The part of one node in a job on a database. A node serves one job at a time, and a job needs all nodes
/// that it can reach, so two jobs do not overlap. Thread-safe.</summary>
internal sealed class CopySteps
{
    /// <summary>A job whose daemon has died no longer counts after this time.</summary>
    public static readonly TimeSpan HoldTime = TimeSpan.FromSeconds(10);

    private static readonly PeerCall<CopyQuestion, CopyAnswer> Call =
        new(PeerKind.DatabaseJob, JobJson.Default.CopyQuestion, JobJson.Default.CopyAnswer);

    /// <summary>An answer waits so long for the end of a step.</summary>
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(1);

    private static readonly CopyAnswer Done = new(true, null);

    private readonly Lock _lock = new();
    private readonly Dictionary<ResourceId, Held> _held = [];
    private readonly NodeId _self;
    private readonly IPeerRequests _peers;
    private readonly OwnCopies _copies;

    public CopySteps(NodeId self, IPeerRequests peers, OwnCopies copies)
    {
        (_self, _peers, _copies) = (self, peers, copies);
        Call.Serve(peers, (_, question, stop) => AnswerAsync(question, stop), why => new CopyAnswer(true, why));
    }

    /// <returns>Null: this node has no copy.</returns>
    public OwnCopy? OwnCopyOf(ResourceId database) => _copies.Of(database);

    /// <summary>The same question again does not repeat the step.</summary>
    /// <exception cref="PeerUnreachableException">There was no answer.</exception>
    public Task<CopyAnswer> AskAsync(string node, CopyQuestion question, CancellationToken cancellationToken) =>
        node == _self.Value
            ? AnswerAsync(question, cancellationToken)
            : Call.AskAsync(_peers, node, question, cancellationToken);

    private async Task<CopyAnswer> AnswerAsync(CopyQuestion question, CancellationToken cancellationToken)
    {
        if (!ResourceId.TryParse(question.Database, out var id) || _copies.Of(id) is not { } copy)
            return new CopyAnswer(true, $"it has restarted, or has no copy of {question.Database}; repeat the command");
        var work = WorkAsync(id, copy, question);
        await ((Task)work.WaitAsync(AnswerTime, cancellationToken))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return work.IsCompleted ? await work with { Lowers = copy.Lowers } : new CopyAnswer(false, null);
    }

    private Task<CopyAnswer> WorkAsync(ResourceId id, OwnCopy copy, CopyQuestion question)
    {
        lock (_lock)
        {
            var held = _held.GetValueOrDefault(id);
            if (held is not null && held.Newest.Job != question.Job)
            {
                var other = $"{held.Newest.Title} is under way, or its node has died in the last seconds";
                if (held.IsInForce) return Task.FromResult(new CopyAnswer(true, other));
                held = null;
            }
            held ??= new Held(question, Task.FromResult(Done));
            if (question.Step is not (CopyStep.Hold or CopyStep.Release) && question != held.Newest)
                held = new Held(question, Task.Run(() => RunAsync(copy, question.Step, question.Goal)));
            _held[id] = held with { SeenAt = question.Step == CopyStep.Release ? null : Stopwatch.GetTimestamp() };
            return question.Step is CopyStep.Hold or CopyStep.Release ? Task.FromResult(Done) : held.Work;
        }
    }

    private static async Task<CopyAnswer> RunAsync(OwnCopy copy, CopyStep step, UpgradeGoal? goal)
    {
        if (copy.IsPrimary && step is CopyStep.Restart or CopyStep.Replace)
            return new CopyAnswer(true, "it has become the primary");
        try
        {
            if (goal is not null) return Done with { Upgrade = await UpgradeAsync(copy.Upgrader, step, goal) };
            if (step == CopyStep.CheckSettings) copy.CheckSettings();
            await (step switch
            {
                CopyStep.Reload => copy.ReloadAsync(CancellationToken.None),
                CopyStep.Restart => copy.RestartAsync(CancellationToken.None),
                CopyStep.Replace => copy.ReplaceAsync(CancellationToken.None),
                CopyStep.Flush => copy.FlushAsync(CancellationToken.None),
                CopyStep.Archive => copy.Restorer.ArchiveAsync(CancellationToken.None),
                CopyStep.DiscardUpgrade => copy.Upgrader.DiscardAsync(),
                _ => Task.CompletedTask,
            });
            return Done;
        }
        catch (Exception e) when (e is ReplicaException or IOException or UnauthorizedAccessException)
        {
            return new CopyAnswer(true, e.Message);
        }
    }

    private static Task<UpgradeFacts> UpgradeAsync(IUpgrader upgrader, CopyStep step, UpgradeGoal goal) =>
        step == CopyStep.Upgrade ? upgrader.RunAsync(goal)
        : step == CopyStep.PrepareUpgrade ? upgrader.PrepareAsync(goal)
        : upgrader.InspectAsync(goal);

    /// <param name="Newest">The newest step, whose result <paramref name="Work"/> has.</param>
    private sealed record Held(CopyQuestion Newest, Task<CopyAnswer> Work)
    {
        /// <summary>When the job has asked last; null: it has ended.</summary>
        public long? SeenAt { get; init; }

        public bool IsInForce => SeenAt is { } at && Stopwatch.GetElapsedTime(at) < HoldTime;
    }
}

/// <summary>Sent as numbers, so new ones go to the end.</summary>
internal enum CopyStep
{
    /// <summary>The node serves no other job, for <see cref="CopySteps.HoldTime"/>.</summary>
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
}

/// <param name="Title">Names the job for people.</param>
/// <param name="Database"><c>kind:nickname</c>.</param>
/// <param name="Number">Tells two equal steps of a job apart.</param>
/// <param name="Goal">For the steps of an upgrade.</param>
internal sealed record CopyQuestion(
    Guid Job, string Title, string Database, CopyStep Step, int Number, UpgradeGoal? Goal = null);

/// <param name="Problem">Why the step has failed; null: it has not.</param>
/// <param name="Lowers">See <see cref="ICopyDriver.Lowers"/>; newer than the status.</param>
internal sealed record CopyAnswer(bool IsDone, string? Problem, bool Lowers = false, UpgradeFacts? Upgrade = null);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(CopyQuestion))]
[JsonSerializable(typeof(CopyAnswer))]
internal sealed partial class JobJson : JsonSerializerContext;
