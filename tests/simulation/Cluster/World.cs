using Drcm.Simulation.Cluster.Directories;
using Drcm.Simulation.Cluster.Drbd;
using Drcm.Simulation.Cluster.Hosts;
using Drcm.Simulation.Cluster.Postgres;
using Drcm.Simulation.Cluster.Roles;
using Drcm.Simulation.Cluster.Statements;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster;

/// <summary>A whole cluster under one seed and virtual time. Node cores and guards are real; network, log, disks,
/// processes and kernels are simulated. The log is assumed correct: one committed sequence, of which each node has
/// applied a prefix.</summary>
internal sealed class World
{
    /// <summary>Step of the virtual time, short compared with S.</summary>
    public static readonly TimeSpan Step = TimeSpan.FromMilliseconds(5);

    /// <summary>How long a node remembers its own trouble. A real daemon remembers it longer, which would only make
    /// runs longer.</summary>
    public static readonly TimeSpan TroubleMemory = TimeSpan.FromSeconds(2);

    private const int StoryLines = 160;

    /// <summary>After everything else is healed, an operator switches a fenced host on again after this time.</summary>
    private static readonly TimeSpan SwitchedOnAfter = TimeSpan.FromSeconds(5);

    private readonly Queue<(TimeSpan At, string Text)> _story = new();
    private readonly WorldHost[] _hosts;
    private readonly Overlaps _overlaps;
    private readonly List<WorldLog> _logs = [];
    private int _checkedEntries;
    private bool _isHealed;

    /// <param name="level">Feature level of the release that every host begins with.</param>
    /// <exception cref="ArgumentException">That release does not know a feature of the configuration, so no cluster
    /// could begin with both.</exception>
    public World(ulong seed, ClusterDefinition definition, WorldRules rules, int level = FeatureLevel.Newest)
    {
        if (
            level > WorldHost.BeforeDrcm
            && FeatureTable.Missing(FeatureTable.All, definition, level) is [var missing, ..]
        )
            throw new ArgumentException(
                $"the cluster begins with feature level {level}, and {missing.Name} needs {missing.Level}",
                nameof(definition)
            );
        FirstLevel = level;
        Random = new SplitMix64(seed);
        SnapshotRandom = new SplitMix64(seed + 1_000_003);
        DiskRandom = new SplitMix64(seed + 2_000_003);
        Definition = definition;
        Sites = Topology.Of(definition).Sites;
        SiteDelay = Sites.IsEmpty ? TimeSpan.Zero : TimeSpan.FromMilliseconds((long)(seed % 16));
        Rules = rules;
        Log = new WorldLog(this);
        _logs.Add(Log);
        Network = new WorldNetwork(this);
        _overlaps = new Overlaps(this);
        foreach (var node in definition.Nodes)
            Hosts.Add(node.Id, new WorldHost(this, node.Id));
        _hosts = [.. Hosts.Values];
        if (definition.Resources.Any(r => r.Id == DatabaseCluster.Id))
            Database = new WorldDatabase(this);
        if (definition.Resources.Any(r => r is FilesystemDefinition { ReplicatedDisk: not null }))
            Drbd = new WorldDrbd(this);
        if (!definition.Replications.IsEmpty)
            Directory = new WorldDirectory(this);
        if (rules.Statements is { } statements)
            Statements = new StatusChecks(this, seed, statements);
        Log.Begin(definition.Nodes.Where(n => n.IsVoter).Select(n => Hosts[n.Id]));
        foreach (var host in _hosts)
            host.StartDaemon();
    }

    public int FirstLevel { get; }

    public SplitMix64 Random { get; }

    /// <summary>Separate random numbers, so that a seed gives the same faults with and without snapshots.</summary>
    public SplitMix64 SnapshotRandom { get; }

    /// <summary>Separate random numbers for what sick disks store.</summary>
    public SplitMix64 DiskRandom { get; }

    /// <summary>Percentage of starts and of lagging reads that get a snapshot in place of entries.</summary>
    public int Snapshots { get; set; }

    /// <summary>The first configuration, the same on every node.</summary>
    public ClusterDefinition Definition { get; }

    public Sites Sites { get; }

    /// <summary>The time of a message from one site to another.</summary>
    public TimeSpan SiteDelay { get; }

    public WorldRules Rules { get; }

    public SortedList<NodeId, WorldHost> Hosts { get; } = [];

    /// <summary>The log of the newest generation.</summary>
    public WorldLog Log { get; private set; }

    /// <summary>The cluster has two nodes that may continue alone.</summary>
    public bool IsPair => !Definition.ArbitrationAddresses.IsEmpty || Definition.IsFenced;

    /// <summary>The keep-alives of a pair use only a cable between the two nodes. The gateway is on another
    /// network.</summary>
    public bool HasOnlyCable =>
        IsPair
        && Definition.Nodes.All(n =>
            n.KeepAliveAddresses.All(a => a.StartsWith(WorldCluster.Cable, StringComparison.Ordinal))
        );

