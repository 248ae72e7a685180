namespace Drcm.StateMachine.Replicas.Directories;

/// <summary>What has happened to a name.</summary>
public enum ChangeKind
{
    /// <summary>Its attributes have changed, or it is in a new folder.</summary>
    Touched,

    Created,

    /// <summary>It was written, and may still be open.</summary>
    Written,

    Closed,

    Removed,

    /// <summary>A folder was moved away from it, so nothing names the files that the receiver has there.</summary>
    FolderLeft,

    MovedIn,
}

/// <summary>The names in a directory whose changes one other node still lacks. A watcher and scans add to it, and each
/// push takes a <see cref="ChangeCut"/>. A name stays until it has arrived. Not thread-safe.</summary>
/// <remarks>Names are relative paths with one character for each byte. The empty one is the directory itself.</remarks>
public sealed class ChangeList
{
    /// <summary>With more names, a run of rsync over the whole tree is cheaper.</summary>
    public const int NamesMax = 100_000;

    private readonly Dictionary<string, Change> _names = new(StringComparer.Ordinal);
    private long _version;
    private long _scannedVersion;

    /// <summary>During a scan: the names that were listed since its beginning, and those that only it has found.
    /// </summary>
    private (long Version, HashSet<string> Listed, List<string> Unlisted)? _scan;

    /// <summary>Since when there are too many names to list them; null: there are not.</summary>
    public TimeSpan? OverflowedAt { get; private set; }

    /// <summary>The oldest change that no push has looked at; null: there is none.</summary>
    public TimeSpan? ChangedAt { get; private set; }

    /// <summary>The oldest change that a push has put off; null: there is none.</summary>
    public TimeSpan? WaitingSince { get; private set; }

    public void Add(string name, ChangeKind kind, TimeSpan now)
    {
        var isListed = _names.ContainsKey(name);
        if (Listed(name, now) is not { } change)
            return;
        (change.Version, change.Last, change.WaitsSince) = (++_version, now, null);
        // A run over the whole tree, or over the directory itself, also sends names that its cut lacks.
        if (kind == ChangeKind.Created)
            change.IsNew = !isListed && _scan is null && !_names.ContainsKey("");
        change.IsOpen = kind == ChangeKind.Written || (change.IsOpen && kind == ChangeKind.Touched);
        change.IsRemoved = kind is ChangeKind.Removed or ChangeKind.FolderLeft;
        change.IsWritten |= kind == ChangeKind.Written;
        change.IsMovedIn |= kind == ChangeKind.MovedIn;
        change.WasFolder |= kind == ChangeKind.FolderLeft;
        if (kind is ChangeKind.Created or ChangeKind.MovedIn && !change.WasFolder)
            change.Heir = null;
        // The receiver has never heard of a temporary file.
        if (kind == ChangeKind.Removed && change.IsNew)
            _names.Remove(name);
    }

    /// <summary>Notes that a name which was removed lives on under another one.</summary>
    public void Renamed(string from, string to)
    {
        if (_names.TryGetValue(from, out var change))
            change.Heir = to;
    }

    public void BeginScan() => _scan = (_version, new(_names.Keys, StringComparer.Ordinal), []);

    public void Found(ScanLine line, TimeSpan now)
    {
        if (
            _scan is var (_, listed, unlisted)
            && line.IsContent
            && unlisted.Count < NamesMax
            && !IsIn(listed, line.Name)
        )
            unlisted.Add(line.Name);
        var isListed = _names.ContainsKey(line.Name);
        if (Listed(line.Name, now, isWatched: false) is not { } change)
            return;
        (change.IsNew, change.IsFound) = (false, change.IsFound || !line.IsMissing);
        if (!isListed)
            (change.Version, change.IsFoundMissing, change.IsRemoved) = (++_version, line.IsMissing, line.IsMissing);
    }

    /// <returns>True: the scan has found a change that nothing else has listed.</returns>
    public bool EndScan(bool isComplete)
    {
        var (version, listed, unlisted) = _scan ?? (_scannedVersion, [], []);
        (_scan, _scannedVersion) = (null, isComplete ? version : _scannedVersion);
        return OverflowedAt is null && unlisted.Exists(name => !IsIn(listed, name));
    }

    /// <summary>Forgets all names, before or after a run over the whole tree.</summary>
    /// <param name="overflowedAt">Null: such a run begins. Otherwise another one is needed.</param>
    public void Reset(TimeSpan? overflowedAt)
    {
        _names.Clear();
        _names.TrimExcess();
        _scan?.Listed.Clear();
        (OverflowedAt, ChangedAt, WaitingSince) = (overflowedAt, null, null);
    }

    /// <param name="due">Deletions and large open files are sent if they are from before this time.</param>
    public ChangeCut Take(TimeSpan due)
    {
        var taken = _names.Where(c => c.Value.WaitsSince is not { } since || since <= due).ToList();
        foreach (var (_, change) in taken)
            change.IsNew = false;
        ChangedAt = null;
        var unsent = _names.Values.Where(c => c is { IsOpen: true } && c.WaitsSince > due).Min(c => c.WaitsSince);
        return new(
            taken.ToDictionary(c => c.Key, c => c.Value with { }, StringComparer.Ordinal),
            _version,
            _scannedVersion,
            due
        )
        {
            UnsentSince = unsent,
        };
    }

