using System.Buffers;
using MessagePack;

namespace Drcm.StateMachine.Events;

/// <summary>Texts of the log: bounded, and valid UTF-8.</summary>
internal static class TextReading
{
    private static readonly UTF8Encoding Strict = new(false, throwOnInvalidBytes: true);

    public static string Text(ref MessagePackReader reader, int bytesMax)
    {
        if (reader.TryReadStringSpan(out var whole))
            return Strictly(Bounded(whole, bytesMax));
        var bytes = reader.ReadStringSequence() ?? throw new CorruptEventException("a text is missing");
        if (bytes.Length > bytesMax)
            throw new CorruptEventException($"a text of {bytes.Length} bytes; the bound is {bytesMax}");
        return Strictly(bytes.IsSingleSegment ? bytes.FirstSpan : bytes.ToArray());
    }

    /// <summary>A text that occurs many times, so that only one copy of it is kept.</summary>
    public static string Name(ref MessagePackReader reader) =>
        reader.TryReadStringSpan(out var whole)
            ? KnownNames.Of(Bounded(whole, EventLimits.NameBytesMax))
            : Text(ref reader, EventLimits.NameBytesMax);

    /// <summary>Reads UTF-8. Invalid bytes are an error, and are not replaced.</summary>
    public static string Strictly(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return Strict.GetString(bytes);
        }
        catch (DecoderFallbackException e)
        {
            throw new CorruptEventException("a text is not UTF-8", e);
        }
    }

    private static ReadOnlySpan<byte> Bounded(ReadOnlySpan<byte> bytes, int bytesMax) =>
        bytes.Length <= bytesMax
            ? bytes
            : throw new CorruptEventException($"a text of {bytes.Length} bytes; the bound is {bytesMax}");
}
