using System.Diagnostics;
using Drcm.Cli.Shell.Acting;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;

namespace Drcm.Cli.Changing.Drills;

/// <summary>Ends the standby of a drill, and brings each slot back to the node that ran it. It cannot be cancelled, and
/// tries again while the daemon or the leader is missing.</summary>
/// <param name="say">Receives the progress, for people.</param>
internal sealed class WayBack(ControlClient client, DrillOptions options, DrillPlan plan, Action<string> say)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>Time between two tries of a command. A database refuses to move until its old primary has caught
    /// up.</summary>
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(1);

    /// <summary>How long the cluster may do nothing before a slot is moved that should fail back by itself, or is given
    /// up because it cannot return.</summary>
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(3);

    /// <summary>How long the daemon may be missing, or a slot may wait for one that cannot return.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(1);

    private readonly long _began = Stopwatch.GetTimestamp();
    private readonly Standstill _standstill = new();
    private readonly Dictionary<string, string> _refusals = new(StringComparer.Ordinal);
    private bool _isActivated;
    private bool _hasMoved;
    private long _movedAt;

    /// <summary>Index of the newest command. An older status does not count.</summary>
    private long _index;

    /// <summary>Index of the command that ended the standby; 0: there was none.</summary>
    public long ActivatedAt { get; private set; }

    /// <param name="isUrgent">Something has failed, so no slot waits for its failback.</param>
    /// <returns>Differences from the state before the drill, each with its remedy.</returns>
    public async Task<ImmutableArray<string>> RunAsync(bool isUrgent)
    {
        for (var answered = Stopwatch.GetTimestamp(); ; await Task.Delay(Pause, CancellationToken.None))
        {
            try
            {
                if (await StepAsync(isUrgent) is { } left)
                    return left;
                answered = Stopwatch.GetTimestamp();
            }
            catch (ControlException e) when (IsLate || Stopwatch.GetElapsedTime(answered) > SilenceMax)
            {
                return [$"The cluster cannot be asked: {e.Text}. The standby ends by itself; see drcm status."];
            }
            catch (ControlException)
            {
                await Task.Delay(Retry, CancellationToken.None);
            }
        }
    }

    private bool IsLate => Stopwatch.GetElapsedTime(_began) > options.Timeout;

    /// <returns>Null: it is not over.</returns>
    private async Task<ImmutableArray<string>?> StepAsync(bool isUrgent)
    {
        if (!_isActivated)
            await ActivateAsync();
        var view = await SettledViewAsync();
        var (open, quiet) = (view.NotBack, _standstill.After(view));
        if (open.IsEmpty || IsLate || IsGivenUp(view, open, quiet))
        {
            return
            [
                .. Standing(view),
                .. Gone(view),
                .. open.Select(m => WhyNotBack(view, m)),
                .. await RestoreWishesAsync(view),
            ];
        }
        if (Stopwatch.GetElapsedTime(_movedAt) < Retry)
            return null;
        var due = open.Where(m => NeedsMove(view, m) && (isUrgent || quiet > Quiet || !FailsBack(view, m)));
        foreach (var moving in due.DistinctBy(m => view.Now(m)!.Group ?? m.Slot, StringComparer.Ordinal))
            await MoveAsync(moving);
        return null;
    }

    private async Task ActivateAsync()
    {
        var answer = await SendAsync(new NodeActivateRequest(options.Node));
        (_isActivated, ActivatedAt) = (true, answer.Index);
    }

    private async Task MoveAsync(ForecastOwnerLine moving)
    {
        (_hasMoved, _movedAt) = (true, Stopwatch.GetTimestamp());
        var answer = await SendAsync(options.Ending(Move(moving.Slot, moving.Before)));
        if (IsDone(answer))
            _refusals.Remove(moving.Slot);
        else
        {
            var why = string.Join("; ", answer.Lines);
            if (!_refusals.ContainsKey(moving.Slot))
                say($"The drill keeps trying to move back: {why}");
            _refusals[moving.Slot] = why;
        }
    }

    /// <summary>The standby has cancelled the moves that operators wanted, and the drill has requested its
    /// own.</summary>
    private async Task<List<string>> RestoreWishesAsync(DrillView view)
    {
        List<string> problems = [];
        foreach (var slot in plan.Moving.Select(view.Before).OfType<SlotLine>().Where(s => s.MoveTarget is not null))
        {
            var until = plan
                .Before.Wishes.FirstOrDefault(w =>
                    w.Kind == WishKind.Move && (w.Subject == slot.Slot || w.Subject == slot.Group)
                )
                ?.Until;
            if (until <= DateTimeOffset.Now)
                continue;
            var move = Move(slot.Slot, slot.MoveTarget);
            var answer = await SendAsync(until is null ? move : move with { End = new RequestEnd(until.Value) });
            if (!IsDone(answer))
                problems.Add($"The move of {slot.Slot} is no longer requested: {string.Join("; ", answer.Lines)}");
        }
        if (!_hasMoved)
            return problems;
        view = await SettledViewAsync();
        foreach (
            var own in plan.Moving.Where(m => view.Now(m)?.MoveTarget == m.Before && view.Before(m)?.MoveTarget is null)
        )
            await SendAsync(Move(own.Slot, null));
        return problems;
    }

    private async Task<DrillView> SettledViewAsync()
    {
        for (var began = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(began) < Quiet; )
        {
            var status = await client.StatusAsync(CancellationToken.None);
            if (status.Cluster.Applied >= _index)
                return new DrillView(plan, status);
            await Task.Delay(Pause, CancellationToken.None);
        }
        throw new ControlException("this node does not follow the log", "", ExitCodes.Unavailable);
    }

    /// <exception cref="ControlException">The result is unknown. It is safe to repeat the request.</exception>
    private async Task<CommandAnswer> SendAsync(ControlRequest request)
    {
        var answer = await client.CommandAsync(request, CancellationToken.None);
        _index = Math.Max(_index, answer.Index);
        return answer.Outcome is CommandOutcome.Committed or CommandOutcome.Refused
            ? answer
            : throw new ControlException(string.Join("; ", answer.Lines), "", ExitCodes.Unavailable);
    }

    private static bool IsDone(CommandAnswer answer) =>
        answer.Outcome == CommandOutcome.Committed || answer.Refusal == RefusalCode.Unchanged.Word();

    private static ResourceMoveRequest Move(string slot, string? node) => new(slot, node);

    private static bool NeedsMove(DrillView view, ForecastOwnerLine moving) =>
        view.Now(moving) is { } slot
        && slot.MoveTarget != moving.Before
        && (slot.Owner != moving.Before || slot.Phase == SlotPhase.Revoked);

    /// <summary>True if the cluster brings the slot back by itself. That is part of what the drill rehearses.</summary>
    private static bool FailsBack(DrillView view, ForecastOwnerLine moving) =>
        view.Now(moving) is { StaysAway: false } slot && slot.Home == moving.Before;

    /// <summary>Other slots may wait for one that cannot return. For members of its group, that is certain.</summary>
    private static bool IsGivenUp(DrillView view, ImmutableArray<ForecastOwnerLine> open, TimeSpan quiet)
    {
        if (quiet <= Quiet)
            return false;
        var lost = open.Where(m => IsHopeless(view, m)).Select(Whole).ToHashSet(StringComparer.Ordinal);
        return lost.Count > 0 && (quiet > SilenceMax || open.All(m => lost.Contains(Whole(m))));

        string Whole(ForecastOwnerLine moving) => view.Now(moving)?.Group ?? moving.Slot;
    }

    /// <summary>True if only a person can bring the slot back.</summary>
    private static bool IsHopeless(DrillView view, ForecastOwnerLine moving) =>
        view.Now(moving) is { } slot
        && (
            slot is { Phase: SlotPhase.Unknown } or { StoppedWith: not null } or { MaintainedWith: not null }
            || view.Status.Cluster.InMaintenance
            || slot.Failures.Any(f => f.IsBarred && f.Node == moving.Before)
            || !view.Status.Nodes.Any(n =>
                n.Name == moving.Before && n is { Status: NodeStatus.Up, Standby: StandbyKind.None }
            )
        );

    private IEnumerable<string> Standing(DrillView view) =>
        view
            .Status.Nodes.Where(n => n.IsNamedBy(options.Node) && n.Standby == StandbyKind.Operator)
            .Select(n => $"{n.Name} is on standby; drcm node activate {ShellWords.Quoted(n.Name)} ends that.");

    private IEnumerable<string> Gone(DrillView view) =>
        plan
            .Moving.Where(m => view.Now(m) is null)
            .Select(m => $"{m.Slot} has left cm.cfg during the drill, or has a new home node; see drcm status.");

    private string WhyNotBack(DrillView view, ForecastOwnerLine moving) =>
        new Goal(moving.Slot, moving.Before, 0).WhyMissed(view.Now(moving), view.Status)
        + (_refusals.TryGetValue(moving.Slot, out var why) ? $". Its move was refused: {why}." : ".");
}
