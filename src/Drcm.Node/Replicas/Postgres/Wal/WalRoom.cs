using Drcm.Node.Replicas.Postgres.Access;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Node.Replicas.Postgres.Wal;

/// <summary>Room on the disks of WAL and tables. Without any, PostgreSQL ends, and does not start again as a
/// primary.</summary>
internal static class WalRoom
{
    /// <summary>A segment that is written, the next one, and small files.</summary>
    private const long BytesMin = 48 << 20;

    /// <summary>A promotion copies one segment. That is no reason to replace the new primary.</summary>
    private const long PromotionBytes = 16 << 20;

    /// <summary>Little, because these disks fill on all nodes at once, and clients can read until the end.</summary>
    private const long TableBytesMin = 4 << 20;

    /// <summary>Why writes would fail, with the remedy; null: there is room.</summary>
    public static string? WhyFull(DatabaseFiles files) => WhyFull(files, Free);

    internal static string? WhyFull(DatabaseFiles files, Func<string, long> free) =>
        Tables(files).Prepend(files.Wal).Select(folder => WhyFull(folder, free(folder)))
            .FirstOrDefault(why => why is not null);

    public static bool IsTooSmall(DatabaseFiles files, bool isPrimary) =>
        IsTooSmall(Free(files.Wal), Tables(files).Min(Free), isPrimary);

    internal static bool IsTooSmall(long forWal, long forTables, bool isPrimary) => isPrimary
        ? forWal < BytesMin - PromotionBytes || forTables < TableBytesMin / 4
        : forWal < BytesMin || forTables < TableBytesMin;

    internal static string? WhyFull(string place, long free) =>
        free >= BytesMin ? null : $"the disk of {place} is full ({DatabaseFindings.Size(free)} free); make room there";

    /// <summary>Some sites mount a disk at <c>base</c>.</summary>
    private static string[] Tables(DatabaseFiles files) => [files.Data, Path.Combine(files.Data, "base")];

    private static long Free(string folder) =>
        BestEffort.Read(() => new DriveInfo(folder).AvailableFreeSpace, long.MaxValue);
}
