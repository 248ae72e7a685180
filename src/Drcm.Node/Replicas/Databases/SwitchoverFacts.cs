using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.Node.Replicas.Databases;

/// <summary>The part of the cluster state from which <see cref="SwitchoverHooks"/> decides when to run a database's
/// switchover hooks. These are the administrator's commands <c>before_move</c> and <c>after_move</c>, which typically
/// pause a connection pooler and resume it once the new primary is reachable.</summary>
/// <param name="Row">The database's current configuration.</param>
/// <param name="Last">The newest promotion, the log entry that makes a node the primary.</param>
/// <param name="IsReachable">The database and the addresses of its group have started on the promoted node.
/// <c>after_move</c> waits for that, up to a timeout.</param>
internal sealed record SwitchoverFacts(DatabaseDefinition Row, Promotion Last, bool IsReachable, bool IsMaintained)
{
    /// <summary>A job, such as an upgrade, has stopped the database, and will start it again. Paused clients stay
    /// paused meanwhile: the wait of <c>after_move</c> for a primary does not time out.</summary>
    public bool IsStoppedByJob { get; init; }

    /// <returns>Null: the database is not initialised, or is no longer configured.</returns>
    public static SwitchoverFacts? Of(ClusterState state, ResourceId id, NodeId self)
    {
        if (state.Definition is null || !state.Databases.TryGetValue(id.Nickname, out var database))
            return null;
        if (Topology.Of(state.Definition).Databases.FirstOrDefault(s => s.Id.Resource == id) is not { } own)
            return null;
        // Wait only for the database and its addresses: other members of the group may need the connection pooler,
        // which after_move resumes, in order to start.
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
        return new((DatabaseDefinition)own.Resource, database.Last, isReachable, Maintenance.Covers(state, id, self))
        {
            IsStoppedByJob = Stops.By(state, own.Id)?.StopNote?.Job is not null,
        };
    }
}
