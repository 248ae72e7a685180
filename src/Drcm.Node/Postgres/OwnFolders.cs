using Drcm.Node.Mounts;
using Drcm.Node.Scripts.Native;
using Drcm.Node.Storage;

namespace Drcm.Node.Postgres;

/// <summary>The only class that deletes data of a database, and only folders that it has recorded in the spool, by path and inode. A folder
/// that somebody has made, copied or renamed is the site's. Thread-safe.</summary>
/// <param name="record">A line for each folder: inode, birth, end, and path.</param>
/// <param name="deleted">Receives each deleted folder with former data.</param>
internal sealed class OwnFolders(string record, Account owner, Action<OwnFolder> deleted)
{
    private readonly Lock _lock = new();

    /// <summary>The recorded folders that are still there, the oldest first.</summary>
    public ImmutableArray<OwnFolder> All
    {
        get
        {
            lock (_lock) return [.. BestEffort.Read(() => File.ReadAllLines(record), []).Select(OwnFolder.Parse).OfType<OwnFolder>().Where(f => f.IsThere)];
        }
    }

    /// <summary>Makes an empty folder for the owner of the data.</summary>
    /// <param name="until">When it is deleted; null: when the work has ended.</param>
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
    /// <param name="until">When it is deleted; null: when the work has ended.</param>
    /// <exception cref="IOException">Not recorded: it is never deleted.</exception>
    public void Record(string path, DateTimeOffset? until)
    {
        var facts = FileFacts.Of(path, followsLink: false) ?? throw new IOException($"{path} is gone");
        lock (_lock) Store(All.RemoveAll(f => f.Path == path).Add(new OwnFolder(path, facts.Inode, facts.Birth, until)));
    }

    /// <summary>The folder is the site's from now on.</summary>
    /// <exception cref="IOException">It is still recorded.</exception>
    public void Forget(string path)
    {
        lock (_lock) Store(All.RemoveAll(f => f.Path == path));
    }

    /// <summary>Deletes those of the recorded folders that are chosen. What cannot be deleted stays recorded.</summary>
    public void Remove(Func<OwnFolder, bool> isChosen)
    {
        foreach (var folder in All.Where(isChosen))
        {
            if (BestEffort.Do(() => Delete(folder.Path)) && folder.HasFormerData) deleted(folder);
        }
    }

    private void Store(ImmutableArray<OwnFolder> all) => DurableFile.Replace(record, Encoding.UTF8.GetBytes(string.Concat(all.Select(f => $"{f.Line}\n"))));

    private void Delete(string path)
    {
        if (MountEntry.Within(FileFacts.RealPath(path)).FirstOrDefault() is { } point) throw new IOException($"the disk at {point} is the site's");
        owner.Do(() =>
        {
            foreach (var entry in new DirectoryInfo(path).GetFileSystemInfos())
            {
#pragma warning disable RS0030 // The folder is recorded.
                if (entry is DirectoryInfo { LinkTarget: null } folder) folder.Delete(recursive: true);
#pragma warning restore RS0030
                else File.Delete(entry.FullName);
            }
        });
        // What is above may belong to root.
        Directory.Delete(path);
    }
}

/// <param name="Until">When it is deleted; null: when the work has ended.</param>
internal sealed record OwnFolder(string Path, ulong Inode, long Birth, DateTimeOffset? Until)
{
    public bool IsThere => FileFacts.Of(Path, followsLink: false) is { } facts && (facts.Inode, facts.Birth) == (Inode, Birth);

    /// <summary>False: drcm only worked in it.</summary>
    public bool HasFormerData => Until is not null || System.IO.Path.GetFileName(Path).Contains($".{KeptData.Replaced}", StringComparison.Ordinal);

    public string Line => string.Create(CultureInfo.InvariantCulture, $"{Inode} {Birth} {Until?.ToUnixTimeSeconds() ?? 0} {Uri.EscapeDataString(Path)}");

    /// <returns>Null: the line is damaged, or from a later release.</returns>
    public static OwnFolder? Parse(string line) => line.Split(' ') is [var inode, var birth, var until, var path]
        && ulong.TryParse(inode, out var number) && long.TryParse(birth, out var born) && uint.TryParse(until, out var end)
        ? new OwnFolder(Uri.UnescapeDataString(path), number, born, end == 0 ? null : DateTimeOffset.FromUnixTimeSeconds(end))
        : null;
}
