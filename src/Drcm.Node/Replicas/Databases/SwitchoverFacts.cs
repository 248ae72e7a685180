using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.Node.Replicas.Databases;

/// <summary>What <see cref="MoveCommands"/> need to know of the log.</summary>
/// <param name="Row">As it is configured now.</param>
/// <param name="Last">The newest promotion.</param>
/// <param name="IsReachable">The database and the addresses of its group have started on the promoted node.</param>
internal sealed record SwitchoverFacts(DatabaseDefinition Row, Promotion Last, bool IsReachable, bool IsMaintained)
{
    /// <returns>Null: the database has not begun, or is no longer configured.</returns>
    public static SwitchoverFacts? Of(ClusterState state, ResourceId id, NodeId self)
    {
        if (state.Definition is null || !state.Databases.TryGetValue(id.Nickname, out var database))
            return null;
        if (Topology.Of(state.Definition).Databases.FirstOrDefault(s => s.Id.Resource == id) is not { } own)
            return null;
        // Other members may need the pooler to start.
        var needed = own.Unit.Members.Where(m => m.Id == own.Id || m.Id.Resource.Kind == ResourceKind.Ip);
        var isReachable =
            !database.AwaitsPrimary
            && needed.All(m =>
                Stops.By(state, m.Id) is not null
                || (
                    state.Slots.GetValueOrDefault(m.Id) is { Phase: SlotPhase.Started } slot
                    && slot.Owner == database.Last.Node
                )
            );
        return new((DatabaseDefinition)own.Resource, database.Last, isReachable, Maintenance.Covers(state, id, self));
    }
}
