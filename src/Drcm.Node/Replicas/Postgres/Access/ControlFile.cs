using System.Buffers.Binary;

namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>The beginning of <c>pg_control</c>, which is the same in all versions.</summary>
/// <param name="System">Identifier that a cluster gets when it is created, and shares with its copies only.</param>
/// <param name="Checkpoint">Position of the record of the last checkpoint.</param>
internal readonly record struct ControlFile(ulong System, int State, long Checkpoint)
{
    /// <summary>Its place in the data directory.</summary>
    public const string Name = "global/pg_control";

    private const int StatePlace = 16;
    private const int CheckpointPlace = 32;
    private const int NextObjectPlace = 72;
    private const int Stopped = 1;
    private const int StoppedInRecovery = 2;
    private const int InRecovery = 5;
    private const int InProduction = 6;

    /// <summary>At the last checkpoint, all objects had lower numbers (OIDs).</summary>
    public uint NextObject { get; init; }

    /// <summary>The server has ended its recovery, and runs or has crashed.</summary>
    public bool IsPrimary => State == InProduction;

    /// <summary>The server was a primary, and has stopped in order.</summary>
    public bool IsStoppedPrimary => State == Stopped;

    /// <summary>The last checkpoint of a stop is on the disk.</summary>
    public bool IsStopped => State is Stopped or StoppedInRecovery;

    /// <summary>The server was a replica when it ran last.</summary>
    public bool IsReplica => State is StoppedInRecovery or InRecovery;

    /// <returns>Default: there is no such file.</returns>
    public static ControlFile Of(DatabaseFiles files) =>
        BestEffort.Read(
            () =>
            {
                Span<byte> bytes = stackalloc byte[NextObjectPlace + sizeof(uint)];
                using var file = files.Owner.Read(() => File.OpenRead(Path.Combine(files.Data, Name)));
                file.ReadExactly(bytes);
                return new ControlFile(
                    BinaryPrimitives.ReadUInt64LittleEndian(bytes),
                    BinaryPrimitives.ReadInt32LittleEndian(bytes[StatePlace..]),
                    BinaryPrimitives.ReadInt64LittleEndian(bytes[CheckpointPlace..])
                )
                {
                    NextObject = BinaryPrimitives.ReadUInt32LittleEndian(bytes[NextObjectPlace..]),
                };
            },
            default
        );
}
