using MessagePack;

namespace Drcm.StateMachine.Events;

/// <summary>Texts of the log: bounded, and valid UTF-8.</summary>
internal static class TextReading
{
    private static readonly UTF8Encoding Strict = new(false, throwOnInvalidBytes: true);

    public static string Text(ref MessagePackReader reader, int bytesMax) =>
        Strictly(reader.ReadRaw(Length(ref reader, bytesMax)));

    /// <summary>A text that occurs many times, so that only one copy of it is kept.</summary>
    public static string Name(ref MessagePackReader reader)
    {
        Span<byte> bytes = stackalloc byte[Length(ref reader, EventLimits.NameBytesMax)];
        reader.ReadRaw(bytes);
        return KnownNames.Of(bytes);
    }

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

    private static int Length(ref MessagePackReader reader, int bytesMax) =>
        reader.ReadStringHeader() is var length && length <= bytesMax
            ? length
            : throw new CorruptEventException($"a text of {length} bytes; the bound is {bytesMax}");
}
