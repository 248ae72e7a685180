using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>Finds the entries of a primary's data directory that PostgreSQL may not read, such as root's backup of a
/// file. A base backup and a rewind from that primary fail at them.</summary>
internal static class UnreadableFiles
{
    /// <summary>Limits of the search, which runs every few seconds, and of its result, which must fit the
    /// status.</summary>
    private const int EntriesMax = 1000,
        ShownMax = 1;

    private static readonly EnumerationOptions AllThatIsReadable = new()
    {
        RecurseSubdirectories = true,
        AttributesToSkip = FileAttributes.ReparsePoint,
    };

    /// <returns>Clauses with the remedy.</returns>
    public static string[] Find(DatabaseFiles files) =>
        BestEffort.Read<string[]>(
            () =>
                files.Owner.Read<string[]>(() =>
                    [
                        .. new UserFiles(files)
                            .All.SelectMany(Within)
                            .Take(EntriesMax)
                            .Where(e => IsUnreadable(files, e))
                            .Select(entry => entry.FullName)
                            .Order(StringComparer.Ordinal)
                            .Take(ShownMax)
                            .Select(path =>
                                $"let {files.Owner.Name} {(IsReadOnlyFolder(path) ? "write to" : "read")} {path}, "
                                + "or move it away: until then, no node gets a new copy"
                            ),
                    ]
                ),
            []
        );

    private static IEnumerable<FileSystemInfo> Within(FileSystemInfo entry) =>
        entry is DirectoryInfo { LinkTarget: null } folder
            ? folder.EnumerateFileSystemInfos("*", AllThatIsReadable).Prepend(entry)
            : [entry];

    /// <summary>Whether the path is a read-only folder. A base backup gives a folder its mode before it fills
    /// it.</summary>
    private static bool IsReadOnlyFolder(string path) =>
        Directory.Exists(path)
        && (File.GetUnixFileMode(path) & (UnixFileMode.UserRead | UnixFileMode.UserWrite)) == UnixFileMode.UserRead;

    /// <summary>Whether a base backup would fail at the entry. PostgreSQL skips links. A file without a size may be a
    /// pipe, so it is not opened.</summary>
    private static bool IsUnreadable(DatabaseFiles files, FileSystemInfo entry)
    {
        try
        {
            if (entry.LinkTarget is not null)
                return false;
            if (entry is DirectoryInfo folder)
                return folder.EnumerateFileSystemInfos().Any() && IsReadOnlyFolder(folder.FullName);
            if (entry is FileInfo { Length: > 0 })
                File.OpenHandle(entry.FullName).Dispose();
            else
            {
                return FileFacts.Of(entry.FullName)?.User == 0
                    && files.Owner.User != 0
                    && (entry.UnixFileMode & (UnixFileMode.GroupRead | UnixFileMode.OtherRead)) == UnixFileMode.None;
            }
            return false;
        }
        catch (Exception e) when (e is UnauthorizedAccessException or IOException)
        {
            return e is UnauthorizedAccessException;
        }
    }
}
