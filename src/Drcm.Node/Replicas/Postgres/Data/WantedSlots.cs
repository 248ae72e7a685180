using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>The users' replication slots that cm.cfg wants on each node. drcm maintains them on the replicas too, so
/// that consumers such as Barman or a logical subscriber can continue after a failover.</summary>
/// <param name="Logical">Whether to keep the slots of logical consumers that have the option <c>failover</c>.</param>
internal sealed record WantedSlots(bool Logical, ImmutableArray<string> Physical)
{
    /// <summary>From this version on, a replica can copy logical slots.</summary>
    public const int FirstWithLogical = 17;

    public static WantedSlots None { get; } = new(Logical: false, []);

    /// <summary>cm.cfg wants logical slots of a version that cannot keep them. drcm ignores the option, and reports a
    /// problem.</summary>
    public bool IsTooOld { get; init; }

    public bool IsAny => Logical || !Physical.IsEmpty;

    /// <summary>The settings that replicas need to copy logical slots, as lines of cm.cfg. A primary ignores
    /// them.</summary>
    public ImmutableArray<string> Settings =>
        Logical ? ["hot_standby_feedback = on", "sync_replication_slots = on"] : [];

    public static WantedSlots Of(DatabaseDefinition row, int version) =>
        new(row.KeepsLogicalSlots && version >= FirstWithLogical, DatabaseDefinition.Names(row.PhysicalSlots))
        {
            IsTooOld = row.KeepsLogicalSlots && version < FirstWithLogical,
        };
}
