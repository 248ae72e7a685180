namespace Drcm.Consensus;

/// <summary>The generation of a log (rule T5 of the ownership protocol). Members of different generations never
/// communicate through the engine, because their indexes and terms cannot be compared.</summary>
/// <param name="Name">Empty for the first generation. The caller chooses the names of later ones. Logs with equal names
/// belong to one generation. At most 255 bytes of UTF-8.</param>
/// <param name="Directory">Directory of the log's files, relative to the spool directory; a different one for each
/// generation.</param>
public sealed record LogGeneration(string Name, string Directory)
{
    public const string FirstDirectory = "raft";

    public static LogGeneration First { get; } = new("", FirstDirectory);

    public bool IsFirst => Name.Length == 0;

    public override string ToString() => IsFirst ? "0" : Name;
}

/// <summary>How a node starts a generation of which it is the only member.</summary>
/// <param name="Generation">The new generation. Its name must never have been used.</param>
/// <param name="After">The index up to which the caller has applied the present log.</param>
/// <param name="First">Receives the effective entries after <paramref name="After"/>, committed or not, and returns the
/// beginning of the new log. A snapshot among them replaces all entries before it.</param>
/// <param name="Keep">Stores durably that the new generation counts. Called after its log is on stable storage. If this
/// throws an <see cref="IOException"/>, the former log stays valid.</param>
public sealed record GenerationBeginning(
    LogGeneration Generation,
    long After,
    Func<IReadOnlyList<CommittedEntry>, FirstState> First,
    Action Keep
);

/// <param name="Index">Greater than the index of every effective entry of the former log.</param>
/// <param name="State">The state with which the new log starts, as a snapshot at that index.</param>
public readonly record struct FirstState(long Index, ReadOnlyMemory<byte> State);
