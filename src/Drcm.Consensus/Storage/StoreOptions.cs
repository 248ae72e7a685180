namespace Drcm.Consensus.Storage;

/// <summary>Sizes of the store.</summary>
internal sealed record StoreOptions
{
    public required string Directory { get; init; }

    /// <summary>Size at which a new segment is started.</summary>
    public int SegmentBytes { get; init; } = 16 * 1024 * 1024;

    /// <summary>Number of bytes that are filled with zeros ahead of the entries. Their disk blocks are then allocated,
    /// so a flush of entries has no metadata to write.</summary>
    public int ZeroedBytes { get; init; } = 1024 * 1024;

    /// <summary>Size of the newest entries that are kept in memory, for the other members and for readers.</summary>
    public int TailBytes { get; init; } = 1024 * 1024;

    public int TailEntries { get; init; } = 4 * 1024;

    /// <summary>Number of the newest entries that stay when a snapshot is stored, so that a member that is slightly
    /// behind does not need the snapshot.</summary>
    public int KeptEntries { get; init; } = 10_000;

    /// <summary>Pause before the first retry after the disk refused a write; doubled for each further retry.</summary>
    public TimeSpan RetryFirst { get; init; } = TimeSpan.FromMilliseconds(250);

    public TimeSpan RetryMax { get; init; } = TimeSpan.FromSeconds(5);
}
