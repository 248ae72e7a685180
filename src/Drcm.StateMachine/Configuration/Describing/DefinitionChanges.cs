using Drcm.StateMachine.Configuration.Model.Keys;
using Drcm.StateMachine.Configuration.Model.Uses;

namespace Drcm.StateMachine.Configuration.Describing;

/// <summary>Describes the changes of a new definition for the operator who applies it, and finds changes that are
/// impossible while the cluster runs.</summary>
public static class DefinitionChanges
{
    /// <summary>Remedy for a change that <c>config apply</c> cannot make. From the second feature level on, an edited
    /// cm.cfg can make it, because each node reads the file before it takes effect.</summary>
    private const string ByRestart =
        "copy this cm.cfg to /etc/drcm on every node, "
        + "then run /usr/lib/drcm/renew on one node after the other (docs/howto.md#edit-the-file-on-every-node)";

    /// <summary>Null if the definition can be applied to a running cluster; otherwise the reason why not.</summary>
    /// <param name="level">Feature level of the cluster. Earlier releases receive nothing at an address that was added
    /// after their start.</param>
    public static string? WhyNotWhileRunning(ClusterDefinition from, ClusterDefinition to, int level)
    {
        if (from.UdpPort != to.UdpPort || from.TcpPort != to.TcpPort)
            return $"config apply cannot change udpport and tcpport, which are {from.UdpPort} and {from.TcpPort} now; "
                + $"{(level >= FeatureLevel.Second ? $"to change them, {ByRestart}" : "leave them as they are")}";
        foreach (var node in to.Nodes)
        {
            if (
                from.Nodes.FirstOrDefault(n => n.Id == node.Id) is not { } before
                || before.KeepAliveAddresses.SequenceEqual(node.KeepAliveAddresses)
            )
                continue;
            // The log identifies the node by its first address.
            if (level >= FeatureLevel.Second && before.KeepAliveAddresses[0] == node.KeepAliveAddresses[0])
                continue;
            return level >= FeatureLevel.Second
                ? $"config apply cannot change the first keep_alive_ip of {node.Id}, "
                    + $"which is {before.KeepAliveAddresses[0]} now; {ByRestart}"
                : $"the keep_alive_ip of {node.Id} cannot change from {string.Join(", ", before.KeepAliveAddresses)} "
                    + $"to {string.Join(", ", node.KeepAliveAddresses)} while it is in the cluster; "
                    + $"apply a file without {node.Id} first, then this one";
        }
        return null;
    }

    /// <summary>One line for each change, in the order of the file; empty if both have the same meaning.</summary>
    /// <param name="isPublic">For an event or the status: without the text of a database's settings.</param>
    public static ImmutableArray<string> Between(ClusterDefinition from, ClusterDefinition to, bool isPublic = false) =>
        [
            .. Nodes(from, to),
            .. Resources(from, to),
            .. Rows(
                from.Groups,
                to.Groups,
                g => g.Name,
                g => $": {Members(g)}",
                (before, g) => $": {Members(before)} -> {Members(g)}"
            ),
            .. Places(from, to),
            .. NodeSettings(from, to),
            .. Uses(from, to),
            .. Rows(
                from.Checks,
                to.Checks,
                c => c.Name,
                c => $": {Secrets.Shown(c.Target)}",
                (_, c) => $": {Secrets.Shown(c.Target)}"
            ),
            .. Rows(
                from.Replications,
                to.Replications,
                r => $"replication {r.Name}",
                r => $" of {r.Directory} with {r.Follows}",
                removed: ": pushed no longer; the copies stay where they are"
            ),
            .. ServerSection.All.SelectMany(section => ServerLines(section, from, to, isPublic)),
            .. Timing(from, to),
            .. Rows(from.Alerts, to.Alerts, r => $"alerts to {r.Label}", _ => ""),
        ];

