using System.Buffers.Binary;

namespace Drcm.StateMachine.Events;

/// <summary>Cache of short names that were read before. A million events then do not hold a million copies of a dozen
/// names, and equal names are mostly one object. Thread-safe: if two threads write to the same place, either name is
/// right.</summary>
internal static class KnownNames
{
    /// <summary>Places in the cache: enough for the names of nodes, kinds, events, actors and resources of a large
    /// cluster. Two names with the same place replace each other.</summary>
    private const int Places = 4096;

    /// <summary>Longest name that is kept. Longer ones are rare: incarnations' boot ids, file systems with long
    /// sources.</summary>
    private const int BytesMax = 48;

    private static readonly string?[] Known = new string?[Places];

    /// <exception cref="CorruptEventException">Not UTF-8.</exception>
    public static string Of(ReadOnlySpan<byte> utf8)
    {
        if (utf8.Length > BytesMax)
            return TextReading.Strictly(utf8);
        ref var known = ref Known[Place(utf8)];
        if (known is { } former && Ascii.Equals(utf8, former))
            return former;
        var text = TextReading.Strictly(utf8);
        // Only ASCII is kept, because the comparison above works for ASCII alone. Such a text has as many characters as
        // bytes.
        if (text.Length == utf8.Length)
            known = text;
        return text;
    }

    /// <summary>Place of a name in the cache. It only affects which names are found again.</summary>
    private static int Place(ReadOnlySpan<byte> utf8)
    {
        var mixed = (ulong)utf8.Length;
        if (utf8.Length < sizeof(ulong))
        {
            foreach (var one in utf8)
                mixed = Mix(mixed, one);
        }
        else
        {
            for (var at = 0; at <= utf8.Length - sizeof(ulong); at += sizeof(ulong))
                mixed = Mix(mixed, BinaryPrimitives.ReadUInt64LittleEndian(utf8[at..]));
            mixed = Mix(mixed, BinaryPrimitives.ReadUInt64LittleEndian(utf8[^sizeof(ulong)..]));
        }
        return (int)(mixed >> 40) % Places;
    }

    private static ulong Mix(ulong mixed, ulong next) => (mixed ^ next) * 0x9E3779B97F4A7C15;
}
