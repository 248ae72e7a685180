using Drcm.Simulation.Cluster.Hosts;
using Drcm.Simulation.Cluster.Postgres;
using Drcm.StateMachine;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Building;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Simulation.Cluster.Statements;

/// <summary>Takes the real status of a random node at random moments. "Healthy", "up", "running" and "0 B behind"
/// must have been true within the time to detect a fault. It changes nothing in the world.</summary>
internal sealed class StatusChecks(World world, ulong seed, StatementRules rules)
{
    private const int SamplesPerWhy = 4;

    /// <summary>The longest time that a datagram of the simulation travels.</summary>
    private static readonly TimeSpan InTransit = TimeSpan.FromMilliseconds(800);

    /// <summary>A full disk counts as trouble after one second, at the next tick.</summary>
    private static readonly TimeSpan TroubleTime = TimeSpan.FromSeconds(2);

    /// <summary>Time until the next test of a disk has begun, and counts as hanging.</summary>
    private static readonly TimeSpan HangTime = TimeSpan.FromSeconds(10);

    /// <summary>Time until a slow simulated daemon has looked at its database.</summary>
    private static readonly TimeSpan CopyLookTime = TimeSpan.FromSeconds(4);

    private readonly SplitMix64 _random = new(seed ^ 0x9B05688C);
    private int _samples;

    public StatementRules Rules => rules;

    public WorldFacts Facts { get; } = new(world);

    public AdviceChecks Advice => new(world, this);

    /// <summary>How many statements of each kind were compared with the world.</summary>
    public SortedDictionary<string, int> Counts { get; } = new(StringComparer.Ordinal);

    private TimeSpan Detection => world.Definition.Timing.DeadAfter + InTransit;

    public void Advance(WorldHost[] hosts)
    {
        foreach (var each in hosts)
            Facts.Record(each);
        if (!_random.Chance(rules.SamplesPerSecond * World.Step.TotalSeconds))
            return;
        var host = hosts[_random.Below(hosts.Length)];
        if (!host.IsTakingPart)
            return;
        var own = StatusOf(host);
        // A daemon that has just started or resumed needs the same time to detect a fault.
        foreach (var status in WithShared(own))
        {
            if (Facts.AwakeFor(host.Id) > Detection && Facts.AwakeFor(new(status.ToldBy ?? host.Id.Value)) > Detection)
                Compare(status);
        }
        if (++_samples % SamplesPerWhy == 0)
            Advice.AskWhy(host, own, _samples / SamplesPerWhy);
        if (host.Core!.IsLeading)
            Advice.ReadAlerts(host, own);
    }

    /// <summary>What people see on the node with this status.</summary>
    public ClusterStatus Shared(ClusterStatus own) =>
        SharedStatus.WhomToAsk(own) is { } leader && Reaches(own, new NodeId(leader))
            ? rules.Shared(own, StatusOf(world.Hosts[new NodeId(leader)]))
            : own;

    public bool Reaches(ClusterStatus status, NodeId other) =>
        world.Hosts[other].IsTakingPart
        && !world.Network.IsCut(new NodeId(status.Cluster.Node), other)
        && !world.Network.IsCut(other, new NodeId(status.Cluster.Node));

    /// <summary>The leader's answer may come too late, so a node can show either.</summary>
    private ClusterStatus[] WithShared(ClusterStatus own) =>
        Shared(own) is { ToldBy: not null } shared ? [own, shared] : [own];

    public ClusterStatus StatusOf(WorldHost host)
    {
        var seen = host.Core!.SnapshotAt(host.Clock);
        var leader = host.Log.Reaches(host) ? host.Log.Leader?.Value : null;
        var definition = seen.State.Definition ?? host.Definition;
        var status = StatusBuilder.Of(new(host.Id, definition, DateTimeOffset.UnixEpoch + world.Now, leader), seen);
        // Simulated daemons do not write the configuration in force to their cm.cfg.
        return rules.Status(status with { Nodes = [.. status.Nodes.Select(n => n with { ConfigMatches = null })] });
    }

    /// <summary>The status of every daemon that answers.</summary>
    public ImmutableArray<ClusterStatus> All() =>
        [.. world.Hosts.Values.Where(h => h.IsTakingPart).Select(StatusOf).SelectMany(WithShared)];

    /// <summary>Counts a statement, and fails the run if it is false.</summary>
    public void Expect(bool isTrue, string kind, ClusterStatus status, string but)
    {
        Counts[kind] = Counts.GetValueOrDefault(kind) + 1;
        if (isTrue)
            return;
        var health = Health.Of(status);
        world.Say($"{Health.Summary(status)}. {string.Join(' ', health.Sentences)}");
        world.Fail($"{status.Cluster.Node} says '{kind}', but {but}");
    }

