namespace Drcm.Node.Resources.Probes;

internal enum ProbeState
{
    /// <summary>The resource is there as cm.cfg describes it.</summary>
    Active,

    /// <summary>The resource is not there at all: it is released.</summary>
    Absent,

    /// <summary>The check failed, or the resource differs from cm.cfg: it counts neither as running nor as
    /// released.</summary>
    Unknown,
}

/// <summary>Result of checking a resource.</summary>
/// <param name="State">What was found.</param>
/// <param name="Why">The reason as one clause, for events, logs and people.</param>
internal readonly record struct ProbeResult(ProbeState State, string Why)
{
    /// <summary>The resource is as it was started, and a file from which it is made has been edited since.</summary>
    public bool IsEdited { get; init; }
}
