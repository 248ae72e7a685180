using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>Entries of a primary's data directory that PostgreSQL may not read, such as root's backup of a file. A base
/// backup and a rewind from that primary fail at them.</summary>
internal static class UnreadableFiles
{
    /// <summary>A look is made every few seconds, and a status has little room.</summary>
    private const int EntriesMax = 1000, ShownMax = 1;

    /// <returns>Clauses with the remedy.</returns>
    public static string[] Find(DatabaseFiles files) => BestEffort.Read<string[]>(
        () => files.Owner.Read<string[]>(() =>
        [
            .. new DirectoryInfo(files.Data).EnumerateFileSystemInfos().Take(EntriesMax).Where(IsUnreadable)
                .Select(entry => entry.FullName).Order(StringComparer.Ordinal).Take(ShownMax)
                .Select(path => $"let {files.Owner.Name} read {path}, or move it away: "
                    + "until then, no node gets a new copy"),
        ]),
        []);

    /// <summary>PostgreSQL skips links. A file without a size may be a pipe, so it is not opened.</summary>
    private static bool IsUnreadable(FileSystemInfo entry)
    {
        try
        {
            if (entry.LinkTarget is not null) return false;
            if (entry is DirectoryInfo folder) _ = folder.EnumerateFileSystemInfos().Any();
            else if (entry is FileInfo { Length: > 0 }) File.OpenHandle(entry.FullName).Dispose();
            return false;
        }
        catch (Exception e) when (e is UnauthorizedAccessException or IOException)
        {
            return e is UnauthorizedAccessException;
        }
    }
}
