using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>Saves and restores the administrator's files in the data directory: settings, certificates, logs, and all
/// else that is not PostgreSQL's. <c>pg_rewind</c> and <c>pg_basebackup</c> would replace them with those of the other
/// node. On Debian, most are elsewhere.</summary>
internal sealed class LocalSettings(DatabaseFiles files, OwnFolders folders)
{
    private const string Ending = DatabaseFiles.SavedEnding;

    private readonly UserFiles _userFiles = new(files);

    /// <summary>A rewind or a replacement of the data has begun and not ended. If no server runs, the data count as
    /// damaged, and need a base backup.</summary>
    public bool AreSaved => Directory.Exists(SavedIn(Folder)) || IsInterruptedAtFormat3;

    /// <summary>The folder for the saved files: the recorded one, if there is one. The administrator may have moved the
    /// data after an interrupted replacement.</summary>
    private string Folder => folders.All.FirstOrDefault(IsNeeded)?.Path ?? SiblingFolders.Of(files, Ending);

    private string Format3Folder => SiblingFolders.Of(files, "settings");

    /// <summary>Whether an earlier release of drcm (format 3) has left saved files. It saved them as root, in a folder
    /// of the data's owner, which distinguishes that folder from an administrator's of the same name.</summary>
    private bool IsInterruptedAtFormat3 =>
        FileFacts.Of(Format3Folder, followsLink: false)?.User == files.Owner.User
        && BestEffort.Read(
            () =>
                FileFacts.Of(Path.Combine(Format3Folder, "postgresql.auto.conf"))?.User == 0
                && Directory.GetDirectories(Format3Folder).Length == 0,
            false
        );

    /// <summary>Puts the administrator's files into a folder beside the data. Small ones are copied, so that data which
    /// are kept can be started. Files of an interrupted replacement stay there.</summary>
    /// <returns>Paths of the entries that can neither be moved nor copied, such as a folder of another
    /// account.</returns>
    /// <exception cref="IOException">Not all are stored.</exception>
    public string[] Save()
    {
        var folder = Folder;
        var saved = SavedIn(folder);
        if (!Directory.Exists(saved))
            folders.Remove(f => f.Path == folder);
        if (!Directory.Exists(folder))
            _ = folders.Make(folder);
        // The folder "saved" marks the data as damaged, so it gets that name only after the small files are copied.
        var target = Directory.Exists(saved) ? saved : UniquePathIn(folder);
        var unsaved = files.Owner.Read<string[]>(() =>
        {
            Directory.CreateDirectory(target);
            var entries = _userFiles.All.Where(e => !Exists(Path.Combine(target, e.Name))).ToLookup(_userFiles.IsSmall);
            foreach (var entry in entries[true])
                Copy(entry, Path.Combine(target, entry.Name), folder);
            if (target != saved)
                SiblingFolders.Move(target, saved);
            return [.. entries[false].Where(e => !TrySave(e, folder)).Select(e => e.FullName)];
        });
        var aside = $"{Format3Folder}-{SiblingFolders.Timestamp(files.Time)}";
        if (IsInterruptedAtFormat3)
            SiblingFolders.MoveOwned(files.Owner, Format3Folder, SiblingFolders.Unused(aside));
        return unsaved;
    }

    /// <summary>Puts the saved files back into the data directory, if there are any.</summary>
    /// <exception cref="IOException">Not all are back.</exception>
    public void Restore()
    {
        var folder = Folder;
        var saved = SavedIn(folder);
        if (!Directory.Exists(saved))
            return;
        // The data directory may have a disk of its own, and nothing can be renamed from one disk to another.
        var work = folders.Make(Path.Combine(files.Data, UserFiles.Work));
        files.Owner.Do(() =>
        {
            foreach (var entry in new DirectoryInfo(saved).GetFileSystemInfos())
            {
                var place = Path.Combine(files.Data, entry.Name);
                if (Exists(place))
                    SiblingFolders.Move(place, UniquePathIn(work));
                if (!SiblingFolders.TryMove(entry.FullName, place))
                    Copy(entry, place, work);
            }
            SiblingFolders.Move(saved, UniquePathIn(folder));
        });
        folders.Remove(f => f.Path == folder || f.Path == work);
    }

    /// <summary>Whether the folder has saved files that are not back yet. The cleanup of working folders skips
    /// it.</summary>
    public static bool IsNeeded(OwnFolder folder) =>
        folder.Path.EndsWith($".{Ending}", StringComparison.Ordinal) && Directory.Exists(SavedIn(folder.Path));

    private static string SavedIn(string folder) => Path.Combine(folder, DatabaseFiles.SavedName);

    private static string UniquePathIn(string folder) => Path.Combine(folder, $"{Guid.NewGuid():N}");

    private static bool Exists(string path) => FileFacts.Of(path, followsLink: false) is not null;

    private bool TrySave(FileSystemInfo entry, string folder)
    {
        var to = Path.Combine(SavedIn(folder), entry.Name);
        return SiblingFolders.TryMove(entry.FullName, to)
            || (
                _userFiles.CanCopy(entry)
                && UserFiles.BytesOf(entry) < new DriveInfo(folder).AvailableFreeSpace
                && BestEffort.Do(() => Copy(entry, to, folder))
            );
    }

    /// <param name="work">The folder that holds the duplicate until it is complete.</param>
    private static void Copy(FileSystemInfo entry, string to, string work)
    {
        var part = UniquePathIn(work);
        UserFiles.Copy(entry, part);
        SiblingFolders.Move(part, to);
    }
}
