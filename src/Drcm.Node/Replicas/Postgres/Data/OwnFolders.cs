using Drcm.Node.Host.Files;
using Drcm.Node.Host.Scripts.Native;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Resources.Mounts;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>Creates, records and deletes drcm's working folders beside a database. Deletes only those that are recorded
/// in drcm's state directory, by path and inode. Data that must be kept are never among them: see
/// <see cref="KeptData"/>. Thread-safe.</summary>
/// <param name="record">Path of a file with a line for each folder: inode, birth time, expiry and path; then the same
/// for its parts (WAL and tablespaces on other disks).</param>
/// <param name="deleted">Receives each deleted folder with former data.</param>
internal sealed class OwnFolders(string record, Account owner, Action<OwnFolder> deleted)
{
    /// <summary>Only this many of the newest lines may stay for an unmounted disk, which may never return.</summary>
    private const int UnmountedMax = 64;

    private readonly Lock _lock = new();

    /// <summary>The live data's WAL and tablespace links. A folder that such a link leads into is not deleted,
    /// because somebody may have copied kept data back.</summary>
    public Func<IEnumerable<string>> Linked { get; init; } = () => [];

    /// <summary>The recorded folders that are still there, the oldest first.</summary>
    public ImmutableArray<OwnFolder> All
    {
        get
        {
            lock (_lock)
                return [.. Read(record).Where(f => f.IsThere)];
        }
    }

    /// <summary>All lines of a record, also those whose disk is not mounted.</summary>
    public static OwnFolder[] Read(string record) =>
        [.. BestEffort.Read(() => File.ReadAllLines(record), []).Select(OwnFolder.Parse).OfType<OwnFolder>()];

    /// <exception cref="IOException">Not stored.</exception>
    public static void Write(string record, IEnumerable<OwnFolder> all) =>
        DurableFile.Replace(record, Encoding.UTF8.GetBytes(string.Concat(all.Select(f => $"{f.Line}\n"))));

    /// <summary>Removes the folder from the record, so that this class never deletes it.</summary>
    /// <exception cref="IOException">It is still recorded.</exception>
    public void Release(string path)
    {
        lock (_lock)
            Write(record, StillRecorded().RemoveAll(f => f.Path == path));
    }

    /// <summary>Makes an empty folder for the owner of the data.</summary>
    /// <param name="until">See <c>OwnFolder.Until</c>.</param>
    /// <returns>The path, with a number if the name is taken.</returns>
    /// <exception cref="IOException">It cannot be made or recorded.</exception>
    public string Make(string path, DateTimeOffset? until = null)
    {
        path = SiblingFolders.Unused(path);
        owner.MakeFolder(path);
        Record(path, until);
        return path;
    }

    /// <summary>Records a folder that drcm has put there.</summary>
    /// <param name="until">See <c>OwnFolder.Until</c>.</param>
    /// <param name="parts">WAL and tablespaces of these data on other disks. They are deleted with the data, and only
    /// with them.</param>
    /// <exception cref="IOException">Not recorded: it is never deleted.</exception>
    public void Record(string path, DateTimeOffset? until, params string[] parts)
    {
        var folder = OwnFolder.At(path, until) with { Parts = [.. parts.Select(p => OwnFolder.At(p, until))] };
        lock (_lock)
            Write(record, StillRecorded().RemoveAll(f => f.Path == path || parts.Contains(f.Path)).Add(folder));
    }

    /// <summary>Deletes those of the recorded folders that are chosen. What cannot be deleted stays recorded.</summary>
    public void Remove(Func<OwnFolder, bool> isChosen)
    {
        // An earlier deletion may have taken long enough for somebody to rename the folder.
        foreach (var folder in All.Where(f => isChosen(f) && f.IsThere))
        {
            // The parts come first, because their record ends with the data.
            OwnFolder[] parts = [.. folder.Parts.Where(part => part.IsThere), folder];
            if (parts.Any(IsInUse))
                continue;
            foreach (var part in parts)
            {
                if (!BestEffort.Do(() => Delete(part.Path)))
                    break;
                if (part.HasFormerData)
                    deleted(part);
            }
        }
    }

