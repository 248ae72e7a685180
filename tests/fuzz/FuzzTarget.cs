namespace Drcm.Fuzz;

/// <summary>A decoder under test. Each instance is used by one thread only.</summary>
internal abstract class FuzzTarget(string name)
{
    /// <summary>Memory in bytes that every decoder may allocate for any input: buffers, an exception, the first use of
    /// a type.</summary>
    private const long AllocationBase = 512 * 1024;

    /// <summary>Further memory for each byte of input. Text needs two bytes for each character, and is kept in several
    /// forms.</summary>
    private const long AllocationPerByte = 200;

    public string Name => name;

    /// <summary>Pieces of text that have a meaning in this format. The fuzzer inserts them into inputs.</summary>
    public virtual IReadOnlyList<string> Splinters => [];

    /// <summary>Number of bytes that the decoder may allocate for one input.</summary>
    public virtual long AllocationMax(int inputBytes) => AllocationBase + AllocationPerByte * inputBytes;

    /// <summary>Creates a valid input.</summary>
    public abstract byte[] Sample(SplitMix64 random);

    /// <summary>Corrects checksums and signatures, so that the decoder also reaches the code after these
    /// checks.</summary>
    public virtual byte[] Seal(byte[] input) => input;

    /// <summary>Decodes an input, and catches only the documented exceptions. An accepted input must be the same after
    /// encoding and decoding it again.</summary>
    /// <exception cref="FuzzException">The decoder accepted an invalid input, or the result changed after encoding and
    /// decoding.</exception>
    public abstract void Feed(byte[] input);

    /// <summary>Decodes with a typical mistake for this kind of decoder. The fuzzer has to find it.</summary>
    public abstract void FeedBroken(byte[] input);

    protected static void Require(bool condition, string what)
    {
        if (!condition)
        {
            throw new FuzzException(what);
        }
    }
}

/// <summary>The decoder broke its contract without throwing an exception.</summary>
internal sealed class FuzzException(string what) : Exception(what);
