using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model.Fencing;
using Drcm.StateMachine.Configuration.Model.Uses;
using Drcm.StateMachine.Configuration.Reading;

namespace Drcm.StateMachine.Configuration.Describing;

/// <summary>Describes the cluster that a definition makes, for people who are about to rely on it.</summary>
public sealed record ConfigSummary
{
    /// <summary>Number of names in one line; --json prints all.</summary>
    private const int NamesMax = 8;

    /// <summary>Number of lines about resources that wait for mounts, and about recommended rows.</summary>
    private const int WaitsMax = 8;

    public required TimingDefinition Timing { get; init; }

    public required ImmutableArray<NodeDefinition> Nodes { get; init; }

    public required ImmutableArray<NodeId> Voters { get; init; }

    public required ImmutableArray<ResourceId> Exclusive { get; init; }

    /// <summary>Exclusive resources for which the stop budget is not enough.</summary>
    public required ImmutableArray<(ResourceId Resource, TimeSpan Budget)> Budgets { get; init; }

    public required ImmutableArray<ResourceId> Shared { get; init; }

    public required ImmutableArray<GroupDefinition> Groups { get; init; }

    /// <summary>Exclusive resources that run only on nodes which the other nodes can switch off.</summary>
    public required ImmutableSortedSet<ResourceId> Fenced { get; init; }

    /// <summary>The resources that each resource uses: it starts after them, stops before them and moves with them.
    /// Members of groups are left out, because their groups show it.</summary>
    public required ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> Uses { get; init; }

    /// <summary>Users of <see cref="Uses"/> that may use nothing: <see cref="FilesystemUses.Assumed"/>.</summary>
    public required ImmutableArray<ResourceId> AssumedUsers { get; init; }

    /// <summary>The resources after which each resource starts, wherever they run.</summary>
    public required ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> Needs { get; init; }

    /// <summary>Resources that wait for mounts that they do not use.</summary>
    public required ImmutableArray<MountWait> MountWaits { get; init; }

    /// <summary>Rows that are recommended: <see cref="BootUnits.RowsToStop"/>.</summary>
    public required ImmutableArray<string> RowsToStop { get; init; }

    /// <summary>Exclusive applications without a <c>status_program</c>.</summary>
    public required ImmutableArray<ResourceId> WithoutStatus { get; init; }

    /// <summary>Slots that no active node backs up. They are down whenever their home node is down.</summary>
    public required ImmutableArray<SlotId> WithoutBackup { get; init; }

    /// <summary>The address that either node of a pair asks before it continues alone; empty if the cluster is no such
    /// pair.</summary>
    public required string Arbitrator { get; init; }

    /// <summary>True if each node of a pair fences its peer before it continues alone.</summary>
    public required bool IsFencedPair { get; init; }

    /// <summary>What each replicated database can lose.</summary>
    public required ImmutableArray<(ResourceId Database, string Text)> Databases { get; init; }

    /// <summary>How many replicas of each database have to confirm a commit.</summary>
    public required ImmutableArray<(ResourceId Database, int Count)> SyncCopies { get; init; }

    public ImmutableArray<SiteLoss> SiteLosses { get; init; } = [];

    /// <summary>Voters that may be lost while the others still form a majority.</summary>
    public int LossesSurvived => (Voters.Length - 1) / 2;

    /// <summary>The summary as seen on a host. It has no arbitrator if the host has no router to ask, because neither
    /// of two nodes continues alone then.</summary>
    public static ConfigSummary On(IHostFacts host, ClusterDefinition definition, bool doAgentsEndHosts = true)
    {
        var summary = Of(definition, doAgentsEndHosts);
        return Arbitrators.AreMissing(definition, host) ? summary with { Arbitrator = "" } : summary;
    }

