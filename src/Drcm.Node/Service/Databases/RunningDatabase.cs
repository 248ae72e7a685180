using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Decisions.Databases;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.State.Rules;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Node.Service.Databases;

/// <summary>A database that has a primary, as a job finds it before its first step.</summary>
internal sealed class RunningDatabase
{
    /// <summary>A replica that streams may take over within a second, unless it has much to replay.</summary>
    private static readonly TimeSpan FollowTimeout = TimeSpan.FromMinutes(5);

    private readonly Job _job;

    /// <exception cref="JobException">No job can be done on the database now.</exception>
    public RunningDatabase(Job job, ClusterStatus status)
    {
        var (state, id) = (job.State, job.Database);
        (_job, Slot) = (job, job.SlotIn(status));
        Line = job.LineIn(status) ?? throw NotYet($"{id} is stopped by an operator; see drcm why {id}");
        Primary = Line.Primary ?? throw NotYet(Line.WhyNoPrimary ?? $"{id} has no primary at this moment");
        if (Line.Copies.FirstOrDefault(c => Maintenance.Covers(state, id, new NodeId(c.Node))) is { } maintained)
        {
            throw new JobException(
                RefusalCode.Maintenance,
                $"{id} is in maintenance on {maintained.Node}; see drcm maintenance off"
            );
        }
        // A node behind a broken link stays up while a witness hears it. Jobs on both sides still meet at the primary.
        var up = status.Nodes.Where(n => n.IsUp || n.Name == Primary).Select(n => n.Name);
        Nodes = [.. Line.Copies.Select(c => c.Node).Intersect(up, StringComparer.Ordinal)];
    }

    public SlotId Slot { get; }

    public DatabaseLine Line { get; }

    /// <summary>The node of the primary.</summary>
    public string Primary { get; }

    /// <inheritdoc cref="IJobPlan.Nodes"/>
    public ImmutableArray<string> Nodes { get; }

    /// <summary>Checks the node that the operator has named, if any.</summary>
    /// <exception cref="JobException">The database is not on that node.</exception>
    public void CheckNode(string? node)
    {
        ImmutableArray<string> all = [.. Line.Copies.Select(c => c.Node)];
        if (node is not null && !all.Contains(node))
        {
            throw new JobException(
                RefusalCode.NotFound,
                $"{node} has no copy of {Line.Database}; {Nearest.Remedy(node, all)}"
            );
        }
    }

    /// <summary>The step that waits until a node follows the primary.</summary>
    public JobStep Follows(string node) => new($"{node} follows as a replica.", () => UntilFollowsAsync(node));

    /// <summary>The step after which a replica can start with the lower limits of the new primary. It needs the former
    /// ones until it has replayed their change, and again if a start replays earlier WAL.</summary>
    public JobStep TakesLowerLimits(string node) => new($"{node} follows as a replica.", async () =>
        {
            await UntilAsync(node, ReplicaProgress.HasReplayed);
            await _job.OnAsync(node, NodeJobStep.Flush);
        });

    /// <summary>Waits until the node streams, and commits wait for it again if they did before the job.</summary>
    public Task UntilFollowsAsync(string node) => UntilAsync(node, ReplicaProgress.Streams);

    private Task UntilAsync(string node, Func<ReplicaReport?, Promotion, bool> isReached) =>
        _job.UntilAsync(FollowTimeout, async () =>
        {
            _job.Cancellation.ThrowIfRequested();
            var seen = await _job.SnapshotAsync();
            var line = _job.LineIn(await _job.StatusAsync());
            var copy = line?.Copies.FirstOrDefault(c => c.Node == node);
            var wasAwaited =
                Line.Copies.Any(c => c.IsAwaited && (c.Node == node || node == Primary)) && copy?.IsRemote != true;
            var follows =
                copy is { Role: ReplicaRole.Standby, DelayMs: not null }
                && seen.State.Databases.TryGetValue(_job.Database.Nickname, out var database)
                && Topology.Of(seen.State.Definition!).Slots.TryGetValue(Slot, out var topology)
                && isReached(DatabaseViews.Of(seen.State, seen.View, topology).Of(new NodeId(node)), database.Last)
                && (!wasAwaited || ((copy.IsAwaited || copy.IsNeighbour) && line!.IsListInForce));
            // With failback, the primary may have returned already.
            return follows || line?.Primary == node ? null : $"{node} does not follow the primary: {copy?.Note}";
        });

    /// <inheritdoc cref="IJobPlan.ResultAsync"/>
    /// <param name="update">Adds what the job knows and the status may not show yet.</param>
    public async Task<ImmutableArray<string>> ResultAsync(bool namesPrimary, Func<CopyLine, CopyLine>? update = null)
    {
        if (_job.LineIn(await _job.StatusAsync()) is not { } line)
            return ["Done."];
        if (update is not null)
            line = line with { Copies = [.. line.Copies.Select(update)] };
        if (DatabaseFindings.PendingRestart(line) is { } pending)
            return [$"Done. {pending}: {DatabaseFindings.RestartOf(line)}"];
        return namesPrimary && line.Primary is { } primary
            ? [$"Done. {primary} is the primary of {line.Database}."]
            : ["Done."];
    }

    private static JobException NotYet(string why) => new(RefusalCode.NotYet, why);
}
