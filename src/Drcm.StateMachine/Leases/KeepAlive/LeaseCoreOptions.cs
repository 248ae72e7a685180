namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>Identity of a node, and its earlier promises.</summary>
public record LeaseCoreOptions
{
    public required NodeId Self { get; init; }

    public required Incarnation Incarnation { get; init; }

    public required string BootId { get; init; }

    /// <summary>UUID of the spool (O12); empty: none.</summary>
    public string Identity { get; init; } = "";

    /// <summary>The definition in the node's own cm.cfg, used until the log has one.</summary>
    public required ClusterDefinition Definition { get; init; }

    /// <summary>The promise file (O6).</summary>
    public required PromiseTable Promises { get; init; }

    /// <summary>Release of the daemon, for people; at most <see cref="NodeReport.ReleaseCharsMax"/>.</summary>
    public string Release { get; init; } = "";

    /// <summary>As in <see cref="NodeReport.FormerStoodStillFor"/>.</summary>
    public TimeSpan FormerStoodStillFor { get; init; }

    /// <summary>The newest feature level that the daemon knows.</summary>
    public int Level { get; init; } = FeatureLevel.Newest;

    /// <summary>Either of two nodes without a witness may continue alone (T1 to T6). False: this node never does, and
    /// as a leader permits it to no node.</summary>
    public bool MayGoSolo { get; init; }
}
