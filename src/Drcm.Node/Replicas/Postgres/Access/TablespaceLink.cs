using System.Text.RegularExpressions;

namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>A link in <c>pg_tblspc</c>. Each copy that drcm makes has a folder of its own in the location that the
/// administrator has chosen, so the exchange of the data directory switches all tablespaces at once.</summary>
/// <param name="Link">Its path, whose name is the number of the tablespace.</param>
/// <param name="Location">Where it leads, as an absolute path.</param>
internal sealed partial record TablespaceLink(string Link, string Location)
{
    /// <summary>Begins the name of such a folder.</summary>
    public const string OwnPrefix = "drcm.";

    /// <summary><c>DROP TABLESPACE</c> removes the files just before the link.</summary>
    public static readonly TimeSpan DropTime = TimeSpan.FromSeconds(2);

    /// <summary>Empty if the folder cannot be read.</summary>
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

    /// <summary>PostgreSQL would start and be promoted without a tablespace, and only its tables would fail.</summary>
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
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex OwnName();
}
