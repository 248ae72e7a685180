using Drcm.Simulation.Cluster.Hosts;
using Drcm.Simulation.Cluster.Postgres;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Simulation.Cluster.Statements;

/// <summary>Remembers when things were last true in the world. It reads hosts and servers, never a log.</summary>
internal sealed class WorldFacts(World world)
{
    private readonly Dictionary<NodeId, TimeSpan> _awake = [];
    private readonly Dictionary<NodeId, TimeSpan> _away = [];
    private readonly Dictionary<NodeId, TimeSpan> _writable = [];
    private readonly Dictionary<NodeId, TimeSpan> _flushing = [];
    private readonly Dictionary<NodeId, TimeSpan> _errorless = [];
    private readonly Dictionary<(NodeId, ResourceId), TimeSpan> _served = [];
    private readonly Dictionary<(NodeId, NodeId), TimeSpan> _caughtUp = [];
    private readonly Dictionary<(NodeId, int Length), TimeSpan> _walEnds = [];

    /// <summary>For how long the daemon has not run.</summary>
    public TimeSpan AwayFor(NodeId node) => world.Now - _awake.GetValueOrDefault(node);

    /// <summary>For how long the daemon has run without a break.</summary>
    public TimeSpan AwakeFor(NodeId node) =>
        world.Now - TimeSpan.FromTicks(Math.Max(_away.GetValueOrDefault(node).Ticks, StartOf(node).Ticks));

    /// <summary>For how long a daemon that runs has had a full disk.</summary>
    public TimeSpan FullFor(NodeId node) => world.Now - _writable.GetValueOrDefault(node);

    /// <summary>For how long the disk of a daemon that runs has paused, or given errors.</summary>
    public TimeSpan SickFor(NodeId node) =>
        world.Now - TimeOrder.Earliest(_flushing.GetValueOrDefault(node), _errorless.GetValueOrDefault(node));

    public TimeSpan StoppedFor(NodeId node, ResourceId id) => world.Now - _served.GetValueOrDefault((node, id));

    /// <summary>For how long a replica has lacked WAL that another node has.</summary>
    public TimeSpan BehindFor(NodeId node, NodeId other) => world.Now - _caughtUp.GetValueOrDefault((node, other));

    public bool Serves(NodeId node, ResourceId id) => StoppedFor(node, id) == TimeSpan.Zero;

    public bool IsServed(ResourceId id) => world.Hosts.Keys.Any(node => Serves(node, id));

    public void Record(WorldHost host)
    {
        (host.IsTakingPart ? _awake : _away)[host.Id] = world.Now;
        if (host.RanAt == world.Now)
            _awake[host.Id] = world.Now;
        if (!host.IsTakingPart || !host.Disk.IsFull(world.Now))
            _writable[host.Id] = world.Now;
        if (!host.IsTakingPart || !host.Disk.IsPaused(world.Now))
            _flushing[host.Id] = world.Now;
        if (!host.IsTakingPart || host.Disk.IsPaused(world.Now) || !host.Disk.IsFailing(world.Now))
            _errorless[host.Id] = world.Now;
        if (!host.IsOn || host.IsFrozen)
            return;
        foreach (var row in host.Machine.Present.Values)
        {
            if (!row.Id.Kind.IsAlwaysExclusive() || host.IsActive(row))
                _served[(host.Id, row.Id)] = world.Now;
        }
        if (world.Database is not { } database)
            return;
        var own = database.Of(host.Id).Server;
        // One that dies slowly counts as late, like one that hangs.
        if (own.Role == ReplicaRole.Primary || database.Of(host.Id).IsDying)
            _served[(host.Id, DatabaseCluster.Id)] = world.Now;
        _walEnds[(host.Id, own.Wal.Length)] = world.Now;
        foreach (var other in world.Hosts.Keys)
        {
            var asOf =
                own.Wal.Length >= database.Of(other).Server.Wal.Length
                    ? world.Now
                    : _walEnds.GetValueOrDefault((other, own.Wal.Length));
            if (asOf > _caughtUp.GetValueOrDefault((host.Id, other)))
                _caughtUp[(host.Id, other)] = asOf;
        }
    }

    private TimeSpan StartOf(NodeId node) => world.Hosts[node].StartedAt;
}
