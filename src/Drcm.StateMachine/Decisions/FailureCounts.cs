using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions;

/// <summary>Clears the failures that are counted for each slot and node: when an operator wants it, after some time, or
/// when a new configuration changes how the resource starts.</summary>
internal static class FailureCounts
{
    /// <summary>The failures of a slot on each node. A node that was to become the primary of a database and did not
    /// serve has failed once.</summary>
    public static ImmutableSortedDictionary<NodeId, int> Of(ClusterState state, SlotState slot)
    {
        var id = slot.Id.Resource;
        if (!id.Kind.IsDatabase() || !state.Databases.TryGetValue(id.Nickname, out var database))
            return slot.Failures;
        return slot.Failures.SetItems(
            database.Failed.Keys.Select(n => KeyValuePair.Create(n, slot.Failures.GetValueOrDefault(n) + 1))
        );
    }

    public static void Clear(Plan plan, ClearFailures command)
    {
        if (command.Group.Length > 0)
            ClearGroup(plan, command.Group);
        else if (!plan.State.Slots.TryGetValue(command.Slot, out var slot))
            plan.Refuse(RefusalCode.NotFound, Sentences.NoResource(command.Slot));
        else if (!Of(plan.State, slot).IsEmpty)
            Clear(plan, slot);
        else if (slot.Phase != SlotPhase.Unknown)
            plan.Refuse(RefusalCode.Unchanged, $"{slot.Id} has no failures to clear{OfGroup(plan.State, slot.Id)}");
        else
        {
            plan.Refuse(
                RefusalCode.MayStillRun,
                $"{slot.Id} could not be stopped on {slot.Owner}; "
                    + $"when it is stopped there: drcm resource clear {ShellWords.Quoted(slot.Id)} --stopped"
            );
        }
    }

    /// <summary>Old failures are forgotten, so that a node gets another chance.</summary>
    public static void Expire(Plan plan, LeaderView view)
    {
        foreach (var (id, node) in view.ExpiredFailures)
        {
            if (!plan.State.Slots.TryGetValue(id, out var slot))
                continue;
            // Another try would interrupt the clients at a time that nobody has chosen.
            if (!Of(plan.State, slot).TryGetValue(node, out var count) || PlannedMoves.HasReturned(plan.State, slot))
                continue;
            plan.Emit(
                new FailuresCleared(id, node),
                $"{Sentences.Failures(count)} of {id} on {node} are old enough to be forgotten"
            );
        }
    }

    /// <summary>A changed row begins without the failures of the former one.</summary>
    /// <param name="former">The configuration before the one in force.</param>
    public static void BeginAnew(Plan plan, ClusterDefinition former)
    {
        var (before, now) = (Topology.Of(former), Topology.Of(plan.State.Definition!));
        foreach (var slot in plan.State.NotAtRest)
        {
            if (Of(plan.State, slot) is not { IsEmpty: false } failures || !StartsAnew(before, now, slot.Id.Resource))
                continue;
            foreach (var (node, count) in failures)
            {
                plan.Emit(
                    new FailuresCleared(slot.Id, node),
                    $"{slot.Id} has changed in the configuration: {Sentences.Failures(count)} on {node} no longer "
                        + $"{(count == 1 ? "counts" : "count")}"
                );
            }
        }
    }

    /// <summary>Failures from a beginning that was withdrawn would move the new primary away.</summary>
    public static void BeginDatabase(Plan plan, ResourceId database)
    {
        foreach (var slot in plan.State.Slots.Values.Where(s => s.Id.Resource == database))
        {
            foreach (var node in slot.Failures.Keys)
                plan.Emit(
                    new FailuresCleared(slot.Id, node),
                    $"{database} begins again: its failures on {node} no longer count"
                );
        }
    }

    private static bool StartsAnew(Topology before, Topology now, ResourceId id) =>
        before.Resources.TryGetValue(id, out var former)
        && now.Resources.TryGetValue(id, out var row)
        && (
            ChangedRow.IsAnotherStart(former, row)
            || !before.After.GetValueOrDefault(id, []).SequenceEqual(now.After.GetValueOrDefault(id, []))
        );

    /// <summary>End of a refusal: another member of the group has failures; empty: none has.</summary>
    private static string OfGroup(ClusterState state, SlotId slot)
    {
        if (Topology.Of(state.Definition!).Groups.GetValueOrDefault(slot.Resource) is not { } group)
            return "";
        var failed = group
            .Members.Where(m =>
                state.Slots.GetValueOrDefault(new SlotId(m, slot.Home)) is { } member && !Of(state, member).IsEmpty
            )
            .ToArray();
        return failed.Length == 0
            ? ""
            : $", but {Words.List<string>([.. failed.Select(f => f.ToString())])} of its group: "
                + $"drcm resource clear {ShellWords.Quoted(group.Name)}";
    }

    private static void ClearGroup(Plan plan, string nickname)
    {
        var members = Companions.MembersOf(plan.State, nickname);
        if (members.Length == 0)
            plan.Refuse(
                RefusalCode.NotFound,
                $"group:{nickname} is not a group of this cluster; 'drcm status' lists them"
            );
        else if (members.All(m => Of(plan.State, plan.State.Slots[m]).IsEmpty))
            plan.Refuse(RefusalCode.Unchanged, $"group:{nickname} has no failures to clear");
        foreach (var member in members)
            Clear(plan, plan.State.Slots[member]);
    }

    private static void Clear(Plan plan, SlotState slot)
    {
        foreach (var (node, count) in Of(plan.State, slot))
            plan.EmitAndAnswer(
                new FailuresCleared(slot.Id, node),
                $"an operator cleared {Sentences.Failures(count)} of {slot.Id} on {node}"
            );
    }
}
