namespace Drcm.Consensus.Inspection;

/// <summary>What happens to a log with this finding when the daemon opens it.</summary>
public enum FindingKind
{
    /// <summary>The log opens, and all acknowledged entries are kept.</summary>
    Harmless,

    /// <summary>The log does not open.</summary>
    Refused,
}

/// <summary>One thing about a stored log that an operator should know.</summary>
/// <param name="File">Full path of the file.</param>
/// <param name="Offset">Offset in the file at which the problem begins, in bytes.</param>
/// <param name="Problem">Description of the problem.</param>
/// <param name="Meaning">Consequence for the entries, and what opening the log does about it.</param>
/// <param name="Remedy">What the operator should do; empty if there is nothing to do.</param>
public sealed record LogFinding(
    FindingKind Kind,
    string File,
    long Offset,
    string Problem,
    string Meaning,
    string Remedy
);
