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
    public static byte[] Encode(ClusterState state) => Wrap(Body(state));

    /// <summary>The stored form with every text in it changed.</summary>
    public static byte[] WithTexts(ReadOnlyMemory<byte> stored, Func<string, string> change)
    {
        using var reader = new MessagePackReader(CheckedBody(stored));
        using var writer = new MessagePackWriter();
        while (!reader.End)
        {
            switch (reader.NextMessagePackType)
            {
                case MessagePackType.Array:
                    writer.WriteArrayHeader(reader.ReadArrayHeader());
                    break;
                case MessagePackType.Map:
                    writer.WriteMapHeader(reader.ReadMapHeader());
                    break;
                case MessagePackType.String:
                    writer.WriteString(change(reader.ReadString()!));
                    break;
                default:
                    writer.WriteRaw(reader.ReadRaw());
                    break;
            }
        }
        return Wrap(writer.ToArray());
    }

    /// <summary>The state exactly as it was, derived parts included.</summary>
    /// <exception cref="StateSnapshotException">The data is damaged, comes from a later release, or is not a
    /// state.</exception>
    public static ClusterState Decode(ReadOnlyMemory<byte> stored)
    {
        try
        {
            var body = CheckedBody(stored);
            var state = StoredFields.Decode<ClusterState>(body, StateFields.State);
            // If this release dropped or reordered a field of a later release, the state would differ from that of the
            // other nodes.
            if (!Body(state).SequenceEqual(body))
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
        catch (MessagePackSerializationException e)
        {
            throw new StateSnapshotException("not well-formed", e);
        }
    }

    internal static byte[] Body(ClusterState state) => StoredFields.Encode(state, StateFields.State);

    private static byte[] Wrap(byte[] body)
    {
        using var writer = new MessagePackWriter();
        writer.WriteArrayHeader(Parts);
        writer.WriteInt32(FormatVersion);
        writer.WriteBinary(SHA256.HashData(body));
        writer.WriteBinary(body);
        return writer.ToArray();
    }

    private static byte[] CheckedBody(ReadOnlyMemory<byte> stored)
    {
        using var reader = new MessagePackReader(stored);
        var parts = reader.ReadArrayHeader();
        if (parts != Parts)
            throw new StateSnapshotException($"{parts} parts instead of {Parts}");
        var version = reader.ReadInt32();
        if (version != FormatVersion)
            throw new StateSnapshotException(
                $"format {version}; this release reads {FormatVersion}: install the release that wrote it"
            );
        var digest = reader.ReadBinary();
        var body = reader.ReadBinary();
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
    public static string Of(ClusterState state) => Convert.ToHexStringLower(SHA256.HashData(StateSnapshot.Body(state)));
}
