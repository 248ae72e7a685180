using System.Text.RegularExpressions;
using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine;
using Drcm.StateMachine.Replicas.Databases;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>Keeps track of the data that a replacement, rewind or restore leaves in folders beside the data directory.
/// Hands them to <see cref="DataSafety"/>, which keeps them for some days or until an operator removes them.</summary>
/// <remarks>Data that are set aside may exist only here, so only an operator deletes them. Retired data expire after
/// some days, because the primary has all their acknowledged commits.</remarks>
internal static partial class KeptData
{
    /// <summary>Marks a folder with WAL of a former primary that the present one lacks.</summary>
    public const string Diverged = "diverged-";

    /// <summary>Marks a folder with WAL of a former primary that the archive has refused.</summary>
    public const string Unarchived = "unarchived-";

    /// <summary>Marks a former data directory.</summary>
    public const string Replaced = "replaced-";

    /// <summary>Suffix of the file in which <see cref="OwnFolders"/> keeps its record.</summary>
    public const string OwnRecord = "@folders";

    /// <summary>Records a former data directory, and logs how long it is kept.</summary>
    /// <param name="parts">Its WAL and its tablespaces on other disks.</param>
    /// <exception cref="IOException">Not recorded: nothing deletes it.</exception>
    public static void Keep(ReplicaContext context, string folder, FormerData former, string[] parts)
    {
        if (former.Fate == DataFate.SetAside)
            context.Safety.SetAside(context.Subject, folder, former.Why, parts);
        else if (former.Fate == DataFate.Retired)
            context.Safety.Retire(context.Subject, folder, former.Why, parts);
        else
            context.Folders.Record(folder, until: null, parts);
        var end = former.Fate switch
        {
            DataFate.SetAside => "until you remove them with drcm aside remove",
            DataFate.Retired => $"for {DataSafety.RetiredAge.Days} days",
            _ => "until a new copy receives WAL",
        };
        var with = parts.Length == 0 ? "" : $" (with {string.Join(", ", parts)})";
        context.Notice($"{context.Database}: the former data of this node stay in {folder}{with} {end}: {former.Why}");
    }

    /// <summary>An empty folder beside the data for files of WAL, or the one of an earlier attempt.</summary>
    /// <exception cref="IOException">It cannot be made.</exception>
    public static string FolderFor(ReplicaContext context, string ending)
    {
        var folder = SiblingFolders.Of(context.Files, ending);
        if (context.Safety.All.Any(item => item.Path == folder))
            return folder;
        folder = SiblingFolders.Unused(folder);
        context.Files.Owner.MakeFolder(folder);
        return folder;
    }

    /// <summary>Sets aside restored data that nobody has used or discarded in time. They are not deleted, because the
    /// repository may no longer have their backup.</summary>
    /// <exception cref="IOException">Not recorded; it may be repeated.</exception>
    public static void SetAsideOverdue(ReplicaContext context, DateTimeOffset now)
    {
        foreach (var folder in context.Folders.All.Where(f => f.Until < now))
        {
            context.Safety.Adopt(
                ItemOf(context.Subject, folder, "nobody has confirmed or discarded this restore", now)
            );
            context.Folders.Release(folder.Path);
        }
    }

    /// <summary>Hands the former data that an earlier release has recorded to <see cref="DataSafety"/>. Earlier
    /// releases deleted all former data after 7 days, and did not record why they had replaced them. Nothing shows that
    /// their commits are elsewhere, so they lose their timer.</summary>
    /// <param name="record">Path of the record of <see cref="OwnFolders"/>, which nobody uses meanwhile.</param>
    /// <exception cref="IOException">Not all are moved; it may be repeated.</exception>
    public static void Migrate(DataSafety safety, string record, DateTimeOffset now)
    {
        const string reason = "an earlier release of drcm has kept them, and has not checked what they contain";
        var database = Uri.UnescapeDataString(Path.GetFileName(record)[..^OwnRecord.Length]);
        var subject = new ResourceId(ResourceKind.Postgres, database).ToString();
        var lines = OwnFolders.Read(record).ToLookup(f => f.Until is not null && FormerDataSuffix().IsMatch(f.Path));
        if (!lines[true].Any())
            return;
        foreach (var folder in lines[true])
            safety.Adopt(ItemOf(subject, folder, reason, folder.Until - DataSafety.RetiredAge ?? now));
        OwnFolders.Write(record, lines[false]);
    }

