using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions;

/// <summary>Restarts a resource that runs on several nodes on one node after the other, so that it always serves
/// somewhere. The log has what is left to do, so a new leader continues.</summary>
internal static class RestartInTurn
{
    /// <summary>An operator's command.</summary>
    /// <param name="slots">Slots that run on several nodes.</param>
    public static void Begin(Plan plan, ResourceId resource, SlotState[] slots)
    {
        if (plan.State.Level < FeatureLevel.Third)
            plan.Refuse(Upgrade.NeedsAll);
        else if (slots.Any(s => s.RestartQueuedAt != LogIndex.None))
            plan.Refuse(RefusalCode.Unchanged, $"{resource} is being restarted already, on one node after the other");
        else
        {
            foreach (var slot in slots)
                plan.Emit(new RestartQueued(slot.Id), $"an operator restarts {resource} on one node after the other");
            plan.Note(
                $"{resource} restarts on one node after the other ({Words.List(Owners(slots))}), "
                    + "and no further if one fails"
            );
        }
    }

    public static void Run(Plan plan, LeaderView view)
    {
        var queued = plan.State.NotAtRest.Where(s => s.RestartQueuedAt != LogIndex.None).GroupBy(s => s.Id.Resource);
        foreach (var left in queued)
            Continue(plan, view, left.Key, [.. left]);
    }

    /// <param name="left">Slots that are not restarted yet.</param>
    private static void Continue(Plan plan, LeaderView view, ResourceId resource, SlotState[] left)
    {
        var begun = plan
            .State.SlotsOf(resource)
            .Except(left)
            .Where(c => c.Stop is { RestartOn: not null } || c.Token > left[0].RestartQueuedAt)
            .ToArray();
        var waiting = begun.Where(c => c is not { Phase: SlotPhase.Started, Stop: null, FailuresCounted: 0 }).ToArray();
        if (WhyEnd(plan.State, plan.BoardOf(view), left, waiting) is { } whyEnd)
        {
            var done = Owners(begun.Except(waiting));
            var so = done.IsEmpty ? "it was restarted on no node" : $"it was restarted on {Words.List(done)} only";
            foreach (var slot in left)
                plan.Emit(
                    new RestartDropped(slot.Id),
                    $"{slot.Owner} does not restart {slot.Id}, because {whyEnd}: {so}"
                );
        }
        else if (waiting.Length > 0)
        {
            plan.Refuse(
                $"{Words.List(Owners(left))} will restart {resource} when {waiting[0].Id} runs again",
                [.. left.Select(s => s.Id)]
            );
        }
        else
        {
            // What does not work anyway comes first: if a restart does not help there, the others go on serving.
            var next = left.OrderBy(s => s is { Phase: SlotPhase.Started, FailuresCounted: 0 }).First().Owner;
            var why = $"an operator restarts {resource} on one node after the other: it is the turn of {next}";
            foreach (var slot in left.Where(s => s.Owner == next))
            {
                if (StopCommands.WhyNoStart(plan.State, slot)?.Clause(slot.Id) is { } whyNot)
                    plan.Emit(new RestartDropped(slot.Id), $"{next} does not restart {slot.Id}, because {whyNot}");
                else
                    StopCommands.Restart(plan, slot, why);
            }
        }
    }

    /// <summary>Why no further node restarts the resource; null: nothing is wrong.</summary>
    /// <param name="waiting">Slots that were to restart and do not run again.</param>
    private static string? WhyEnd(ClusterState state, Board board, SlotState[] left, SlotState[] waiting)
    {
        var since = left[0].RestartQueuedAt;
        var failed = waiting.FirstOrDefault(s =>
            s.Phase == SlotPhase.Unknown || (s.Token > since && s.FailuresCounted > 0)
        );
        if (failed is not null)
            return $"{failed.Id} failed on {failed.Owner}";
        var topology = Topology.Of(state.Definition!);
        if (waiting.FirstOrDefault(s => IsGone(board, topology, s)) is { } gone)
            return $"{gone.Id} does not start again";
        return left.FirstOrDefault(s => Maintenance.Covers(state, s.Id)) is { } maintained
            ? Maintenance.Why(state, maintained.Id)
            : null;
    }

    /// <summary>It was stopped for another reason, or its node cannot start it again.</summary>
    private static bool IsGone(Board board, Topology topology, SlotState slot) =>
        slot.Phase == SlotPhase.Free
        && !(
            slot.Stop?.RestartOn is { } node
            && topology.Slots.TryGetValue(slot.Id, out var known)
            && board.CandidateOf(known, node) is >= 0 and var place
            && board.Of(place, known, slot) == Fitness.Fit
        );

    private static ImmutableArray<string> Owners(IEnumerable<SlotState> slots) =>
        [.. slots.Select(s => s.Owner!.Value.Value).Distinct(StringComparer.Ordinal)];
}
