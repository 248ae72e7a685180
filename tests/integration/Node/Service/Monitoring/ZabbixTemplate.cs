using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;

namespace Drcm.Integration.Tests.Node.Service.Monitoring;

/// <summary>Asks a real daemon for what ops/zabbix/drcm.json reads, as Zabbix would.</summary>
internal static class ZabbixTemplate
{
    private const string Host = "http://{HOST.CONN}:{$DRCM.PORT}";

    public static JsonNode Read() =>
        JsonNode.Parse(File.ReadAllText(Path.Combine(RepositoryScripts.Root, "ops", "zabbix", "drcm.json")))![
            "zabbix_export"
        ]!["templates"]![0]!;

    /// <summary>The keys of all items and discovery rules that get no value.</summary>
    public static async Task<List<string>> WithoutValueAsync(
        JsonNode template,
        HttpClient client,
        CancellationToken cancellationToken
    )
    {
        var answers = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var item in All(template["items"]).Where(i => i["url"] is not null))
        {
            var query = string.Join('&', All(item["query_fields"]).Select(f => $"{f["name"]}={f["value"]}"));
            var path = $"{item["url"]}".Replace(Host, "", StringComparison.Ordinal);
            using var answer = await client.GetAsync(new Uri($"{path}?{query}", UriKind.Relative), cancellationToken);
            var isAccepted = $"{item["status_codes"]}"
                .Split(',')
                .Contains($"{(int)answer.StatusCode}", StringComparer.Ordinal);
            answers[$"{item["key"]}"] = isAccepted ? await answer.Content.ReadAsStringAsync(cancellationToken) : "";
        }
        // An item that passes the text of its master on, unless a pattern matches.
        foreach (var item in All(template["items"]))
        {
            if (item["preprocessing"]?[0] is not { } step || $"{step["type"]}" != "NOT_MATCHES_REGEX")
                continue;
            var text = answers[$"{item["master_item"]!["key"]}"];
            var isDiscarded = Regex.IsMatch(text, $"{step["parameters"]![0]}", RegexOptions.None, Wait.Limit);
            answers[$"{item["key"]}"] = isDiscarded ? "" : text;
        }
        var rules = All(template["discovery_rules"]).ToArray();
        return
        [
            .. All(template["items"])
                .Where(i => !answers.ContainsKey($"{i["key"]}"))
                .Concat(rules)
                .Concat(rules.SelectMany(r => All(r["item_prototypes"])))
                .Where(i => !HasValue(i, answers[$"{i["master_item"]!["key"]}"]))
                .Select(i => $"{i["key"]}"),
        ];
    }

    private static bool HasValue(JsonNode item, string answer)
    {
        var step = item["preprocessing"]![0]!;
        string[] given = [.. All(step["parameters"]).Select(p => $"{p}")];
        if ($"{step["type"]}" == "JSONPATH")
            return answer.StartsWith('{') && JsonNode.Parse(answer)![given[0][2..]] is not null;
        // NAME or NAME{LABEL="{#MACRO}"}. The labels that the item and its macros read have to be there too.
        var pattern = given[0].Split('{', '=');
        string[] labels =
        [
            .. pattern.Skip(1).Take(1),
            .. given is [_, "label", var label] ? [label] : (string[])[],
            .. All(item["lld_macro_paths"]).Select(p => $"{p["path"]}"["$.labels.".Length..]),
        ];
        return answer
            .Split('\n')
            .Any(line =>
                line.Split('{', ' ')[0] == pattern[0]
                && labels.All(l =>
                    line.Contains($"{{{l}=", StringComparison.Ordinal)
                    || line.Contains($",{l}=", StringComparison.Ordinal)
                )
            );
    }

    private static IEnumerable<JsonNode> All(JsonNode? list) => list?.AsArray().OfType<JsonNode>() ?? [];
}
