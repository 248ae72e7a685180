using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Resources.Mounts;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>Finds the administrator's files in the data directory, and checks whether the owner of the data can move or
/// copy them. A rewind or a base backup would otherwise lose them.</summary>
internal sealed class UserFiles(DatabaseFiles files)
{
    /// <summary>Name of a working folder in the data directory, which exists while files are put back.</summary>
    public const string Work = "drcm.work";

    /// <summary>The size up to which an entry counts as small: more than settings and certificates need.</summary>
    private const int CopiedBytesMax = 1 << 20;
    private const int CopiedFilesMax = 100;

    /// <summary>The entries of a data directory that belong to PostgreSQL or drcm.</summary>
    private static readonly ImmutableHashSet<string> ProgramEntries =
    [
        "PG_VERSION",
        "base",
        "global",
        "pg_commit_ts",
        "pg_dynshmem",
        "pg_logical",
        "pg_multixact",
        "pg_notify",
        "pg_replslot",
        "pg_serial",
        "pg_snapshots",
        "pg_stat",
        "pg_stat_tmp",
        "pg_subtrans",
        "pg_tblspc",
        "pg_twophase",
        "pg_wal",
        "pg_xact",
        "postmaster.opts",
        "postmaster.pid",
        "current_logfiles",
        "backup_label",
        "backup_label.old",
        "backup_manifest",
        "tablespace_map",
        "tablespace_map.old",
        "standby.signal",
        "recovery.signal",
        "recovery.conf",
        "recovery.done",
        "promote",
        "logrotate",
        "drcm.conf",
        "drcm_hba.conf",
        "drcm.pass",
        "drcm.untouched",
        "drcm.link",
        "drcm.conf.new",
        "drcm_cluster.conf",
        "drcm_slots.conf",
        Work,
    ];

    /// <summary>The administrator's entries. A cluster that drcm has created has none.</summary>
    public FileSystemInfo[] All =>
        File.Exists(files.Untouched) || !Directory.Exists(files.Data)
            ? []
            : [.. new DirectoryInfo(files.Data).EnumerateFileSystemInfos().Where(e => !IsProgramEntry(e.Name))];

    /// <summary>Whether an entry belongs to PostgreSQL or drcm. That includes the server's socket and its lock file,
    /// which some administrators put there.</summary>
    private static bool IsProgramEntry(string name) =>
        ProgramEntries.Contains(name)
        || name.StartsWith(".s.PGSQL.", StringComparison.Ordinal)
        || name.EndsWith(PlacedFiles.Unfinished, StringComparison.Ordinal);

    /// <summary>Why the administrator's files cannot all be put beside the data directory, with the remedy. Changes
    /// nothing.</summary>
    /// <returns>Null: they can.</returns>
    /// <exception cref="IOException">The owner cannot read the data directory.</exception>
    public string? WhyNotSaved() =>
        files.Owner.Read(() =>
        {
            var all = All;
            if (all.SelectMany(e => MountEntry.Within(e.FullName)).FirstOrDefault() is { } point)
                return $"{point} is a mount point, which a rewind would empty; mount the disk outside of "
                    + "the data directory";
            if (all.FirstOrDefault(e => e is DirectoryInfo { LinkTarget: not null }) is { } link)
                return $"{link.FullName} is a link to a folder, which a rewind would fill from the primary; "
                    + "remove it, and use the path of that folder";
            // If the data directory is a mount point, nothing can be renamed out of it.
            var isCopied = MountEntry.Within(files.Data).Contains(files.Data, StringComparer.Ordinal);
            if (all.FirstOrDefault(e => isCopied ? !CanCopy(e) : !CanMove(e)) is { } entry)
                return $"{entry.FullName} cannot be saved before a rewind; move it out of the data directory, "
                    + $"or give all of it to {files.Owner.Name}";
            return isCopied ? BaseBackup.WhyNoRoom(files, all.Sum(BytesOf), "your files in the data directory") : null;
        });

    /// <summary>Whether the entry is small and can be copied. Copying logs or dumps could fill the disk.</summary>
    public bool IsSmall(FileSystemInfo entry) =>
        BestEffort.Read(() => !Within(entry).Skip(CopiedFilesMax).Any() && BytesOf(entry) <= CopiedBytesMax, false)
        && CanCopy(entry);

    /// <summary>Whether the owner of the data can copy the entry faithfully. Copying would change the owner of other
    /// accounts' files, and lose a mount point.</summary>
    public bool CanCopy(FileSystemInfo entry) =>
        !MountEntry.Within(entry.FullName).Any()
        && BestEffort.Read(
            () =>
                Within(entry)
                    .All(e =>
                        IsOwners(e) && (e.LinkTarget is not null || e.UnixFileMode.HasFlag(UnixFileMode.UserRead))
                    ),
            false
        );

    /// <summary>Makes the administrator's files writable, and removes their links. <c>pg_rewind</c> overwrites what the
    /// primary has too. It fails at a key with the mode 0400, and at a link, which the primary shows as a file. Only
    /// for entries that are saved.</summary>
    /// <exception cref="IOException">A disk operation failed.</exception>
    public void MakeReplaceable() =>
        files.Owner.Do(() =>
        {
            foreach (var entry in All.SelectMany(Within).Where(IsOwners).ToArray())
            {
                if (entry.LinkTarget is null)
                    entry.UnixFileMode |= UnixFileMode.UserWrite;
                else
                    File.Delete(entry.FullName);
            }
        });

    public static long BytesOf(FileSystemInfo entry) =>
        Within(entry).OfType<FileInfo>().Where(f => f.LinkTarget is null).Sum(f => f.Length);

    /// <exception cref="IOException">Not all is copied.</exception>
    public static void Copy(FileSystemInfo entry, string to)
    {
        if (entry.LinkTarget is { } target)
            File.CreateSymbolicLink(to, target);
        else if (entry is DirectoryInfo folder)
        {
            Directory.CreateDirectory(to, folder.UnixFileMode | UnixFileMode.UserWrite);
            foreach (var inner in folder.GetFileSystemInfos())
                Copy(inner, Path.Combine(to, inner.Name));
            DurableFile.FlushDirectory(to);
        }
        else
        {
            using var copy = new FileStream(
                to,
                new FileStreamOptions
                {
                    Mode = FileMode.CreateNew,
                    Access = FileAccess.Write,
                    UnixCreateMode = entry.UnixFileMode,
                }
            );
            // Pipes and sockets have no length either, and cannot be read.
            if (((FileInfo)entry).Length == 0)
                return;
            using var original = File.OpenRead(entry.FullName);
            original.CopyTo(copy);
            copy.Flush(flushToDisk: true);
            File.SetLastWriteTimeUtc(copy.SafeFileHandle, entry.LastWriteTimeUtc);
        }
    }

    /// <summary>Whether the entry can be moved, or else copied. Only a writable folder can be moved.</summary>
    private bool CanMove(FileSystemInfo entry) =>
        entry is not DirectoryInfo { LinkTarget: null }
        || (IsOwners(entry) && entry.UnixFileMode.HasFlag(UnixFileMode.UserWrite))
        || IsSmall(entry);

    private bool IsOwners(FileSystemInfo entry) =>
        FileFacts.Of(entry.FullName, followsLink: false)?.User == files.Owner.User;

    private static IEnumerable<FileSystemInfo> Within(FileSystemInfo entry) =>
        entry is DirectoryInfo { LinkTarget: null } folder
            ? folder.EnumerateFileSystemInfos().SelectMany(Within).Prepend(entry)
            : [entry];
}