    /// <summary>The lines that a new record keeps.</summary>
    private ImmutableArray<OwnFolder> StillRecorded()
    {
        var all = Read(record);
        return [.. all.Where((f, index) => f.IsThere || (all.Length - index <= UnmountedMax && MayBeUnmounted(f)))];
    }

    /// <summary>Whether the parent folder is missing or empty. Without a birth time, a line that is kept could match a
    /// later folder of somebody else.</summary>
    private static bool MayBeUnmounted(OwnFolder folder) =>
        folder.Birth != 0
        && BestEffort.Read(() => Directory.GetFileSystemEntries(Path.GetDirectoryName(folder.Path)!) is [], true);

    /// <summary>Whether a disk is mounted in the folder, somebody has started a server on it, or the present data need
    /// it.</summary>
    private bool IsInUse(OwnFolder folder)
    {
        var real = FileFacts.RealPath(folder.Path);
        return MountEntry.Within(real).Any()
            || Postmaster.Processes(folder.Path).Any()
            || Linked().Any(link => $"{FileFacts.RealPath(link)}/".StartsWith($"{real}/", StringComparison.Ordinal));
    }

    private void Delete(string path)
    {
        owner.Do(() =>
        {
            foreach (var entry in new DirectoryInfo(path).GetFileSystemInfos())
            {
#pragma warning disable RS0030 // The folder is recorded.
                if (entry is DirectoryInfo { LinkTarget: null } folder)
                    folder.Delete(recursive: true);
#pragma warning restore RS0030
                else
                    File.Delete(entry.FullName);
            }
        });
        // The parent folder may belong to root.
        owner.WithOwned(path, Directory.Delete);
    }
}

/// <summary>A recorded folder. Inode and birth time distinguish it from a later folder with the same path.</summary>
/// <param name="Until">For restored data: the time after which <c>KeptData</c> takes them over, and keeps them for an
/// operator. Null: the folder is deleted when the work has ended.</param>
internal sealed record OwnFolder(string Path, ulong Inode, long Birth, DateTimeOffset? Until)
{
    /// <summary>Its WAL and tablespaces, as far as they are elsewhere.</summary>
    public ImmutableArray<OwnFolder> Parts { get; init; } = [];

    public bool IsThere =>
        FileFacts.Of(Path, followsLink: false) is { } facts && (facts.Inode, facts.Birth) == (Inode, Birth);

    /// <summary>Whether the folder has data of a database, so that its deletion is reported.</summary>
    public bool HasFormerData =>
        Until is not null
        || System.IO.Path.GetFileName(Path).Contains($".{KeptData.Replaced}", StringComparison.Ordinal);

    public string Line =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{Inode} {Birth} {Until?.ToUnixTimeSeconds() ?? 0} {Uri.EscapeDataString(Path)}"
        ) + string.Concat(Parts.Select(part => $" {part.Line}"));

    /// <exception cref="IOException">There is no such folder.</exception>
    public static OwnFolder At(string path, DateTimeOffset? until) =>
        FileFacts.Of(path, followsLink: false) is { } facts
            ? new OwnFolder(path, facts.Inode, facts.Birth, until)
            : throw new IOException($"{path} is gone");

    /// <returns>Null: the line is damaged, or from a later release.</returns>
    public static OwnFolder? Parse(string line)
    {
        const int fields = 4;
        OwnFolder?[] all = [.. line.Split(' ').Chunk(fields).Select(ParseFields)];
        return all.Contains(null) ? null : all[0]! with { Parts = [.. all.Skip(1).OfType<OwnFolder>()] };
    }

    private static OwnFolder? ParseFields(string[] fields) =>
        fields is [var inode, var birth, var until, var path]
        && ulong.TryParse(inode, out var number)
        && long.TryParse(birth, out var born)
        && uint.TryParse(until, out var end)
            ? new(Uri.UnescapeDataString(path), number, born, end == 0 ? null : DateTimeOffset.FromUnixTimeSeconds(end))
            : null;
}
