using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.Simulation.Disks;

/// <summary>The replicated log with the real decisions and their effects. Nodes read it late.</summary>
internal sealed class DiskLog
{
    public const string Disk = "r0";

    private const string Configuration = """
        [CM_SERVER]
        [CM_FILESYSTEMS]
        data, drbd:r0, /srv/data, /nfs.sh --type ext4
        [CM_NODE]
        nodename = n1
        hostname = n1
        keep_alive_ip = 192.0.2.1
        node_filesystems = data
        [CM_NODE]
        nodename = n2
        hostname = n2
        keep_alive_ip = 192.0.2.2
        node_backup_filesystems = n1:data

        """;

    private const string Witness = """
        [CM_NODE]
        nodename = n3
        hostname = n3
        keep_alive_ip = 192.0.2.3
        witness = 1
        """;

    private readonly DiskRules _rules;
    private readonly List<ClusterState> _states = [];

    public DiskLog(DiskRules rules, bool hasWitness)
    {
        _rules = rules;
        var definition = CmConfigReader.Read(Configuration + (hasWitness ? Witness : "")).Definition!;
        _states.Add(ClusterState.Empty);
        Append(new ClusterConfigured(CanonicalText.Render(definition)));
        Append(new FeaturesEnabled(FeatureLevel.Newest));
        foreach (var node in definition.Nodes)
            Boot(node.Id, 1);
    }

    private DiskLog(DiskLog other) => (_rules, _states) = (other._rules, [.. other._states]);

    public static SlotId Slot { get; } = new(new ResourceId(ResourceKind.Filesystem, "data"), new NodeId("n1"));

    public int Newest => _states.Count - 1;

    public ClusterState State => _states[^1];

    public ClusterState At(int entry) => _states[entry];

    public static SlotState SlotIn(ClusterState state) => state.Slots[Slot];

    public static LogIndex OutdatedAt(ClusterState state, NodeId node) =>
        state.Disks.GetValueOrDefault(Disk)?.Outdated.GetValueOrDefault(node) ?? LogIndex.None;

    /// <summary>A node of a pair begins a generation of its own, which continues its log.</summary>
    public DiskLog GoAlone(NodeId node)
    {
        var own = new DiskLog(this);
        own._states.Add(
            Pairs.Begin(
                State,
                new Generation((State.Pair ?? PairState.None).Generation.Number + 1, node, new Incarnation(1))
            )
        );
        return own;
    }

    /// <summary>Both nodes of the pair vote again.</summary>
    public void Join() =>
        _states.Add(State with { Pair = State.Pair! with { IsSolo = false }, Voters = [.. State.Nodes.Keys] });

    public void Boot(NodeId node, long run)
    {
        Append(new NodeStarted(node, new Incarnation(run), $"boot{run}"));
        Append(new NodeUp(node, new Incarnation(run)));
    }

    public void Bury(NodeId node) => Append(new NodeDown(node, State.Nodes[node].Round, [.. State.Voters]));

    /// <summary>The leader decides by its newest view.</summary>
    /// <returns>What it has decided; empty: nothing.</returns>
    public string Decide(bool hasWatched = true) =>
        Ask(
            new Observe(
                new LeaderView
                {
                    Reports = State
                        .Nodes.Values.Where(n => n.Status == NodeStatus.Up)
                        .ToImmutableSortedDictionary(n => n.Id, n => new HeardReport(Report(n), IsFresh: true)),
                    LeadingFor = TimeSpan.FromHours(1),
                    KnowsSolo = true,
                    HasWatched = hasWatched || !_rules.Watch,
                }
            )
        );

    /// <returns>What is decided; empty: it is refused.</returns>
    public string Ask(Command command)
    {
        var disks = State.Disks;
        if (!_rules.Fit && command is Observe)
            _states.Add(
                State with
                {
                    Disks = disks.ToImmutableSortedDictionary(
                        d => d.Key,
                        d => d.Value with { Outdated = d.Value.Outdated.Clear() }
                    ),
                }
            );
        var decision = Decider.Decide(
            State,
            command is ReportDisk disk ? disk with { HasWatched = disk.HasWatched || !_rules.Watch } : command
        );
        foreach (var decided in decision.Events)
            Append(decided.Event);
        if (!_rules.Fit && command is Observe)
            _states.Add(State with { Disks = disks });
        return string.Join("; ", decision.Events.Select(e => e.Reason));
    }

    /// <summary>Adds an entry that no rule covers.</summary>
    public void Force(NodeId outdated) =>
        _states.Add(
            State with
            {
                Version = new LogIndex(State.Version.Value + 1),
                Disks = State.Disks.SetItem(
                    Disk,
                    (State.Disks.GetValueOrDefault(Disk) ?? new DiskState(Disk)) is var known
                        ? known with
                        {
                            Outdated = known.Outdated.SetItem(outdated, new LogIndex(State.Version.Value + 1)),
                        }
                        : known
                ),
            }
        );

    public void Append(ClusterEvent happened) =>
        _states.Add(
            Transition
                .Apply(
                    State,
                    new LogIndex(State.Version.Value + 1),
                    new EventBatch(default, "node:leader", [new ReasonedEvent(happened, "")])
                )
                .State
        );

    private NodeReport Report(NodeState node) =>
        new()
        {
            Node = node.Id,
            Incarnation = node.Incarnation,
            BootId = node.BootId,
            Applied = State.Version,
            Epoch = node.Epoch,
            ConfigDigest = "",
            MountsSeenFor = new LogIndex(long.MaxValue),
            Level = FeatureLevel.Newest,
        };
}
