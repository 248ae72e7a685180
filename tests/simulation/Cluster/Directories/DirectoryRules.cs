using Drcm.StateMachine.Replicas.Directories;

namespace Drcm.Simulation.Cluster.Directories;

/// <summary>The parts of the rule for directories (docs/internals/replicas.md). A broken variant leaves one
/// of them out.</summary>
internal sealed record DirectoryRules
{
    public static DirectoryRules All { get; } = new();

    /// <summary>Verdicts for which a push keeps nothing, although it has to.</summary>
    public CopyVerdict[] Ignored { get; init; } = [];

    /// <summary>Off: a node vouches for files that a power cut may have taken.</summary>
    public bool KnowsBoots { get; init; } = true;

    /// <summary>Off: only the first push keeps files, even if it is interrupted.</summary>
    public bool KeepsUntilComplete { get; init; } = true;

    /// <summary>Off: a <c>copy</c> does not keep the files that only the receiver has.</summary>
    public bool KeepsLeftovers { get; init; } = true;

    /// <summary>Off: any push of a run counts as its newest one.</summary>
    public bool CountsPushes { get; init; } = true;

    /// <summary>Off: a write during the last pushes counts as part of the final version.</summary>
    public bool NamesLateWrites { get; init; } = true;

    /// <summary>What releases before feature level 5 do.</summary>
    public static DirectoryRules KeepsNothing =>
        new() { Ignored = [CopyVerdict.Unrecorded, CopyVerdict.Unsent, CopyVerdict.Touched] };

    public static DirectoryRules TrustsUnrecorded => new() { Ignored = [CopyVerdict.Unrecorded] };

    public static DirectoryRules IgnoresLateWrites => new() { Ignored = [CopyVerdict.Touched] };

    /// <summary>The broken variant with these rules, which random stories catch from this seed on.</summary>
    public ClusterBreak CaughtFrom(ulong seed) =>
        new(WorldRules.All with { Directories = this }, seed) { Random = new() { HasDirectory = true } };
}
