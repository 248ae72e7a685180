using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Native;
using Drcm.StateMachine.Replicas.Directories;

namespace Drcm.Node.Replicas.Directories.Trees;

/// <summary>Watches each folder of a directory with inotify, and adds the names that change to the lists of its
/// receivers. It has a thread of its own, because the kernel's queue is short. Thread-safe.</summary>
/// <remarks><c>FileSystemWatcher</c> cannot be drained on demand, reports no close, and lists no new folder.</remarks>
internal sealed unsafe partial class TreeWatch : IDisposable
{
    /// <summary>Root has 128 instances of inotify, and other programs need some.</summary>
    private const int WatchersMax = 32;

    private const string Limit = "fs.inotify.max_user_watches";

    // inotify(7)
    private const uint Modify = 0x2,
        Attribute = 0x4,
        Close = 0x8,
        MovedFrom = 0x40,
        MovedTo = 0x80,
        Create = 0x100,
        Delete = 0x200,
        Unmount = 0x2000,
        Overflow = 0x4000,
        Ignored = 0x8000,
        OnlyNamedFolders = 0x7000000,
        IsFolder = 0x40000000;

    /// <summary>Lets the kernel merge the events of a busy file.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private static int _watchers;
    private static int _watches;

    private readonly string _directory;
    private readonly Dictionary<int, string> _folders = [];
    private readonly Dictionary<uint, string> _moves = [];
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly WakeUp _wake = new();
    private readonly int _watchesMax = BestEffort.Read(WatchesMax, int.MaxValue);
    private Descriptor? _inotify;
    private volatile bool _isOver;

    /// <param name="isWanted">False: nothing is watched.</param>
    public TreeWatch(string directory, bool isWanted)
    {
        (_directory, _isOver) = (directory, !isWanted);
        new Thread(Run) { IsBackground = true, Name = "watch" }.Start();
    }

    /// <summary>Protects the lists.</summary>
    public Lock Lock { get; } = new();

    public List<ChangeList> Lists { get; } = [];

    /// <summary>Completes when all folders are watched, or cannot be.</summary>
    public Task Ready => _ready.Task;

    /// <summary>Why nothing is watched, with the remedy; empty: it is, or need not be.</summary>
    public string Problem { get; private set; } = "";

    /// <summary>Grows whenever a change may have been missed; null: all are.</summary>
    public long? Gaps { get; private set; }

    /// <summary>Wall clock time of the newest change, or of the beginning, in ticks.</summary>
    public long ChangedAt { get; private set; } = TimeProvider.System.GetUtcNow().UtcTicks;

    /// <summary>Lists all changes up to now. The caller holds the lock.</summary>
    public void Drain()
    {
        const int bytes = 64 * 1024,
            header = 16,
            readsMax = 64;
        var buffer = stackalloc byte[bytes];
        Tree? tree = null;
        // The kernel's queue is smaller than that, and a busy directory must not keep the lock.
        for (var i = 0; i < readsMax && _inotify is not null; i++)
        {
            var count = (int)Posix.Read(_inotify, buffer, bytes);
            if (count <= 0)
                return;
            for (var at = 0; at < count; at += header + Unsafe.ReadUnaligned<int>(buffer + at + 12))
            {
                var name = new ReadOnlySpan<byte>(buffer + at + header, Unsafe.ReadUnaligned<int>(buffer + at + 12));
                Take(
                    tree ??= new(_directory),
                    Unsafe.ReadUnaligned<int>(buffer + at),
                    Unsafe.ReadUnaligned<uint>(buffer + at + 4),
                    Unsafe.ReadUnaligned<uint>(buffer + at + 8),
                    Encoding.Latin1.GetString(name.TrimEnd((byte)0))
                );
            }
            ChangedAt = TimeProvider.System.GetUtcNow().UtcTicks;
        }
        Gaps++;
    }

    public void Dispose()
    {
        _isOver = true;
        _wake.Ring();
    }

    /// <summary>Half of the limit stays for root's other programs.</summary>
    private static int WatchesMax() =>
        int.Parse(File.ReadAllText($"/proc/sys/{Limit.Replace('.', '/')}"), CultureInfo.InvariantCulture) / 2;

    private void Run()
    {
        using var wake = _wake;
        var isAllowed = Interlocked.Increment(ref _watchers) <= WatchersMax;
        using var inotify = isAllowed && !_isOver ? Open(Posix.CloseOnExec | Posix.NonBlocking) : new Descriptor();
        lock (Lock)
        {
            (_inotify, Gaps) = inotify.IsInvalid ? (null, null) : (inotify, (long?)0);
            if (inotify.IsInvalid && !_isOver)
            {
                Problem = isAllowed
                    ? "inotify has no instance left, so drcm scans instead; raise fs.inotify.max_user_instances"
                    : $"drcm watches {WatchersMax} directories already, and scans this one instead; replicate a parent";
            }
            Watch(new(_directory), "", isNew: false);
        }
        _ready.SetResult();
        while (!_isOver && _inotify is not null)
        {
            wake.Wait(null, inotify);
            lock (Lock)
                Drain();
            wake.Wait(Pause);
        }
        lock (Lock)
            End();
        Interlocked.Decrement(ref _watchers);
    }

