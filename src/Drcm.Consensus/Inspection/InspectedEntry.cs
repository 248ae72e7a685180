namespace Drcm.Consensus.Inspection;

public enum InspectedKind
{
    /// <summary>An entry that a user of the log has appended.</summary>
    Payload,

    /// <summary>The entry with which a new leader proves its term.</summary>
    Barrier,

    /// <summary>An empty entry of the engine.</summary>
    Empty,

    /// <summary>A member list, written by the engine.</summary>
    Members,

    /// <summary>An entry in a format of a later release.</summary>
    Unknown,
}

/// <summary>One stored entry with its index and term.</summary>
/// <param name="Payload">The payload without its frame; valid until the next entry is read.</param>
/// <param name="ExpectedVersion">The version that the entry expects before it; null if it names none.</param>
/// <param name="IsEffective">False: another entry came in between, so this one has no effect. Null: unknown, because
/// the entries before it were deleted.</param>
/// <param name="IsCommitted">Whether the entry was known to be committed when the mark was last written.</param>
public readonly record struct InspectedEntry(
    long Index,
    long Term,
    InspectedKind Kind,
    ReadOnlyMemory<byte> Payload,
    long? ExpectedVersion,
    bool? IsEffective,
    bool IsCommitted,
    string File,
    long Offset
);
