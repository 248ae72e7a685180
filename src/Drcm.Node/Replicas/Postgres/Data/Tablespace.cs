using Drcm.Node.Host.Files;
using Drcm.Node.Host.Scripts.Native;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Resources.Mounts;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>A tablespace of the primary, and whether this node can take a copy of it. It is checked before a base
/// backup or a rewind, which would otherwise fail or fill the wrong disk.</summary>
/// <param name="Number">Its OID.</param>
/// <param name="Location">On the primary. Other nodes have the same <see cref="TablespaceLink.PlaceOf"/>.</param>
internal sealed record Tablespace(string Number, string Location, long Bytes)
{
    public const string MountsAtBoot = "/etc/fstab";

    /// <summary>Lists the linked tablespaces. A tablespace without a link is copied with the data directory.</summary>
    private const string Question = """
        select oid::text, pg_tablespace_location(oid), pg_tablespace_size(oid) from pg_tablespace
        where oid >= 16384 and not starts_with(pg_tablespace_location(oid), 'pg_tblspc/') order by oid
        """;

    /// <summary>The administrator's folder, in which a base backup gets its subfolder.</summary>
    internal string Place => TablespaceLink.PlaceOf(Path.TrimEndingDirectorySeparator(Location));

    /// <exception cref="DatabaseException">The server does not answer. Or it lacks a tablespace, which a base backup
    /// would leave out without an error.</exception>
    public static async Task<Tablespace[]> OfAsync(ISqlSession session, CancellationToken cancellationToken) =>
        [
            .. (await session.AskAsync(Question, cancellationToken)).Select(row =>
                row[2] is { } bytes
                    ? new Tablespace(row[0]!, row[1]!, long.Parse(bytes, CultureInfo.InvariantCulture))
                    : throw new DatabaseException($"the primary lacks its tablespace in {row[1]}; mount the disk there")
            ),
        ];

    /// <summary>Why this node cannot take a copy of all tablespaces, with the remedy; null: it can.</summary>
    /// <param name="files">Null: the node has no PostgreSQL cluster yet.</param>
    /// <param name="bytes">Size of all databases, with their tablespaces.</param>
    public static string? WhyNotCopied(IReadOnlyCollection<Tablespace> all, DatabaseFiles? files, long bytes)
    {
        if (all.Select(space => space.WhyNoPlace(files)).FirstOrDefault(why => why is not null) is { } why)
            return why;
        List<(string Place, long Bytes)> needs = [.. all.Select(space => (space.Place, space.Bytes))];
        if (files is not null)
            needs.Insert(0, (Path.GetDirectoryName(files.Data)!, bytes - all.Sum(s => s.Bytes)));
        return needs
            .GroupBy(need => FileFacts.Of(need.Place)?.Device)
            .Select(disk => BaseBackup.WhyNoRoom(disk.First().Place, disk.Sum(need => need.Bytes)))
            .FirstOrDefault(full => full is not null);
    }

    /// <summary>Checks the tablespace's folder on this node. drcm never creates it: if its disk is not mounted, a base
    /// backup would fill the parent file system.</summary>
    /// <param name="table">The file that lists the disks of the host.</param>
    /// <returns>Why no copy may be put there, with the remedy; null: it may.</returns>
    public string? WhyNoPlace(DatabaseFiles? files, string table = MountsAtBoot)
    {
        var (what, real) = ($"the primary has a tablespace in {Place}", FileFacts.RealPath(Place));
        if (!Path.IsPathRooted(Place))
            return $"{what}; give its link in pg_tblspc an absolute path";
        if (files is not null && Contains(files.Data, real))
            return $"{what}, inside the data directory; move its tables to another one, and drop it";
        if (UnmountedAbove(Place, table) is { } point)
            return $"{what}, and {point} of {table} is not mounted; mount it";
        if (!Directory.Exists(Place))
            return $"{what}, which is missing here; mount its disk, or make that folder for {NameOf(files?.Owner)}";
        return files is not null && FileFacts.Of(Place)?.User != files.Owner.User
            ? $"{what}, which does not belong to {files.Owner.Name} here; mount its disk, or change its owner"
            : null;
    }

    /// <summary>Whether the copy has this tablespace, or an empty folder for it. <c>pg_rewind</c> gives a tablespace
    /// that the copy lacks the location that it has on the primary.</summary>
    public bool AllowsRewind(DatabaseFiles files) =>
        Path.Exists(Path.Combine(files.Data, "pg_tblspc", Number))
        || (
            WhyNoPlace(files) is null
            && BestEffort.Read(() => !Directory.EnumerateFileSystemEntries(Location).Any(), false)
        );

    private static string NameOf(Account? owner) => owner?.Name ?? "the account of PostgreSQL";

    public static bool Contains(string folder, string path) =>
        $"{path}/".StartsWith($"{folder.TrimEnd('/')}/", StringComparison.Ordinal);

    /// <returns>A mount point of the table that would cover the path; null: there is none.</returns>
    public static string? UnmountedAbove(string path, string table)
    {
        var folder = FileFacts.PlaceOf(path);
        var mounted = MountEntry.All().Where(m => Contains(m.Point, folder)).Max(m => (int?)m.Point.Length) ?? 1;
        return BestEffort
            .Read(() => File.ReadAllLines(table), [])
            .Select(line => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries))
            .Where(fields => fields is [[not '#', ..], ['/', ..], ..])
            .Select(fields => FileFacts.PlaceOf(fields[1].Replace("\\040", " ", StringComparison.Ordinal)))
            .FirstOrDefault(point => point.TrimEnd('/').Length > mounted && Contains(point, folder));
    }
}
