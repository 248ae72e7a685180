using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;

namespace Drcm.Node.Replicas.Postgres.Restores;

/// <summary>Checks that a folder with restored data can replace the data directory, and that a server on that folder
/// would not touch the live data.</summary>
internal static class RestoredCheck
{
    /// <summary>The longest path of the folder, which also holds the server's socket. The path of a socket has at most
    /// 107 bytes, and its name is part of that.</summary>
    private const int FolderBytesMax = 90;

    /// <summary>Why the restored data cannot be used.</summary>
    /// <param name="others">The folders of the other rows of cm.cfg.</param>
    /// <returns>A sentence with the remedy; null: they can.</returns>
    public static string? WhyNot(DatabaseFiles live, RestoredServer restored, string[] others)
    {
        var (files, folder) = (restored.Files, restored.Files.Data);
        var version = files.Owner.TextOf(Path.Combine(folder, "PG_VERSION")).Trim();
        var (system, own) = (ControlFile.Of(files).System, SystemOf(live));
        if (FileFacts.Of(folder) is not { } facts)
            return $"{folder} does not exist on this node";
        if (AreNested(folder, live.Data))
            return $"{folder} has the data that are in use";
        if (others.FirstOrDefault(other => Overlap(folder, other)) is { } used)
            return $"{folder} is in use, because cm.cfg has a row for {used}; restore from a copy of that folder";
        if (facts.User != live.Owner.User)
            return $"{folder} has to belong to {live.Owner.Name}, with all its files";
        if (version.Length == 0 || system == 0)
            return $"{folder} is no complete data directory";
        if (version != $"{live.Version}")
            return $"{folder} belongs to PostgreSQL {version}, not to {live.Version}";
        if (own is not null && system != own)
            return $"{folder} is another database: its system identifier differs";
        // Only drcm's own restore server may run here. Note, the header of its settings, distinguishes it from the
        // servers that drcm runs for other databases.
        if (Postmaster.Processes(files).Any() && (restored.Note is null || Postmaster.Of(files)?.IsOwn(files) == false))
            return $"a server runs on {folder}; stop it first";
        return WhyNotPlaced(live, folder, facts) ?? WhyShared(live, restored);
    }

    /// <summary>The identifier of the database; null: the copy is gone, and an empty cluster may be in its
    /// place.</summary>
    public static ulong? SystemOf(DatabaseFiles live) =>
        File.Exists(live.OwnSettings) && ControlFile.Of(live).System is not 0 and var system ? system : null;

    /// <summary>The OIDs of the tablespaces of a data directory.</summary>
    private static string[] Tablespaces(DatabaseFiles files) =>
        [.. Links(files).Select(link => Path.GetFileName(link))];

    /// <summary>Refuses a backup that lacks one of the present tablespaces; null: it has all. The replay would create
    /// that tablespace in the folder of the present one, and may empty that folder.</summary>
    public static string? WhyNewer(DatabaseFiles live, IEnumerable<string> restored) =>
        Tablespaces(live).Except(restored, StringComparer.Ordinal).FirstOrDefault() is { } number
            ? $"the tablespace {number} is newer than that backup, and the replay could overwrite its present files; "
                + "restore on a host that has no copy, stop that server, and bring the data here for --from"
            : null;

    /// <summary>Why the folder, which may not exist yet, is in the wrong place; null: it is not.</summary>
    public static string? WhyNotPlaced(DatabaseFiles live, string folder, FileFacts? facts) =>
        Encoding.UTF8.GetByteCount(folder) > FolderBytesMax || folder.Contains(',', StringComparison.Ordinal)
            ? $"{folder} cannot have a socket; choose a path without a comma, of at most {FolderBytesMax} characters"
        : facts is not null && facts.Device != FileFacts.Of(live.Data)?.Device
            ? $"{folder} is on another file system than {live.Data}; move it beside that"
        : BaseBackup.WhyNotExchangeable(live) ?? BaseBackup.WhyNotExchangeable(live with { Data = folder });

    /// <summary>Whether two data directories share files. The WAL and the tablespaces count, too: a copy of a data
    /// directory still links to them.</summary>
    private static bool Overlap(string folder, string other) =>
        KeptData.PlacesOf(folder).Any(own => KeptData.PlacesOf(other).Any(used => AreNested(own, used)));

    private static string? WhyShared(DatabaseFiles live, RestoredServer restored)
    {
        string[] used = [.. Links(live).Append(live.Wal).Append(live.Data).Select(FileFacts.RealPath)];
        var shared = Links(restored.Files)
            .Append(restored.Files.Wal)
            .FirstOrDefault(link => used.Contains(FileFacts.RealPath(link), StringComparer.Ordinal));
        if (shared is not null)
            return $"{shared} leads to files that are in use; restore them into another folder";
        return restored.IsRecovering ? WhyNewer(live, Tablespaces(restored.Files)) : null;
    }

    private static string[] Links(DatabaseFiles files) =>
        BestEffort.Read(
            () => files.Owner.Read(() => Directory.GetFileSystemEntries(Path.Combine(files.Data, "pg_tblspc"))),
            []
        );

    private static bool AreNested(string one, string other) =>
        Tablespace.Contains(one, other) || Tablespace.Contains(other, one);
}
