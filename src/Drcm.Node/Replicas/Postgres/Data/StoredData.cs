using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>Finds out whether anybody has stored something in a data directory. Works without a server. drcm replaces
/// an empty PostgreSQL cluster with a base backup unasked, but needs consent for an unrelated database.</summary>
internal static class StoredData
{
    /// <summary>The lowest OID that PostgreSQL gives to objects that users create.</summary>
    public const long FirstUserNumber = 16384;

    /// <summary>Whether the directory contains more than the empty databases of a new cluster.</summary>
    public static bool HasUserData(DatabaseFiles files) =>
        BestEffort.Read(
            () =>
                Directory.EnumerateFileSystemEntries(Path.Combine(files.Data, "pg_tblspc")).Any()
                || UsedDatabases(files).Any(),
            true
        );

    /// <summary>The OIDs of the databases that users have created or filled.</summary>
    /// <exception cref="IOException">The directory cannot be read.</exception>
    public static IEnumerable<string> UsedDatabases(DatabaseFiles files)
    {
        var databases = new DirectoryInfo(Path.Combine(files.Data, "base"))
            .EnumerateDirectories()
            .Where(d => Oid(d) > 0)
            .Select(d => (d.Name, Oid: Oid(d), Newest: d.EnumerateFiles().Select(Oid).DefaultIfEmpty().Max()))
            .ToArray();
        // Tables from single-user mode can have low OIDs. They are still newer than those of template0.
        var initial = databases.Select(d => d.Newest).Append(FirstUserNumber - 1).Min();
        return databases.Where(d => d.Oid >= FirstUserNumber || d.Newest > initial).Select(d => d.Name);
    }

    /// <summary>The OID after which the entry is named, or 0. A suffix may follow: <c>16384_vm</c>.</summary>
    private static long Oid(FileSystemInfo entry) =>
        long.TryParse(entry.Name.Split('_', '.')[0], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : 0;
}
