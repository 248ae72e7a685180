using Drcm.Simulation.Databases;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Simulation.Cluster.Postgres;

/// <summary>The replicated database of a <see cref="World"/>: its data on each host, and its clients. They write to
/// every server that is a primary, with or without the floating address.</summary>
internal sealed class WorldDatabase
{
    /// <summary>About ten rows a second.</summary>
    private const double WriteChance = 0.05;

    private readonly World _world;
    private readonly SortedDictionary<NodeId, WorldData> _data = [];
    private bool _hasBegun;

    public WorldDatabase(World world)
    {
        _world = world;
        Rows = new AcknowledgedRows(world);
        Ends = new PrimaryEnds(world);
        Operator = new DatabaseOperator(world, this);
        foreach (var host in world.Hosts.Values)
            _data.Add(host.Id, new WorldData(world, this, host));
    }

    public Timelines Timelines { get; } = new();

    public AcknowledgedRows Rows { get; }

    public KeptRows Kept { get; } = new();

    public PrimaryEnds Ends { get; }

    public DatabaseOperator Operator { get; }

    /// <summary>The last time at which no server was a primary, and no node had the address.</summary>
    public TimeSpan UnansweredAt { get; private set; }

    public WorldData Of(NodeId node) => _data[node];

    public void Heal()
    {
        foreach (var data in _data.Values)
            data.Heal();
    }

    public void Advance()
    {
        if (!_hasBegun)
            Begin();
        if (
            _data.Values.All(copy => copy.Server.Role != ReplicaRole.Primary)
            && !_world.Truth.Slots.Values.Any(s => s.Id.Resource.Kind == ResourceKind.Ip && s.IsPlaced)
        )
            UnansweredAt = _world.Now;
        foreach (var (node, data) in _data)
        {
            data.Advance();
            data.Watch.Advance();
            Ends.Check(data);
            if (data.Server.Role != ReplicaRole.Primary || data.Host.IsFrozen || data.IsHung)
                continue;
            if (_world.Random.Chance(WriteChance))
                data.Server.Write();
            var acknowledged = data.Server.Acknowledged!;
            Rows.Acknowledge(node, acknowledged);
            Kept.Acknowledge(acknowledged);
        }
    }

    /// <summary><c>drcm postgres init</c> on the first node, as soon as the cluster accepts it.</summary>
    private void Begin()
    {
        var first = _data.Values.First();
        if (_world.Log.Leader is null || first.Host.Copy?.Report is not { } report)
            return;
        _world.Log.Ask(new BeginDatabase(report.Database, first.Host.Id, report.Copy, first.Server.End.Timeline));
        _hasBegun = DatabaseCluster.RecordIn(_world.Truth) is not null;
    }
}
