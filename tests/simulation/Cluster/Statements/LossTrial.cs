using Drcm.Simulation.Cluster.Drbd;
using Drcm.Simulation.Cluster.Hosts;
using Drcm.Simulation.Cluster.Postgres;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Drcm.StateMachine.Views.Forecasts;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Simulation.Cluster.Statements;

/// <summary>Asks every node what the loss of some hosts would do, cuts their power at the same moment, and compares.
/// </summary>
internal static class LossTrial
{
    /// <summary>Enough for an election, several fence agents, release budgets and a promotion.</summary>
    private static readonly TimeSpan FailoverTime = TimeSpan.FromSeconds(20);

    public static void Run(World world, WorldHost _, FaultStep step)
    {
        if (world.Statements is not { } checks)
            return;
        ImmutableArray<NodeId> lost = [.. step.Others.Where(node => world.Hosts[node].IsOn)];
        if (lost.IsEmpty)
            return;
        var said = checks.All();
        // A disk near the limit may count as slow only at the takeover.
        var isSteady = !world.Hosts.Values.Any(host => host.Disk.WasSlowLately(world.Now));
        var forecasts = said.Where(status => isSteady && ForecastDoubts.Of(status).IsEmpty)
            .DistinctBy(s => s.Cluster.StateDigest)
            .Select(status => (status, ForecastOf(world, status, lost)))
            .ToList();
        // The leader answers drcm why.
        var promised = said.Where(status =>
                isSteady && lost.Length == 1 && status.Cluster.Node == status.Cluster.Leader
            )
            .SelectMany(status => checks.Advice.PromisedWithout(lost[0], status), (status, id) => (status, id))
            .ToList();
        foreach (var node in lost)
            world.Hosts[node].PowerOff(TimeSpan.FromHours(1));
        world.RunFor(FailoverTime + forecasts.Select(f => f.Item2.Lasted).DefaultIfEmpty().Max());
        foreach (var status in said)
        {
            CompareMargin(world, checks, status, lost);
            if (lost is [var only])
                CompareSuccessors(checks, status, only.Value);
        }
        foreach (var (status, forecast) in forecasts)
            CompareForecast(world, status, forecast, lost.Length);
        foreach (var (status, id) in promised)
            checks.Expect(checks.Facts.IsServed(id), "takes it", status, $"{id} runs nowhere without {lost[0]}");
    }

    /// <summary>As <c>drcm simulate</c> makes it.</summary>
    private static ForecastResult ForecastOf(World world, ClusterStatus status, ImmutableArray<NodeId> lost)
    {
        var state = world.Hosts[new NodeId(status.Cluster.Node)].Projection!;
        return world.Statements!.Rules.Loss(new(state, PredictedView.Of(state, status.At), RunTimes.None), lost);
    }

    private static void CompareMargin(
        World world,
        StatusChecks checks,
        ClusterStatus status,
        ImmutableArray<NodeId> lost
    )
    {
        var voters = status.Nodes.Count(node => node.IsVoter && lost.Contains(new NodeId(node.Name)));
        if (voters == 0 || voters > checks.Rules.MayFail(status))
            return;
        var hasDecided =
            world.Log.Leader is not null && lost.All(node => world.Truth.Nodes[node].Status == NodeStatus.Down);
        checks.Expect(hasDecided, "may fail now", status, $"the loss of {Words.List(lost)} blocks the cluster");
    }

    /// <summary><see cref="AcknowledgedRows"/> and <see cref="AcknowledgedWrites"/> check that nothing is lost.
    /// </summary>
    private static void CompareSuccessors(StatusChecks checks, ClusterStatus status, string lost)
    {
        foreach (var line in status.Databases.Where(d => d.Primary == lost && d.WhyHeld is null))
        {
            // The status says "unknown" of a replica that it does not hear, so that one may take over too.
            var unknown = line.Copies.Where(copy => copy.SilentMs is not null).Select(copy => copy.Node);
            Expect(DatabaseCluster.Id, line.Successors.IsEmpty ? [] : [.. line.Successors, .. unknown]);
        }
        foreach (var line in status.Disks.Where(d => d.Owner == lost && d.WhyHeld is null))
        {
            var ready = line.Copies.Where(copy => copy.Node != lost && copy.WhyNot is null);
            Expect(DiskCluster.Slot.Resource, [.. ready.Select(copy => copy.Node)]);
        }

        void Expect(ResourceId id, ImmutableArray<string> nodes)
        {
            if (nodes.IsEmpty)
                return;
            var isTaken = nodes.Any(node => checks.Facts.Serves(new NodeId(node), id));
            checks.Expect(isTaken, "takes over", status, $"{id} is not on {Words.List(nodes)} without {lost}");
        }
    }

    /// <summary>Which replica has the newest rows is chance, so a database may run on another one. The same
    /// holds for the current copies of a directory, and for what avoids a resource: either of two lost nodes may be
    /// declared down first. Without a quorum, a primary runs as long as its replicas confirm.</summary>
    private static void CompareForecast(World world, ClusterStatus status, ForecastResult forecast, int lost)
    {
        var checks = world.Statements!;
        // A forecast assumes that stops succeed. In a maintenance, nothing repairs one that has failed.
        if (
            world.Drbd is not null
            && Maintenance.Covers(world.Truth, DiskCluster.Slot)
            && world.IsPair
            && !world.InForce.GoesAlone
        )
            return;
        foreach (var (slot, _, after) in forecast.Owners)
        {
            var id = slot.Resource;
            var isDown = after is null || forecast.Outages.Any(outage => outage.Slot == slot && outage.Ends is null);
            if (isDown && (forecast.Owners.Count(o => o.Slot.Resource == id) > 1 || id.Kind.IsDatabase()))
                continue;
            // A disk whose writes are frozen cannot be unmounted, but it serves nobody.
            if (isDown && slot == DiskCluster.Slot && world.Drbd?.Copies.Any(c => c.Kernel.IsBlocked) == true)
                continue;
            // A node that has given up keeps what is not exclusive, and nobody counts on that.
            if (isDown && status.Nodes.Any(n => n.Status == NodeStatus.Down && checks.Facts.Serves(new(n.Name), id)))
                continue;
            var isChance =
                !status.Databases.IsEmpty
                || status.DirectoryCopies.Count(copy => !copy.IsBehind) > 2
                || (lost > 1 && Topology.Of(world.Truth.Definition!).Apart.ContainsKey(slot));
            var isTrue =
                isDown || isChance ? checks.Facts.IsServed(id) != isDown : checks.Facts.Serves(after!.Value, id);
            checks.Expect(isTrue, "forecast", status, isDown ? $"{slot} runs" : $"{slot} does not run on {after}");
        }
    }
}
