using System.Buffers;
using System.Security.Cryptography;
using Drcm.StateMachine.Events;
using MessagePack;

namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>Why bytes from the wire are not a message.</summary>
public enum RejectReason
{
    None,

    /// <summary>Too short to be a message, or not from drcm.</summary>
    Garbage,

    Oversized,

    /// <summary>A protocol version that this release does not know.</summary>
    UnknownVersion,

    /// <summary>Damaged, or signed with another auth key.</summary>
    BadSignature,

    /// <summary>The signature is valid, but the body is not a message of this version: the sender is faulty.</summary>
    Malformed,
}

/// <summary>The bytes of a <see cref="Message"/>: magic, version, MessagePack body, HMAC-SHA256 over everything before
/// it. The body is read only if the signature is valid. While keys rotate (O22), the codec signs with one key and
/// accepts several. Thread-safe.</summary>
public sealed class MessageCodec
{
    private volatile SigningKey[] _keys = [];

    /// <param name="keepAliveKeys">Keys from <see cref="AuthKeys.KeepAlive"/>. Messages are signed with the first one,
    /// and accepted with any of them.</param>
    /// <exception cref="ArgumentException">No key.</exception>
    public MessageCodec(params IReadOnlyList<byte[]> keepAliveKeys) => Replace(keepAliveKeys);

    /// <summary>Longest message: fits a UDP datagram, and leaves room for the frame of the log's TCP port.</summary>
    public const int BytesMax = 60_000;

    public const byte Version = 1;

    private const int HeadBytes = 5;

    private static ReadOnlySpan<byte> Magic => "DRKA"u8;

    /// <summary>Replaces the keys, from the next message on.</summary>
    /// <exception cref="ArgumentException">No key.</exception>
    public void Replace(params IReadOnlyList<byte[]> keepAliveKeys) =>
        _keys =
            keepAliveKeys.Count > 0
                ? [.. keepAliveKeys.Select(k => new SigningKey(k))]
                : throw new ArgumentException("one or more keys are needed", nameof(keepAliveKeys));

    /// <exception cref="ArgumentException">The message is larger than <see cref="BytesMax"/>; <see cref="LeaseCore"/>
    /// never makes one.</exception>
    public byte[] Encode(Message message)
    {
        var buffer = new ArrayBufferWriter<byte>(512);
        buffer.Write(Magic);
        buffer.Write([Version]);
        var writer = new MessagePackWriter(buffer);
        StoredFields.Write(ref writer, message, MessageFields.Message);
        writer.Flush();
        if (buffer.WrittenCount + HMACSHA256.HashSizeInBytes > BytesMax)
            throw new ArgumentException(
                $"a message of {buffer.WrittenCount} bytes is above the bound of {BytesMax}",
                nameof(message)
            );
        Span<byte> signature = stackalloc byte[HMACSHA256.HashSizeInBytes];
        _keys[0].Sign(buffer.WrittenSpan, signature);
        buffer.Write(signature);
        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>Encodes an answer and signs it with the key of <paramref name="question"/>, because the sender may know
    /// no other key.</summary>
    /// <returns>Null: the question was signed with none of the keys.</returns>
    public byte[]? EncodeAnswer(AnswerMessage answer, ReadOnlySpan<byte> question)
    {
        foreach (var key in _keys)
        {
            var codec = new MessageCodec(key.Bytes);
            if (codec.Check(question) == RejectReason.None)
                return codec.Encode(answer);
        }
        return null;
    }

    /// <summary>Never throws, whatever the bytes.</summary>
    public bool TryDecode(
        ReadOnlySpan<byte> bytes,
        [System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out Message? message,
        out RejectReason reason
    )
    {
        message = null;
        reason = Check(bytes);
        if (reason != RejectReason.None)
            return false;
        var body = bytes[HeadBytes..^HMACSHA256.HashSizeInBytes].ToArray();
        message = ReadBody(body);
        if (message is null)
            reason = RejectReason.Malformed;
        return message is not null;
    }

    private RejectReason Check(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > BytesMax)
            return RejectReason.Oversized;
        if (bytes.Length <= HeadBytes + HMACSHA256.HashSizeInBytes || !bytes.StartsWith(Magic))
            return RejectReason.Garbage;
        if (bytes[Magic.Length] != Version)
            return RejectReason.UnknownVersion;
        Span<byte> signature = stackalloc byte[HMACSHA256.HashSizeInBytes];
        foreach (var key in _keys)
        {
            key.Sign(bytes[..^HMACSHA256.HashSizeInBytes], signature);
            if (CryptographicOperations.FixedTimeEquals(signature, bytes[^HMACSHA256.HashSizeInBytes..]))
                return RejectReason.None;
        }
        return RejectReason.BadSignature;
    }

    private static Message? ReadBody(byte[] body)
    {
        var reader = new MessagePackReader(body);
        try
        {
            var message = StoredFields.Read<Message>(ref reader, MessageFields.Message);
            return reader.End ? message : null;
        }
        catch (Exception e) when (e is CorruptEventException || StoredFields.DamageOf(e) is not null)
        {
            return null;
        }
    }
}
