using Drcm.StateMachine.Configuration.Model.Uses;
using Drcm.StateMachine.Configuration.Stored;

namespace Drcm.StateMachine.Configuration.Model;

/// <summary>What every node must agree on: the part of cm.cfg that decisions read. It is stored in the log as
/// <c>cluster.configured</c> in its canonical text form (<see cref="CanonicalText"/>), every default written out, so
/// that a later release with other defaults reads the same meaning. Directories, logging and <c>http_*</c> are not
/// in it (docs/internals/adr/0001).</summary>
public sealed record ClusterDefinition
{
    /// <summary><c>cluster_name</c>, only for people; null: the cluster has no name.</summary>
    public string? Name { get; init; }

    public required TimingDefinition Timing { get; init; }

    /// <summary>Policy for every slot whose resource has no policy of its own.</summary>
    public required FailbackPolicy Failback { get; init; }

    public SelfFence SelfFence { get; init; }

    /// <summary>UDP port of keep-alives and TCP port of the log; the same on all nodes.</summary>
    public required int UdpPort { get; init; }

    public required int TcpPort { get; init; }

    /// <summary><c>arbitration_ip</c>: addresses with which a node of a pair finds out whether it is the one that is
    /// cut off (T1). If empty, the default gateway of its host is used.</summary>
    public ImmutableArray<string> ArbitrationAddresses { get; init; } = [];

    /// <summary><c>link_check</c>: neighbours of floating addresses, outside of the cluster. If empty, only the carrier
    /// shows whether an interface works.</summary>
    public ImmutableArray<string> LinkCheckAddresses { get; init; } = [];

    /// <summary>Whether a node of a pair may continue alone by asking an arbitrator. False for <c>arbitration_ip =
    /// none</c>.</summary>
    public bool GoesAlone { get; init; } = true;

    /// <summary><c>boot_alone</c>: a node of a pair may begin without the other one (T8).</summary>
    public bool BootsAlone { get; init; }

    /// <summary>True for two voters without a witness that have an arbitrator or fence agents. One of the two may
    /// continue alone.</summary>
    public bool IsPair =>
        Nodes.Count(n => n.IsVoter) == 2 && !Nodes.Any(n => n.IsVoter && n.IsWitness) && (GoesAlone || IsFenced);

    /// <summary>True if no arbitrator is used, and the two nodes can switch each other off (T4).</summary>
    public bool IsFenced => !GoesAlone && Nodes.Where(n => n.IsVoter).All(n => n.Fence is { Reboots: false });

    /// <summary>The arbitrators, as text for people; empty: none.</summary>
    public string ArbitratorWords =>
        !GoesAlone ? ""
        : ArbitrationAddresses.IsEmpty ? "the default gateway"
        : string.Join(", ", ArbitrationAddresses);

    /// <summary>All addresses of the nodes and all floating addresses, normalized. None of them can be an
    /// arbitrator.</summary>
    public IEnumerable<string> OwnAddresses =>
        Nodes
            .SelectMany(n => n.KeepAliveAddresses)
            .Concat(Resources.OfType<IpAddressDefinition>().SelectMany(r => r.NormalAddresses));

    /// <summary>The nodes in file order, which decides between backup nodes that <see cref="Rankings"/> does not
    /// name.</summary>
    public required ImmutableArray<NodeDefinition> Nodes { get; init; }

    /// <summary>The resources, sorted by kind. Those of the same kind are in file order.</summary>
    public required ImmutableArray<ResourceDefinition> Resources { get; init; }

    /// <summary><c>[CM_GROUPS]</c>, in file order. The lists of the nodes name the members, not the group.</summary>
    public ImmutableArray<GroupDefinition> Groups { get; init; } = [];

    /// <summary>The backup nodes that <c>nodes=</c> names for a resource, in its order. They come before the others,
    /// whatever their sites. A list that makes no difference is left out.</summary>
    public ImmutableSortedDictionary<ResourceId, ImmutableArray<NodeId>> Rankings { get; init; } =
        ImmutableSortedDictionary<ResourceId, ImmutableArray<NodeId>>.Empty;

    /// <summary><c>[CM_CHECKS]</c>, in file order.</summary>
    public ImmutableArray<CheckDefinition> Checks { get; init; } = [];

    /// <summary>The rows of each <see cref="ServerSection"/>, in file order.</summary>
    public ImmutableArray<ServerLine> ServerLines { get; init; } = [];

    /// <summary>The rule for which file systems a resource is assumed to use. Not a key of cm.cfg: the cluster keeps
    /// the rule under which the configuration was applied.</summary>
    public UseRule UseRule { get; init; } = UseRule.First;

    /// <summary><c>[CM_REPLICATION]</c>, in file order.</summary>
    public ImmutableArray<ReplicationDefinition> Replications { get; init; } = [];

    /// <summary>Recipients of alerts, in file order; empty: none.</summary>
    public ImmutableArray<AlertRow> Alerts { get; init; } = [];

    /// <summary>This definition as a cluster uses it that does not rank by <c>nodes=</c> yet.</summary>
    public ClusterDefinition Unranked() => Rankings.IsEmpty ? this : this with { Rankings = Rankings.Clear() };

    /// <summary>The node with this host name. A name with a domain also matches the same name without one, if only one
    /// node fits. Null if there is none.</summary>
    public NodeDefinition? NodeOf(string hostname)
    {
        if (Nodes.FirstOrDefault(n => n.IsHost(hostname)) is { } node)
            return node;
        var fitting = Nodes
            .Where(n =>
                Short(n.Hostname).Equals(Short(hostname), StringComparison.OrdinalIgnoreCase)
                && !(n.Hostname.Contains('.') && hostname.Contains('.'))
            )
            .ToArray();
        return fitting.Length == 1 ? fitting[0] : null;

        static string Short(string name) => name.Split('.')[0];
    }

