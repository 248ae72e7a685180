using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions;

/// <summary>A node that keeps the cluster from a feature level.</summary>
/// <param name="Release">Release of the node's daemon; null: the node is not reachable, or is shutting down.</param>
public sealed record NodeBehind(NodeId Node, string? Release)
{
    /// <summary><c>n3 (2.0.0)</c>.</summary>
    public override string ToString() => $"{Node} ({Release ?? "not reachable"})";
}

/// <summary>How far the nodes are with an upgrade.</summary>
public static class Upgrade
{
    /// <summary>Refuses a command that needs a feature level which the cluster does not have yet.</summary>
    internal static Refusal NeedsAll { get; } =
        new(
            RefusalCode.NeedsUpgrade,
            "this needs a newer release on every node; 'drcm status' shows the release of each"
        );

    /// <summary>Nodes that prevent the cluster from reaching the level, in order. A node that the log does not know yet
    /// counts only while it is reachable, so that new and growing clusters do not wait. A node that is being removed
    /// counts while it is reachable, so that it can still read its removal.</summary>
    /// <param name="definition">The configuration in force.</param>
    /// <param name="reports">Newest report of each node, including the asking one.</param>
    public static ImmutableArray<NodeBehind> Behind(
        ClusterState state,
        ClusterDefinition definition,
        ImmutableSortedDictionary<NodeId, HeardReport> reports,
        int level
    )
    {
        var behind = ImmutableSortedDictionary.CreateBuilder<NodeId, NodeBehind>();
        foreach (var id in definition.Nodes.Select(n => n.Id))
        {
            if (!state.Nodes.ContainsKey(id) && reports.TryGetValue(id, out var heard) && heard.Report.Level < level)
                behind[id] = new(id, heard.Report.Release);
        }
        foreach (var node in state.Nodes.Values)
        {
            var current = CurrentReports.Of(reports, node) is { IsFresh: true, Report.IsLeaving: false } heard
                ? heard.Report
                : null;
            if (current is null ? definition.Nodes.Any(n => n.Id == node.Id) : current.Level < level)
                behind[node.Id] = new(node.Id, current?.Release);
        }
        return [.. behind.Values];
    }

    /// <summary>Why a leader of an earlier release may not get a command: it does not know the command, or would
    /// interpret some rows of the configuration differently.</summary>
    public static ImmutableArray<string> WhyNotReadBy(
        NodeId leader,
        ClusterState state,
        Command command,
        ImmutableSortedDictionary<NodeId, HeardReport> reports
    )
    {
        var report = reports.GetValueOrDefault(leader)?.Report;
        if (
            command is SwitchPartMaintenance or BeginDatabase or AcceptCommitLoss or ReportDisk or AcceptLoss
            && report?.Level < FeatureLevel.Third
        )
            return [NeedsAll.Sentence];
        if (command is SwitchCluster && report?.Level < FeatureLevel.Fourth)
            return [NeedsAll.Sentence];
        if (command is SetStandby { HandsOverVotes: true } && report?.Level < FeatureLevel.Sixth)
            return [NeedsAll.Sentence];
        if (command is not Configure configure || DefinitionText.Read(configure.Definition, out _) is not { } read)
            return [];
        var level = Math.Max(state.Level, report?.Level ?? FeatureLevel.First);
        return
        [
            .. FeatureTable
                .Missing(FeatureTable.All, read, level)
                .Concat(CmConfigReader.Missing(configure.File, level))
                .Select(f =>
                    $"{f.Name} needs a newer drcm on {new NodeBehind(leader, report?.Release)}, which leads: "
                    + "upgrade drcm there first"
                ),
        ];
    }
}
