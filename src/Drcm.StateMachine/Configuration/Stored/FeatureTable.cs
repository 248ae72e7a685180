using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Model.Keys;

namespace Drcm.StateMachine.Configuration.Stored;

/// <summary>A feature that is unknown to releases below a feature level.</summary>
/// <param name="Level">The first level that has the feature.</param>
/// <param name="Name">Name of the feature in messages, for example <c>`with` in [CM_OPTIONS]</c>.</param>
/// <param name="IsUsedBy">Returns whether a configuration needs the feature; null if none can, as for a field of the
/// state.</param>
public sealed record Feature(int Level, string Name, Func<ClusterDefinition, bool>? IsUsedBy = null);

/// <summary>The features that each level adds, one row for each feature. The levels of events are in
/// <c>EventTable</c>.</summary>
public static class FeatureTable
{
    /// <summary>The short syntax of rows in cm.cfg. The definition does not show it, but it needs a level, because
    /// every node stores the applied file and reads it at its next start.</summary>
    public static Feature ShortForm { get; } = new(FeatureLevel.Fourth, "a row with nodes= or without its script");

    /// <summary>Further spellings in cm.cfg. They need a level as <see cref="ShortForm"/> does.</summary>
    public static Feature Spellings { get; } = new(FeatureLevel.Fifth, "a row with ADDRESS/PREFIX or nodes=A,B");

