using System.Buffers.Binary;

namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>The first fields of PostgreSQL's <c>pg_control</c>, which have the same layout in all versions. They show
/// the state of a data directory without a running server.</summary>
/// <param name="System">The system identifier, which a cluster gets when it is created and shares only with its
/// copies.</param>
/// <param name="Checkpoint">Position of the record of the last checkpoint.</param>
internal readonly record struct ControlFile(ulong System, int State, long Checkpoint)
{
    /// <summary>The file's path within the data directory.</summary>
    public const string Name = "global/pg_control";

    private const int StateOffset = 16;
    private const int CheckpointOffset = 32;
    private const int NextObjectOffset = 72;
    private const int Stopped = 1;
    private const int StoppedInRecovery = 2;
    private const int InRecovery = 5;
    private const int InProduction = 6;

    /// <summary>The next OID at the last checkpoint. All objects had lower OIDs then.</summary>
    public uint NextObject { get; init; }

    /// <summary>The server has ended its recovery, and runs or has crashed.</summary>
    public bool IsPrimary => State == InProduction;

    /// <summary>The server was a primary, and has shut down cleanly.</summary>
    public bool IsStoppedPrimary => State == Stopped;

    /// <summary>The server has shut down cleanly in either role, so its last checkpoint is on the disk.</summary>
    public bool IsStopped => State is Stopped or StoppedInRecovery;

    /// <summary>The server was a replica when it ran last.</summary>
    public bool IsReplica => State is StoppedInRecovery or InRecovery;

    /// <exception cref="IOException">There is no such file.</exception>
    public static ControlFile Readable(DatabaseFiles files) =>
        Of(files) is { System: not 0 } control ? control : throw new IOException($"{files.Data}/{Name} cannot be read");

    /// <returns>Default: there is no such file.</returns>
    public static ControlFile Of(DatabaseFiles files) =>
        BestEffort.Read(
            () =>
            {
                Span<byte> bytes = stackalloc byte[NextObjectOffset + sizeof(uint)];
                using var file = files.Owner.Read(() => File.OpenRead(Path.Combine(files.Data, Name)));
                file.ReadExactly(bytes);
                return new ControlFile(
                    BinaryPrimitives.ReadUInt64LittleEndian(bytes),
                    BinaryPrimitives.ReadInt32LittleEndian(bytes[StateOffset..]),
                    BinaryPrimitives.ReadInt64LittleEndian(bytes[CheckpointOffset..])
                )
                {
                    NextObject = BinaryPrimitives.ReadUInt32LittleEndian(bytes[NextObjectOffset..]),
                };
            },
            default
        );
}
