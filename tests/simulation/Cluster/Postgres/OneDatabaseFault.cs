using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Simulation.Cluster.Postgres;

/// <summary>Stories in which the primary's host of a healthy cluster has one fault that lasts. Another node has to
/// become the primary. In other stories, faults end too soon to show an outage.</summary>
internal static class OneDatabaseFault
{
    /// <summary>Longer than the story, in milliseconds.</summary>
    private const int Lasting = 120_000;

    /// <summary><c>hang_timeout</c>, a takeover, and room to spare.</summary>
    private const int TakeoverTime = 25_000;

    /// <summary>Enough for the base backups, and for the replicas to become successors.</summary>
    private static readonly TimeSpan Healthy = TimeSpan.FromSeconds(12);

    /// <param name="names">The first has the primary.</param>
    public static List<FaultStep> Steps(SplitMix64 random, NodeId[] names)
    {
        var (primary, dying) = (names[0], random.Between(500, 6000));
        var powerOff = new FaultStep(default, "power-off", primary, [], Lasting);
        FaultStep[] fault = random.Below(3) switch
        {
            0 => [new(Healthy, "hang-disk", primary, [], Lasting)],
            1 =>
            [
                new(Healthy, "die-slowly", primary, [], dying),
                powerOff with
                {
                    After = TimeSpan.FromMilliseconds(random.Below(dying)),
                },
            ],
            _ => [new(Healthy, "backlog", names[1], [], Lasting), powerOff],
        };
        return [.. fault, new(default, "another-primary", primary, [], TakeoverTime)];
    }

    /// <summary>Within the time of the step, a server on another host is a primary.</summary>
    public static void ExpectAnotherPrimary(World world, WorldHost host, FaultStep step)
    {
        WorldData[] others = [.. world.Hosts.Keys.Where(node => node != host.Id).Select(world.Database!.Of)];
        // A replica with a backlog has to take over if it has the most WAL. If commits wait for two replicas, the
        // first answer may decide.
        var newest = others.Max(WalOf);
        var mustReplay =
            others.All(data => data.Now < data.BacklogUntil || WalOf(data) < newest)
            || (DatabaseCluster.Row(world).SyncCopies > 1 && others.Any(data => data.Now < data.BacklogUntil));
        var role = mustReplay ? ReplicaRole.Promoting : ReplicaRole.Primary;
        if (!world.RunUntil(() => others.Any(data => data.Server.Role >= role), step.Duration))
            world.Fail($"after one fault of {host.Id}, the database has no primary for {Words.Span(step.Duration)}");
    }

    private static int WalOf(WorldData data) => data.HasSettings ? data.Server.Wal.Length + data.Server.Tail.Length : 0;
}
