using System.Diagnostics.Metrics;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Node.Service.Scraping;

/// <summary>The metrics that have the answers of <c>drcm status</c>.</summary>
internal static class StatusGauges
{
    public static void AddNodes(Meter meter, IFigures source)
    {
        meter.CreateObservableGauge(
            "drcm_health",
            () => Level(source.Newest?.Status),
            "",
            "What drcm status prints on this node. 0: healthy, 1: degraded, 2: critical."
        );
        meter.CreateObservableGauge(
            "drcm_voters_may_fail",
            () => MayFail(source.Newest?.Status),
            "",
            "How many voters may fail now, as in drcm status."
        );
        meter.CreateObservableGauge(
            "drcm_node_state",
            () => Nodes(source.Current?.Status),
            "",
            "0: down, 1: not up yet, 2: on standby, 3: in maintenance, 4: up."
        );
        meter.CreateObservableGauge(
            "drcm_node_site_info",
            () => NodeSites(source.Newest?.Status),
            "",
            "Always 1. The labels name the site of each node that has one."
        );
    }

    public static void AddSlots(Meter meter, IFigures source) =>
        meter.CreateObservableGauge(
            "drcm_slot_state",
            () => Slots(source.Current?.Status),
            "",
            "0: down, 1: starting or stopping, 2: on a backup node, 3: at home, 4: stopped on purpose."
        );

    private static IEnumerable<Measurement<int>> Level(ClusterStatus? status) =>
        status is null ? [] : [new((int)Health.Of(status).Level)];

    private static IEnumerable<Measurement<int>> MayFail(ClusterStatus? status) =>
        status is null ? [] : [new(VoterMargin.Of(status).MayFail)];

    private static IEnumerable<Measurement<int>> Nodes(ClusterStatus? status) =>
        status is null
            ? []
            : from node in status.Nodes
            where node.IsActive
            select new Measurement<int>((int)StateValues.Of(status, node), Label("node", node.Name));

    private static IEnumerable<Measurement<int>> NodeSites(ClusterStatus? status) =>
        status is null
            ? []
            : from node in status.Nodes
            where node is { IsActive: true, Site: not null }
            select new Measurement<int>(1, Label("node", node.Name), Label("site", node.Site!));

    private static IEnumerable<Measurement<int>> Slots(ClusterStatus? status) =>
        status is null
            ? []
            : from slot in status.Slots
            where !slot.IsRetired
            select new Measurement<int>(
                (int)StateValues.Of(slot),
                Label("slot", slot.Slot),
                Label("kind", slot.Kind),
                Label("group", slot.Group ?? "")
            );

    private static KeyValuePair<string, object?> Label(string name, string word) => new(name, word);
}
