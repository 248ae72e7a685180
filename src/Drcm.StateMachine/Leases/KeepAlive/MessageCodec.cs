using System.Security.Cryptography;
using Drcm.StateMachine.Events;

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
        var body = StoredFields.Encode(message, MessageFields.Message);
        Span<byte> signature = stackalloc byte[HMACSHA256.HashSizeInBytes];
        byte[] bytes = [.. Magic, Version, .. body, .. signature];
        if (bytes.Length > BytesMax)
            throw new ArgumentException(
                $"a message of {bytes.Length} bytes is above the bound of {BytesMax}",
                nameof(message)
            );
        _keys[0].Sign(bytes.AsSpan(..^signature.Length), bytes.AsSpan(^signature.Length..));
        return bytes;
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
        message = ReadBody(bytes[HeadBytes..^HMACSHA256.HashSizeInBytes]);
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

    private static Message? ReadBody(ReadOnlySpan<byte> body)
    {
        try
        {
            return StoredFields.Decode<Message>(body, MessageFields.Message);
        }
        catch (CorruptEventException)
        {
            return null;
        }
    }
}
