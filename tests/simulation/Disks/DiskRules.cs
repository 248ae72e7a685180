namespace Drcm.Simulation.Disks;

/// <summary>The parts of the protocol of docs/drbd.md. Each is off in one broken variant, which must lose a
/// write.</summary>
internal sealed record DiskRules
{
    public static DiskRules All { get; } = new();

    /// <summary>A primary without its peer waits for the log before it writes on.</summary>
    public bool Waits { get; init; } = true;

    /// <summary>Each loss of the peer gets an entry of its own.</summary>
    public bool Own { get; init; } = true;

    /// <summary>An entry is ended by its index.</summary>
    public bool Index { get; init; } = true;

    /// <summary>The owner reads the log first, then the state of DRBD.</summary>
    public bool Order { get; init; } = true;

    /// <summary>An entry counts only from the owner under its current token.</summary>
    public bool Token { get; init; } = true;

    /// <summary>A node whose copy is outdated does not take over.</summary>
    public bool Fit { get; init; } = true;

    /// <summary>A node that becomes primary without its peer calls the peer's copy outdated first.</summary>
    public bool Former { get; init; } = true;

    /// <summary>One of two nodes takes over alone only if it has watched the other one all the time.</summary>
    public bool Watch { get; init; } = true;
}
