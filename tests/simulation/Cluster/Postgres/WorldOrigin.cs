using Drcm.Simulation.Databases;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Simulation.Cluster.Postgres;

/// <summary>Rule 9, as <c>HistoryCheck</c> of the daemon checks it: whether the data belong to the history of the
/// log.</summary>
internal sealed class WorldOrigin(World world, WorldData data, Timelines timelines)
{
    public bool LacksStandbySignal => world.Rules.ChecksOrigin && data.HasSettings && !data.HasSignal;

    public bool HasRunByHand => LacksStandbySignal && !data.Memory.IsPromoting;

    /// <summary>The history was compared with that of the primary since daemon and server have started.</summary>
    public bool IsComparedWithPrimary { get; set; }

    private int Parent => timelines.ForksOf(data.Server.Wal) is [.., var fork] ? fork.Timeline : 0;

    /// <summary>Before the server starts as a replica, which hides that it was a primary.</summary>
    public void CheckStopped(ReplicaOrder order)
    {
        if (!data.HasSettings || (!HasRunByHand && (data.WasStandby || order.IsInDoubt)))
            return;
        if (!WasPromotedByLog(order))
            SetAside("has run as a primary without an order");
    }

    public bool WasPromotedByHand(ReplicaOrder order) => HasRunByHand && !WasPromotedByLog(order);

    private bool WasPromotedByLog(ReplicaOrder order) =>
        Lineage.HasPromoted(order.History, data.Memory.Name, data.Memory.Used, data.Server.End.Timeline, Parent);

    public void CheckDetached(ReplicaOrder order)
    {
        if (!order.IsInDoubt && !Lineage.Explains(order.History, data.Server.End.Timeline, Parent))
            SetAside("is on a timeline that no promotion has begun");
        if (
            order is DetachReplica { IsInDoubt: false, History: [.., var last] }
            && data.Memory.Follows(order.Loss)
            && timelines.ForksOf(data.Server.Wal) is [.., var fork]
            && Lineage.IsEarly(fork, last.From)
        )
            SetAside("is on a timeline that began too early");
    }

    /// <returns>Why the copy may not follow yet; null: it may.</returns>
    public string? WhyNotCompared(WorldData primary, bool isMaintained)
    {
        if (IsComparedWithPrimary || !world.Rules.ChecksOrigin)
            return null;
        if (!data.Reaches(primary))
            return "the primary cannot be reached";
        var (own, other) = (timelines.ForksOf(data.Server.Wal), timelines.ForksOf(primary.Server.Wal));
        if (!data.Memory.IsStray && !other.AsSpan().StartsWith(own))
        {
            if (primary.Server.Role != ReplicaRole.Primary || isMaintained || own.AsSpan().StartsWith(other))
                return "the primary does not have the history of this copy";
            SetAside("has another history than the primary");
        }
        IsComparedWithPrimary = true;
        return null;
    }

    /// <summary>Rule 11, after the comparison.</summary>
    public void CheckAhead(ReplicaOrder order)
    {
        if (Lineage.SetBackTo(order.History, data.Server.End) is not null)
            SetAside("has WAL that the primary has lost");
    }

    private void SetAside(string why)
    {
        if (data.Memory.IsStray || !world.Rules.ChecksOrigin)
            return;
        data.Memory = data.NewCopy() with { IsStray = true };
        world.Say($"{data.Host.Id} its copy {why}, and is {data.Memory.Name} now");
    }
}