    /// <summary>The rows that were added, changed and removed.</summary>
    /// <param name="name">Identifies a row, also for people. The other texts follow it.</param>
    private static IEnumerable<string> Rows<T>(
        ImmutableArray<T> from,
        ImmutableArray<T> to,
        Func<T, string> name,
        Func<T, string> added,
        Func<T, T, string>? changed = null,
        string removed = ""
    )
        where T : class
    {
        foreach (var row in to)
        {
            var before = from.FirstOrDefault(r => name(r) == name(row));
            if (before is null)
                yield return $"+ {name(row)}{added(row)}";
            else if (!before.Equals(row))
                yield return $"~ {name(row)}{changed?.Invoke(before, row)}";
        }
        foreach (var row in from.Where(r => to.All(t => name(t) != name(r))))
            yield return $"- {name(row)}{removed}";
    }

    private static IEnumerable<string> Resources(ClusterDefinition from, ClusterDefinition to)
    {
        var renamed = LeavingDisks.Renamed(Topology.Of(from), Topology.Of(to));
        var places = PlacesOf(to);
        return
        [
            .. renamed.Select(r => $"~ {r.Former} is called {r.Present} now"),
            .. Rows(
                from.Resources.RemoveAll(r => renamed.Any(n => n.Former == r.Id)),
                to.Resources.RemoveAll(r => renamed.Any(n => n.Present == r.Id)),
                r => r.Id.ToString(),
                r => places[r.Id].Any() ? $" on {Joined(places[r.Id])}" : "",
                (before, row) => ChangedValues(before, row) + WhenItCounts(before, row),
                ": stopped, then gone"
            ),
        ];
    }

    private static IEnumerable<string> ServerLines(
        ServerSection section,
        ClusterDefinition from,
        ClusterDefinition to,
        bool isPublic
    )
    {
        string Shown(string line) => Secrets.Shown(isPublic ? section.Public(line) : line);

        foreach (var database in to.Resources.Select(r => r.Id).Where(id => id.Kind == section.Kind))
        {
            var (before, after) = (section.LinesOf(from, database.Nickname), section.LinesOf(to, database.Nickname));
            foreach (var line in after.Except(before, StringComparer.Ordinal))
            {
                yield return before.FirstOrDefault(l => section.Subject(l) == section.Subject(line)) is { } former
                    ? $"~ {database}: {string.Join(" -> ", new[] { former, line }.Select(Shown).Distinct())}"
                    : $"+ {database}: {Shown(line)}";
            }
            foreach (var line in before.ExceptBy(after.Select(section.Subject), section.Subject))
                yield return $"- {database}: {Shown(line)}";
            if (section.IsOrdered && !before.Where(after.Contains).SequenceEqual(after.Where(before.Contains)))
                yield return $"~ {database}: another order in [{section.Name}]";
        }
    }

    private static string Members(GroupDefinition group) => string.Join(", ", group.Members);

    private static IEnumerable<string> Nodes(ClusterDefinition from, ClusterDefinition to)
    {
        foreach (var node in to.Nodes)
        {
            var before = from.Nodes.FirstOrDefault(n => n.Id == node.Id);
            if (before is null)
                yield return $"+ node {node.Id} ({Role(node)})";
            else if (Role(before) != Role(node))
                yield return $"~ node {node.Id}: {Role(before)} -> {Role(node)}";
            if (before is not null && !before.KeepAliveAddresses.SequenceEqual(node.KeepAliveAddresses))
                yield return $"~ node {node.Id}: keep_alive_ip {string.Join(", ", before.KeepAliveAddresses)} -> "
                    + $"{string.Join(", ", node.KeepAliveAddresses)}";
            if (before is not null && before.Site != node.Site)
                yield return $"~ node {node.Id}: {(node.Site.Length > 0 ? $"site = {node.Site}" : "no site")}";
            if (before is not null && before.IsBehindNat != node.IsBehindNat)
                yield return $"~ node {node.Id}: behind_nat = {(node.IsBehindNat ? 1 : 0)}, once its drcmd restarts";
            if (before is not null && before.Hostname != node.Hostname)
                yield return $"~ node {node.Id}: hostname {before.Hostname} -> {node.Hostname}";
        }
        foreach (var node in from.Nodes.Where(n => to.Nodes.All(t => t.Id != n.Id)))
            yield return $"- node {node.Id}: it stops its resources, then leaves";
    }

    private static string WhenItCounts(ResourceDefinition before, ResourceDefinition row) =>
        before.IsAnotherThan(row) ? ": the old one is stopped, then the new one starts"
        : row.IsExclusive && !before.IsExclusive
            ? ": one node at a time has it from now on; where it runs, it is stopped and started again"
        : ChangedRow.WhileRunning(before, row) != row
            ? ": nothing is stopped; some values take effect with its next start"
        : "";

