using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Node.Service.Databases;

/// <summary>The steps of a reload or restart of all servers, or of the reinitialisation of a replica.</summary>
internal sealed class ServerJobPlan : IJobPlan
{
    /// <summary>A server reports its settings every few seconds, but later on a busy host.</summary>
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Progress of a copy is told in steps of so many per cent.</summary>
    private const int ProgressStep = 10;

    private readonly Job _job;
    private readonly RunningDatabase _database;
    private readonly DatabaseLine _line;
    private readonly string _primary;
    private readonly PrimaryJobSteps _ofPrimary;
    private readonly string? _word;

    /// <summary>The node that the operator has named; null: none.</summary>
    private readonly string? _node;

    /// <summary>The settings that wait for a restart, as each node has answered its reload.</summary>
    private readonly Dictionary<string, string?> _pending = new(StringComparer.Ordinal);

    /// <summary>The replicas that were <see cref="Stuck"/> and have restarted, and whether they follow now.</summary>
    private readonly Dictionary<string, bool> _mended = new(StringComparer.Ordinal);
    private bool _lowers;

    public ServerJobPlan(Job job, RunningDatabase database, ServerJobRequest request)
    {
        (_job, _database, _line, _primary) = (job, database, database.Line, database.Primary);
        (_word, _node) = (request.Job, request.Node);
        _ofPrimary = new PrimaryJobSteps(job, database.Slot);
        _lowers = _line.Copies.Any(c => c.Node == _primary && c.HasLowerLimit);
    }

    public ImmutableArray<string> Nodes => _database.Nodes;

    /// <summary>Those that differ from the primary come last, because they take over last.</summary>
    private IEnumerable<CopyLine> Replicas =>
        Standbys.Where(c => Follows(c) || _mended.GetValueOrDefault(c.Node)).OrderBy(c => c.Note.Length > 0);

    private IEnumerable<CopyLine> Standbys => _line.Copies.Where(c => c is { Role: ReplicaRole.Standby, Copied: null });

    /// <summary>Replicas that may need their restart to connect. Until then, they neither reload nor take over.
    /// </summary>
    private string[] Stuck =>
        [
            .. from copy in Standbys
            where _word == DatabaseJobs.Restart && copy is { HasReplacedProgram: true, SilentMs: null }
            where !Follows(copy) && !_mended.ContainsKey(copy.Node)
            select copy.Node,
        ];

    private string[] Running => [.. Replicas.Select(c => c.Node), _primary];

    public Task<ImmutableArray<string>> ResultAsync() =>
        _word == DatabaseJobs.Reload
            ? _database.ResultAsync(namesPrimary: false, AfterReload)
            : _database.ResultAsync(namesPrimary: _word == DatabaseJobs.Restart);

    private CopyLine AfterReload(CopyLine copy) =>
        _pending.GetValueOrDefault(copy.Node) is { } pending
            ? copy with
            {
                PendingRestart = pending.Length > 0 ? pending : null,
            }
            : copy;

    public async IAsyncEnumerable<JobStep> StepsAsync()
    {
        var (word, node) = (_word, _node);
        _database.CheckNode(node);
        switch (word)
        {
            case DatabaseJobs.Reload or DatabaseJobs.Restart:
                foreach (var stuck in Stuck)
                    yield return Mend(stuck);
                foreach (var step in LeftOut().Append(Reload()))
                    yield return step;
                if (word == DatabaseJobs.Reload)
                    break;
                foreach (var step in await RestartAsync())
                    yield return step;
                break;
            case DatabaseJobs.Reinit when node is not null:
                yield return Replace(node);
                break;
            default:
                throw new JobException(RefusalCode.Invalid, "this daemon knows no such job; use a drcm of its release");
        }
    }

    /// <summary>A replica that has just connected knows no delay.</summary>
    private static bool Follows(CopyLine copy) =>
        copy is { DelayMs: not null } or { IsAwaited: true, SilentMs: null, Note: "" };