    /// <summary>The only node with a <c>keep_alive_ip</c> among these addresses of a host; null: none or several have
    /// one. Every host has the loopback addresses, so they do not count.</summary>
    public NodeDefinition? NodeAt(IEnumerable<IPAddress> addresses)
    {
        var own = addresses.Where(a => !IPAddress.IsLoopback(a)).ToHashSet();
        return Nodes.Where(n => n.KeepAliveAddresses.Any(a => own.Contains(IPAddress.Parse(a)))).ToArray() is [var only]
            ? only
            : null;
    }
}

/// <summary>The time budget of failure detection. Relations are checked by the reader: see docs/timing.md.</summary>
public sealed record TimingDefinition
{
    /// <summary>Time after which a keep-alive without an answer is followed by the next one
    /// (<c>keep_alive_interval_ms</c>, default 100 ms).</summary>
    public required TimeSpan KeepAliveInterval { get; init; }

    /// <summary>D: silence after which a voter considers a node dead (<c>dead_node_count</c> x interval, always a
    /// multiple of the interval).</summary>
    public required TimeSpan DeadAfter { get; init; }

    /// <summary>L: how long an owner may act without a new acknowledgement from a majority (<c>lease_ms</c>, default
    /// 2/3 D).</summary>
    public required TimeSpan Lease { get; init; }

    /// <summary>S: time from the end of the lease until everything exclusive is released
    /// (<c>stop_budget_ms</c>).</summary>
    public required TimeSpan StopBudget { get; init; }

    /// <summary>Time without a leader before the log elects a new one: at least this time, at most twice this time or D
    /// (<c>election_timeout_ms</c>, default D/2).</summary>
    public required TimeSpan ElectionTimeout { get; init; }

    /// <summary>Time within which a new leader exists, with a fifth to spare, so that the takeover from a dead leader
    /// does not wait for the election.</summary>
    public TimeSpan LeaderlessMax => (ElectionTimeout * 2 < DeadAfter ? ElectionTimeout * 2 : DeadAfter) * 0.8;

    /// <summary>How long the first start of a cluster waits for nodes that were never seen, before their slots go to
    /// other nodes (<c>initdead</c>).</summary>
    public required TimeSpan InitDead { get; init; }
}

public enum FailbackKind
{
    /// <summary>The resource returns as soon as its home node is healthy, as in the original.</summary>
    Auto,

    /// <summary>The resource returns only when an operator moves it.</summary>
    Manual,

    /// <summary>The resource returns after its home node has been up for <see cref="FailbackPolicy.Delay"/>.</summary>
    Delayed,
}

public readonly record struct FailbackPolicy(FailbackKind Kind, TimeSpan Delay)
{
    public static FailbackPolicy Auto => new(FailbackKind.Auto, TimeSpan.Zero);
}

/// <summary>One <c>[CM_NODE]</c>.</summary>
public sealed record NodeDefinition
{
    public required NodeId Id { get; init; }

    /// <summary>The host name that <c>uname -n</c> prints on the node.</summary>
    public required string Hostname { get; init; }

    /// <summary>True if this is the node's host name. Case does not matter, as in DNS.</summary>
    public bool IsHost(string hostname) => Hostname.Equals(hostname, StringComparison.OrdinalIgnoreCase);

    /// <summary><c>keep_alive_ip</c>: one or more literal IP addresses, the first is the main one.</summary>
    public required ImmutableArray<string> KeepAliveAddresses { get; init; }

    /// <summary>False for <c>node_is_active = 0</c>: the node does not vote and owns nothing. Backup nodes own its
    /// slots.</summary>
    public required bool IsActive { get; init; }

    /// <summary>A voter that runs no resources.</summary>
    public required bool IsWitness { get; init; }

    /// <summary>True if the node counts for quorum. The reader applies the rules of docs/internals/architecture.md,
    /// Voters.</summary>
    public required bool IsVoter { get; init; }

    /// <summary><c>site</c>: nodes with the same one can be lost together. Empty: the node is a site of its own.
    /// </summary>
    public string Site { get; init; } = "";

    /// <summary><c>behind_nat</c>: its <c>keep_alive_ip</c> is a public address that its host does not have.</summary>
    public bool IsBehindNat { get; init; }

    public bool KeepServices { get; init; }

    public bool KeepFilesystems { get; init; }

    public bool KeepApplications { get; init; }

    /// <summary>How other nodes fence this node; null if they cannot.</summary>
    public FenceDefinition? Fence { get; init; }

    /// <summary>Monitor interval of each kind on this node (<c>*_check</c> seconds).</summary>
    public ImmutableSortedDictionary<ResourceKind, TimeSpan> CheckIntervals { get; init; } =
        ImmutableSortedDictionary<ResourceKind, TimeSpan>.Empty;

    /// <summary>Resources whose home is this node: by kind, in each kind in file order.</summary>
    public required ImmutableArray<ResourceId> HomeResources { get; init; }

    /// <summary>Slots of other nodes that this node may take over: by kind, in each kind in file order.</summary>
    public required ImmutableArray<SlotId> Backups { get; init; }

    /// <summary>Groups instead of their members, for people. Set only in a <see cref="GroupListing"/>, otherwise
    /// empty.</summary>
    public ImmutableArray<string> HomeGroups { get; init; } = [];

    /// <summary>Like <see cref="HomeGroups"/>, for backups: <c>home:nickname</c>.</summary>
    public ImmutableArray<string> BackupGroups { get; init; } = [];

    public bool Keeps(ResourceKind kind) => KindLayout.Of(kind).IsKeptBy(this);
}
