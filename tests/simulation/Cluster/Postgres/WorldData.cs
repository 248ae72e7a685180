using Drcm.Simulation.Cluster.Hosts;
using Drcm.Simulation.Databases;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Simulation.Cluster.Postgres;

/// <summary>What a host has of the database without its daemon: the server, the files that show how it has run, and the
/// memory in the spool.</summary>
internal sealed class WorldData
{
    private readonly World _world;
    private readonly WorldDatabase _database;
    private int _names;

    /// <summary>The order of the promotion that the server is carrying out; null: an operator has asked for
    /// it.</summary>
    private Promote? _promotion;
    private (WorldData Source, string Name)? _connection;

    public WorldData(World world, WorldDatabase database, WorldHost host)
    {
        (_world, _database, Host) = (world, database, host);
        Server = new SimulatedServer(world.Random, database.Timelines);
        Server.Stop();
        Memory = NewCopy();
        Watch = new WorldPrimaryWatch(world, this);
    }

    public WorldHost Host { get; }

    public SimulatedServer Server { get; }

    public WorldPrimaryWatch Watch { get; }

    public bool IsPromotedByHand => _promotion is null;

    public StoredReplica Memory { get; set; }

    public bool IsRunning => Server.Role != ReplicaRole.Down;

    /// <summary>Counts the ends of the server.</summary>
    public int Ends { get; private set; }

    /// <summary>The data directory has drcm.conf.</summary>
    public bool HasSettings { get; set; }

    /// <summary>The data directory has standby.signal. Each promotion removes it, and only drcmd puts it
    /// back.</summary>
    public bool HasSignal { get; set; }

    /// <summary>pg_control shows that the server last ran as a replica.</summary>
    public bool WasStandby { get; private set; }

    /// <summary>Until this time, drcmd and the WAL receiver are slow.</summary>
    public TimeSpan SlowUntil { get; set; }

    public bool IsSlow => _world.Now < SlowUntil;

    /// <summary>PostgreSQL does not receive from a server on an older timeline.</summary>
    public bool IsStreaming =>
        Server.Role == ReplicaRole.Standby
        && _connection is var (source, _)
        && Reaches(source)
        && source.Server.End.Timeline >= Server.End.Timeline;

    public StoredReplica NewCopy() => new($"{ReplicaName.PrefixFor(Host.Id)}{++_names}{ReplicaName.WithSlot}");

    /// <summary>The other server accepts a session from this host.</summary>
    public bool Reaches(WorldData other) =>
        other.IsRunning
        && !other.Host.IsFrozen
        && !_world.Network.IsCut(Host.Id, other.Host.Id)
        && !_world.Network.IsCut(other.Host.Id, Host.Id);

    /// <summary>This replica streams from that primary, and its commits may wait for it.</summary>
    public bool Confirms(WorldData primary, SyncList list) =>
        IsStreaming
        && !Host.IsFrozen
        && _connection is var (source, name)
        && source == primary
        && list.Copies.Contains(name);

    public void Connect(WorldData source) => (_connection, Server.Source) = ((source, Memory.Name), source.Server);

    public void Disconnect()
    {
        (_connection, Server.Source) = (null, null);
        Server.Flush();
    }

    public void Start()
    {
        Server.Start();
        (HasSettings, HasSignal, WasStandby) = (true, true, true);
    }

    /// <summary>What is not flushed may be lost.</summary>
    public void Stop()
    {
        if (!IsRunning)
            return;
        if (_world.Random.Chance(0.5))
            Server.Flush();
        Server.Stop();
        Ends++;
    }

    /// <summary>The server completes the promotion by itself, even if the daemon ends.</summary>
    public void BeginPromotion(Promote? order)
    {
        Disconnect();
        Server.BeginPromotion();
        _promotion = order;
    }

    /// <summary>An operator restores a backup from before the node's last report.</summary>
    /// <returns>False: there is no such backup.</returns>
    public bool Restore()
    {
        var records = (int)Math.Min(Memory.Known.Position - 1, Server.Wal.Length);
        if (records < 1)
            return false;
        Stop();
        Server.CutTo(1 + _world.Random.Below(records));
        (HasSignal, WasStandby) = (true, true);
        return true;
    }

    public void Advance()
    {
        if (!IsRunning || Host.IsFrozen)
            return;
        if (Server.Role == ReplicaRole.Promoting && _world.Random.Chance(0.1))
            EndPromotion();
        if (!_world.Random.Chance(IsSlow ? 0.02 : 0.5) || !IsStreaming)
            return;
        Server.Flush();
        Server.Receive(_connection!.Value.Name);
    }

    private void EndPromotion()
    {
        _world.Say($"{Host.Id} PostgreSQL is promoted at {Server.End}{(_promotion is null ? ", by hand" : "")}");
        if (_promotion is { } order)
            _database.Rows.Show(Host.Id, Server.Wal, order.History);
        Server.BecomePrimary(_promotion?.List ?? SyncList.Closed);
        // All processes of a replica have read its closed list long before (rule 1).
        Server.Use(_promotion?.List ?? SyncList.Closed);
        (HasSignal, WasStandby) = (false, false);
    }
}