    /// <param name="doAgentsEndHosts">False if a fence agent is missing, or is known to leave its node running.</param>
    public static ConfigSummary Of(ClusterDefinition definition, bool doAgentsEndHosts = true)
    {
        var topology = Topology.Of(definition);
        var backed = definition.Nodes.Where(n => n.IsActive).SelectMany(n => n.Backups).ToImmutableSortedSet();
        var unfenced = definition
            .Nodes.Where(n => n is { IsActive: true, Fence: null })
            .SelectMany(n => n.HomeResources.Concat(n.Backups.Select(b => b.Resource)))
            .ToHashSet();
        var uses = topology.Uses.RemoveRange(topology.Groups.Keys);
        var replicated = StorageCut.Replicated(definition);
        return new ConfigSummary
        {
            Timing = definition.Timing,
            Arbitrator = definition.IsPair ? definition.ArbitratorWords : "",
            IsFencedPair = definition is { IsPair: true, GoesAlone: false } && doAgentsEndHosts,
            Nodes = definition.Nodes,
            Voters = [.. definition.Nodes.Where(n => n.IsVoter).Select(n => n.Id)],
            Exclusive = [.. definition.Resources.Where(r => r.IsExclusive).Select(r => r.Id)],
            Budgets =
            [
                .. definition
                    .Resources.Where(r => !replicated.Contains(r.Id))
                    .Select(r =>
                        (
                            r.Id,
                            ReleaseRules.BudgetOf(
                                r,
                                definition.SelfFence,
                                topology.UsersTime(r.Id, FeatureLevel.Newest)
                            )
                        )
                    )
                    .Where(b => b.Item2 > TimeSpan.Zero),
            ],
            Groups = definition.Groups,
            SiteLosses = SiteLoss.Of(definition),
            Databases = [.. DatabasePromise.Of(definition)],
            SyncCopies = [.. definition.Resources.OfType<DatabaseDefinition>().Select(d => (d.Id, d.SyncCopies))],
            Fenced = doAgentsEndHosts
                ? [.. definition.Resources.Where(r => r.IsExclusive && !unfenced.Contains(r.Id)).Select(r => r.Id)]
                : [],
            Uses = uses,
            AssumedUsers = FilesystemUses.Assumed(definition, uses),
            Needs = topology.Needs,
            MountWaits = MountWait.Of(definition, topology.Uses),
            RowsToStop = BootUnits.RowsToStop(definition),
            WithoutStatus =
            [
                .. definition
                    .Resources.Where(r =>
                        r.Id.Kind == ResourceKind.Application && r is { IsExclusive: true, AnswersStatus: false }
                    )
                    .Select(r => r.Id),
            ],
            Shared = [.. definition.Resources.Where(r => !r.IsExclusive).Select(r => r.Id)],
            WithoutBackup =
            [
                .. definition
                    .Nodes.SelectMany(n => n.HomeResources.Select(r => new SlotId(r, n.Id)))
                    .Where(s => !backed.Contains(s)),
            ],
        };
    }

    /// <summary>The summary as lines, each with a label and a text.</summary>
    public IEnumerable<(string Label, string Text)> Lines() =>
        NodeLines().Concat(TimingLines()).Concat(ResourceLines()).Concat(AdviceLines());

    private IEnumerable<(string Label, string Text)> NodeLines()
    {
        yield return ("nodes", string.Join(", ", Nodes.Select(Describe)));
        yield return ("voters", $"{Voters.Length}: {string.Join(", ", Voters)}");
        var survival = Survival.Of(this);
        foreach (var clause in survival.Survives)
            yield return ("survives", clause);
        foreach (var clause in survival.StopsFor)
            yield return ("does not", clause);
        if (survival.HelpsMost.Length > 0)
            yield return ("helps most", survival.HelpsMost);
    }

    private IEnumerable<(string Label, string Text)> TimingLines()
    {
        yield return (
            "dead after",
            $"{Time(Timing.DeadAfter)} of silence ({Timing.DeadAfter / Timing.KeepAliveInterval:0.#} intervals of "
                + $"{Time(Timing.KeepAliveInterval)}); then a backup node takes over"
        );
        yield return (
            "lease",
            $"{Time(Timing.Lease)}: how long an owner may act without a new acknowledgement from a majority"
        );
        yield return (
            "stop budget",
            $"{Time(Timing.StopBudget)}: time that an owner has to release exclusive resources after its lease ends"
        );
        yield return (
            "election",
            $"the log has a new leader within {Time(Timing.LeaderlessMax)} after the loss of the old one"
        );
        if (AddressCount.Most(Nodes) is var (node, count))
            yield return (
                "addresses",
                $"at most {count} on one node ({node}); tested with up to {AddressCount.TestedMax}"
            );
        yield return ("first start", $"waits up to {Time(Timing.InitDead)} for nodes that were never seen");
    }

    private IEnumerable<(string Label, string Text)> ResourceLines()
    {
        foreach (var group in Groups)
            yield return (
                group.Name,
                $"{string.Join(", ", group.Members)}: started in this order on one node; {WaitOf(group)}"
            );
        foreach (var (database, text) in Databases)
            yield return ("can lose", $"{database}, {text}");
        foreach (var line in Takeovers())
            yield return ("exclusive", line);
        yield return ("not exclusive", List(Shared, "nothing"));
        foreach (var user in Uses)
            yield return ("uses", $"{user.Key} uses {List(user.Value, "")}: they start in order and move together");
        if (!AssumedUsers.IsEmpty)
            yield return (
                "",
                $"assumed of {List(AssumedUsers, "")}, because of their nodes; for each that does not use it, "
                    + $"add a row to [CM_OPTIONS]: {AssumedUsers[0]}, with=none"
            );
        foreach (var user in Needs)
            yield return (
                "needs",
                $"{user.Key} starts after {List(user.Value, "")}, on whatever node, and stops before a planned stop"
            );
    }

