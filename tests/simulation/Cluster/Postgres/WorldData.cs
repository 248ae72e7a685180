using Drcm.Simulation.Cluster.Hosts;
using Drcm.Simulation.Databases;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Simulation.Cluster.Postgres;

/// <summary>The data of the database on one host of a <see cref="World"/>.</summary>
internal sealed class WorldData : SimulatedData
{
    private readonly World _world;
    private readonly WorldDatabase _database;

    public WorldData(World world, WorldDatabase database, WorldHost host)
        : base(host.Id, world.Random, database.Timelines, world.Rules.Replica)
    {
        (_world, _database, Host) = (world, database, host);
        Watch = new WorldPrimaryWatch(world, this);
    }

    public WorldHost Host { get; }

    public WorldPrimaryWatch Watch { get; }

    public override TimeSpan Now => _world.Now;

    /// <summary>Until this time, drcmd and the WAL receiver are slow.</summary>
    public TimeSpan SlowUntil { get; set; }

    public bool IsSlow => Now < SlowUntil;

    public override SimulatedData Of(NodeId node) => _database.Of(node);

    public override ReplicaReport[] Reports() =>
        [.. _world.Hosts.Values.Select(host => host.Copy?.Report).OfType<ReplicaReport>()];

    public override void Say(string what) => _world.Say($"{Node} {what}");

    public override bool Reaches(SimulatedData other) =>
        base.Reaches(other)
        && !_world.Hosts[other.Node].IsFrozen
        && !_world.Network.IsCut(Node, other.Node)
        && !_world.Network.IsCut(other.Node, Node);

    /// <summary>This replica streams from that primary, and its commits may wait for it.</summary>
    public bool Confirms(WorldData primary, SyncList list) =>
        IsStreaming && !Host.IsFrozen && !IsHung && Source == primary && list.Copies.Contains(ConnectedAs!);

    /// <summary>The disk of the data and of the spool hangs.</summary>
    public void Hang(TimeSpan time)
    {
        HungUntil = Now + time;
        Host.Disk.Pause(HungUntil);
    }

    /// <summary>A primary crashes, and needs this time to exit.</summary>
    public void DieSlowly(TimeSpan time)
    {
        if (Server.Role != ReplicaRole.Primary || Host.IsFrozen)
            return;
        Stop();
        DyingUntil = Now + time;
    }

    public void LosePower()
    {
        Stop();
        DyingUntil = default;
    }

    public void Heal() => SlowUntil = FlakyUntil = HungUntil = BacklogUntil = DyingUntil = TimeSpan.Zero;

    public void Advance()
    {
        if (!IsRunning || Host.IsFrozen || IsHung)
            return;
        if (Server.Role == ReplicaRole.Promoting && Random.Chance(0.1))
            EndPromotion();
        if (!Random.Chance(IsSlow ? 0.02 : 0.5) || !IsStreaming)
            return;
        Server.Flush();
        Receive();
    }

    protected override void BecomePrimary(Promote? order)
    {
        if (order is not null)
            _database.Rows.Show(Node, Server.Wal, order.History);
        Server.BecomePrimary(order?.List ?? SyncList.Closed);
        // All processes of a replica have read its closed list long before (rule 1).
        Server.Use(order?.List ?? SyncList.Closed);
    }

    protected override void Deleted(string wal)
    {
        if (_database.Kept.WhyNeeded(wal, _world.Hosts.Keys.Select(_database.Of)) is { } why)
            _world.Fail($"{Node} {why}");
    }
}
