using Drcm.Node.Storage;

namespace Drcm.Node.Postgres;

/// <summary>The administrator's files in the data directory: settings, certificates, logs, and all else that is not PostgreSQL's. <c>pg_rewind</c>
/// and <c>pg_basebackup</c> replace them by those of the other node. On Debian, most are elsewhere.</summary>
internal sealed class LocalSettings(DatabaseFiles files, OwnFolders folders)
{
    /// <summary>More than settings and certificates need.</summary>
    private const int CopiedBytesMax = 1 << 20;
    private const int CopiedFilesMax = 100;

    /// <summary>What PostgreSQL and drcm keep there.</summary>
    private static readonly ImmutableHashSet<string> OfPrograms =
    [
        "PG_VERSION", "base", "global", "pg_commit_ts", "pg_dynshmem", "pg_logical", "pg_multixact", "pg_notify", "pg_replslot", "pg_serial",
        "pg_snapshots", "pg_stat", "pg_stat_tmp", "pg_subtrans", "pg_tblspc", "pg_twophase", "pg_wal", "pg_xact", "postmaster.opts", "postmaster.pid",
        "current_logfiles", "backup_label", "backup_label.old", "backup_manifest", "tablespace_map", "tablespace_map.old", "standby.signal",
        "recovery.signal", "recovery.conf", "recovery.done", "promote", "logrotate", "drcm.conf", "drcm_hba.conf", "drcm.pass", "drcm.untouched",
        "drcm.link", "lost+found",
    ];

    private readonly string _folder = SiblingFolders.Of(files, "drcm-settings");

    /// <summary>A replacement of the data has begun and not ended.</summary>
    public bool AreSaved => Directory.Exists(Saved) || IsInterruptedAtFormat3;

    private string Saved => Path.Combine(_folder, "saved");

    private string OfFormat3 => SiblingFolders.Of(files, "settings");

    /// <summary>Format 3 saved them as root, in a folder of the owner. An administrator's folder of that name looks different.</summary>
    private bool IsInterruptedAtFormat3 => FileFacts.Of(OfFormat3, followsLink: false)?.User == files.Owner.User
        && BestEffort.Read(() => FileFacts.Of(Path.Combine(OfFormat3, "postgresql.auto.conf"))?.User == 0 && Directory.GetDirectories(OfFormat3).Length == 0, false);

    /// <summary>Puts them into a folder beside the data. Small ones are copied, so that data which are kept can be started. Files of an interrupted
    /// replacement stay there. A cluster that drcm has created has none of its own: it gets those of the primary.</summary>
    /// <exception cref="IOException">Not all are stored.</exception>
    public void Save()
    {
        if (!Directory.Exists(Saved)) folders.Remove(f => f.Path == _folder);
        if (!Directory.Exists(_folder)) _ = folders.Make(_folder);
        // Until the copies are made, the data do not count as damaged.
        var target = Directory.Exists(Saved) ? Saved : Path.Combine(_folder, $"{Guid.NewGuid():N}");
        files.Owner.Do(() =>
        {
            Directory.CreateDirectory(target);
            var all = File.Exists(files.Untouched) || !Directory.Exists(files.Data) ? [] : new DirectoryInfo(files.Data).GetFileSystemInfos();
            var entries = all.Where(e => !OfPrograms.Contains(e.Name) && !Exists(Path.Combine(target, e.Name))).ToLookup(IsCopied);
            foreach (var entry in entries[true])
            {
                var part = Path.Combine(_folder, $"{Guid.NewGuid():N}");
                Copy(entry, part);
                SiblingFolders.Move(part, Path.Combine(target, entry.Name));
            }
            if (target != Saved) SiblingFolders.Move(target, Saved);
            // The owner can neither move nor delete a folder of another account, so that stays with the former data.
            foreach (var entry in entries[false]) BestEffort.Do(() => SiblingFolders.Move(entry.FullName, Path.Combine(Saved, entry.Name)));
        });
        if (IsInterruptedAtFormat3) SiblingFolders.Move(OfFormat3, SiblingFolders.Unused($"{OfFormat3}-{SiblingFolders.Now}"));
    }

    /// <summary>Puts them back, if they are not yet.</summary>
    /// <exception cref="IOException">Not all are back.</exception>
    public void Restore()
    {
        if (!Directory.Exists(Saved)) return;
        files.Owner.Do(() =>
        {
            foreach (var entry in Directory.GetFileSystemEntries(Saved))
            {
                var place = Path.Combine(files.Data, Path.GetFileName(entry));
                if (Exists(place)) SiblingFolders.Move(place, Path.Combine(_folder, $"{Guid.NewGuid():N}"));
                SiblingFolders.Move(entry, place);
            }
            Directory.Delete(Saved);
            DurableFile.FlushDirectory(_folder);
        });
        folders.Remove(f => f.Path == _folder);
    }

    /// <summary>The saved files are needed although no work is under way.</summary>
    public bool Needs(OwnFolder folder) => folder.Path == _folder && AreSaved;

    private static bool Exists(string path) => FileFacts.Of(path, followsLink: false) is not null;

    /// <summary>A copy would change the owner of other accounts' files, and one of logs or dumps could fill the disk.</summary>
    private bool IsCopied(FileSystemInfo entry) => BestEffort.Read(
        () =>
        {
            FileSystemInfo[] all = [.. Within(entry).Take(CopiedFilesMax + 1)];
            return all.Length <= CopiedFilesMax && all.OfType<FileInfo>().Where(f => f.LinkTarget is null).Sum(f => f.Length) <= CopiedBytesMax
                && all.All(e => FileFacts.Of(e.FullName, followsLink: false)?.User == files.Owner.User && (e.LinkTarget is not null || e.UnixFileMode.HasFlag(UnixFileMode.UserRead)));
        },
        false);

    private static IEnumerable<FileSystemInfo> Within(FileSystemInfo entry) =>
        entry is DirectoryInfo { LinkTarget: null } folder ? folder.EnumerateFileSystemInfos().SelectMany(Within).Prepend(entry) : [entry];

    private static void Copy(FileSystemInfo entry, string to)
    {
        if (entry.LinkTarget is { } target) File.CreateSymbolicLink(to, target);
        else if (entry is DirectoryInfo folder)
        {
            Directory.CreateDirectory(to, folder.UnixFileMode | UnixFileMode.UserWrite);
            foreach (var inner in folder.GetFileSystemInfos()) Copy(inner, Path.Combine(to, inner.Name));
            DurableFile.FlushDirectory(to);
        }
        else
        {
            using var copy = new FileStream(to, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = entry.UnixFileMode });
            // Pipes and sockets have no length either, and cannot be read.
            if (((FileInfo)entry).Length == 0) return;
            using var original = File.OpenRead(entry.FullName);
            original.CopyTo(copy);
            copy.Flush(flushToDisk: true);
        }
    }
}