    /// <summary>If the restart does not help, the replica is left out like any other that does not follow.</summary>
    private JobStep Mend(string node) =>
        new($"The replica on {node} restarts first: it does not follow, and its program was replaced.", async () =>
        {
            _mended[node] = false;
            try
            {
                await Restart(node).RunAsync();
                _mended[node] = true;
            }
            catch (JobException e)
            {
                await _job.SayAsync($"That has not helped: {e.Message}.");
            }
        });

    private IEnumerable<JobStep> LeftOut() =>
        from copy in _line.Copies
        where copy.Node != _primary && Replicas.All(s => s.Node != copy.Node) && !Stuck.Contains(copy.Node)
        select new JobStep($"{copy.Node} is left out, because it does not follow the primary now.", () =>
            Task.CompletedTask
        );

    private JobStep Reload()
    {
        return new JobStep($"The settings are checked and read on {string.Join(", then ", Running)}.", async () =>
        {
            if (_word == DatabaseJobs.Reload)
                _job.Cancellation.PassPointOfNoReturn();
            // The answer of the primary is the last one.
            foreach (var node in Running)
            {
                var answer = await _job.OnAsync(node, NodeJobStep.Reload);
                (_lowers, _pending[node]) = (answer.HasLowerLimit, answer.PendingRestart);
            }
        });
    }

    /// <summary>The replicas come first: they show whether the settings start, and need higher limits before the
    /// primary has them.</summary>
    private async Task<ImmutableArray<JobStep>> RestartAsync()
    {
        ImmutableArray<JobStep> replicas = [.. Replicas.Select(c => Restart(c.Node))];
        if (_line.Copies.Count(c => !c.IsRemote) == 1)
            return [.. replicas, _ofPrimary.StopAndStart(_primary, "the primary restarts"), AllInForce()];
        if (_lowers)
        {
            var lowering = _ofPrimary.StopAndStart(_primary, "the primary gets lower limits");
            var following = Replicas.Select(c => _database.TakesLowerLimits(c.Node));
            return [.. replicas, lowering, .. following, .. replicas, AllInForce()];
        }
        // Only the list of steps before the job still has such replicas. They are no targets yet.
        var switchover =
            Stuck.Length > 0
                ? new JobStep($"The primary moves from {_primary} to a replica: writes pause.", () =>
                    Task.CompletedTask
                )
                : await new SwitchoverPlan(_job, _database, target: null).ChooseTargetAsync();
        return [.. replicas, switchover, _database.Follows(_primary), AllInForce()];
    }

    private JobStep Restart(string node)
    {
        var isNeeded =
            _line.Copies.Count(c => c.IsAwaited) <= _line.Needed
            && _line.Copies.Any(c => c.Node == node && c.IsAwaited);
        return new JobStep($"The replica on {node} restarts{(isNeeded ? ": commits wait for it" : "")}.", async () =>
        {
            await _job.OnAsync(node, NodeJobStep.Restart);
            await _database.UntilFollowsAsync(node);
        });
    }

    private JobStep AllInForce() => new("Each server reports its settings.", async () =>
        {
            foreach (var node in Running)
                await _job.OnAsync(node, NodeJobStep.CheckSettings);
            await _job.UntilAsync(ReportTimeout, status => _job.LineIn(status) is { } line ? WhyPending(line) : null);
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
        if (!Nodes.Contains(node))
            throw new JobException(RefusalCode.NotYet, $"{node} is down, or this node does not reach it");
        var told = 0;
        async Task TellProgressAsync()
        {
            var copied = _job.LineIn(await _job.StatusAsync())?.Copies.FirstOrDefault(c => c.Node == node)?.Copied;
            if (copied >= told + ProgressStep)
                await _job.SayAsync($"{node} has copied {told = copied.Value} %.");
        }
        return new JobStep($"{node} copies all data from {_primary}. What it has now is set aside.", async () =>
        {
            // A node without a replica that runs has nothing to return to.
            if (_line.Copies.First(c => c.Node == node) is not { Role: ReplicaRole.Standby, Copied: null })
                _job.Cancellation.PassPointOfNoReturn();
            await _job.OnAsync(node, NodeJobStep.Replace, TellProgressAsync);
            _job.Cancellation.Answer(JobCancellation.TooLate);
            await _database.UntilFollowsAsync(node);
        });
    }
}
