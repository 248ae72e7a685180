namespace Drcm.Consensus.Storage;

internal enum EntryKind : byte
{
    /// <summary>An entry of the cluster manager, or the empty one with which the engine starts a term.</summary>
    Ordinary = 1,

    /// <summary>The engine's member list.</summary>
    Configuration = 2,
}

/// <summary>One entry of the log, with its index and term.</summary>
internal readonly record struct StoredEntry(
    long Index,
    long Term,
    EntryKind Kind,
    int? CommandId,
    ReadOnlyMemory<byte> Payload
);
