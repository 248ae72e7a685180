using System.Collections.Concurrent;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Files;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Views.Protocol;

namespace Drcm.Node.Spool.Safety;

/// <summary>The one rule for a site's data. Code that replaces or rewinds any needs a <see cref="Permit"/>: they are
/// <see cref="Verified"/> to be elsewhere, a person has <see cref="Confirmed"/> it, or they are <see cref="SetAside"/>.
/// Each of these leads to an event. Thread-safe.</summary>
internal sealed class DataSafety(string spoolDir, TimeProvider? time = null)
{
    public const string FileName = "set-aside";

    /// <summary>How long retired data stay.</summary>
    public static readonly TimeSpan RetiredAge = TimeSpan.FromDays(7);

    /// <summary>Replacements that wait for their event. The node's own log has the older ones.</summary>
    private const int UntoldMax = 100;

    /// <summary>Lines that stay although their path is missing: a disk may only be unmounted.</summary>
    private const int MissingMax = 100;

    private readonly string _record = Path.Combine(spoolDir, FileName);
    private readonly TimeProvider _time = time ?? TimeProvider.System;
    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<string, bool> _changed = new(StringComparer.Ordinal);
    private volatile ImmutableList<KeptItem>? _lines;

    /// <summary>Receives each use of the rule as a sentence, for the node's own log.</summary>
    public Action<string> Notice { get; init; } = _ => { };

    /// <summary>Checks before a deletion. Each gets a path, and returns why it has to stay, or null.</summary>
    public ConcurrentBag<Func<string, string?>> InUse { get; } = [];

    /// <summary>Receives the subject and each path that was deleted.</summary>
    public Action<string, string>? Deleted { get; set; }

    /// <summary>Replacements whose event is not in the log yet, the oldest first.</summary>
    public ConcurrentQueue<ReplacedPath> Untold { get; } = [];

    /// <summary>What is set aside and still there, the oldest first.</summary>
    public ImmutableArray<KeptItem> All => [.. Lines.Where(item => item.Place.IsThere)];

    /// <summary>Whether anything was ever recorded in this spool.</summary>
    public bool HasRecord => !Lines.IsEmpty;

    private ImmutableList<KeptItem> Lines
    {
        get
        {
            if (_lines is { } known)
                return known;
            lock (_lock)
            {
                var lines = BestEffort.Read(() => File.ReadAllLines(_record), []);
                return _lines ??= [.. lines.Select(KeptItem.Parse).OfType<KeptItem>()];
            }
        }
    }

    /// <summary>Records that data may be destroyed, because drcm has shown that they are elsewhere, too.</summary>
    /// <param name="subject">Whose data they are: <c>postgres:shop</c>, or the name of a replicated directory.</param>
    /// <param name="evidence">A clause: <c>n2 has every acknowledged commit</c>.</param>
    public Permit Verified(string subject, string path, string evidence) =>
        Tell(new(subject, path, ReplacementGround.Verified, evidence), evidence);

    /// <summary>Records that data may be destroyed, because a person has confirmed a question that named the loss.
    /// </summary>
    /// <param name="who">As <c>operator root</c>.</param>
    public Permit Confirmed(string subject, string path, string who) =>
        Tell(new(subject, path, ReplacementGround.Confirmed, who), $"confirmed by {who}");

    /// <summary>For a step that destroys nothing new, and so has no event: there are no data, an earlier call has dealt
    /// with them, or the step itself sets them aside.</summary>
    public static Permit Covered(string path) => new Issued(path);

    /// <summary>Records a file or folder that stays until an operator removes it. An empty folder is not reported.
    /// A second call has the size measured again.</summary>
    /// <param name="reason">A clause: why the data are no longer in their place.</param>
    /// <param name="parts">What belongs to them on other disks.</param>
    /// <exception cref="IOException">Not recorded. Nothing deletes them then, but nothing reports them.</exception>
    public void SetAside(string subject, string path, string reason, params string[] parts) =>
        Record(subject, path, reason, parts, age: null);

    /// <summary>As <see cref="SetAside"/>, for former data of a database whose commits are shown to be elsewhere.
    /// They are deleted after <see cref="RetiredAge"/>.</summary>
    /// <exception cref="IOException">Not recorded.</exception>
    public void Retire(string subject, string path, string evidence, params string[] parts) =>
        Record(subject, path, evidence, parts, RetiredAge);

    /// <summary>Whether the item was recorded since the last call.</summary>
    public bool TakeChange(KeptItem item) => _changed.TryRemove(item.Path, out _);

    /// <summary>Records an item as it is, such as one that an earlier release has recorded elsewhere.</summary>
    /// <exception cref="IOException">Not recorded.</exception>
    public void Adopt(KeptItem item)
    {
        // Outside of the lock, because a file system may hang.
        var missing = Lines.Where(line => !line.Place.IsThere).SkipLast(MissingMax).ToArray();
        lock (_lock)
        {
            var next = Lines.RemoveAll(line => line.Path == item.Path || missing.Contains(line)).Add(item);
            DurableFile.Replace(_record, Encoding.UTF8.GetBytes(string.Concat(next.Select(line => $"{line.Line}\n"))));
            _lines = next;
        }
        _changed[item.Path] = true;
    }

    /// <summary>Forgets an item that somebody has put back into use where it is.</summary>
    /// <exception cref="IOException">It is still recorded.</exception>
    public void Release(string path)
    {
        lock (_lock)
        {
            var next = Lines.RemoveAll(line => line.Path == path);
            if (next.Count == Lines.Count)
                return;
            DurableFile.Replace(_record, Encoding.UTF8.GetBytes(string.Concat(next.Select(line => $"{line.Line}\n"))));
            _lines = next;
        }
    }

    /// <summary>Why the file system of a folder has no room to set that much aside; null: it has.</summary>
    public static string? WhyNoRoom(string place, long bytes) =>
        new DriveInfo(place).AvailableFreeSpace is var free && free < bytes
            ? $"{place} has {Words.Size(free)} free, and needs {Words.Size(bytes)} to keep the data that would be "
                + "replaced; make room there"
            : null;

    private void Record(string subject, string path, string reason, string[] parts, TimeSpan? age)
    {
        var place = KeptPath.At(path);
        var known = Lines.Find(line => line.Place == place);
        var since = known?.Since ?? DateTimeOffset.FromUnixTimeSeconds(_time.GetUtcNow().ToUnixTimeSeconds());
        // What is kept for good never gets a timer. One by a clock that is not set would end when it is set.
        var until = known is { Until: null } || since < HostClock.Earliest ? null : since + age;
        var item = new KeptItem(subject, place, [.. parts.Select(KeptPath.At)], Words.Clip(reason), since, until);
        if (item.Line == known?.Line)
            _changed[path] = true;
        else
            Adopt(item);
    }

    private Issued Tell(ReplacedPath replaced, string why)
    {
        Notice($"{replaced.Subject}: the data in {replaced.Path} are replaced: {why}");
        if (Untold.Count < UntoldMax)
            Untold.Enqueue(replaced);
        return new(replaced.Path);
    }

    private sealed class Issued(string path) : Permit
    {
        public override string Path => path;
    }
}
