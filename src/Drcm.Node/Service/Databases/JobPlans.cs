using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Node.Service.Databases;

/// <summary>The steps of the jobs on a database that has a primary.</summary>
internal sealed class JobPlans : IJobPlan
{
    /// <summary>A standby that streams may take over within a second, unless it has much to replay.</summary>
    private static readonly TimeSpan StandbyPatience = TimeSpan.FromMinutes(5);

    /// <summary>A server reports its settings every few seconds.</summary>
    private static readonly TimeSpan ReportPatience = TimeSpan.FromSeconds(15);

    /// <summary>Progress of a copy is told in steps of so many per cent.</summary>
    private const int ProgressStep = 10;

    private readonly Job _job;
    private readonly DatabaseLine _line;
    private readonly string _primary;
    private readonly PrimarySteps _ofPrimary;
    private readonly string? _word;

    /// <summary>The node that the operator has named; null: none.</summary>
    private readonly string? _node;
    private bool _lowers;

    /// <exception cref="JobException">No job can be done on the database now.</exception>
    public JobPlans(Job job, ClusterStatus status, ControlRequest request)
    {
        var (state, id) = (job.State, job.Database);
        var slot = job.SlotIn(status);
        (_word, _node) = (request.Type, request.Node);
        _line = job.LineIn(status) ?? throw NotYet($"{id} is stopped by an operator; see drcm why {id}");
        _primary = _line.Primary ?? throw NotYet(_line.WhyNoPrimary ?? $"{id} has no primary at this moment");
        if (_line.Copies.FirstOrDefault(c => Maintenance.Covers(state, id, new NodeId(c.Node))) is { } maintained)
        {
            throw new JobException(
                RefusalCode.Maintenance, $"{id} is in maintenance on {maintained.Node}; see drcm maintenance off");
        }
        (_job, _ofPrimary) = (job, new PrimarySteps(job, slot));
        var up = status.Nodes.Where(n => n.Status == NodeStatus.Up).Select(n => n.Name);
        Nodes = [.. _line.Copies.Select(c => c.Node).Intersect(up, StringComparer.Ordinal)];
        _lowers = _line.Copies.Any(c => c.Node == _primary && c.Lowers);
    }

    public ImmutableArray<string> Nodes { get; }

    /// <summary>Those that differ from the primary come last, because they take over last.</summary>
    private IEnumerable<CopyLine> Standbys => _line.Copies
        .Where(c => c is { Role: CopyRole.Standby, Copied: null, DelayMs: not null }).OrderBy(c => c.Note.Length > 0);

    private string[] Running => [.. Standbys.Select(c => c.Node), _primary];

    public async Task<ImmutableArray<string>> ResultAsync() => _job.LineIn(await _job.StatusAsync()) switch
    {
        { } line when DatabaseFindings.PendingRestart(line) is { } pending =>
            [$"Done. {pending}: {DatabaseFindings.RestartOf(line)}"],
        { Primary: { } primary } line when _word is DatabaseJobs.Restart or DatabaseJobs.Switchover =>
            [$"Done. {primary} is the primary of {line.Database}."],
        _ => ["Done."],
    };

    public async IAsyncEnumerable<JobStep> StepsAsync()
    {
        var (word, node) = (_word, _node);
        ImmutableArray<string> all = [.. _line.Copies.Select(c => c.Node)];
        if (node is not null && !all.Contains(node))
        {
            throw new JobException(
                RefusalCode.NotFound, $"{node} has no copy of {_line.Database}; {Nearest.Remedy(node, all)}");
        }
        switch (word)
        {
            case DatabaseJobs.Reload or DatabaseJobs.Restart:
                foreach (var step in LeftOut().Append(Reload())) yield return step;
                if (word == DatabaseJobs.Reload) break;
                foreach (var step in await RestartAsync()) yield return step;
                break;
            case DatabaseJobs.Switchover when node == _primary:
                throw new JobException(RefusalCode.Unchanged, $"{node} has the primary of {_line.Database} already");
            case DatabaseJobs.Switchover:
                yield return await MoveAsync(node);
                yield return Follows(_primary);
                break;
            case DatabaseJobs.Reinit when node is not null:
                yield return Replace(node);
                break;
            default:
                throw new JobException(RefusalCode.Invalid, "this daemon knows no such job; use a drcm of its release");
        }
    }

    private static JobException NotYet(string why) => new(RefusalCode.NotYet, why);