    /// <summary>Holds back each deletion whose file may not have arrived under its new name.</summary>
    /// <param name="hasVanished">A file that a scan has found is gone, and may have been renamed.</param>
    public void HoldRenamed(ChangeCut cut, bool hasVanished)
    {
        var moved = _names.Where(c => c.Value.Heir is not null && c.Value.Version > cut.Version).Select(c => c.Key);
        var left = moved.ToHashSet(StringComparer.Ordinal);
        var above = left.SelectMany(ChangeCut.FoldersOf).ToHashSet(StringComparer.Ordinal);
        // No heir leads from a file's old name through the rename of its folder.
        var isTrailLost =
            _names.Values.Any(c => c is { WasFolder: true, Heir: not null }) && cut.Names.Any(n => IsIn(left, n));
        foreach (var name in cut.Gone.ToArray())
        {
            if (!_names.TryGetValue(name, out var change))
                continue;
            var heirs = Change.HeirsOf(name, _names);
            var isDoubtful = isTrailLost || (hasVanished && change.IsFoundMissing);
            if (isDoubtful || heirs.Any(h => above.Contains(h) || IsIn(left, h)))
                cut.Hold(name);
            // Only once, or a busy directory would never delete anything.
            change.IsFoundMissing = false;
        }
    }

    /// <summary>Removes the names that have arrived, and have not changed again.</summary>
    public void Sent(ChangeCut cut, TimeSpan now)
    {
        foreach (var name in cut.Names)
        {
            if (_names.GetValueOrDefault(name) is not { } change)
                continue;
            // A large file that is written all the time has to wait again.
            if (change.Version > cut.Version && cut.Files.Contains(name))
                (change.First, change.IsMovedIn) = (now, false);
            if (change.Version > cut.Version)
                continue;
            if (cut.Held.Contains(name))
                ChangedAt ??= now;
            else if (cut.Waiting.TryGetValue(name, out var since))
                change.WaitsSince = since;
            else
                _names.Remove(name);
        }
        WaitingSince = _names.Values.Min(change => change.WaitsSince);
    }

    /// <summary>The rules of rsync that limit its deletions to those of the cut. For very many, they only protect the
    /// other names. If those are very many too, the cut holds some back.</summary>
    public IEnumerable<string> RulesFor(ChangeCut cut)
    {
        var gone = cut.Gone.Where(name => !ChangeCut.FoldersOf(name).Any(cut.Gone.Contains)).ToList();
        var others = _names.Where(c => c.Value.IsRemoved && !cut.Gone.Contains(c.Key)).Select(c => c.Key).ToList();
        if (gone.Count > RsyncWords.RulesMax && others.Count <= RsyncWords.RulesMax)
            return RsyncWords.Rules(others, null);
        foreach (var name in gone.Skip(RsyncWords.RulesMax))
            cut.Hold(name);
        return RsyncWords.Rules([.. cut.Held.Where(name => IsIn(cut.Gone, name))], gone.Take(RsyncWords.RulesMax));
    }

    private static bool IsIn(HashSet<string> names, string name) =>
        names.Contains(name) || ChangeCut.FoldersOf(name).Any(names.Contains);

    /// <returns>Null: the list has overflowed.</returns>
    private Change? Listed(string name, TimeSpan now, bool isWatched = true)
    {
        if (_names.Count >= NamesMax || _scan?.Listed.Count > 2 * NamesMax)
            Reset(now);
        ChangedAt ??= now;
        if (OverflowedAt is not null)
            return null;
        if (isWatched)
            _scan?.Listed.Add(name);
        return _names.TryGetValue(name, out var change) ? change : _names[name] = new() { First = now, Last = now };
    }
}

/// <summary>What a <see cref="ChangeList"/> knows about one name.</summary>
internal sealed record Change
{
    /// <summary>Ends a circle of renames.</summary>
    private const int RenamesMax = 1000;

    public long Version { get; set; }

    /// <summary>The oldest change that was not sent.</summary>
    public TimeSpan First { get; set; }

    public TimeSpan Last { get; set; }

    public TimeSpan? WaitsSince { get; set; }

    /// <summary>The name to which it was renamed.</summary>
    public string? Heir { get; set; }

    /// <summary>It was created since the last push.</summary>
    public bool IsNew { get; set; }

    public bool IsOpen { get; set; }

    public bool IsRemoved { get; set; }

    public bool IsWritten { get; set; }

    public bool IsMovedIn { get; set; }

    public bool WasFolder { get; set; }

    /// <summary>A scan has found it on the owner.</summary>
    public bool IsFound { get; set; }

    /// <summary>Only a scan has named it, as a file that the owner lacks. Nothing shows whether it was renamed.
    /// </summary>
    public bool IsFoundMissing { get; set; }

    /// <summary>The name, and each later name of its file.</summary>
    public static IEnumerable<string> HeirsOf(string name, Dictionary<string, Change> all)
    {
        var next = name;
        for (var i = 0; next is not null && i < RenamesMax; i++, next = all.GetValueOrDefault(next)?.Heir)
            yield return next;
    }
}
