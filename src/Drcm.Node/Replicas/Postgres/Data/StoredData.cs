using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>Whether anybody has stored something in a data directory. Works without a server.</summary>
internal static class StoredData
{
    /// <summary>PostgreSQL gives greater numbers to what users create.</summary>
    public const long FirstUserNumber = 16384;

    /// <summary>Whether the directory contains more than the empty databases of a new cluster.</summary>
    public static bool HasUserData(DatabaseFiles files) =>
        BestEffort.Read(
            () =>
                Directory.EnumerateFileSystemEntries(Path.Combine(files.Data, "pg_tblspc")).Any()
                || UsedDatabases(files).Any(),
            true
        );

    /// <summary>The numbers of the databases that users have created or filled.</summary>
    /// <exception cref="IOException">The directory cannot be read.</exception>
    public static IEnumerable<string> UsedDatabases(DatabaseFiles files) =>
        new DirectoryInfo(Path.Combine(files.Data, "base"))
            .EnumerateDirectories()
            .Where(d => IsOfUser(d) || d.EnumerateFiles().Any(IsOfUser))
            .Select(d => d.Name);

    /// <summary>Names of files may continue after the number: <c>16384_vm</c>.</summary>
    private static bool IsOfUser(FileSystemInfo entry) =>
        long.TryParse(entry.Name.Split('_', '.')[0], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && number >= FirstUserNumber;
}