    /// <summary>Hosts will be lost for good, so it matters which entries each host has on its own disk.</summary>
    public bool LosesMajority { get; set; }

    /// <summary>The hosts are fit for the longer lease most of the time.</summary>
    public bool HasLongerLeases { get; init; }

    /// <summary>A daemon knows the wall clock from its start.</summary>
    public bool HasWallClocks { get; set; }

    /// <summary>The log of a new cluster.</summary>
    public WorldLog FirstLog => _logs[0];

    /// <summary>Number of the newest auth key.</summary>
    public int NewestKey { get; private set; }

    public WorldNetwork Network { get; }

    /// <summary>Null: the cluster has no replicated database.</summary>
    public WorldDatabase? Database { get; }

    /// <summary>Null: the cluster has no DRBD resource.</summary>
    public WorldDrbd? Drbd { get; }

    /// <summary>Null: the cluster has no replicated directory.</summary>
    public WorldDirectory? Directory { get; private init; }

    /// <summary>It has a replicated directory even without a row, as a list of the scripts.</summary>
    public bool HasDirectory
    {
        get => Directory is not null;
        init => Directory ??= value ? new WorldDirectory(this) : null;
    }

    /// <summary>Null: what the nodes say is not checked.</summary>
    public StatusChecks? Statements { get; }

    /// <summary>The cluster has replicated data, which can be lost.</summary>
    public bool HasData => Database is not null || Drbd is not null;

    public TimeSpan Now { get; private set; }

    /// <summary>Delay after a commit until the leader informs the other nodes. Zero: they read the entry soon, with or
    /// without a leader.</summary>
    public TimeSpan Heartbeat { get; set; }

    /// <summary>First violation seen; empty: none.</summary>
    public string Violation { get; private set; } = "";

    /// <summary>The longest overlap for each reason that is documented as not preventable.</summary>
    public SortedDictionary<string, TimeSpan> NotCovered => _overlaps.NotCovered;

    public string Story => string.Join('\n', _story.Select(s => $"{s.At.TotalMilliseconds, 7:0} {s.Text}"));

    /// <summary>What a fence agent does, and its result. Null: the agent switches the host off.</summary>
    public Func<FenceStep, FenceOutcome>? FenceAgent { get; set; }

    public List<NodeId> Fenced { get; } = [];

    public FenceOutcome Fence(FenceStep step)
    {
        Fenced.Add(step.Node);
        Say($"fence agent {step.Agent.Agent} for {step.Node}");
        if (FenceAgent is { } agent)
            return agent(step);
        if (Now < FenceFailsUntil)
            return new FenceOutcome(FenceEnd.NotReached, "no route to the management card");
        if (!Rules.AgentsAreTrue)
            return FenceOutcome.Ended;
        var host = Hosts[step.Node];
        host.PowerOff(
            step.Agent.Reboots ? host.RestartDelay()
            : _isHealed ? SwitchedOnAfter
            : TimeSpan.FromHours(1)
        );
        return FenceOutcome.Ended;
    }

    /// <summary>Until this time, no fence agent reaches its management card.</summary>
    public TimeSpan FenceFailsUntil { get; set; }

    public ClusterState Truth => Log.State;

    /// <summary>The definition in the log. If there is none yet, the one in the file.</summary>
    public ClusterDefinition InForce => Truth.Definition ?? Definition;

    public void Say(string text)
    {
        if (_story.Count == StoryLines)
            _story.Dequeue();
        _story.Enqueue((Now, text));
    }

    /// <summary>Records a violation. Only the first one is kept.</summary>
    public void Fail(string violation)
    {
        if (Violation.Length > 0)
            return;
        Violation = $"at {Now.TotalMilliseconds:0} ms {violation}";
        Say("*** " + Violation);
    }

    public void Heal()
    {
        Network.Heal();
        foreach (var log in _logs)
            log.Heal();
        FenceFailsUntil = TimeSpan.Zero;
        _isHealed = true;
        Database?.Heal();
        Drbd?.Heal();
        foreach (var host in _hosts)
            host.Heal();
        if (Definition.Checks.Any(check => check.IsRole))
            WorldRole.ElectOne(this);
    }

    public void RunFor(TimeSpan duration)
    {
        for (var end = Now + duration; Now < end && Violation.Length == 0; )
            StepOnce();
    }

    /// <summary>Runs until the condition holds; false if it did not within the bound.</summary>
    public bool RunUntil(Func<bool> condition, TimeSpan bound)
    {
        for (var end = Now + bound; Now < end && Violation.Length == 0; )
        {
            if (condition())
                return true;
            StepOnce();
        }
        return condition();
    }

