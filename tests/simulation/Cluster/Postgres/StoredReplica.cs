using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Simulation.Cluster.Postgres;

/// <summary>What the spool has about a copy.</summary>
/// <param name="Name">No other copy ever had it.</param>
internal sealed record StoredReplica(string Name)
{
    /// <summary>The newest promotion that the copy has used (rule 1).</summary>
    public LogIndex Used { get; init; }

    /// <summary>The highest position that it has reported (rule 7).</summary>
    public WalEnd Known { get; init; }

    /// <summary>The accepted loss that its data follow.</summary>
    public Promotion? Loss { get; init; }

    /// <summary>The data have a history of their own (rule 9).</summary>
    public bool IsStray { get; init; }

    /// <summary>drcmd has asked the server to become a primary, and has not put standby.signal back since.</summary>
    public bool IsPromoting { get; init; }

    /// <summary>Somebody has run the data as a primary.</summary>
    public bool HasRunByHand { get; init; }

    public bool Follows(Promotion? loss) => Name == loss?.Copy || (!IsStray && (loss is null || Loss == loss));

    /// <summary>The data belong to the history since that loss.</summary>
    public StoredReplica Following(Promotion? loss) => this with { Loss = loss ?? Loss, IsStray = false };
}