    /// <summary>The names of the changed columns, and the new options.</summary>
    private static string ChangedValues(ResourceDefinition before, ResourceDefinition row)
    {
        var columns = KindLayout
            .Of(row.Id.Kind)
            .Fields.Where((_, i) => before.Columns.ElementAtOrDefault(i) != row.Columns.ElementAtOrDefault(i));
        var options =
            from key in OptionKeys.All
            let values = key.Write(row)
            where !values.SequenceEqual(key.Write(before))
            select values.IsEmpty ? $"without {key.Name}" : Secrets.Shown($"{key.Name}={values[0]}");
        return string.Join(", ", columns.Concat(options)) is { Length: > 0 } all ? $" ({all})" : "";
    }

    /// <summary>For each home of a resource, that node and its backup nodes.</summary>
    private static ILookup<ResourceId, string> PlacesOf(ClusterDefinition definition)
    {
        var topology = Topology.Of(definition);
        return topology.InOrder.ToLookup(slot => slot.Id.Resource, slot => Names(slot.Candidates) + Ranked(slot));

        string Names(IEnumerable<int> places) => string.Join(' ', places.Select(c => definition.Nodes[c].Id));

        string Ranked(SlotTopology slot) =>
            slot.RankedBackups == 0 || topology.Sites.IsEmpty
                ? ""
                : $" (the order up to {definition.Nodes[slot.Candidates[slot.RankedBackups]].Id} wins over sites)";
    }

    /// <summary>One line for each resource or group that gets other nodes.</summary>
    private static IEnumerable<string> Places(ClusterDefinition from, ClusterDefinition to)
    {
        var (before, after) = (PlacesOf(from), PlacesOf(to));
        var (former, present) = (Topology.Of(from), Topology.Of(to));
        return to
            .Resources.Select(r => r.Id)
            .Where(id => former.Resources.ContainsKey(id) && !before[id].SequenceEqual(after[id]))
            .GroupBy(id => $"{Joined(before[id])} -> {Joined(after[id])}", StringComparer.Ordinal)
            .SelectMany(Lines)
            .Distinct(StringComparer.Ordinal);

        IEnumerable<string> Lines(IGrouping<string, ResourceId> change)
        {
            ImmutableArray<ResourceId> all = [.. change];
            return all.Select(id => $"~ {present.NameOf(id, all)}: nodes {change.Key}");
        }
    }

    private static IEnumerable<string> NodeSettings(ClusterDefinition from, ClusterDefinition to)
    {
        foreach (var node in to.Nodes)
        {
            if (from.Nodes.FirstOrDefault(n => n.Id == node.Id) is not { } before)
                continue;
            if (!Settings(before).Equals(Settings(node)) || !Checks(before).SequenceEqual(Checks(node)))
                yield return $"~ node {node.Id}: keep_* or *_check";
            if (before.Fence?.Text != node.Fence?.Text)
                yield return $"~ node {node.Id}: fence {before.Fence?.Agent ?? "none"} -> "
                    + $"{node.Fence?.Agent ?? "none"}"
                    + $"{(before.Fence?.Agent == node.Fence?.Agent ? " with other options" : "")}";
        }
        if (
            !from
                .Nodes.Where(n => to.Nodes.Any(t => t.Id == n.Id))
                .Select(n => n.Id)
                .SequenceEqual(to.Nodes.Where(n => from.Nodes.Any(f => f.Id == n.Id)).Select(n => n.Id))
        )
            yield return "~ order of the nodes, and so of backups";
    }

