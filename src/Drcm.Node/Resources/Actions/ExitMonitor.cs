using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Native;

namespace Drcm.Node.Resources.Actions;

/// <summary>Notices at once when a process ends: one thread waits for a descriptor of each (pidfd_open(2), Linux 5.3).
/// Thread-safe.</summary>
/// <typeparam name="T">What the processes belong to, for example a resource.</typeparam>
internal sealed class ExitMonitor<T> : IDisposable
    where T : notnull
{
    /// <summary>Most processes that are followed at once. More would take too many of the descriptors that the daemon
    /// needs. The regular monitor handles the rest.</summary>
    private const int ProcessesMax = 4096;

    /// <summary>Most ended processes of a resource whose exit codes are kept. An application that replaces its
    /// processes has more; the first ones count.</summary>
    private const int EndedMax = 64;

    private readonly Lock _lock = new();
    private readonly Dictionary<T, Descriptor[]> _followed = [];

    /// <summary>Ended processes of resources whose exit codes will be asked for.</summary>
    private readonly Dictionary<T, List<Descriptor>> _ended = [];
    private readonly Dictionary<T, TimeSpan> _endedAt = [];
    private readonly Descriptor _wake = Posix.EventFd(0, Posix.CloseOnExec | Posix.NonBlocking);
    private Thread? _thread;
    private volatile bool _isEnding;

    /// <summary>Called once for each <see cref="Follow"/>, when the first of the followed processes ends; not called
    /// after <see cref="Forget"/>.</summary>
    public Action<T>? Ended { get; set; }

    /// <summary>True while the processes of the resource are followed and none has ended.</summary>
    public bool IsFollowing(T resource)
    {
        lock (_lock)
            return _followed.ContainsKey(resource);
    }

    /// <summary>When a process of the last <see cref="Follow"/> ended, by <see cref="MonotonicClock.SinceBoot"/>; null:
    /// none has.</summary>
    public TimeSpan? EndedAt(T resource)
    {
        lock (_lock)
            return _endedAt.TryGetValue(resource, out var at) ? at : null;
    }

    /// <param name="isAsked">True if <see cref="HasFailedAsync"/> will be called when the processes have ended.</param>
    public void Follow(T resource, IReadOnlyCollection<int> processes, bool isAsked = false)
    {
        Descriptor[] followed;
        lock (_lock)
        {
            Remove(resource);
            if (isAsked)
                _ended.TryAdd(resource, []);
            var room = ProcessesMax - _followed.Values.Sum(d => d.Length);
            _followed[resource] = followed = [.. processes.Take(room).Select(Posix.PidFdOpen).Where(d => !d.IsInvalid)];
            if (_thread is null && !_isEnding)
                (_thread = new Thread(Run) { IsBackground = true, Name = "exit monitor" }).Start();
        }
        // A process may have ended before its descriptor was opened.
        if (processes.Any(p => ProcessStat.Of(p) is not { IsAlive: true }))
            Tell(resource, followed);
        _wake.Ring();
    }

    public void Forget(T resource)
    {
        lock (_lock)
        {
            Remove(resource);
            if (_ended.Remove(resource, out var ended))
                Close(ended);
        }
        _wake.Ring();
    }

    /// <summary>Whether one of the processes that have ended since the start of the resource has failed, and how the
    /// last one ended, as a clause. Null: nobody knows.</summary>
    public async Task<(bool? HasFailed, string How)> HasFailedAsync(T resource, CancellationToken cancellationToken)
    {
        Descriptor[] ended;
        lock (_lock)
            ended = _ended.TryGetValue(resource, out var all) ? [.. all] : [];
        ProcessExit? last = null;
        foreach (var process in ended)
        {
            if (last is not { IsFailure: true } && await ProcessExit.OfAsync(process, cancellationToken) is { } exit)
                last = exit;
        }
        return (last?.IsFailure, last?.ToString() ?? "");
    }

    public void Dispose()
    {
        lock (_lock)
            _isEnding = true;
        _wake.Ring();
        _thread?.Join();
        lock (_lock)
        {
            foreach (var resource in _followed.Keys.ToArray())
                Remove(resource);
            foreach (var ended in _ended.Values)
                Close(ended);
            _ended.Clear();
        }
        _wake.Dispose();
    }

    private unsafe void Run()
    {
        while (!_isEnding)
        {
            KeyValuePair<T, Descriptor[]>[] followed;
            lock (_lock)
                followed = [.. _followed];
            Posix.PollFd[] requests =
            [
                new(_wake),
                .. followed.SelectMany(f => f.Value).Select(d => new Posix.PollFd(d)),
            ];
            fixed (Posix.PollFd* first = requests)
                _ = Posix.Poll(first, (nuint)requests.Length, -1);
            ulong rung;
            _ = Posix.Read(_wake, (byte*)&rung, sizeof(ulong));
            var next = 1;
            foreach (var (resource, processes) in followed)
            {
                if (requests.Skip(next).Take(processes.Length).Any(r => r.IsReady))
                    Tell(resource, processes);
                next += processes.Length;
            }
        }
    }

    private void Tell(T resource, Descriptor[] processes)
    {
        lock (_lock)
        {
            // The resource may have been stopped meanwhile, or runs in other processes by now.
            if (_followed.GetValueOrDefault(resource) != processes)
                return;
            if (_ended.TryGetValue(resource, out var ended) && ended.Count + processes.Length <= EndedMax)
            {
                _followed.Remove(resource);
                ended.AddRange(processes);
            }
            else
            {
                Remove(resource);
            }
            _endedAt[resource] = MonotonicClock.SinceBoot;
        }
        Ended?.Invoke(resource);
    }

    private void Remove(T resource)
    {
        _endedAt.Remove(resource);
        if (_followed.Remove(resource, out var processes))
            Close(processes);
    }

    private static void Close(IEnumerable<Descriptor> processes)
    {
        foreach (var process in processes)
            process.Dispose();
    }
}
