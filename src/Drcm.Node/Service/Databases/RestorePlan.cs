using Drcm.Node.Replicas.Databases;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Decisions.Databases;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Replicas.Databases.Agent;
using Drcm.StateMachine.Replicas.Databases.Takeovers;
using Drcm.StateMachine.State.Rules;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Service.Databases;

/// <summary>The steps of a restore on this node. The database needs no primary for it. Until the one entry that names
/// the restored data, nothing has changed but their folder; after it, the nodes need no job.</summary>
internal sealed class RestorePlan : IJobPlan
{
    private readonly Job _job;
    private readonly RestoreRequest _request;
    private readonly SlotId _slot;
    private readonly string _self;
    private readonly string? _primary;
    private readonly IRestorer _restorer;
    private readonly DatabaseState _database;
    private readonly DatabaseView _view;
    private readonly bool _staysStopped;
    private readonly RestoreGoal _goal;
    private readonly RehearsalSteps? _rehearsal;
    private OpenedData _opened = new([], "");
    private (string Copy, WalEnd End) _finished;

    /// <exception cref="JobException">No restore can be done now.</exception>
    /// <exception cref="ReplicaException">This node does not find its copy.</exception>
    public RestorePlan(Job job, ClusterStatus status, NodeSnapshot seen, RestoreRequest request)
    {
        (_job, _request, _slot, _self) = (job, request, job.SlotIn(status), status.Cluster.Node);
        (_database, _view) = Of(seen);
        if (request.WhyWrong() is { } wrong)
            throw Invalid(wrong);
        var timeline = RestoredCopy.TimelineAt(_database, _view, request.Time ?? DateTimeOffset.MaxValue);
        _goal = new RestoreGoal(request.Time, request.Options, timeline);
        _restorer = job.LocalReplica?.Restorer
            ?? throw Invalid($"{_self} has no copy of {job.Database}; run this on a node that has one");
        _primary = job.LineIn(status)?.Primary;
        _staysStopped = Stops.By(seen.State, _slot) is not null;
        if (request.Job == DatabaseJobs.Rehearse)
            _rehearsal = new RehearsalSteps(job, _restorer.Rehearsal, _goal, _primary);
        Nodes = [.. _view.Up.Select(node => node.Value)];
    }

    public ImmutableArray<string> Nodes { get; }

    private string Folder => _request.Folder ?? _restorer.OwnFolder;

    private string Source => _goal.Target is { } target ? $"its data of {target}" : Folder;

    private string Command => _job.Database.Kind.Command($"restore {ShellWords.Quoted(_job.Database.Nickname)}");

    public async IAsyncEnumerable<JobStep> StepsAsync()
    {
        if (_request.Job == DatabaseJobs.DiscardRestored)
        {
            var deletion = Folder == _restorer.OwnFolder ? ", and that folder is deleted if drcm has made it" : "";
            yield return new($"The server on {Folder} ends{deletion}.", () => _restorer.DiscardAsync(Folder));
            yield break;
        }
        if (RestoredCopy.WhyNot(_database, _view) is { } why)
            throw new JobException(RefusalCode.NotYet, why);
        if (Maintenance.Covers(_job.State, _job.Database, new NodeId(_self)))
            throw new JobException(RefusalCode.Maintenance, $"{_self} is in maintenance; see drcm maintenance off");
        if (_rehearsal is not null)
        {
            yield return await _rehearsal.StepAsync(_request.IsDryRun);
            yield break;
        }
        if (_database.Last.Node is var last && !_view.Up.Contains(last))
        {
            yield return new(
                $"warning: {last}, the last primary, is down. Switch it off: it may still acknowledge rows.",
                () => Task.CompletedTask
            );
        }
        if (_goal.Target is not null && !_restorer.HasRestored(_goal))
        {
            foreach (var step in await RestoreAsync())
                yield return step;
        }
        else
            await _restorer.CheckAsync(Folder, _job.Stop);
        yield return new($"A server that only {_self} can read starts on {Folder}, and replays the WAL.", async () =>
            _opened = await _restorer.OpenAsync(Folder, _goal, _job.SayAsync, _job.Stop)
        )
        {
            // This ends only the server. What an earlier command has restored stays open.
            UndoAsync = Folder == _restorer.OwnFolder ? null : () => _restorer.DiscardAsync(Folder),
        };
        if (_request.Job != DatabaseJobs.UseRestored)
            yield break;
        yield return new("That server begins a new timeline, and ends.", FinishAsync);
        yield return new(
            $"All servers stop, and these data replace {_job.Database}. Each node sets aside what it has.",
            ReplaceAsync
        );
        if (!_staysStopped)
            yield return new($"{_self} becomes the primary.", UntilServingAsync);
    }