    private IEnumerable<JobStep> LeftOut() =>
        from copy in _line.Copies
        where copy.Node != _primary && Standbys.All(s => s.Node != copy.Node)
        select new JobStep($"{copy.Node} is left out, because it does not follow the primary now.",
            () => Task.CompletedTask);

    private JobStep Reload()
    {
        return new JobStep($"The settings are checked and read on {string.Join(", then ", Running)}.", async () =>
        {
            // The answer of the primary is the last one.
            foreach (var node in Running) _lowers = (await _job.OnAsync(node, CopyStep.Reload)).Lowers;
        });
    }

    private Task<JobStep> MoveAsync(string? target) => _ofPrimary.MoveAsync(
        _line,
        target is null
            ? _line.Copies.Where(c => c.Node != _primary).OrderBy(c => c.Note.Length > 0).Select(c => c.Node)
            : [target]);

    /// <summary>The standbys come first: they show whether the settings start, and need higher limits before the
    /// primary has them.</summary>
    private async Task<ImmutableArray<JobStep>> RestartAsync()
    {
        ImmutableArray<JobStep> standbys = [.. Standbys.Select(c => Restart(c.Node))];
        if (_line.Copies.Count(c => !c.IsRemote) == 1)
            return [.. standbys, _ofPrimary.StopAndStart(_primary, "the primary restarts"), AllInForce()];
        if (_lowers)
        {
            var lowering = _ofPrimary.StopAndStart(_primary, "the primary gets lower limits");
            return [.. standbys, lowering, .. Standbys.Select(c => Follows(c.Node)), .. standbys, AllInForce()];
        }
        return [.. standbys, await MoveAsync(target: null), Follows(_primary), AllInForce()];
    }

    private JobStep Restart(string node)
    {
        var isNeeded = _line.Copies.Count(c => c.IsAwaited) <= _line.Needed
            && _line.Copies.Any(c => c.Node == node && c.IsAwaited);
        return new JobStep($"The standby on {node} restarts{(isNeeded ? ": commits wait for it" : "")}.", async () =>
        {
            await _job.OnAsync(node, CopyStep.Restart);
            await UntilFollowsAsync(node);
        });
    }

    private JobStep Follows(string node) => new($"{node} follows as a standby.", () => UntilFollowsAsync(node));

    /// <summary>Waits until commits wait for the node again, if they did before the job.</summary>
    private Task UntilFollowsAsync(string node) => _job.UntilAsync(StandbyPatience, status =>
    {
        var line = _job.LineIn(status);
        var copy = line?.Copies.FirstOrDefault(c => c.Node == node);
        var wasAwaited = _line.Copies.Any(c => c.IsAwaited && (c.Node == node || node == _primary))
            && copy?.IsRemote != true;
        var follows = copy is { Role: CopyRole.Standby, DelayMs: not null }
            && (!wasAwaited || (copy.IsAwaited && line!.IsListInForce));
        // With failback, the primary may have returned already.
        return follows || line?.Primary == node ? null : $"{node} does not follow the primary: {copy?.Note}";
    });

    private JobStep AllInForce() => new("Each server reports its settings.", async () =>
    {
        foreach (var node in Running) await _job.OnAsync(node, CopyStep.CheckSettings);
        await _job.UntilAsync(ReportPatience, status => _job.LineIn(status) is { } line ? WhyPending(line) : null);
    });

    private string? WhyPending(DatabaseLine line) =>
        DatabaseFindings.PendingRestart(line with { Copies = line.Copies.RemoveAll(c => !Running.Contains(c.Node)) })
            is { } pending
            ? $"{pending}; repeat the command, if all nodes have the same value"
            : null;

    private JobStep Replace(string node)
    {
        if (node == _primary)
        {
            var move = _job.Database.Kind.Command($"{DatabaseJobs.Switchover} {_job.Database.Nickname}");
            throw new JobException(RefusalCode.Invalid, $"{node} has the primary; first run {move}");
        }
        if (!Nodes.Contains(node)) throw NotYet($"{node} is down");
        var told = 0;
        async Task TellProgressAsync()
        {
            var copied = _job.LineIn(await _job.StatusAsync())?.Copies.FirstOrDefault(c => c.Node == node)?.Copied;
            if (copied >= told + ProgressStep) await _job.SayAsync($"{node} has copied {told = copied.Value} %.");
        }
        return new JobStep($"{node} copies all data from {_primary}. What it has now is set aside.", async () =>
        {
            await _job.OnAsync(node, CopyStep.Replace, TellProgressAsync);
            await UntilFollowsAsync(node);
        });
    }
}