    /// <summary>Resources that from now on move with others, or no longer do. What a changed group explains is left
    /// out.</summary>
    private static IEnumerable<string> Uses(ClusterDefinition from, ClusterDefinition to)
    {
        var (before, after) = (Topology.Of(from), Topology.Of(to));
        foreach (var id in to.Resources.Select(r => r.Id).Where(before.Resources.ContainsKey))
        {
            var (former, present) = (before.Uses.GetValueOrDefault(id, []), after.Uses.GetValueOrDefault(id, []));
            var ended = former
                .Except(present)
                .Where(u => after.Resources.ContainsKey(u) && !IsGrouped(before, id, u))
                .ToArray();
            var begun = present
                .Except(former)
                .Where(u => before.Resources.ContainsKey(u) && !IsGrouped(after, id, u))
                .ToArray();
            if (ended.Length > 0)
                yield return $"~ {id} no longer uses {string.Join(", ", ended)}, and moves without "
                    + $"{(ended.Length == 1 ? "it" : "them")}";
            if (begun.Length > 0)
                yield return $"~ {id} uses {string.Join(", ", begun)}, and moves with "
                    + $"{(begun.Length == 1 ? "it" : "them")}";
        }
    }

    private static bool IsGrouped(Topology topology, ResourceId one, ResourceId other) =>
        topology.Groups.TryGetValue(one, out var group) && group.Members.Contains(other);

    private static IEnumerable<string> Timing(ClusterDefinition from, ClusterDefinition to)
    {
        if (from.Name != to.Name)
            yield return $"~ cluster_name: {from.Name ?? "no name"} -> {to.Name ?? "no name"}";
        if (from.UdpPort != to.UdpPort)
            yield return $"~ udpport: {from.UdpPort} -> {to.UdpPort}";
        if (from.TcpPort != to.TcpPort)
            yield return $"~ tcpport: {from.TcpPort} -> {to.TcpPort}";
        if (from.Failback != to.Failback)
            yield return "~ failback";
        if (Listed(from) != Listed(to))
            yield return $"~ arbitration_ip: {Listed(from)} -> {Listed(to)}";
        if (from.SelfFence != to.SelfFence)
            yield return $"~ self_fence: {from.SelfFence.ToString().ToLowerInvariant()} -> "
                + $"{to.SelfFence.ToString().ToLowerInvariant()}; for each slot from its next start on";
        if (!from.LinkCheckAddresses.SequenceEqual(to.LinkCheckAddresses))
            yield return $"~ link_check: {Joined(from.LinkCheckAddresses)} -> {Joined(to.LinkCheckAddresses)}";
        if (from.Timing.Lease != to.Timing.Lease || from.Timing.DeadAfter != to.Timing.DeadAfter)
        {
            yield return $"~ timing: dead after {Ms(from.Timing.DeadAfter)} -> {Ms(to.Timing.DeadAfter)}, "
                + $"lease {Ms(from.Timing.Lease)} -> {Ms(to.Timing.Lease)}"
                + "; the new ones count when every node that is up has read of them";
        }
        if (from.Timing.KeepAliveInterval != to.Timing.KeepAliveInterval)
            yield return $"~ keep-alive interval {Ms(from.Timing.KeepAliveInterval)} -> "
                + $"{Ms(to.Timing.KeepAliveInterval)}";
        if (from.Timing.StopBudget != to.Timing.StopBudget)
            yield return $"~ stop budget {Ms(from.Timing.StopBudget)} -> {Ms(to.Timing.StopBudget)}";
        if (from.Timing.ElectionTimeout != to.Timing.ElectionTimeout)
            yield return $"~ election timeout {Ms(from.Timing.ElectionTimeout)} -> {Ms(to.Timing.ElectionTimeout)}: "
                + "the leader is elected again";
        if (from.Timing.InitDead != to.Timing.InitDead)
            yield return $"~ initdead {Ms(from.Timing.InitDead)} -> {Ms(to.Timing.InitDead)}";
    }

    private static string Joined(IEnumerable<string> values) =>
        string.Join(", ", values) is { Length: > 0 } all ? all : "none";

    private static string Listed(ClusterDefinition definition) =>
        definition.GoesAlone ? definition.ArbitratorWords : "none";

    private static string Role(NodeDefinition node) =>
        !node.IsActive ? "inactive"
        : node.IsWitness ? "witness"
        : node.IsVoter ? "voter"
        : "no voter";

    private static (bool, bool, bool) Settings(NodeDefinition node) =>
        (node.KeepServices, node.KeepFilesystems, node.KeepApplications);

    private static IEnumerable<KeyValuePair<ResourceKind, TimeSpan>> Checks(NodeDefinition node) => node.CheckIntervals;

    private static string Ms(TimeSpan time) => $"{time.TotalMilliseconds:0} ms";
}
