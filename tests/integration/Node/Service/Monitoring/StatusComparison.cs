using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Integration.Tests.Node.Service.Monitoring;

/// <summary>Compares both dashboards, the alert rules and plain queries with the status of a cluster that has the
/// database <c>shop</c>.</summary>
/// <param name="hasNewMetrics">False for nodes below feature level 5.</param>
internal sealed class StatusComparison(PrometheusServer prometheus, bool hasNewMetrics, CancellationToken ended)
{
    private const string Unknown = "unknown";

    private readonly DashboardFile _overview = new("clusters.json");

    public DashboardFile Dashboard { get; } = new("cluster.json");

    /// <summary>What the newest comparison has found.</summary>
    public List<string> Differences { get; } = [];

    public async Task<bool> AgreesAsync(ClusterStatus status)
    {
        Differences.Clear();
        await TilesAsync(status);
        await TablesAsync(status);
        await AlertsAsync(status);
        if (hasNewMetrics)
            await PlainQueriesAsync(status);
        return Differences.Count == 0;
    }

    private static string Known(ClusterStatus status, string text, string otherwise = Unknown) =>
        status.Cluster.HasQuorum ? text : otherwise;

    private static string Rows(IEnumerable<string> rows) => string.Join(", ", rows.Order(StringComparer.Ordinal));

    private static int Down(ClusterStatus status) => status.Nodes.Count(node => !node.IsUp);

    private static string StateOf(SlotLine slot) =>
        slot switch
        {
            { IsRunning: true } => slot.Owner == slot.Home ? "at home" : "on a backup node",
            _ => slot.StoppedWith is null ? "down" : "stopped",
        };

    private async Task TilesAsync(ClusterStatus status)
    {
        var isToldByOldMetrics = !status.Cluster.HasQuorum || Down(status) > 0;
        (string Title, string Text)[] tiles =
        [
            ("Health", hasNewMetrics || isToldByOldMetrics ? Health.Summary(status).Split(':')[0] : Unknown),
            ("Quorum", Known(status, Down(status) == 0 ? "yes" : "no spare voter", "LOST")),
            ("Nodes down", Known(status, $"{Down(status)}")),
            ("Resources down", Known(status, $"{status.Slots.Count(slot => StateOf(slot) == "down")}")),
            ("Maintenance", Known(status, status.Cluster.InMaintenance ? "ON" : "off")),
        ];
        foreach (var (title, text) in tiles)
        {
            await PanelAsync(title, null, "value", text);
            var row = await _overview.ShownAsync(prometheus, "Clusters", title, "cluster value", ended);
            Compare($"Clusters {title}", $"test {text}", row);
        }
    }

    private async Task TablesAsync(ClusterStatus status)
    {
        var nodes = status.Nodes.Select(n => $"{n.Name} {Known(status, n.IsUp ? "up" : "down")}");
        await PanelAsync("Nodes", "State", "node value", Rows(nodes));
        var slots = status.Slots.Select(slot => $"{slot.Slot} {Known(status, StateOf(slot))}");
        await PanelAsync("Resources", "State", "slot value", Rows(slots));
        var owners = status.Slots.Where(slot => slot.Owner is not null).Select(slot => $"{slot.Slot} {slot.Owner}");
        await PanelAsync("Resources", "Node", "slot node", Known(status, Rows(owners), ""));
        var database = status.Databases[0];
        await PanelAsync("Databases", "Primary", "node", Known(status, $"{database.Primary}", ""));
        await PanelAsync("Databases", "Replicas ready", "value", Known(status, $"{database.Successors.Length}"));
    }

    /// <summary>An alert that is pending counts. alerts.test.yml has the waiting times.</summary>
    private async Task AlertsAsync(ClusterStatus status)
    {
        var knows = status.Cluster.HasQuorum;
        (string Name, bool IsDue)[] alerts =
        [
            ("DrcmNoQuorum", !knows),
            ("DrcmNodeDown", knows && Down(status) > 0),
            ("DrcmResourceNotRunning", knows && status.Slots.Any(slot => StateOf(slot) == "down")),
            ("DrcmResourceAwayFromHome", knows && status.Slots.Any(s => s.StoppedWith is null && s.Owner != s.Home)),
            ("DrcmNoStandby", knows && status.Databases[0] is { Primary: not null, Successors.IsEmpty: true }),
            ("DrcmMaintenance", knows && status.Cluster.InMaintenance),
        ];
        var active = $"group by (alertname) (ALERTS{{alertname=~'{string.Join('|', alerts.Select(a => a.Name))}'}})";
        var due = Rows(alerts.Where(alert => alert.IsDue).Select(alert => alert.Name));
        Compare("alerts", due, await prometheus.TextAsync(active, "alertname", ended));
    }

    /// <summary>Queries that users write, without a look at the quorum.</summary>
    private async Task PlainQueriesAsync(ClusterStatus status)
    {
        (string Query, string Text)[] queries =
        [
            ("sum(max by (node) (drcm_node_up))", Known(status, $"{status.Nodes.Length - Down(status)}", "")),
            ("sum(max by (slot) (drcm_slot_started))", Known(status, $"{status.Slots.Count(s => s.IsRunning)}", "")),
            ("max(drcm_database_standby_ready)", Known(status, $"{status.Databases[0].Successors.Length}", "")),
            ("count(max by (slot) (drcm_slot_outage_seconds_total))", $"{status.Slots.Length}"),
        ];
        foreach (var (query, text) in queries)
            Compare(query, text, await prometheus.TextAsync(query, "value", ended));
    }

    private async Task PanelAsync(string title, string? column, string row, string expected) =>
        Compare($"{title} {column}", expected, await Dashboard.ShownAsync(prometheus, title, column, row, ended));

    private void Compare(string what, string expected, string shown)
    {
        if (shown != expected)
            Differences.Add($"{what}: '{shown}', but the status has '{expected}'");
    }
}
