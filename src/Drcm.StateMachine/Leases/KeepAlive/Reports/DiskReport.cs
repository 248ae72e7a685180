namespace Drcm.StateMachine.Leases.KeepAlive.Reports;

/// <summary>What DRBD says about a node's copy of a resource. Only the newest report counts.</summary>
/// <param name="Disk">Name of the DRBD resource.</param>
/// <param name="State">State of the copy in the words of DRBD, for example <c>UpToDate</c> or
/// <c>Inconsistent</c>.</param>
/// <param name="Connection">State of the connection to the other copy in the words of DRBD, for example
/// <c>Connected</c> or <c>StandAlone</c>.</param>
public sealed record DiskReport(string Disk, string State, string Connection)
{
    /// <summary>Most reports of one node.</summary>
    public const int CountMax = 16;

    public bool IsPrimary { get; init; }

    /// <summary>As a primary, this host would ask the log before it writes alone.</summary>
    public bool IsGuarded { get; init; }

    /// <summary>KiB.</summary>
    public long Size { get; init; }

    /// <summary>KiB in which the copies differ, as far as this node knows.</summary>
    public long OutOfSync { get; init; }

    /// <summary>Wall clock of the node: <see cref="OutOfSync"/> has not changed since, to the second.</summary>
    public DateTimeOffset ChangedAt { get; init; }

    internal bool IsConnected => Connection == "Connected";

    /// <summary>DRBD does not try to connect any more: both copies have changed, or somebody has disconnected
    /// them.</summary>
    public bool IsAlone => Connection == "StandAlone";

    /// <summary>Per cent of the disk that is the same as on the other node, while DRBD copies the rest to this one;
    /// null: it does not.</summary>
    public int? Synchronised =>
        this is { State: "Inconsistent", Connection: "Connected", Size: > 0 }
            ? (int)(100 * (Size - Math.Min(OutOfSync, Size)) / Size)
            : null;

    /// <summary>The copy is consistent, is not connected, and has changes that the peer's copy may lack.</summary>
    internal bool HasOwnChanges => this is { OutOfSync: > 0, Connection: not "Connected", State: not "Inconsistent" };

    /// <summary>Why nobody may use a copy in this state, as its node reports it. The leader compares it with the
    /// reports of all releases, so its words never change.</summary>
    public static string FaultOf(string disk, string state) => $"the copy of {disk} is {state}";

    /// <summary>The fault of a copy that DRBD itself calls outdated.</summary>
    public static string Marked(string disk) => FaultOf(disk, "Outdated");

    /// <summary>The report without what changes with each write.</summary>
    public DiskReport Steady() => this with { OutOfSync = 0, ChangedAt = default };
}
