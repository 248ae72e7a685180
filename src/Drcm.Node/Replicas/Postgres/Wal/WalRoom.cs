using Drcm.Node.Replicas.Postgres.Access;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Node.Replicas.Postgres.Wal;

/// <summary>Room on the disk of the WAL. Without any, PostgreSQL ends, and does not start again as a primary.</summary>
internal static class WalRoom
{
    /// <summary>A segment that is written, the next one, and small files.</summary>
    private const long BytesMin = 48 << 20;

    /// <summary>Why the copy cannot be a primary, with the remedy; null: there is room.</summary>
    public static string? WhyFull(DatabaseFiles files) =>
        WhyFull(files.Wal, BestEffort.Read(() => new DriveInfo(files.Wal).AvailableFreeSpace, long.MaxValue));

    internal static string? WhyFull(string place, long free) =>
        free >= BytesMin ? null : $"the disk of {place} is full ({DatabaseFindings.Size(free)} free); make room there";
}
