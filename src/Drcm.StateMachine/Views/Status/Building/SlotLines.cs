using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Views.Status.Building;

/// <summary>The slots of a status: what the log says, and what their owners report.</summary>
internal static class SlotLines
{
    public static ImmutableArray<SlotLine> Of(NodeSnapshot seen, ClusterDefinition definition)
    {
        var backups = Topology
            .Of(definition)
            .InOrder.SelectMany(slot => slot.Candidates.Skip(1), (slot, place) => (slot.Id, place))
            .ToLookup(b => b.Id, b => definition.Nodes[b.place].Id.Value);
        var checks = seen.State.Definition is null ? null : new BadChecks(seen.State, seen.View);
        return
        [
            .. seen.State.Slots.Values.Select(s =>
                Reported(
                    seen,
                    s,
                    Slot(definition, s, backups[s.Id]) with
                    {
                        LeftTo = seen.Outsiders.LeftTo(s)?.Node.Value,
                        ApartFrom = Apart.AtHome(seen.State, s),
                        AvoidedPrimary = UnfitNode.PrimaryAvoidedBy(seen.State, s.Id.Resource)?.Value,
                        Role = RoleOf(seen.State, checks, s.Id),
                        StoppedWith = Stops.By(seen.State, s.Id)?.Id.ToString(),
                        Lacks = s.Phase == SlotPhase.Free ? Lacked(seen, definition, s.Id.Resource) : null,
                        MaintainedWith = Maintenance.PartOf(seen.State, s.Id),
                    }
                )
            ),
        ];
    }

    private static RoleLine? RoleOf(ClusterState state, BadChecks? checks, SlotId id) =>
        checks is not null && Topology.Of(state.Definition!).SlotOf(id) is { } slot && checks.RoleOf(slot) is { } role
            ? new(role.Name, [.. role.Holders.Select(node => node.Value)])
            : null;

    /// <summary>In the log, a slot stays started while its owner stops it and starts it again.</summary>
    private static SlotLine Reported(NodeSnapshot seen, SlotState slot, SlotLine line) =>
        seen.Reported.GetValueOrDefault(slot.Id) switch
        {
            null => line,
            { Phase: RunPhase.Started } running => line with { Degraded = running.Degraded, Halted = running.Halt },
            { IsFailing: true } failing => line with
            {
                IsFailing = true,
                WhyFailing = Secrets.Shown(failing.Detail),
                // The log has the time of the start, and not that of the failure.
                Since = slot.Phase == SlotPhase.Started ? null : line.Since,
            },
            var waiting => line with
            {
                Phase = SlotPhase.Assigned,
                WaitsFor = waiting.WaitsFor?.ToString(),
                Halted = waiting.Halt,
            },
        };

    private static string? Lacked(NodeSnapshot seen, ClusterDefinition definition, ResourceId resource)
    {
        var topology = Topology.Of(definition);
        return topology
            .Needs.GetValueOrDefault(resource, [])
            .Concat(topology.After.GetValueOrDefault(resource, []))
            .Where(first => !topology.SlotsOf(first).Any(Runs))
            .Select(first => first.ToString())
            .FirstOrDefault();

        bool Runs(SlotId slot) =>
            seen.State.Slots.GetValueOrDefault(slot)?.Phase == SlotPhase.Started
            && seen.Reported.GetValueOrDefault(slot) is not { IsFailing: true };
    }

    private static SlotLine Slot(ClusterDefinition definition, SlotState slot, IEnumerable<string> backups)
    {
        var resource = Topology.Of(definition).Resources.GetValueOrDefault(slot.Id.Resource);
        var group = Topology.Of(definition).Groups.GetValueOrDefault(slot.Id.Resource);
        return new SlotLine(
            slot.Id.ToString(),
            slot.Id.Resource.Kind.Word(),
            slot.Id.Resource.Nickname,
            slot.Id.Home.Value,
            slot.Owner?.Value,
            slot.Phase,
            slot.Token.Value,
            slot.Since == default ? null : slot.Since,
            Secrets.Shown(slot.Reason),
            [
                .. slot.Failures.Select(f => new FailureLine(f.Key.Value, f.Value)
                {
                    IsBarred = f.Value >= Math.Max(1, resource?.MigrationThreshold ?? 1),
                }),
            ],
            Secrets.Shown(slot.OpenFailure),
            resource?.IsExclusive ?? true,
            slot.IsRetired,
            slot.MoveTarget?.Value,
            [.. backups],
            resource?.Summary ?? ""
        )
        {
            Group = group?.Name,
            GroupPlace = group is null ? 0 : group.Members.IndexOf(slot.Id.Resource) + 1,
            StaysAway = Topology.Of(definition).Slots.GetValueOrDefault(slot.Id)?.Unit.StaysAway == true,
        };
    }
}
