using Drcm.StateMachine;
using Drcm.StateMachine.Replicas.Directories;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Directories;

/// <summary>Folders of messages on an owner and a receiver. Changes reach a <see cref="ChangeList"/> as from
/// <c>TreeWatch</c>, and a push has the steps of <c>Transfer</c>, between which the owner goes on.</summary>
internal sealed class ModelTree(ulong seed, TimeSpan grace)
{
    private const int Folder = 0;

    private readonly SplitMix64 _random = new(seed);
    private readonly HashSet<int> _arrived = [];
    private readonly List<string> _story = [];
    private TimeSpan _now;
    private int _names;

    public ChangeList Changes { get; } = new();

    /// <summary>The number of the message under each name; 0: a folder.</summary>
    public SortedDictionary<string, int> Owner { get; } = new(StringComparer.Ordinal);

    public SortedDictionary<string, int> Receiver { get; } = new(StringComparer.Ordinal);

    /// <summary>Off: a broken variant, which deletes an old name whether or not the new one has arrived.</summary>
    public bool HoldsRenamed { get; init; } = true;

    /// <summary>The first message that both have had, and only the owner still has; empty: none.</summary>
    public string Violation { get; private set; } = "";

    public void Push(bool isLast)
    {
        var cut = Changes.Take(isLast ? TimeSpan.MaxValue : _now - grace);
        _story.Add("take");
        GoOn();
        cut.Sort(Look, deletes: true);
        _story.Add("sort");
        foreach (var name in cut.Files.Order(StringComparer.Ordinal))
        {
            GoOn();
            if (!Owner.TryGetValue(name, out var message))
                continue;
            foreach (var folder in ChangeCut.FoldersOf(name))
                Receiver[folder] = Folder;
            _arrived.Add(Receiver[name] = message);
            _story.Add($"send {name}");
        }
        GoOn();
        if (!isLast && _random.Chance(0.1))
            return;
        if (cut.Gone.Count > 0 && !isLast && HoldsRenamed)
            Changes.HoldRenamed(cut, cut.HasVanished(Look));
        if (cut.Gone.Count > 0)
            Delete([.. Changes.RulesFor(cut)]);
        GoOn();
        Changes.Sent(cut, _now);
        if (Violation.Length == 0 && _arrived.Intersect(Owner.Values).Except(Receiver.Values).Any(m => m != Folder))
            Violation = $"seed {seed}: {string.Join("; ", _story.TakeLast(40))}";

        void GoOn()
        {
            while (!isLast && _random.Chance(0.3))
                Change();
        }
    }

    public void Change()
    {
        _now += TimeSpan.FromSeconds(1);
        var (folder, other, file) = (Any(isFolder: true), Any(isFolder: true), Any(isFolder: false));
        var kind = _random.Below(20);
        if (folder is null || other is null || kind == 0)
            Create(_random.Chance(0.7) || folder is null ? $"d{++_names}" : $"{folder}/d{++_names}", Folder);
        else if (file is null || kind < 4)
        {
            var temporary = $"{folder}/t{++_names}";
            Create(temporary, _names);
            Rename(temporary, $"{other}/m{++_names}");
        }
        else if (kind < 15)
            Rename(file, $"{folder}/m{++_names}");
        else if (kind < 17)
            Remove(file);
        else if (kind == 17)
            Rename(folder, $"d{++_names}");
        else if (kind == 18 && !IsIn(folder, other) && !IsIn(other, folder))
        {
            var temporary = $"d{++_names}";
            Rename(folder, temporary);
            Rename(other, folder);
            Rename(temporary, other);
        }
        else
            Remove(folder);
    }

    private static bool IsIn(string name, string top) => name == top || ChangeCut.FoldersOf(name).Contains(top);

    private TreeFile Look(string name) =>
        new(
            !Owner.TryGetValue(name, out var message) ? FileKind.Missing
            : message == Folder ? FileKind.Folder
            : FileKind.File
        );

    private string? Any(bool isFolder) =>
        Owner.Keys.Where(name => Owner[name] == Folder == isFolder).ToList() is [_, ..] names
            ? names[_random.Below(names.Count)]
            : null;

    private void Create(string name, int message)
    {
        Owner[name] = message;
        Changes.Add(name, ChangeKind.Created, _now);
        if (message == Folder)
            return;
        Changes.Add(name, ChangeKind.Written, _now);
        Changes.Add(name, ChangeKind.Closed, _now);
    }

    private void Remove(string top)
    {
        _story.Add($"rm {top}");
        foreach (var name in Owner.Keys.Where(name => IsIn(name, top)).Reverse().ToList())
        {
            Owner.Remove(name);
            Changes.Add(name, ChangeKind.Removed, _now);
        }
    }

    private void Rename(string from, string to)
    {
        _story.Add($"mv {from} {to}");
        Changes.Add(from, Owner[from] == Folder ? ChangeKind.FolderLeft : ChangeKind.Removed, _now);
        Changes.Add(to, ChangeKind.MovedIn, _now);
        Changes.Renamed(from, to);
        foreach (var (name, message) in Owner.Where(entry => IsIn(entry.Key, from)).ToList())
        {
            Owner.Remove(name);
            Owner[to + name[from.Length..]] = message;
            if (name != from)
                Changes.Add(to + name[from.Length..], ChangeKind.Touched, _now);
        }
    }

    /// <summary>As rsync: the first rule that matches decides, and an excluded name keeps its folders.</summary>
    private void Delete(string[] rules)
    {
        Assert.DoesNotContain(rules, rule => rule.Contains('\\', StringComparison.Ordinal));
        foreach (var name in Receiver.Keys.Where(name => !Owner.ContainsKey(name)).Reverse().ToList())
        {
            if (!ChangeCut.FoldersOf(name).Append(name).All(IsIncluded) || Receiver.Keys.Count(n => IsIn(n, name)) > 1)
                continue;
            Receiver.Remove(name);
            _story.Add($"delete {name}");
        }

        bool IsIncluded(string name) => rules.FirstOrDefault(rule => Matches(rule[2..], name))?[0] != '-';

        bool Matches(string pattern, string name) =>
            pattern == "*"
            || pattern == $"/{name}"
            || (pattern == $"/{name}/" && Receiver[name] == Folder)
            || ChangeCut.FoldersOf(name).Any(folder => pattern == $"/{folder}/**");
    }
}