    /// <summary>Folders with the names that drcm uses, for which it has no record. They are never deleted.</summary>
    public static string[] Unrecorded(ReplicaContext context) =>
        BestEffort.Read<string[]>(
            () =>
                [
                    .. ((string[])[$"{Diverged}*", $"{Replaced}*", $"{BaseBackup.New}*", "new", "old", "settings"])
                        .SelectMany(ending =>
                            Directory.GetDirectories(
                                Path.GetDirectoryName(context.Files.Data)!,
                                $"{Path.GetFileName(context.Files.Data)}.{ending}"
                            )
                        )
                        .Except(context.Folders.All.Select(f => f.Path), StringComparer.Ordinal)
                        .Except(context.Safety.All.Select(item => item.Path), StringComparer.Ordinal)
                        .Order(StringComparer.Ordinal),
                ],
            []
        );

    /// <summary>Sets aside the data directories that a power cut between a swap and its record has left. Nothing else
    /// would report them.</summary>
    /// <exception cref="IOException">Not all are recorded.</exception>
    public static void SetAsideUnrecorded(ReplicaContext context)
    {
        foreach (var folder in Unrecorded(context).Where(f => ExchangeSuffix().IsMatch(f)))
        {
            if (
                File.Exists(Path.Combine(folder, "PG_VERSION"))
                && FileFacts.Of(folder, followsLink: false)?.User == context.Files.Owner.User
            )
                context.Safety.SetAside(context.Subject, folder, "drcm has no record of why they were replaced");
        }
    }

    /// <summary>Why a kept folder must not be deleted; null: it may be, or it is not PostgreSQL's.</summary>
    /// <param name="live">The data directories of this node. Somebody may have put kept data back into use.</param>
    public static string? WhyNeeded(DataSafety safety, IEnumerable<string> live, string path)
    {
        var item = safety.All.FirstOrDefault(i => i.Path == path || i.Parts.Any(part => part.Path == path));
        if (item is null || !ResourceId.TryParse(item.Subject, out var id) || id.Kind != ResourceKind.Postgres)
            return null;
        if (FileFacts.Of(path, followsLink: false)?.User == 0)
            return $"{path} belongs to root; delete it yourself";
        if (Postmaster.Processes(path).Any())
            return $"PostgreSQL runs on {path}; stop it";
        // "live" lacks a data directory that the node has not found yet, so derive it from the kept folder's name.
        if (FormerDataSuffix().Match(item.Path) is { Success: true } ending)
            live = live.Append(item.Path[..ending.Index]);
        var real = $"{FileFacts.RealPath(path)}/";
        return
            live.FirstOrDefault(data => PlacesOf(data).Any(p => $"{p}/".StartsWith(real, StringComparison.Ordinal)))
                is { } user
            ? $"the data in {user} use {path}"
            : null;
    }

    /// <summary>The paths of a data directory, its WAL and its tablespaces, with symbolic links resolved.</summary>
    public static IEnumerable<string> PlacesOf(string data) =>
        TablespaceLink
            .In(data)
            .Select(link => link.Location)
            .Append(Path.Combine(data, "pg_wal"))
            .Append(data)
            .Select(FileFacts.RealPath);

    private static KeptItem ItemOf(string subject, OwnFolder folder, string reason, DateTimeOffset since)
    {
        static KeptPath PathOf(OwnFolder f) => new(f.Path, f.Inode, f.Birth);
        return new(
            subject,
            PathOf(folder),
            [.. folder.Parts.Select(PathOf)],
            reason,
            DateTimeOffset.FromUnixTimeSeconds(since.ToUnixTimeSeconds()),
            Until: null
        );
    }

    [GeneratedRegex(
        $@"\.({Replaced}|{Diverged}|{Unarchived})[0-9A-F-]+$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex FormerDataSuffix();

    /// <summary>Matches the names that a folder has during and after its swap with the data directory.</summary>
    [GeneratedRegex(
        @"\.(replaced|copy)-\d{8}-\d{6}(-\d+)?(\.away)?$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex ExchangeSuffix();
}
