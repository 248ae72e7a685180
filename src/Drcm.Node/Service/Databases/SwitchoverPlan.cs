using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Service.Databases;

/// <summary>The steps of a switchover: choose the replica, ask the leader to move the database there, and wait until
/// the former primary follows. docs/internals/postgres-jobs.md has the whole way.</summary>
/// <param name="target">The node that the operator has named; null: the first one that can take over.</param>
internal sealed class SwitchoverPlan(Job job, RunningDatabase database, string? target) : IJobPlan
{
    private readonly PrimaryJobSteps _primary = new(job, database.Slot);

    public ImmutableArray<string> Nodes => database.Nodes;

    private DatabaseLine Line => database.Line;

    private string Slot => $"{database.Slot}";

    /// <summary>The nodes to try, first those at the primary's site. Replicas that differ come last.</summary>
    private IEnumerable<string> Candidates =>
        target is null
            ? Line
                .Copies.Where(c => c.Node != database.Primary)
                .OrderBy(c => c.Note.Length > 0)
                .ThenBy(c => !c.IsNeighbour)
                .Select(c => c.Node)
            : [target];

    public async IAsyncEnumerable<JobStep> StepsAsync()
    {
        database.CheckNode(target);
        if (target == database.Primary)
            throw new JobException(RefusalCode.Unchanged, $"{target} has the primary of {Line.Database} already");
        yield return await ChooseTargetAsync();
        yield return database.Follows(database.Primary);
    }

    public Task<ImmutableArray<string>> ResultAsync() => database.ResultAsync(namesPrimary: true);

    /// <summary>The step that switches over to the first candidate that the leader's forecast accepts.</summary>
    /// <exception cref="JobException">No candidate can take over.</exception>
    public async Task<JobStep> ChooseTargetAsync()
    {
        var refusals = new List<string>();
        foreach (var node in Candidates)
        {
            var forecast = await job.ForecastAsync(MoveTo(node));
            if (!forecast.Owners.Any(owner => owner.Slot == Slot && owner.After == node))
            {
                var note = Line.Copies.First(c => c.Node == node).Note;
                var other = $"{node} cannot take over now{(note.Length > 0 ? $": {note}" : "")}";
                refusals.AddRange(forecast.Refused.DefaultIfEmpty(other));
                continue;
            }
            var warnings = forecast.Warnings ?? (job.State.Level < FeatureLevel.Fifth ? forecast.Notes : []);
            var lines = warnings.Prepend($"The primary moves from {database.Primary} to {node}: writes pause.");
            return new JobStep(string.Join('\n', lines), () => SwitchOverAsync(node));
        }
        throw new JobException(
            RefusalCode.CannotRun,
            refusals.Count > 0 ? string.Join("; ", refusals.Distinct()) : $"{Line.Database} has no replica"
        );
    }

    /// <summary>Requests the move, waits until the node serves, and withdraws the request.</summary>
    private async Task SwitchOverAsync(string node)
    {
        var before = _primary.Record?.Last.At;
        var pin = _primary.Together.FirstOrDefault(s => s.MoveTarget is not null);
        var (hasSeenRequest, isCancelled) = (false, false);
        string? WhyNotDone(ClusterStatus status)
        {
            var isRequested = _primary.Together.Any(s => s.MoveTarget?.Value == node);
            if (_primary.Record is { } record && record.Last.At != before && record.Last.Node.Value != node)
                throw _primary.Failed($"{record.Last.Node} has become the primary instead of {node}");
            if (hasSeenRequest && !isRequested && _primary.Record?.Last.At == before && _primary.Record?.Move is null)
                throw _primary.Failed($"the move was cancelled, and {database.Primary} stays the primary");
            hasSeenRequest |= isRequested;
            if (HasPrimaryStopped(before))
                job.Cancellation.Answer(JobCancellation.TooLate);
            isCancelled = hasSeenRequest && job.Cancellation.IsRequested;
            return isCancelled ? null : _primary.WhyNotServing(status, node);
        }
        try
        {
            await _primary.WhileRequestedAsync(MoveTo(node), end: new ResourceMoveRequest(Slot, Target: null), () =>
                job.UntilAsync(PrimaryJobSteps.ServingTimeout, WhyNotDone)
            );
            if (isCancelled)
                await TakeBackAsync(before, pin);
        }
        catch (JobException e)
        {
            job.Cancellation.Answer(e.Message);
            throw;
        }
        job.Cancellation.PassPointOfNoReturn();
    }

    private bool HasPrimaryStopped(LogIndex? promotion) =>
        _primary.Record is not { AwaitsPrimary: false } record || record.Last.At != promotion;

    /// <summary>Waits for the outcome of a withdrawn move, which the primary may have made all the same.</summary>
    /// <param name="pin">The slot with the operator's move that this one has replaced; null: there was none.</param>
    private async Task TakeBackAsync(LogIndex? promotion, SlotState? pin)
    {
        await job.UntilAsync(PrimaryJobSteps.ServingTimeout, status =>
            _primary.Together.Any(s => s.MoveTarget is not null)
            || _primary.Record?.Move is not null
            || job.LineIn(status) is not { IsListInForce: true, MovesTo: null }
                ? "the primary has not ended the move"
                : _primary.WhyNotServing(status, node: null)
        );
        if (HasPrimaryStopped(promotion))
            job.Cancellation.Answer(JobCancellation.TooLate);
        else if (pin is not null)
        {
            var end = pin.MoveNote?.Until is { } until ? new RequestEnd(until) : null;
            await job.CommandAsync(new ResourceMoveRequest(Slot, pin.MoveTarget?.Value) { End = end });
        }
    }

    /// <summary>The request to the leader. It expires, so that it does not stay behind if this daemon ends.</summary>
    private ResourceMoveRequest MoveTo(string node) =>
        new(Slot, node) { End = RequestEnd.After(PrimaryJobSteps.ServingTimeout, TimeProvider.System.GetUtcNow()) };
}