    /// <summary>All features. Rows are added, never removed.</summary>
    public static ImmutableArray<Feature> All { get; } =
    [
        new(FeatureLevel.Second, "file systems that are left alone because somebody else has mounted them"),
        new(FeatureLevel.Second, "the recovery in the state"),
        new(FeatureLevel.Second, "services in the state that run without drcm"),
        new(FeatureLevel.Second, "a further keep_alive_ip for a node that is in the cluster"),
        new(FeatureLevel.Second, "disturbed addresses in the state"),
        new(FeatureLevel.Second, "interfaces in the state that do not work"),
        new(FeatureLevel.Second, "the cause of slot.revoked beside its sentence"),
        new(FeatureLevel.Second, "rows of [CM_ALERTS] that are disabled because their receiver answered 410"),
        new(FeatureLevel.Second, "an operator's stop in the state"),
        new(FeatureLevel.Second, "an edited cm.cfg that takes effect when the nodes restart"),
        new(FeatureLevel.Third, "what starts a service again that runs without drcm"),
        new(FeatureLevel.Second, "a quoted comma in cm.cfg", CanonicalText.NeedsQuotes),
        new(FeatureLevel.Second, "an OCF agent as resource_script", d =>
            d.Resources.Any(r => r is ScriptedDefinition { Agent: not null })
        ),
        new(FeatureLevel.Second, "a link-local address on several interfaces", IpAddressDefinition.IsShared),
        new(FeatureLevel.Second, $"[{GroupDefinition.Section}]", d => !d.Groups.IsEmpty),
        new(FeatureLevel.Third, $"[{CheckDefinition.Section}]", d => !d.Checks.IsEmpty),
        new(FeatureLevel.Third, "checks in the state that are not good"),
        new(FeatureLevel.Third, "the rule by which resources use file systems"),
        new(FeatureLevel.Third, "the users of a removed file system in the state"),
        new(FeatureLevel.Third, "a file system that stays mounted when its row gets another nickname"),
        new(FeatureLevel.Third, "one identity for a disk that is written in several ways"),
        new(FeatureLevel.Third, "one identity for a unit with and without .service"),
        new(FeatureLevel.Third, "slots in the state that are reserved for a node during maintenance"),
        new(FeatureLevel.Third, "who gave an operator's command, and when, in the state"),
        new(FeatureLevel.Third, "standbys, moves, stops and maintenance that end by themselves"),
        new(FeatureLevel.Third, "silences that end by an event, not by a clock"),
        new(FeatureLevel.Third, "resources that stay with a node while drcm is stopped there"),
        new(FeatureLevel.Third, "parts of the cluster in the state that are in maintenance"),
        new(FeatureLevel.Third, "slots in the state that wait for their restart"),
        new(FeatureLevel.Third, "slots in the state that their owner repairs"),
        new(FeatureLevel.Third, "replicated databases in the state"),
        new(FeatureLevel.Third, "copies of DRBD resources in the state"),
        new(FeatureLevel.Third, "a file system on drbd:RESOURCE", d =>
            d.Resources.Any(r => r is FilesystemDefinition { ReplicatedDisk: not null })
        ),
        new(FeatureLevel.Fourth, "replicated databases in the state whose servers are stopped"),
        new(FeatureLevel.Fourth, "histories of replicated databases in the state that a restore has ended"),
        new(FeatureLevel.Fourth, "the upgraded data of a replicated database in the event of a configuration"),
        new(FeatureLevel.Fourth, "copies of DRBD resources in the state that are in doubt, or outdated on their owner"),
        new(FeatureLevel.Fourth, "since which generation a node is alone that has accepted a loss, in the state"),
        new(FeatureLevel.Fourth, "copies that are replaced when the last primary continues after an accepted loss"),
        new(FeatureLevel.Fourth, "the first minute whose jobs the former owner of a crontab has not run"),
        new(FeatureLevel.Fourth, "the job that has asked for a stop"),
        new(FeatureLevel.Fourth, "the stop of the whole cluster in the state"),
        new(FeatureLevel.Fourth, "a database that begins with tablespaces, and copies that report a missing one"),
        new(FeatureLevel.Fourth, "slots that continue under a new home when their home node is removed"),
        new(FeatureLevel.Fourth, "nodes in the state that the shutdown of others has left without a majority"),
        ShortForm,
        new(FeatureLevel.Fourth, "an address without netmask and interface", d =>
            d.Resources.Any(r => r is IpAddressDefinition { IsAuto: true })
        ),
        new(FeatureLevel.Fifth, "sync=sites", d =>
            d.Resources.Any(r => r is DatabaseDefinition { Sync: SyncMode.Sites })
        ),
        new(FeatureLevel.Fifth, "the site of the last owner of a slot in the state"),
        Spellings,
        new(FeatureLevel.Fifth, "a prefix length without an interface", d =>
            d.Resources.Any(r => r is IpAddressDefinition { Prefix: not null })
        ),
        new(FeatureLevel.Fifth, "the ranking of nodes= in a stored configuration"),
        new(FeatureLevel.Fifth, "the node on which a slot was interrupted in the state"),
        new(FeatureLevel.Fifth, "the early successors of a new primary in the state"),
        new(FeatureLevel.Fifth, "the time of a switchover in the state"),
        new(FeatureLevel.Fifth, "a row with one address for each network", d =>
            d.Resources.Any(r => r is IpAddressDefinition { HasSeveral: true })
        ),
        new(FeatureLevel.Fifth, "the comparison of the default gateways of a pair"),
        new(FeatureLevel.Fifth, "the steps of a job that cancel it, or pause the clients for an upgrade"),
        new(FeatureLevel.Fifth, "data in the state that nodes have set aside"),
        new(FeatureLevel.Fifth, "set-aside in the events of a row of [CM_ALERTS]", d =>
            d.Alerts.Any(row => row.Events.Contains(IncidentKind.SetAside.Word()))
        ),
        new(FeatureLevel.Sixth, "instance-down in the events of a row of [CM_ALERTS]", d =>
            d.Alerts.Any(row => row.Events.Contains(IncidentKind.InstanceDown.Word()))
        ),
        new(FeatureLevel.Sixth, "packet-loss in the events of a row of [CM_ALERTS]", d =>
            d.Alerts.Any(row => row.Events.Contains(IncidentKind.PacketLoss.Word()))
        ),
        new(FeatureLevel.Sixth, "failover in the events of a row of [CM_ALERTS]", d =>
            d.Alerts.Any(row => row.Events.Contains(IncidentKind.Failover.Word()))
        ),
        new(FeatureLevel.Sixth, "the number of a slot's restarts in the state"),
        new(FeatureLevel.Sixth, "the cause of a database's failover in the state"),
        new(FeatureLevel.Sixth, "votes that are handed over"),
        new(FeatureLevel.Sixth, "the copies of replicated directories in the state"),
        new(FeatureLevel.Sixth, "planned moves in the state, which may go back to a node that stands by"),
        new(FeatureLevel.Sixth, "a group in a row of [CM_REPLICATION]", d => d.Replications.Any(r => r.Group != "")),
        .. KindLayout
            .All.Where(k => k.Level > FeatureLevel.First)
            .Select(k => new Feature(k.Level, $"[{k.Section}]", d => d.Resources.Any(r => r.Id.Kind == k.Kind))),
        .. ServerSection.All.Select(s => new Feature(s.Level, $"[{s.Name}]", d =>
            d.ServerLines.Any(line => line.Section == s.Name)
        )),
        .. Keys(KeyTable.Server, ClusterKeys.All, d => [d]),
        .. Keys(KeyTable.Node, NodeKeys.All, d => d.Nodes),
        .. Keys(KeyTable.Options, OptionKeys.All, d => d.Resources),
        .. Keys(KeyTable.Checks, CheckKeys.All, d => d.Checks),
        .. Keys(KeyTable.Replication, ReplicationKeys.All, d => d.Replications),
        .. Keys(KeyTable.Alerts, AlertKeys.All, d => d.Alerts),
    ];

    /// <summary>Features that the configuration needs and a cluster of that level lacks.</summary>
    public static ImmutableArray<Feature> Missing(
        ImmutableArray<Feature> table,
        ClusterDefinition definition,
        int level
    ) => [.. table.Where(f => f.Level > level && f.IsUsedBy?.Invoke(definition) == true)];

    private static IEnumerable<Feature> Keys<TOwner>(
        KeyTable section,
        ImmutableArray<ConfigKey<TOwner>> keys,
        Func<ClusterDefinition, IEnumerable<TOwner>> owners
    ) =>
        keys.Where(k => k.Level > FeatureLevel.First)
            .Select(k => new Feature(k.Level, $"{k.Name} in {section.Name}", d =>
                owners(d).Any(o => !k.Write(o).IsEmpty)
            ));
}