    /// <summary>Every slot that a node can run is started on such a node, at home if its home can run it. The others
    /// are free.</summary>
    public bool IsSettled()
    {
        if (Truth.Definition is not { } definition)
            return false;
        var topology = Topology.Of(definition);
        foreach (var slot in Truth.Slots.Values)
        {
            if (!topology.Slots.TryGetValue(slot.Id, out var known))
                return false;
            var isSettled = slot.Phase switch
            {
                _ when !topology.RolesOf(known.Unit).IsEmpty => slot is { Phase: SlotPhase.Started, Owner: { } owner }
                    && Hosts[owner].HasRole
                    && Hosts[owner].Runs(known.Resource),
                SlotPhase.Started => Hosts[slot.Owner!.Value].Runs(known.Resource)
                    && (
                        slot.Owner == slot.Id.Home
                        || !Can(definition, slot, slot.Id.Home)
                        || Apart.AtHome(Truth, slot) is not null
                    ),
                SlotPhase.Free => topology
                    .Needs.GetValueOrDefault(slot.Id.Resource, [])
                    .Any(n => !Truth.Slots.Values.Any(s => s.Id.Resource == n && s.Phase == SlotPhase.Started))
                    || known.Candidates.All(c => !Can(definition, slot, definition.Nodes[c].Id)),
                _ => false,
            };
            if (!isSettled)
                return false;
        }
        return Truth.Slots.Count > 0
            && _hosts.All(h => !h.IsTakingPart || h.Machine.Present.Values.All(r => IsOwned(topology, h, r)));
    }

    /// <summary>False: the resource is left over from a former row, or its slot is assigned elsewhere by now.</summary>
    private bool IsOwned(Topology topology, WorldHost host, ResourceDefinition row) =>
        topology.Resources.TryGetValue(row.Id, out var known)
        && host.Runs(known)
        && Truth.Slots.Values.Any(s => s.Id.Resource == row.Id && s.Owner == host.Id)
        && WorldMachine.ThingOf(row) == WorldMachine.ThingOf(known);

    public WorldLog LogOf(Generation generation) => _logs.First(l => l.Generation == generation);

    /// <summary>Begins a generation. T6: a node whose daemon started after a newer generation had begun must not ignore
    /// that generation, unless it was alone before, or may boot alone (T8).</summary>
    public WorldLog Begin(WorldHost owner, Generation generation, Func<ClusterState, ClusterState> first)
    {
        var before = HasData && LosesMajority ? owner.StateOnDisk : owner.Log.State;
        var log = new WorldLog(this, owner.Log, owner, generation, Rules.FirstState(before, first(before)));
        Say($"{owner.Id} begins generation {generation}");
        var wasAlone = owner.Log.State.Voters.SetEquals([owner.Id]);
        var mayBeOld = owner.IsConfirmed || wasAlone || before.Definition is { BootsAlone: true };
        if (Log != owner.Log && owner.StartedAt > Log.OpenedAt && !mayBeOld)
            Fail($"{owner.Id} began after {Log.Generation}, and goes on alone with what was before that");
        if (Log != owner.Log && Log.Generation.Owner != owner.Id && owner.ClaimsWholeWatch)
            Fail($"{owner.Id} has watched the other node without a gap, which yet began {Log.Generation}");
        _logs.Add(log);
        if (generation > Log.Generation)
        {
            Log = log;
            _checkedEntries = -1;
        }
        return log;
    }

    /// <summary>Rotates the auth key on every reachable host of the newest generation.</summary>
    public void RotateKey()
    {
        // A rotation needs the log, and a paused disk may still hold up the recovery.
        if (Truth.Recovery is null)
            return;
        NewestKey++;
        Say($"the auth key is rotated to number {NewestKey}");
        foreach (var host in _hosts.Where(h => h.IsTakingPart && h.Log == Log))
            host.TakeKey(NewestKey);
    }

    public int Percent() => Random.Below(100);

    private bool Can(ClusterDefinition definition, SlotState slot, NodeId node) =>
        Truth.Nodes.TryGetValue(node, out var known)
        && known.Status != NodeStatus.Down
        && known.Standby == StandbyKind.None
        && slot.Failures.GetValueOrDefault(node)
            < Topology.Of(definition).Resources[slot.Id.Resource].MigrationThreshold;

    private void StepOnce()
    {
        Now += Step;
        foreach (var host in _hosts)
            host.PassTime(Step);
        Network.Deliver();
        for (var i = 0; i < _logs.Count; i++)
            _logs[i].Advance();
        foreach (var host in _hosts)
            host.Advance();
        Database?.Advance();
        Drbd?.Advance();
        Directory?.Advance();
        _overlaps.Check(_hosts);
        Statements?.Advance(_hosts);
        foreach (var host in _hosts)
        {
            if (host.Core?.Violation is { } violation)
                Fail(violation);
        }
        if (_checkedEntries == Log.Count)
            return;
        _checkedEntries = Log.Count;
        if (StateInvariants.Check(Truth) is { IsEmpty: false } broken)
            Fail(string.Join("; ", broken));
    }
}
