namespace Drcm.Consensus.Inspection;

/// <summary>Result of reading a complete stored log.</summary>
public sealed record LogReport
{
    public required string Directory { get; init; }

    /// <summary>One line for each file, sorted by name.</summary>
    public required ImmutableArray<LogFileLine> Files { get; init; }

    public required ImmutableArray<LogFinding> Findings { get; init; }

    /// <summary>Whether the log can be opened with all acknowledged entries.</summary>
    public bool IsSound => Findings.All(f => f.Kind != FindingKind.Refused);

    /// <summary>Newest term that this member has seen.</summary>
    public long Term { get; init; }

    /// <summary>The engine's identity of the member for which this one voted in that term; empty if it has not
    /// voted.</summary>
    public ImmutableArray<byte> VotedFor { get; init; } = [];

    /// <summary>Index of the oldest sound entry in the files. If it is greater than that of the newest, there are no
    /// entries.</summary>
    public long FirstIndex { get; init; }

    public long LastIndex { get; init; }

    /// <summary>Entries up to this index had been flushed, and may have been acknowledged, when the mark was last
    /// written.</summary>
    public long FlushedIndex { get; init; }

    /// <summary>Entries up to this index are known to be committed.</summary>
    public long CommitIndex { get; init; }

    /// <summary>The newest snapshot; null if there is none.</summary>
    public SnapshotLine? Snapshot { get; init; }
}

/// <param name="Name">Name of the file in the directory.</param>
/// <param name="Holds">Kind of content, in words.</param>
/// <param name="FirstIndex">Null if the file contains no entries.</param>
/// <param name="FirstTerm">Term of the first entry.</param>
/// <param name="LastTerm">Term of the last entry.</param>
/// <param name="IsRefused">Whether the log does not open because of this file.</param>
public sealed record LogFileLine(
    string Name,
    string Holds,
    long Bytes,
    long? FirstIndex,
    long? LastIndex,
    long? FirstTerm,
    long? LastTerm,
    bool IsRefused
);

/// <param name="Index">Index of the last entry that the state includes.</param>
/// <param name="Term">Term of that entry.</param>
/// <param name="StateBytes">Size of the state.</param>
public sealed record SnapshotLine(string Name, long Index, long Term, long StateBytes);
