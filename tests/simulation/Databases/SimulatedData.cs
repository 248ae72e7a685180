using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Simulation.Databases;

/// <summary>What a host has of a database without its daemon: the server, the files that show how it has run, and the
/// memory in the spool. Each simulation adds the world around it.</summary>
internal abstract class SimulatedData
{
    private readonly List<string> _kept = [];
    private int _names;

    /// <summary>The order of the promotion that the server is carrying out; null: an operator has asked for
    /// it.</summary>
    private Promote? _promotion;
    private (SimulatedData Source, string Name)? _connection;
    private (SimulatedData Source, string Name)? _formerConnection;

    protected SimulatedData(NodeId node, SplitMix64 random, Timelines timelines, DatabaseRules rules)
    {
        (Node, Random, Timelines, Rules) = (node, random, timelines, rules);
        Server = new SimulatedServer(random, timelines);
        Memory = NewCopy();
    }

    public NodeId Node { get; }

    public SplitMix64 Random { get; }

    public Timelines Timelines { get; }

    public DatabaseRules Rules { get; }

    public SimulatedServer Server { get; }

    public StoredReplica Memory { get; set; }

    public abstract TimeSpan Now { get; }

    public bool IsRunning => Server.Role != ReplicaRole.Down;

    /// <summary>The server accepts sessions.</summary>
    public bool IsReady => IsRunning && Server.Wal.Length >= ConsistentAt;

    public bool IsPromotedByHand => _promotion is null;

    /// <summary>Counts the ends of the server.</summary>
    public int Ends { get; private set; }

    /// <summary>The data directory has drcm.conf.</summary>
    public bool HasSettings { get; set; }

    /// <inheritdoc cref="ReplicaFacts.HasStandbySignal"/>
    public bool HasSignal { get; set; }

    /// <inheritdoc cref="ReplicaFacts.HasBackupLabel"/>
    public bool HasBackupLabel { get; set; }

    /// <inheritdoc cref="ReplicaFacts.IsDamaged"/>
    public bool IsDamaged { get; set; }

    /// <inheritdoc cref="ReplicaFacts.RewoundFor"/>
    public LogIndex? RewoundFor { get; set; }

    /// <summary>The records that rewound data need before they accept a session.</summary>
    public int ConsistentAt { get; set; }

    /// <summary>pg_control shows that the server last ran as a replica.</summary>
    public bool WasStandby { get; private set; }

    /// <summary>The WAL of the present data, and of all former ones that are set aside.</summary>
    public IEnumerable<string> Wals => _kept.Append(Server.Wal);

    /// <summary>Until this time, steps fail now and then, before or in their middle.</summary>
    public TimeSpan FlakyUntil { get; set; }

    /// <summary>Until this time, each write waits. Reads work.</summary>
    public TimeSpan HungUntil { get; set; }

    /// <summary>Until this time, the replica replays WAL that it has received. A promotion waits for that.</summary>
    public TimeSpan BacklogUntil { get; set; }

    /// <summary>Until this time, a primary that has crashed still has its process, and looks ready.</summary>
    public TimeSpan DyingUntil { get; set; }

    public bool IsHung => Now < HungUntil;

    public bool IsDying => Now < DyingUntil;

    /// <summary>The node whose server the settings name; null: none.</summary>
    public SimulatedData? Source => _connection?.Source;

    /// <summary>PostgreSQL does not receive from a server on an older timeline.</summary>
    public bool IsStreaming =>
        Server.Role == ReplicaRole.Standby
        && Source is { } source
        && Reaches(source)
        && source.Server.End.Timeline >= Server.End.Timeline;

    /// <summary>The name under which the replica is connected.</summary>
    protected string? ConnectedAs => _connection?.Name;

    public abstract SimulatedData Of(NodeId node);

    /// <summary>The newest reports of all nodes.</summary>
    public abstract ReplicaReport[] Reports();

    public abstract void Say(string what);

    /// <summary>The other server accepts a session from this host.</summary>
    public virtual bool Reaches(SimulatedData other) => other.IsReady;

