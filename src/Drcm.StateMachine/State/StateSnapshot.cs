using System.Buffers;
using System.Security.Cryptography;
using Drcm.StateMachine.Events;
using MessagePack;

namespace Drcm.StateMachine.State;

/// <summary>The stored form of a whole state (O13): MessagePack <c>[1, SHA-256 of the body, body]</c>. The body is the
/// canonical encoding from which the digest is calculated, so a restored state has the digest that is stored beside
/// it.</summary>
public static class StateSnapshot
{
    private const int FormatVersion = 1;
    private const int Parts = 3;

    /// <summary>The stored form; deterministic.</summary>
    public static byte[] Encode(ClusterState state)
    {
        var body = Body(state);
        var buffer = new ArrayBufferWriter<byte>(body.Length + 64);
        var writer = new MessagePackWriter(buffer);
        writer.WriteArrayHeader(Parts);
        writer.Write(FormatVersion);
        writer.Write(SHA256.HashData(body.Span));
        writer.Write(body.Span);
        writer.Flush();
        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>The state exactly as it was, derived parts included.</summary>
    /// <exception cref="StateSnapshotException">The data is damaged, comes from a later release, or is not a
    /// state.</exception>
    public static ClusterState Decode(ReadOnlyMemory<byte> stored)
    {
        try
        {
            var reader = new MessagePackReader(stored);
            var body = CheckedBody(ref reader);
            var inside = new MessagePackReader(body);
            var state = StoredFields.Read<ClusterState>(ref inside, StateFields.State);
            // If this release dropped or reordered a field of a later release, the state would differ from that of the
            // other nodes.
            if (!Body(state).Span.SequenceEqual(body))
                throw new StateSnapshotException(
                    "it has something that this release does not know: install the release that wrote it"
                );
            return Derived(state);
        }
        catch (UnknownEventException e)
        {
            throw new StateSnapshotException(e.Message, e);
        }
        catch (CorruptEventException e)
        {
            throw new StateSnapshotException("a field is damaged", e);
        }
        catch (Exception e) when (StoredFields.DamageOf(e) is { } damage)
        {
            throw new StateSnapshotException(damage, e);
        }
    }

    internal static ReadOnlyMemory<byte> Body(ClusterState state)
    {
        var buffer = new ArrayBufferWriter<byte>(4096);
        var writer = new MessagePackWriter(buffer);
        StoredFields.Write(ref writer, state, StateFields.State);
        writer.Flush();
        return buffer.WrittenMemory;
    }

    private static byte[] CheckedBody(ref MessagePackReader reader)
    {
        var parts = reader.ReadArrayHeader();
        if (parts != Parts)
            throw new StateSnapshotException($"{parts} parts instead of {Parts}");
        var version = reader.ReadInt32();
        if (version != FormatVersion)
            throw new StateSnapshotException(
                $"format {version}; this release reads {FormatVersion}: install the release that wrote it"
            );
        var digest = reader.ReadBytes()?.ToArray() ?? throw new StateSnapshotException("its digest is missing");
        var body = reader.ReadBytes()?.ToArray() ?? throw new StateSnapshotException("its body is missing");
        if (!reader.End)
            throw new StateSnapshotException("bytes follow its end");
        return SHA256.HashData(body).SequenceEqual(digest)
            ? body
            : throw new StateSnapshotException("its digest does not match");
    }

    /// <summary>Adds the parts that the encoding leaves out because they follow from the rest.</summary>
    private static ClusterState Derived(ClusterState state)
    {
        var holders = state.Holders.ToBuilder();
        foreach (var slot in state.Slots.Values)
        {
            foreach (var part in IdentityParts.Of(slot.HeldIdentity))
            {
                if (!holders.TryAdd(part, slot.Id))
                    throw new StateSnapshotException($"{part} is held by {holders[part]} and by {slot.Id}");
            }
        }
        var definition =
            state.DefinitionText.Length == 0
                ? null
                : DefinitionText.Read(state.DefinitionText, out var whyNot)
                    ?? throw new StateSnapshotException($"its definition cannot be read: {whyNot}");
        return state with { Holders = holders.ToImmutable(), Definition = definition };
    }
}

/// <summary>A stored state cannot be restored: it is damaged, or from a later release. The node stops, because a guess
/// would make its state differ from the others.</summary>
public sealed class StateSnapshotException(string what, Exception? inner = null)
    : Exception($"a snapshot of the state cannot be restored: {what}", inner);

/// <summary>Nodes compare their states by digest: the same log gives the same state, byte for byte.</summary>
public static class StateDigest
{
    /// <summary>SHA-256 in lower-case hex over the canonical encoding of everything that is not derived.</summary>
    public static string Of(ClusterState state) =>
        Convert.ToHexStringLower(SHA256.HashData(StateSnapshot.Body(state).Span));
}
