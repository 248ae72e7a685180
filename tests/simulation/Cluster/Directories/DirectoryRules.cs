namespace Drcm.Simulation.Cluster.Directories;

/// <summary>The parts of the rule for directories (docs/internals/directories.md). A broken variant leaves one
/// of them out.</summary>
internal sealed record DirectoryRules
{
    public static DirectoryRules All { get; } = new();

    /// <summary>Off: what releases before feature level 5 do.</summary>
    public bool Keeps { get; init; } = true;

    /// <summary>Off: a node vouches for files that a power cut may have taken.</summary>
    public bool BootEndsLine { get; init; } = true;

    /// <summary>Off: any complete push hands the line on.</summary>
    public bool TakeoverEndsLine { get; init; } = true;

    /// <summary>Off: the beginning of a last push hands the line on.</summary>
    public bool AwaitsLastPush { get; init; } = true;

    /// <summary>Off: all files of a receiver with the owner's line count as received.</summary>
    public bool ChecksChangeTimes { get; init; } = true;

    /// <summary>Off: only the first push keeps files, even if it is interrupted.</summary>
    public bool KeepsBeforeAccepting { get; init; } = true;

    /// <summary>Off: a power cut can undo the keeping, but not the record of it.</summary>
    public bool FlushesKeptFiles { get; init; } = true;

    /// <summary>Off: a <c>copy</c> does not keep the files that only the receiver has.</summary>
    public bool KeepsLeftovers { get; init; } = true;

    /// <summary>The broken variant with these rules, which random stories catch from this seed on.</summary>
    public ClusterBreak CaughtFrom(ulong seed) =>
        new(WorldRules.All with { Directories = this }, seed) { Random = new() { HasDirectory = true } };

    /// <summary>The broken variant with these rules, which a kept story catches.</summary>
    public ClusterBreak CaughtBy(string story) => new(WorldRules.All with { Directories = this }) { Story = story };
}
