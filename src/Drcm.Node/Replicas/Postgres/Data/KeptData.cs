using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>Data that was replaced and that somebody may ask for. It is in folders beside the data directory, and is removed after
/// <see cref="Age"/>.</summary>
internal static class KeptData
{
    /// <summary>How long it is kept, from its replacement on.</summary>
    public static readonly TimeSpan Age = TimeSpan.FromDays(7);

    /// <summary>WAL of a former primary that the present one lacks.</summary>
    public const string Diverged = "diverged-";

    /// <summary>WAL of a former primary that the archive has refused.</summary>
    public const string Unarchived = "unarchived-";

    /// <summary>A data directory that may have rows which the primary lacks.</summary>
    public const string Replaced = "replaced-";

    /// <summary>PostgreSQL gives greater numbers to what users create.</summary>
    private const long FirstUserNumber = 16384;

    /// <summary>The end for what is replaced now.</summary>
    public static DateTimeOffset Until => DateTimeOffset.UtcNow + Age;

    /// <summary>Whether the directory contains more than the empty databases of a new cluster. Works without a server.</summary>
    public static bool HasUserData(DatabaseFiles files) => BestEffort.Read(
        () => Directory.EnumerateFileSystemEntries(Path.Combine(files.Data, "pg_tblspc")).Any()
            || new DirectoryInfo(Path.Combine(files.Data, "base")).EnumerateDirectories()
                .Any(d => IsOfUser(d) || d.EnumerateFiles().Any(IsOfUser)),
        true);

    /// <summary>Folders with the names that drcm uses, for which it has no record. They are never deleted.</summary>
    public static string[] Unrecorded(CopySite site) => BestEffort.Read<string[]>(
        () =>
        [
            .. ((string[])[$"{Diverged}*", $"{Replaced}*", $"{BaseBackup.New}*", "new", "old", "settings"])
                .SelectMany(ending => Directory.GetDirectories(Path.GetDirectoryName(site.Files.Data)!, $"{Path.GetFileName(site.Files.Data)}.{ending}"))
                .Except(site.Folders.All.Select(f => f.Path), StringComparer.Ordinal).Order(StringComparer.Ordinal),
        ],
        []);

    /// <summary>Names of files may continue after the number: <c>16384_vm</c>.</summary>
    private static bool IsOfUser(FileSystemInfo entry) =>
        long.TryParse(entry.Name.Split('_', '.')[0], NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= FirstUserNumber;
}
