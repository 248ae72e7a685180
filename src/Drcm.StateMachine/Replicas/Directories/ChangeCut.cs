namespace Drcm.StateMachine.Replicas.Directories;

public enum FileKind
{
    Missing,

    /// <summary>Also a device, a pipe or a socket.</summary>
    File,

    Folder,

    Link,
}

/// <summary>What the kernel says about a name. One below a symbolic link is missing.</summary>
/// <param name="Changed">Its ctime in ticks.</param>
public readonly record struct TreeFile(FileKind Kind, long Changed = 0, long Bytes = 0, long Links = 1);

/// <summary>The part of a <see cref="ChangeList"/> that one push sends, in its order: files, then symbolic links, then
/// deletions. So a power cut leaves no link without its files, and no renamed file without a name.</summary>
public sealed class ChangeCut
{
    /// <summary>A larger file that is still open is not sent every second.</summary>
    private const long OpenBytesMax = 16 << 20;

    private readonly Dictionary<string, Change> _taken;
    private readonly long _scannedVersion;
    private readonly TimeSpan _due;

    internal ChangeCut(Dictionary<string, Change> taken, long version, long scannedVersion, TimeSpan due) =>
        (_taken, Version, _scannedVersion, _due) = (taken, version, scannedVersion, due);

    /// <summary>Files and folders.</summary>
    public HashSet<string> Files { get; } = new(StringComparer.Ordinal);

    public HashSet<string> Links { get; } = new(StringComparer.Ordinal);

    /// <summary>Names at and below which the receiver deletes what the owner lacks.</summary>
    public HashSet<string> Gone { get; } = new(StringComparer.Ordinal);

    /// <summary>A file with several names was written since the last scan. Only one of them is listed.</summary>
    public bool HasLinkedWrite { get; private set; }

    /// <summary>The oldest write that the push leaves out; null: there is none.</summary>
    public TimeSpan? UnsentSince { get; internal set; }

    internal long Version { get; }

    internal IEnumerable<string> Names => _taken.Keys;

    /// <summary>Names that wait for a time, and since when.</summary>
    internal Dictionary<string, TimeSpan> Waiting { get; } = new(StringComparer.Ordinal);

    /// <summary>Names that wait for the next push.</summary>
    internal HashSet<string> Held { get; } = new(StringComparer.Ordinal);

    /// <summary>The folders above a name, from the top, without the directory itself.</summary>
    public static IEnumerable<string> FoldersOf(string name)
    {
        for (var end = name.IndexOf('/', StringComparison.Ordinal); end > 0; end = name.IndexOf('/', end + 1))
            yield return name[..end];
    }

    /// <summary>Sorts the names by what they are now.</summary>
    /// <param name="deletes">False: the receiver keeps what the owner lacks.</param>
    public void Sort(Func<string, TreeFile> look, bool deletes)
    {
        foreach (var (name, change) in _taken)
        {
            var file = look(name);
            HasLinkedWrite |=
                change.IsWritten && change.Version > _scannedVersion && file is { Kind: FileKind.File, Links: > 1 };
            if (file.Kind == FileKind.Link)
                Links.Add(name);
            else if (change is { IsOpen: true, IsMovedIn: false } && file.Bytes > OpenBytesMax && change.First > _due)
                (Waiting[name], UnsentSince) = (change.First, UnsentSince < change.First ? UnsentSince : change.First);
            else if (file.Kind != FileKind.Missing)
                Files.Add(name);
            if (!deletes || !(file.Kind == FileKind.Missing || (file.Kind == FileKind.Folder && change.WasFolder)))
                continue;
            if (change.Last <= _due || Change.HeirsOf(name, _taken).Skip(1).Any(h => look(h).Kind != FileKind.Missing))
                Gone.Add(name);
            else
                Waiting[name] = change.Last;
        }
    }

    /// <summary>Whether a file that a scan has found on the owner is gone.</summary>
    public bool HasVanished(Func<string, TreeFile> look) =>
        _taken.Any(c => c.Value.IsFound && look(c.Key).Kind == FileKind.Missing);

    /// <summary>Holds back the deletions that are renames, because the files have not arrived.</summary>
    public void HoldRenames() => Gone.Where(name => _taken[name].Heir is not null).ToList().ForEach(Hold);

    /// <summary>Leaves a link or a deletion to the next push.</summary>
    public void Hold(string name)
    {
        Held.Add(name);
        Links.Remove(name);
        Gone.Remove(name);
    }
}