    /// <summary>A cluster that is well has no doubt about itself.</summary>
    public void ExpectNoDoubt()
    {
        foreach (var status in All())
        {
            string[] doubts =
            [
                .. ForecastDoubts.Of(status),
                .. status.Slots.Where(s => s.IsUnconfirmed).Select(s => s.Slot),
                .. status.Databases.Where(d => d.IsUncertain).Select(d => d.Database),
                .. status.Disks.Where(d => d.IsUnguarded || d.Copies.Any(c => c.IsUncertain)).Select(d => d.Disk),
            ];
            Expect(doubts is [], "in doubt", status, $"all is well: {string.Join(", ", doubts)}");
        }
    }

    public static ResourceId ResourceOf(SlotLine slot) =>
        ResourceId.TryParse(slot.Resource, out var id) ? id : throw new FormatException(slot.Resource);

    private void Compare(ClusterStatus status)
    {
        // The status of such a host says only that.
        if (status is { IsRemoved: true } or { Recovery.IsLeftBehind: true })
            return;
        var isHealthy = Health.Of(status).Level == HealthLevel.Good;
        foreach (var node in status.Nodes)
        {
            var id = new NodeId(node.Name);
            var isThere = Facts.AwayFor(id) <= Detection;
            if (node.IsUp || StateValues.Of(status, node) > NodeValue.Pending)
                Expect(isThere, "up", status, $"{id} has been away for {Words.Span(Facts.AwayFor(id))}");
            var isWell =
                isThere
                && Facts.FullFor(id) <= Detection + TroubleTime
                && (Facts.SickFor(id) <= Detection + HangTime || status.Cluster.FeatureLevel < FeatureLevel.Sixth);
            if (isHealthy)
                Expect(isWell, "healthy", status, $"{id} is away, or its disk stores nothing");
        }
        foreach (var slot in status.Slots.Where(s => !Health.IsLeft(status, s)))
        {
            var isRunning = slot.IsRunning || StateValues.Of(slot) is SlotValue.AtHome or SlotValue.OnBackup;
            if (isRunning || (isHealthy && slot.IsUnconfirmed))
                CompareSlot(status, slot);
        }
        foreach (var line in status.Databases.Where(d => d.Primary is not null))
        {
            foreach (var copy in line.Copies.Where(c => c.Behind == 0))
            {
                var time = Facts.BehindFor(new NodeId(copy.Node), new NodeId(line.Primary!));
                Expect(time <= Detection + CopyLookTime, "current", status, $"{copy.Node} has long lacked rows");
            }
            CompareMetrics(status, new NodeId(line.Primary!));
        }
    }

    /// <summary>The series about replicated data. A node without a quorum exports none.</summary>
    private ReplicaReading[] MetricsOf(ClusterStatus status)
    {
        var host = world.Hosts[new NodeId(status.Cluster.Node)];
        return status.Cluster.HasQuorum ? [.. rules.Metrics(status, host.Core!.SnapshotAt(host.Clock))] : [];
    }

    private void CompareMetrics(ClusterStatus status, NodeId primary)
    {
        foreach (var (gauge, value, labels) in MetricsOf(status))
        {
            TimeSpan? falseFor = (gauge.Name, value) switch
            {
                ("drcm_database_primary", 1) => Facts.StoppedFor(primary, DatabaseCluster.Id),
                ("drcm_database_behind", 0) => Facts.BehindFor(new NodeId(labels[1].Word), primary),
                ("drcm_disk_ready", 1) => Facts.AwayFor(new NodeId(labels[1].Word)),
                _ => null,
            };
            if (falseFor is { } time)
                Expect(time <= Detection + CopyLookTime, "metric", status, $"{gauge.Name} is old");
        }
    }

    private void CompareSlot(ClusterStatus status, SlotLine slot)
    {
        var (owner, id) = (new NodeId(slot.Owner!), ResourceOf(slot));
        // A switchover that sick disks have held up keeps its slot for a moment, and the status names it.
        var lacksPrimary = id.Kind.IsDatabase() && status.Databases.Any(line => line.Primary is null);
        if (lacksPrimary && world.Hosts[owner].Disk.WasSlowLately(world.Now))
            return;
        var monitor =
            id.Kind.IsDatabase() ? CopyLookTime
            : world.Hosts[owner].Machine.HasVanished(id)
                ? world.Definition.Nodes.First(node => node.Id == owner).CheckIntervals[id.Kind]
                    + world.Hosts[owner].ClockStoodFor
            : TimeSpan.Zero;
        var time = Facts.StoppedFor(owner, id);
        Expect(time <= Detection + monitor, "running", status, $"{owner} has not run {id} for {Words.Span(time)}");
    }
}
