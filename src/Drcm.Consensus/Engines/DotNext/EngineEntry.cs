using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft;
using Drcm.Consensus.Storage;

namespace Drcm.Consensus.Engines.DotNext;

/// <summary>A stored entry, or a snapshot, in the form that the engine needs.</summary>
internal readonly struct EngineEntry : IRaftLogEntry
{
    private readonly StoredEntry _entry;

    public EngineEntry(in StoredEntry entry) => _entry = entry;

    public EngineEntry(StoredSnapshot snapshot)
        : this(snapshot, snapshot.ToBytes()) { }

    private EngineEntry(StoredSnapshot snapshot, ReadOnlyMemory<byte> payload)
    {
        _entry = new(snapshot.Index, snapshot.Term, EntryKind.Ordinary, null, payload);
        IsSnapshot = true;
    }

    private static byte[] OfferBytes { get; } = "DRCMGET1"u8.ToArray();

    public long Term => _entry.Term;

    public int? CommandId => _entry.CommandId;

    public bool IsConfiguration => _entry.Kind == EntryKind.Configuration;

    public bool IsSnapshot { get; }

    public bool IsReusable => true;

    public long? Length => _entry.Payload.Length;

    /// <summary>Creates an entry that offers a snapshot instead of containing it. The member then fetches the snapshot
    /// in parts, while heartbeats continue.</summary>
    public static EngineEntry Offer(StoredSnapshot snapshot) => new(snapshot, OfferBytes);

    public static bool IsOffer(ReadOnlyMemory<byte> payload) => payload.Span.SequenceEqual(OfferBytes);

    public bool TryGetMemory(out ReadOnlyMemory<byte> memory)
    {
        memory = _entry.Payload;
        return true;
    }

    public ValueTask WriteToAsync<TWriter>(TWriter writer, CancellationToken token)
        where TWriter : IAsyncBinaryWriter => writer.WriteAsync(_entry.Payload, null, token);
}
