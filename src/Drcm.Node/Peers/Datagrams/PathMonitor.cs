using System.Collections.Concurrent;
using Drcm.Node.Host.Clock;
using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive;

namespace Drcm.Node.Peers.Datagrams;

/// <summary>Finds out which paths between two nodes work. Each message is sent over every pair of their addresses. The
/// first copy counts; the others only show that their path works. Any thread.</summary>
internal sealed class PathMonitor
{
    /// <summary>Number of newest messages of a node that are remembered. The core rejects later copies as
    /// replays.</summary>
    private const int RememberedMax = 32;

    /// <summary>Several keep-alives, and well below the 7 s after which commits stop waiting for a replica.</summary>
    private static readonly TimeSpan FailedAfter = TimeSpan.FromSeconds(2);

    /// <summary>Each change of the path pauses commits, so a flapping link must not win it back.</summary>
    private static readonly TimeSpan AvoidedFor = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<IPAddress, TimeSpan> _avoidedUntil = new();
    private readonly ConcurrentDictionary<NodeId, Recent> _recent = new();
    private readonly ConcurrentDictionary<NetworkPath, long> _heardAt = new();
    private readonly ConcurrentDictionary<IPAddress, TimeSpan> _expectedAt = new();

    /// <summary>Records that a message with a valid signature arrived over a path of the cluster.</summary>
    /// <returns>False: the message has already arrived over another path. Two copies over the same path are not noticed
    /// here; the core counts them as replays.</returns>
    public bool IsFirst(Message message, NetworkPath path)
    {
        _heardAt[path] = MonotonicClock.Now.Ticks;
        var recent = _recent.GetOrAdd(message.From, _ => new Recent());
        lock (recent)
            return recent.IsFirst((message.FromIncarnation, message.Sequence), path);
    }

    /// <summary>Time since something arrived over the path; null: nothing has.</summary>
    public TimeSpan? HeardAgo(NetworkPath path) =>
        _heardAt.TryGetValue(path, out var at) ? new TimeSpan(Math.Max(0, MonotonicClock.Now.Ticks - at)) : null;

    /// <summary>Like <see cref="HeardAgo"/>, but a path that never worked counts from <see cref="Expect"/>.</summary>
    public TimeSpan SilenceOf(NetworkPath path) =>
        HeardAgo(path) ?? MonotonicClock.Now - _expectedAt.GetValueOrDefault(path.Other, MonotonicClock.Now);

    /// <summary>The first of the paths to one node that works, preferably one that has not failed lately. A path has
    /// failed if it has missed the messages of the last <see cref="FailedAfter"/>. So the choice stays as it is while
    /// the whole node is silent.</summary>
    /// <returns>The other node's address; null: there is no path.</returns>
    public IPAddress? FirstWorking(IEnumerable<NetworkPath> paths) =>
        FirstWorking([.. paths.Select(path => (path.Other, SilenceOf(path)))], MonotonicClock.Now);

    internal IPAddress? FirstWorking((IPAddress Other, TimeSpan Silence)[] paths, TimeSpan now)
    {
        var hasFailed = paths.ToLookup(p => p.Silence > paths.Min(best => best.Silence) + FailedAfter, p => p.Other);
        foreach (var address in hasFailed[true])
            _avoidedUntil[address] = now + AvoidedFor;
        return hasFailed[false].OrderBy(address => now < _avoidedUntil.GetValueOrDefault(address)).FirstOrDefault();
    }

    /// <summary>Messages should come from this address from now on.</summary>
    public void Expect(IPAddress other) => _expectedAt.TryAdd(other, MonotonicClock.Now);

    private sealed class Recent
    {
        private readonly ((Incarnation, long) Message, NetworkPath Path)[] _newest = new (
            (Incarnation, long),
            NetworkPath
        )[RememberedMax];
        private int _next;

        public bool IsFirst((Incarnation, long) message, NetworkPath path)
        {
            foreach (var (known, from) in _newest)
            {
                if (known == message && from.Own is not null)
                    return from == path;
            }
            _newest[_next] = (message, path);
            _next = (_next + 1) % RememberedMax;
            return true;
        }
    }
}

/// <summary>One way between two nodes: an address of this node and one of the other.</summary>
/// <param name="IsByRouter">The message came by <see cref="RouterPath"/>.</param>
internal readonly record struct NetworkPath(IPAddress Own, IPAddress Other, bool IsByRouter = false);