    /// <summary>Called before each attempt at an order.</summary>
    public virtual void Prepare(ReplicaOrder order) { }

    /// <summary>Called when the agent says that the copy has left the history.</summary>
    public virtual void SetAside() { }

    public StoredReplica NewCopy() =>
        StoredReplica.Blank with
        {
            Name = $"{ReplicaName.PrefixFor(Node)}{++_names}{ReplicaName.WithSlot}",
        };

    /// <summary>Stores how much WAL the running server has, as a poll does in the background.</summary>
    public void StoreWalEnd()
    {
        if (IsReady && !IsHung)
            Memory = Memory.Reaching(Memory.Name, Server.End);
    }

    public void Connect(SimulatedData source) => (_connection, Server.Source) = ((source, Memory.Name), source.Server);

    public void Disconnect()
    {
        (_formerConnection, _connection, Server.Source) = (_connection ?? _formerConnection, null, null);
        if (Rules.Flushed)
            Server.Flush();
    }

    /// <summary>The settings name the primary again from which the replica was last detached.</summary>
    public void Reconnect() => (_connection, Server.Source) = (_formerConnection, _formerConnection?.Source.Server);

    public virtual void Start()
    {
        Server.Start();
        (HasSettings, HasSignal, WasStandby, HasBackupLabel) = (true, true, true, false);
    }

    /// <summary>What is not flushed may be lost.</summary>
    public void Stop()
    {
        if (!IsRunning)
            return;
        if (Random.Chance(0.5))
            Server.Flush();
        if (!Rules.Slots && ConnectedAs is { } name)
            Server.Source?.KeepConnection(name);
        Server.Stop();
        Ends++;
    }

    /// <summary>Other data take the place of the stopped ones.</summary>
    /// <param name="fate">What becomes of the former ones.</param>
    public void Replace(string wal, DataFate fate)
    {
        var (former, isKept) = (Server.Wal, fate == DataFate.SetAside && Rules.Keeps);
        if (isKept)
            _kept.Add(former);
        Server.Replace(wal);
        (_connection, _formerConnection, Server.Source) = (null, null, null);
        (HasSettings, HasSignal, WasStandby, HasBackupLabel) = (true, false, false, true);
        (RewoundFor, ConsistentAt, BacklogUntil) = (null, 0, default);
        if (!isKept)
            Deleted(former);
    }

    /// <summary>The next record arrives.</summary>
    public void Receive()
    {
        if (IsStreaming && !IsHung)
            Server.Receive(ConnectedAs!);
    }

    /// <summary>The server completes the promotion by itself, even if the daemon ends.</summary>
    public void BeginPromotion(Promote? order)
    {
        Disconnect();
        Server.BeginPromotion();
        _promotion = order;
    }

    public void EndPromotion()
    {
        if (Server.Role != ReplicaRole.Promoting || IsHung || Now < BacklogUntil)
            return;
        Say($"PostgreSQL is promoted at {Server.End}{(_promotion is null ? ", by hand" : "")}");
        BecomePrimary(_promotion);
        (HasSignal, WasStandby) = (false, false);
    }

    /// <summary>An operator restores a backup from before the node's last report.</summary>
    /// <returns>False: there is no such backup.</returns>
    public bool Restore()
    {
        var records = (int)Math.Min(Memory.DurableWalEnd.Position - 1, Server.Wal.Length);
        if (records < 1 || IsDamaged || HasBackupLabel || RewoundFor is not null)
            return false;
        var backup = Server.Wal[..(1 + Random.Below(records))];
        // One from before a major upgrade would not start.
        if (Timelines.Of(backup) > Memory.DurableWalEnd.Timeline)
            return false;
        Stop();
        Server.CutTo(backup.Length);
        (HasSignal, WasStandby, ConsistentAt) = (true, true, 0);
        return true;
    }

    /// <summary>Lets the server begin its timeline.</summary>
    /// <param name="order">Null: an operator has promoted it.</param>
    protected abstract void BecomePrimary(Promote? order);

    /// <summary>drcm has deleted or overwritten data with this WAL.</summary>
    protected abstract void Deleted(string wal);
}
