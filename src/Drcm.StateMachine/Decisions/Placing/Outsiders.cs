using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Placing;

/// <summary>What runs without drcm, and where: hosts with the original program, and file systems and services that were
/// mounted or started by hand. Decisions, explanations, status and alerts read it.</summary>
public sealed class Outsiders
{
    private readonly ClusterState _state;
    private readonly Topology? _topology;
    private readonly Dictionary<NodeId, Outsider> _originals;
    private readonly List<NodeReport> _reports = [];

    /// <param name="view"><see cref="LeaderView.Blind"/>: only <see cref="Against"/> and <see cref="Mounts"/> need
    /// reports.</param>
    public Outsiders(ClusterState state, LeaderView view)
    {
        _state = state;
        _topology = state.Definition is { } definition ? Topology.Of(definition) : null;
        _originals = state
            .Nodes.Values.Where(n => n.OriginalSince is not null)
            .ToDictionary(n => n.Id, n => Outsider.Original(n.Id));
        foreach (var node in state.Nodes.Values)
        {
            // A node that is down reported this earlier, so its slots already show it.
            if (CurrentReports.Of(view, node) is { } heard && (heard.IsFresh || node.Status == NodeStatus.Up))
                _reports.Add(heard.Report);
        }
    }

    public bool HasOriginals => _originals.Count > 0;

    /// <summary>Exclusive file systems that nodes have mounted without drcm.</summary>
    public IEnumerable<(NodeId Node, MountReport Mount)> Mounts =>
        _reports.SelectMany(r => r.Mounts.Select(m => (r.Node, m)));

    /// <summary>The first node of the slot's list whose host runs the DataReel Cluster Manager, and so may run the slot
    /// without asking; null: none does.</summary>
    public Outsider? Original(SlotTopology slot)
    {
        if (!HasOriginals)
            return null;
        foreach (var candidate in slot.Candidates)
        {
            if (_originals.TryGetValue(_topology!.Definition.Nodes[candidate].Id, out var original))
                return original;
        }
        return null;
    }

    /// <summary>Such a node if the slot runs nowhere only because of it.</summary>
    public Outsider? LeftTo(SlotState slot) =>
        HasOriginals
        && slot is { Phase: SlotPhase.Free, IsRetired: false }
        && _topology!.Slots.TryGetValue(slot.Id, out var known)
            ? Original(known)
            : null;

    /// <summary>Nodes that run the slot's service without drcm, according to the log.</summary>
    public IEnumerable<Outsider> Services(SlotState slot) =>
        !slot.Foreign.IsEmpty && _topology!.Resources.TryGetValue(slot.Id.Resource, out var service)
            ? slot.Foreign.Keys.Select(n => Outsider.Service(service, n, slot.ForeignTriggers.GetValueOrDefault(n, "")))
            : [];

    /// <summary>What prevents a node from taking a slot, because it would run twice; null: nothing does, or several
    /// nodes may run it at once. A service that runs on the node itself keeps it from taking a slot that runs
    /// elsewhere, but not from taking a free one.</summary>
    public Outsider? Against(SlotTopology slot, NodeId node)
    {
        var isMount = slot.Id.Resource.Kind == ResourceKind.Filesystem;
        if (slot.Identity.Length == 0 || !(isMount || _topology!.IsLookedFor(slot.Resource)))
            return null;
        Outsider? own = null;
        Outsider? unseen = null;
        foreach (var report in _reports)
        {
            if ((isMount ? Mount(report, slot) : Service(report, slot)) is not { } found)
                continue;
            if (found.Node != node && found.IsSeen)
                return found;
            if (found.Node != node)
                unseen ??= found;
            else if (found.IsSeen && !isMount)
                own = found;
        }
        return unseen ?? own;
    }

    private Outsider? Mount(NodeReport report, SlotTopology slot)
    {
        if (MountReport.Of(report.Mounts, slot.Id.Resource) is { } mount)
            return Outsider.Mount(report.Node, mount.Point);
        return report.Level >= FeatureLevel.Second && report.MountsSeenFor < _state.ConfiguredAt
            ? Outsider.Unseen(report.Node, "is mounted")
            : null;
    }

    private Outsider? Service(NodeReport report, SlotTopology slot)
    {
        if (!slot.Lists(_topology!.Definition, report.Node))
            return null;
        if (report.Foreign.Contains(slot.Id.Resource))
            return Outsider.Service(slot.Resource, report.Node, TriggerReport.Of(report.Triggers, slot.Id.Resource));
        return report.Level >= FeatureLevel.Second && (report.IsForeignOpen || report.Applied < _state.ConfiguredAt)
            ? Outsider.Unseen(report.Node, "runs")
            : null;
    }
}
