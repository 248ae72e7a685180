using Drcm.Node.Replicas.Postgres.Access;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Node.Replicas.Postgres.Wal;

/// <summary>Room on the disk of the WAL. Without any, PostgreSQL ends, and does not start again as a primary.</summary>
internal static class WalRoom
{
    /// <summary>A segment that is written, the next one, and small files.</summary>
    private const long BytesMin = 48 << 20;

    /// <summary>A promotion copies one segment. That is no reason to replace the new primary.</summary>
    private const long PromotionBytes = 16 << 20;

    /// <summary>Why writes would fail, with the remedy; null: there is room.</summary>
    public static string? WhyFull(DatabaseFiles files) => WhyFull(files, Free);

    internal static string? WhyFull(DatabaseFiles files, Func<string, long> free) =>
        WhyFull(files.Wal, free(files.Wal)) ?? WhyFull(files.Data, free(files.Data));

    /// <summary>Only the WAL counts. Without room for tables, clients can still read, and delete.</summary>
    public static bool IsTooSmall(DatabaseFiles files, bool isPrimary) => IsTooSmall(Free(files.Wal), isPrimary);

    internal static bool IsTooSmall(long free, bool isPrimary) => free < BytesMin - (isPrimary ? PromotionBytes : 0);

    internal static string? WhyFull(string place, long free) =>
        free >= BytesMin ? null : $"the disk of {place} is full ({DatabaseFindings.Size(free)} free); make room there";

    private static long Free(string folder) =>
        BestEffort.Read(() => new DriveInfo(folder).AvailableFreeSpace, long.MaxValue);
}