    private IEnumerable<(string Label, string Text)> AdviceLines()
    {
        if (!MountWaits.IsEmpty)
            yield return (
                "waits",
                "these start only after the file systems on their node are mounted or have failed. "
                    + "For those that use one, add its row to [CM_OPTIONS]:"
            );
        foreach (var wait in MountWaits.Take(WaitsMax))
            yield return ("", wait.Row);
        if (MountWaits.Length > WaitsMax)
            yield return ("", $"and {MountWaits.Length - WaitsMax} more, which --json has");
        if (!RowsToStop.IsEmpty)
            yield return (
                "recommended",
                "with these rows in [CM_OPTIONS], drcm stops a service that somebody starts on a node without its disk:"
            );
        foreach (var row in RowsToStop.Take(WaitsMax))
            yield return ("", row);
        if (RowsToStop.Length > WaitsMax)
            yield return ("", $"and {RowsToStop.Length - WaitsMax} more, which --json has");
        if (!WithoutStatus.IsEmpty)
        {
            yield return (
                RowsToStop.IsEmpty ? "recommended" : "",
                $"a status_program for {List(WithoutStatus, "")}: if both start and stop fail on a node, "
                    + "only that tells drcm that nothing runs there, and that another node may start it"
            );
        }
        if (!WithoutBackup.IsEmpty)
            yield return ("no backup", List(WithoutBackup, ""));
    }

    /// <summary>The exclusive resources, and what their takeover waits for after the crash of their node. Resources
    /// that wait for the same share a line.</summary>
    public IEnumerable<string> Takeovers()
    {
        if (Exclusive.IsEmpty)
            yield return "nothing";
        var prompt = Exclusive.Except(Budgets.Select(b => b.Resource)).ToImmutableArray();
        if (!prompt.IsEmpty)
            yield return $"{Some(prompt)}: taken over when the owner is declared dead";
        // The other resources have a release budget (O19).
        foreach (var group in Budgets.GroupBy(b => (b.Budget, IsFenced: Fenced.Contains(b.Resource))))
            yield return $"{Some([.. group.Select(b => b.Resource)])}: {Wait(group.Key.Budget, group.Key.IsFenced)}";
    }

    /// <summary>Describes what the failover of a group waits for: its members with the longest release
    /// budget.</summary>
    private string WaitOf(GroupDefinition group)
    {
        var slow = Budgets.Where(b => group.Members.Contains(b.Resource)).ToArray();
        return slow.Length == 0
            ? "taken over when the owner is declared dead"
            : Wait(slow.Max(b => b.Budget), slow.All(b => Fenced.Contains(b.Resource)));
    }

    private string Wait(TimeSpan budget, bool isFenced) =>
        budget switch
        {
            _ when budget != ReleaseRules.Unbounded =>
                $"taken over {Math.Ceiling(ReleaseRules.HoldBack(budget, Timing.StopBudget).TotalSeconds):0} s after "
                    + "the owner is declared dead: by then it is stopped there, or the host has reset itself",
            _ when isFenced => "taken over when a fence agent has switched the owner off",
            _ => "taken over when the owner was fenced, has rebooted or reports it stopped (self_fence is off)",
        };

    private static string Some(ImmutableArray<ResourceId> resources) => Words.List(resources, NamesMax);

    private static string Describe(NodeDefinition node)
    {
        var role = (node.IsActive, node.IsWitness) switch
        {
            (false, _) => ", not active",
            (_, true) => ", witness",
            _ => node.IsVoter ? "" : ", no voter",
        };
        var site = node.Site.Length > 0 ? $", site {node.Site}" : "";
        return $"{node.Id} ({node.Hostname}, {string.Join(" ", node.KeepAliveAddresses)}{site}{role})";
    }

    private static string List<T>(ImmutableArray<T> items, string none) =>
        items.IsEmpty ? none : string.Join(", ", items);

    private static string Time(TimeSpan span) =>
        span < TimeSpan.FromSeconds(1) ? $"{DurationText.Milliseconds(span)} ms" : $"{DurationText.Seconds(span)} s";
}
