using Drcm.Simulation.Cluster.Drbd;
using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Decisions.Databases;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Takeovers;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster.Postgres;

/// <summary>An operator who works on the database by hand. After the faults, the operator undoes all changes, reads the
/// status, and accepts a loss if it advises that.</summary>
internal sealed class DatabaseOperator(World world, WorldDatabase database)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>How long the status has to show that the database waits, before the operator believes it.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(8);

    /// <summary>Clients write much more often.</summary>
    private static readonly TimeSpan RowIntervalMax = TimeSpan.FromSeconds(2);

    private TimeSpan _lookAt;
    private TimeSpan? _waitsSince;

    /// <summary>Data or a spool were destroyed, so the newest rows may be on no copy that counts.</summary>
    public bool HasDestroyed { get; set; }

    /// <summary>The host that the operator has last declared lost for good.</summary>
    public NodeId? Lost { get; private set; }

    /// <summary>What the operator still waits for; null: the database serves, or the status says why it
    /// cannot.</summary>
    public string? Awaited { get; private set; } = "a look at the status";

    /// <summary>The database has no primary for good, and the status says so.</summary>
    public bool HasGivenUp => Awaited is null && _waitsSince is not null;

    public void Promote(WorldHost host)
    {
        if (host.IsFrozen || database.Of(host.Id) is not { Server.Role: ReplicaRole.Standby } data)
            return;
        data.BeginPromotion(order: null);
        HasDestroyed = true;
    }

    public void Stop(WorldHost host)
    {
        if (!host.IsFrozen)
            database.Of(host.Id).Stop();
    }

    public void Restore(WorldHost host) =>
        HasDestroyed |= host.IsOn && !host.IsFrozen && database.Of(host.Id).Restore();

    /// <summary>As the manual demands, the operator has seen that the last primary is off. In a pair, that is the other
    /// host.</summary>
    public void AcceptLoss(WorldHost host)
    {
        if (host.Log.Leader is not { } leader || DatabaseCluster.RecordIn(host.Log.State) is not { } record)
            return;
        var lost = world.IsPair ? world.Hosts.Values.First(h => h != host) : world.Hosts[record.Last.Node];
        // Nobody declares both hosts of a pair lost for good.
        if (lost.IsOn || (world.IsPair && Lost is { } earlier && earlier != lost.Id))
            return;
        Lost = lost.Id;
        world.Hosts[leader].Submit(new AcceptCommitLoss(record.Name, host.Id));
        HasDestroyed = true;
    }

    public bool IsSettled()
    {
        if (world.Now < _lookAt)
            return Awaited is null;
        _lookAt = world.Now + PollInterval;
        Awaited = Look();
        return Awaited is null;
    }

    private string? Look()
    {
        if (world.Log.Leader is not { } id || world.Hosts[id] is not { Core: { } core } leader)
            return "a leader";
        if (CanonicalText.Render(world.InForce) != CanonicalText.Render(world.Definition))
        {
            leader.Submit(WorldCluster.Configure(world.Definition));
            return $"the first configuration: {leader.LastAnswer?.Text}";
        }
        var seen = core.SnapshotAt(leader.Clock);
        if (ReplicatedDatabases.Outlooks(seen.State, seen.View) is not [var outlook])
            return "the database in the status";
        if (outlook.WhyNoPrimary is { } why)
            return FollowAdvice(leader, outlook, why);
        _waitsSince = null;
        return WhyNotServing(outlook) is { } awaited
            ? $"{awaited}; {string.Join("; ", outlook.Nodes.Select(Describe))}"
            : null;
    }

    private string? FollowAdvice(WorldHost leader, DatabaseOutlook outlook, string why)
    {
        _waitsSince ??= world.Now;
        if (!HasDestroyed || world.Now - _waitsSince < Timeout)
            return $"a primary: {why}; {string.Join("; ", outlook.Nodes.Select(Describe))}";
        if (
            outlook
                .Nodes.Where(n =>
                    why.EndsWith($"accept-loss {DatabaseCluster.Id.Nickname} {n}", StringComparison.Ordinal)
                )
                .ToArray()
            is not [var advised]
        )
            return null;
        world.Say($"the operator follows the advice: {why}");
        leader.Submit(new AcceptCommitLoss(DatabaseCluster.Id.Nickname, advised));
        _waitsSince = null;
        return $"the accepted loss: {why}";
    }

    private string? WhyNotServing(DatabaseOutlook outlook)
    {
        if (outlook.Primary is not { } primary)
            return "a primary, and the status has no reason";
        if (world.Now - database.Rows.NewestAt > RowIntervalMax)
            return $"{primary} to acknowledge rows";
        if (database.Rows.Unnamed is { } node)
            return $"the log to name {node}, which has acknowledged rows after it was given up";
        if (outlook.Nodes.Any(n => n != primary && outlook.View.Of(n) is not { Receipt: StreamState.Streaming }))
            return "all replicas to receive";
        var elsewhere = outlook.Nodes.Count(node => !outlook.View.Sites.AreTogether(node, primary));
        if (
            outlook.State!.Successors.Copies.Count
            != (elsewhere >= outlook.View.Needed ? elsewhere : outlook.Nodes.Length - 1)
        )
            return "all replicas to be successors";
        return world
            .Truth.Slots.Values.Where(s => !DiskCluster.Has(s.Id))
            .All(s => s.Phase == SlotPhase.Started && s.Owner == primary)
            ? null
            : $"the group to run on {primary}";
    }

    private string Describe(NodeId node) =>
        world.Hosts[node].Copy is { Report: { } report } copy
            ? $"{report.Copy} is {report.Role} at {report.End}{(report.IsStray ? ", stray" : "")}"
                + $"{(copy.Problem.Length > 0 ? $" ({copy.Problem})" : "")}"
            : $"{node} has no copy";
}
