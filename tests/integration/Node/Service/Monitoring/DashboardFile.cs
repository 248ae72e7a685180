using System.Text.Json.Nodes;
using Drcm.Integration.Tests.Stories.Clusters;

namespace Drcm.Integration.Tests.Node.Service.Monitoring;

/// <summary>The queries of a dashboard in ops/grafana, for the cluster <c>test</c>.</summary>
internal sealed class DashboardFile(string name)
{
    private static readonly (string Name, string Value)[] Variables =
    [
        ("$cluster", "test"),
        ("$node", ".*"),
        ("$group", ".*"),
        ("$resource", ".*"),
        ("$__range", "30m"),
        ("$__interval", "1s"),
        ("$__rate_interval", "10s"),
    ];

    private readonly JsonNode[] _panels =
    [
        .. All(JsonNode.Parse(File.ReadAllText($"{RepositoryScripts.Root}/ops/grafana/dashboards/{name}"))!["panels"])
            .SelectMany(panel => All(panel["panels"]).Append(panel))
            .Where(panel => panel["targets"] is not null),
    ];

    /// <summary>Each expression, with its variables filled in as Grafana does.</summary>
    public IEnumerable<string> Expressions => _panels.SelectMany(panel => All(panel["targets"])).Select(Filled);

    /// <summary>What a tile, a timeline or a column of a table shows now, in the words of its value mappings.</summary>
    /// <param name="column">Null: the panel has one query.</param>
    /// <param name="row">As in <see cref="PrometheusServer.TextAsync"/>.</param>
    public async Task<string> ShownAsync(
        PrometheusServer prometheus,
        string title,
        string? column,
        string row,
        CancellationToken cancellationToken
    )
    {
        var panel = _panels.FirstOrDefault(p => $"{p["title"]}" == title);
        var target = All(panel?["targets"]).FirstOrDefault(t => column is null || $"{t["refId"]}" == column);
        if (panel is null || target is null)
            return "no such panel or column";
        var own = All(panel["fieldConfig"]!["overrides"])
            .Where(o => $"{o["matcher"]!["options"]}" == column)
            .SelectMany(o => All(o["properties"]))
            .FirstOrDefault(p => $"{p["id"]}" == "mappings")
            ?["value"];
        var words = All(own ?? panel["fieldConfig"]!["defaults"]!["mappings"]).FirstOrDefault()?["options"];
        return await prometheus.TextAsync(Filled(target), row, cancellationToken, value =>
            (string?)words?[value]?["text"] ?? value
        );
    }

    private static string Filled(JsonNode target) =>
        Variables.Aggregate($"{target["expr"]}", (text, variable) =>
            text.Replace(variable.Name, variable.Value, StringComparison.Ordinal)
        );

    private static IEnumerable<JsonNode> All(JsonNode? list) => list?.AsArray().OfType<JsonNode>() ?? [];
}
