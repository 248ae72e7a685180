using System.Runtime.InteropServices;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Node.Replicas.Postgres.Wal;

/// <summary>Checks the free space on the disks of WAL and tables. On a full disk, PostgreSQL stops, and does not start
/// again as a primary. <c>PostgresDriver</c> reports such a server as unfit, so that the leader can choose another
/// primary.</summary>
internal static partial class WalRoom
{
    /// <summary>The value for the free space of a disk that has bytes left, but no inodes.</summary>
    internal const long NoInodes = -1;

    /// <summary>The free space that WAL needs: the present segment, the next one, and small files.</summary>
    private const long WalBytesMin = 48 << 20;

    /// <summary>The space that a primary may lack. A promotion copies one segment, which is no reason to replace the
    /// new primary.</summary>
    private const long PromotionBytes = 16 << 20;

    /// <summary>The free space that tables need. It is small, because these disks fill on all nodes at once, and
    /// clients can read until the end.</summary>
    private const long TableBytesMin = 4 << 20;

    /// <summary>The free inodes that are needed: enough for a table with an index, or for the files of a
    /// start.</summary>
    private const int InodesMin = 8;

    /// <summary>The message about a disk that is nearly full, with the remedy; null: there is room. Only
    /// <c>IsTooSmall</c> makes the server unfit.</summary>
    public static string? WhyFull(DatabaseFiles files) => WhyFull(files, Free);

    internal static string? WhyFull(DatabaseFiles files, Func<string, long> free) =>
        TableFolders(files)
            .Prepend(files.Wal)
            .Concat(TablespaceFolders(files))
            .Select(folder => WhyFull(folder, free(folder)))
            .FirstOrDefault(why => why is not null);

    /// <summary>Whether a disk is so full that the server is reported as unfit to become or stay the primary.
    /// Tablespaces count only on a replica, which a full one stops. On a primary, only the writes to it fail.</summary>
    public static bool IsTooSmall(DatabaseFiles files, bool isPrimary) =>
        IsTooSmall(
            Free(files.Wal),
            TableFolders(files).Concat(isPrimary ? [] : TablespaceFolders(files)).Min(Free),
            isPrimary
        );

    internal static bool IsTooSmall(long forWal, long forTables, bool isPrimary) =>
        isPrimary
            ? forWal < WalBytesMin - PromotionBytes || forTables < TableBytesMin / 4
            : forWal < WalBytesMin || forTables < TableBytesMin;

    internal static string? WhyFull(string place, long free) =>
        free switch
        {
            >= WalBytesMin => null,
            NoInodes => $"the disk of {place} has no inodes left (df -i); remove files there",
            _ => $"the disk of {place} is full ({DatabaseFindings.Size(free)} free); make room there",
        };

    /// <summary>The folders of tables. Some administrators mount a separate disk at <c>base</c>.</summary>
    private static string[] TableFolders(DatabaseFiles files) => [files.Data, Path.Combine(files.Data, "base")];

    private static IEnumerable<string> TablespaceFolders(DatabaseFiles files) =>
        TablespaceLink.In(files.Data).Select(link => link.Location);

    /// <summary>The free bytes on the disk of a folder, or <see cref="NoInodes"/>. A disk that cannot be queried counts
    /// as unlimited.</summary>
    internal static long Free(string folder)
    {
        // The words of statvfs(3) on a 64-bit host. A file system without a limit has no inodes at all.
        const int words = 32,
            blockBytes = 1,
            freeBlocks = 4,
            inodes = 5,
            freeInodes = 7;
        Span<long> disk = stackalloc long[words];
        if (StatVfs(folder, disk) != 0)
            return long.MaxValue;
        return disk[inodes] > 0 && disk[freeInodes] is >= 0 and < InodesMin
            ? NoInodes
            : long.CreateSaturating((Int128)disk[blockBytes] * disk[freeBlocks]);
    }

    [LibraryImport("libc", EntryPoint = "statvfs", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int StatVfs(string path, Span<long> answer);
}
