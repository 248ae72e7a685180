namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>Counters of the lease core since the start of the daemon.</summary>
public sealed class LeaseCounters
{
    /// <summary>Acknowledgements received for keep-alives of this incarnation.</summary>
    public long AcknowledgementsHeard { get; internal set; }

    /// <summary>Refusals that ended the lease.</summary>
    public long RefusalsHeeded { get; internal set; }

    /// <summary>Messages whose sequence number was seen before or is too old to check.</summary>
    public long Replayed { get; internal set; }

    public long StaleIncarnation { get; internal set; }

    /// <summary>Messages from a node that the configuration does not know, or for another node.</summary>
    public long Misdirected { get; internal set; }

    public long Expired { get; internal set; }

    public long Lifted { get; internal set; }

    public long OwnPauses { get; internal set; }

    public long PromiseWritesFailed { get; internal set; }

    /// <summary>Nodes for which two daemons ran at the same time (O12).</summary>
    public long TwoDaemons { get; internal set; }
}