    public Task<ImmutableArray<string>> ResultAsync() =>
        Task.FromResult<ImmutableArray<string>>(
            _request.Job switch
            {
                DatabaseJobs.Rehearse => _rehearsal!.Result,
                DatabaseJobs.Restore =>
                [
                    .. _opened.Findings,
                    _opened.HowToInspect,
                    $"{_job.Database} is unchanged.",
                    $"To replace it:        {Command} --from {Quoted}{SkippedChecks}",
                    $"To end that server:   {Command} --discard{(_request.Folder is null ? "" : $" --from {Quoted}")}",
                ],
                DatabaseJobs.UseRestored =>
                [
                    .. _opened.Findings,
                    _staysStopped
                        ? $"Done. {_job.Database} stays stopped; drcm why {_job.Database} says how to start it."
                        : $"Done. {_self} is the primary of {_job.Database}, and the other nodes copy its data.",
                    "Take a full backup now. Reset each consumer of a physical slot, such as Barman.",
                ],
                _ => [Directory.Exists(Folder) ? $"Done. {Folder} stays, because drcm has not made it." : "Done."],
            }
        );

    private string Quoted => ShellWords.Quoted(Folder);

    private string SkippedChecks =>
        string.Concat(
            (_goal.Options.Unchecked?.Split('\n') ?? []).Select(n => $" --skip-check {ShellWords.Quoted(n)}")
        );

    private static JobException Invalid(string why) => new(RefusalCode.Invalid, why);

    private (DatabaseState Database, DatabaseView View) Of(NodeSnapshot seen)
    {
        var database = seen.State.Databases.GetValueOrDefault(_job.Database.Nickname);
        var slot = Topology.Of(seen.State.Definition!).Slots.GetValueOrDefault(_slot);
        return database is null || slot is null
            ? throw Invalid($"{_job.Database} has not begun, so drcm leaves its data to you")
            : (database, DatabaseViews.Of(seen.State, seen.View, slot));
    }

    private async Task<ImmutableArray<JobStep>> RestoreAsync()
    {
        var backup = await _restorer.ChooseAsync(_goal, _job.Stop);
        var restore = new JobStep(
            $"The backup {backup.Name} ({Words.Size(backup.Bytes)}) is restored into {Folder}, for {_goal.Target}.",
            () => _restorer.RestoreAsync(backup, _job.Stop)
        )
        {
            UndoAsync = () => _restorer.DiscardAsync(Folder),
        };
        return _primary is { } primary
            ? [new($"{primary} archives its newest WAL.", () => _job.OnAsync(primary, NodeJobStep.Archive)), restore]
            : [restore];
    }

    private async Task FinishAsync()
    {
        _job.Cancellation.PassPointOfNoReturn();
        var (database, view) = Of(await _job.SnapshotAsync());
        _finished = await _restorer.FinishAsync(Folder, _goal, RestoredCopy.HighestTimeline(database, view), _job.Stop);
    }

    private Task ReplaceAsync()
    {
        var request = new DatabaseRestoredRequest(_job.Database.Nickname, _self, _finished.Copy, _finished.End, Source);
        return _staysStopped
            ? _job.CommandAsync(request)
            : new PrimaryJobSteps(_job, _slot).WhileStoppedAsync(() => _job.CommandAsync(request));
    }

    /// <summary>This node may apply the entries later than the leader has answered.</summary>
    private async Task UntilServingAsync()
    {
        await _job.UntilAsync(NodeJobSteps.HoldTime, _ =>
            _job.State.Databases.GetValueOrDefault(_database.Name)?.Loss?.Copy == _finished.Copy
                ? null
                : "this node has not read the entry of the restore"
        );
        await new PrimaryJobSteps(_job, _slot).UntilServingAsync();
    }
}
