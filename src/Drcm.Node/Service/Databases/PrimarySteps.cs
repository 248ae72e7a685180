using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Service.Databases;

/// <summary>The steps of a job that interrupt the clients of the primary. Their requests end by themselves: a stop
/// with the daemon of the job, and all after a time.</summary>
/// <param name="slot">The slot of the database.</param>
internal sealed class PrimarySteps(Job job, SlotId slot)
{
    /// <summary>The primary first writes what it has in memory, and serves meanwhile.</summary>
    private static readonly TimeSpan MovePatience = TimeSpan.FromMinutes(5);

    /// <summary>Short, because nobody is served until the request ends.</summary>
    private static readonly TimeSpan StopPatience = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan RenewInterval = StopPatience / 4;

    /// <summary>A planned move to the first of these nodes that can take over.</summary>
    /// <exception cref="JobException">None can.</exception>
    public async Task<JobStep> MoveAsync(DatabaseLine line, IEnumerable<string> targets)
    {
        var refusals = new List<string>();
        foreach (var target in targets)
        {
            var forecast = await job.ForecastAsync(Move(target));
            if (!forecast.Owners.Any(owner => owner.Slot == $"{slot}" && owner.After == target))
            {
                var note = line.Copies.First(c => c.Node == target).Note;
                var other = $"{target} cannot take over now{(note.Length > 0 ? $": {note}" : "")}";
                refusals.AddRange(forecast.Refused.DefaultIfEmpty(other));
                continue;
            }
            var warnings = forecast.Warnings ?? (job.State.Level < FeatureLevel.Fifth ? forecast.Notes : []);
            var lines = warnings.Prepend($"The primary moves from {line.Primary} to {target}: writes pause.");
            return new JobStep(string.Join('\n', lines), () => RunMoveAsync(line.Primary!, target));
        }
        throw new JobException(
            RefusalCode.CannotRun,
            refusals.Count > 0 ? string.Join("; ", refusals.Distinct()) : $"{line.Database} has no standby");
    }

    /// <summary>All servers stop, and the same one becomes the primary again.</summary>
    /// <param name="why">What follows "so that".</param>
    public JobStep StopAndStart(string primary, string why) => new(
        $"All servers stop and start, so that {why}: writes pause, and {primary} stays the primary.",
        async () =>
        {
            await job.OnAsync(primary, CopyStep.Flush);
            await WhileStoppedAsync(() => Task.CompletedTask);
            await UntilServingAsync();
            if (Record?.Last.Node.Value is { } next && next != primary)
                throw Failed($"{next} has become the primary instead of {primary}, so repeat the command");
            await job.OnAsync(primary, CopyStep.CheckSettings);
        });

    /// <summary>Stops all servers and what needs them, does the work, and has them start again.</summary>
    public Task WhileStoppedAsync(Func<Task> work) => WhileRequestedAsync(
        Stop, OfJob(Request(ControlProtocol.JobStart)), async () =>
        {
            await job.UntilAsync(StopPatience, _ => IsStopped ? null : "the primary has not stopped");
            var running = work();
            // An operator who starts the database meanwhile has the last word.
            while (await Task.WhenAny(running, Task.Delay(RenewInterval, CancellationToken.None)) != running)
                await (IsStopped ? RenewAsync() : Task.CompletedTask);
            await running;
        });

    /// <summary>Waits until there is a primary, and what belongs to it runs there.</summary>
    public Task UntilServingAsync() => job.UntilAsync(MovePatience, status => WhyNotServing(status, node: null));

    private bool IsStopped => job.State.Databases.GetValueOrDefault(job.Database.Nickname)?.IsStopped == true;

    private ControlRequest Stop => OfJob(Request(ControlProtocol.JobStop, StopPatience));

    private ControlRequest OfJob(ControlRequest request) =>
        request with { Name = job.Mark.Title, Node = job.Mark.Node.Value, After = job.Mark.Incarnation.Value };

    /// <summary>If there is no leader now, the next attempt may be in time.</summary>
    private async Task RenewAsync() =>
        await job.CommandAsync(Stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private Task RunMoveAsync(string former, string target)
    {
        var before = Record?.Last.At;
        var hasSeenRequest = false;
        string? WhyNot(ClusterStatus status)
        {
            var isRequested = Together.Any(s => s.MoveTarget?.Value == target);
            if (Record is { } record && record.Last.At != before && record.Last.Node.Value != target)
                throw Failed($"{record.Last.Node} has become the primary instead of {target}");
            if (hasSeenRequest && !isRequested && Record?.Last.At == before && Record?.Move is null)
                throw Failed($"the move was cancelled, and {former} stays the primary");
            hasSeenRequest |= isRequested;
            return WhyNotServing(status, target);
        }
        return WhileRequestedAsync(
            Move(target), Request(ControlProtocol.ResourceMove), () => job.UntilAsync(MovePatience, WhyNot));
    }

    private DatabaseState? Record => job.State.Databases.GetValueOrDefault(job.Database.Nickname);

    private JobException Failed(string what) =>
        new(RefusalCode.CannotRun, $"{what}; drcm events tail --resource {job.Database} says why");

    private async Task WhileRequestedAsync(ControlRequest request, ControlRequest end, Func<Task> wait)
    {
        try
        {
            await job.CommandAsync(request);
            await wait();
        }
        finally
        {
            await job.CommandAsync(end);
        }
    }

    /// <param name="node">Null: any.</param>
    private string? WhyNotServing(ClusterStatus status, string? node)
    {
        if (job.LineIn(status) is not { Primary: { } primary } || primary != (node ?? primary))
            return job.LineIn(status)?.WhyNoPrimary ?? $"{node ?? "its node"} is not the primary yet";
        var wanted = Together.Where(s => Stops.By(job.State, s.Id) is null);
        return wanted.FirstOrDefault(s => s.Phase != SlotPhase.Started || s.Owner?.Value != primary) is { } missing
            ? $"{missing.Id} does not run on {primary}"
            : null;
    }

    /// <summary>The slots that move with the primary.</summary>
    private IEnumerable<SlotState> Together => job.State is var state
        && Topology.Of(state.Definition!).Slots.TryGetValue(slot, out var topology)
            ? topology.Unit.Members.Select(m => state.Slots.GetValueOrDefault(m.Id)).OfType<SlotState>()
            : [];

    private ControlRequest Move(string target) =>
        Request(ControlProtocol.ResourceMoveUntil, MovePatience) with { Node = target };

    private ControlRequest Request(string command) => new(ControlProtocol.Version, command, Resource: $"{slot}");

    private ControlRequest Request(string command, TimeSpan lasts)
    {
        var now = TimeProvider.System.GetUtcNow();
        return Request(command) with { At = now, Until = now + lasts };
    }
}