    private void End()
    {
        Interlocked.Add(ref _watches, -_folders.Count);
        _folders.Clear();
        (_inotify, Gaps) = (null, null);
        _wake.Ring();
    }

    private void Take(Tree tree, int watch, uint mask, uint cookie, string own)
    {
        if ((mask & (Overflow | Unmount)) != 0)
        {
            Gaps++;
            Watch(tree, "", isNew: false);
        }
        if ((mask & Ignored) != 0 && _folders.Remove(watch))
            Interlocked.Decrement(ref _watches);
        if ((mask & Unmount) != 0 || !_folders.TryGetValue(watch, out var folder))
            return;
        var name = own.Length == 0 ? folder : Tree.Below(folder, own);
        Add(
            name,
            (mask & ~IsFolder) switch
            {
                Modify => ChangeKind.Written,
                Close => ChangeKind.Closed,
                Create => ChangeKind.Created,
                MovedTo => ChangeKind.MovedIn,
                MovedFrom when (mask & IsFolder) != 0 => ChangeKind.FolderLeft,
                MovedFrom or Delete => ChangeKind.Removed,
                _ => ChangeKind.Touched,
            }
        );
        // The second half of a rename follows at once, unless the file has left the directory.
        if (_moves.Count > RsyncWords.RulesMax)
            _moves.Clear();
        if ((mask & MovedFrom) != 0)
            _moves[cookie] = name;
        if ((mask & MovedTo) != 0 && _moves.Remove(cookie, out var from))
            Lists.ForEach(list => list.Renamed(from, name));
        if ((mask & IsFolder) != 0 && (mask & MovedFrom) != 0)
            Unwatch(name);
        if ((mask & IsFolder) != 0 && (mask & (Create | MovedTo)) != 0)
            Watch(tree, name, isNew: true);
    }

    /// <summary>A folder that has left the directory would go on reporting under its former name.</summary>
    private void Unwatch(string top)
    {
        var below = top + '/';
        foreach (
            var (watch, _) in _folders.Where(f => f.Value == top || f.Value.StartsWith(below, StringComparison.Ordinal))
        )
        {
            _ = RemoveWatch(_inotify!, watch);
            _folders.Remove(watch);
            Interlocked.Decrement(ref _watches);
        }
    }

    private void Add(string name, ChangeKind kind)
    {
        foreach (var list in Lists)
            list.Add(name, kind, MonotonicClock.Now);
    }

    /// <summary>Adds each watch before it reads the folder, so that no name is missed.</summary>
    private void Watch(Tree tree, string top, bool isNew)
    {
        const uint wanted = Modify | Attribute | Close | MovedFrom | MovedTo | Create | Delete | OnlyNamedFolders;
        Stack<string> folders = new([top]);
        while (_inotify is not null && !_isOver && folders.TryPop(out var folder))
        {
            var watch = AddWatch(_inotify, tree.PathOf(folder), wanted);
            if (watch < 0 && Marshal.GetLastPInvokeError() is Posix.Enoent or Posix.Enotdir)
                continue;
            if (watch < 0 && Marshal.GetLastPInvokeError() != Posix.Enospc)
                Problem = $"inotify fails, so drcm scans instead: {Marshal.GetLastPInvokeErrorMessage()}";
            else if (watch < 0 || (_folders.TryAdd(watch, folder) && Interlocked.Increment(ref _watches) > _watchesMax))
                Problem =
                    $"{Limit} is too low, so drcm scans instead; raise it to twice the number of folders, "
                    + "then run drcm sync run";
            if (Problem.Length > 0)
            {
                End();
                return;
            }
            _folders[watch] = folder;
            foreach (var (name, isFolder) in tree.Entries(folder))
            {
                if (isNew)
                    Add(name, ChangeKind.Touched);
                if (isFolder)
                    folders.Push(name);
            }
        }
    }

    [LibraryImport("libc", EntryPoint = "inotify_init1")]
    private static partial Descriptor Open(int flags);

    [LibraryImport("libc", EntryPoint = "inotify_rm_watch")]
    private static partial int RemoveWatch(Descriptor inotify, int watch);

    [LibraryImport("libc", EntryPoint = "inotify_add_watch", SetLastError = true)]
    private static partial int AddWatch(Descriptor inotify, byte[] path, uint mask);
}
