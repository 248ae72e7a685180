using System.Text.RegularExpressions;

namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>A tablespace's symbolic link in <c>pg_tblspc</c>. Each base backup by drcm gets its own folder in the
/// location that the administrator has chosen, so swapping the data directory switches all tablespaces at
/// once.</summary>
/// <param name="Link">The link's path, whose last part is the OID of the tablespace.</param>
/// <param name="Location">The link's target, as an absolute path.</param>
internal sealed partial record TablespaceLink(string Link, string Location)
{
    /// <summary>Name prefix of the folders that drcm creates in a tablespace's location.</summary>
    public const string OwnPrefix = "drcm.";

    /// <summary>How long a link may lack its files before that counts as a problem: <c>DROP TABLESPACE</c> removes the
    /// files just before the link.</summary>
    public static readonly TimeSpan DropTime = TimeSpan.FromSeconds(2);

    /// <summary>The tablespace links of a data directory; empty if <c>pg_tblspc</c> cannot be read.</summary>
    public static TablespaceLink[] In(string data) =>
        BestEffort.Read<TablespaceLink[]>(
            () =>
                [
                    .. from entry in new DirectoryInfo(Path.Combine(data, "pg_tblspc")).GetFileSystemInfos()
                    let target = entry.LinkTarget
                    where target is not null
                    let location = Path.GetFullPath(target, Path.GetDirectoryName(entry.FullName)!)
                    select new TablespaceLink(entry.FullName, Path.TrimEndingDirectorySeparator(location)),
                ],
            []
        );

    /// <summary>The folder that the administrator has chosen: the location without drcm's part.</summary>
    public static string PlaceOf(string location) =>
        OwnName().IsMatch(Path.GetFileName(location)) ? Path.GetDirectoryName(location)! : location;

    /// <summary>Checks that each tablespace has its files. PostgreSQL would start and be promoted without a tablespace,
    /// and only the tables in it would fail.</summary>
    /// <returns>What is missing, with the remedy; null: each link leads to its files.</returns>
    public static string? WhyLacking(DatabaseFiles files) =>
        In(files.Data).FirstOrDefault(link => link.TablesOf(files) is null) is { } lacking
            ? $"the tablespace in {lacking.Location} is missing; mount its disk. If that is lost, give an empty "
                + $"{PlaceOf(lacking.Location)} to {files.Owner.Name}, and run drcm postgres reinit for this node"
            : null;

    /// <summary>The folder with the files of this major version; null: there is none, or the owner cannot see it.
    /// </summary>
    public string? TablesOf(DatabaseFiles files) =>
        BestEffort.Read(
            () => files.Owner.Read(() => Directory.GetDirectories(Location, $"PG_{files.Version}_*").FirstOrDefault()),
            null
        );

    [GeneratedRegex(
        @"^drcm\.(copy|replaced)-\d{8}-\d{6}(-\d+)?$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex OwnName();
}
