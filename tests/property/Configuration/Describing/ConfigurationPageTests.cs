using System.Text.RegularExpressions;
using Drcm.Property.Tests.Project.Interfaces;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Model.Keys;
using Drcm.StateMachine.Configuration.Reading.Places;
using Xunit;

namespace Drcm.Property.Tests.Configuration.Describing;

/// <summary>docs/configuration.md and docs/configuration-resources.md are generated from the tables of keys.
/// <c>DRCM_REWRITE=1</c> writes them.</summary>
public sealed partial class ConfigurationPageTests
{
    private const string Clone = "a-service-on-every-node-clone-activeactive";

    /// <summary>Sections without a name for each row.</summary>
    private static readonly KeyTable[] OfNodes = [KeyTable.Server, KeyTable.Node];

    private static IEnumerable<KeyTable> OfResources =>
        KeyTable.All.Except(OfNodes).Where(table => ServerSection.All.All(s => table.Name != $"[{s.Name}]"));

    [Fact]
    public void Page_OfNodes_IsTheOneInDocs() =>
        IsInDocs(
            "configuration.md",
            OfNodes,
            $"""
            # Configuration

            This page lists every key of `[CM_SERVER]` and `[CM_NODE]` in `/etc/drcm/cm.cfg`.
            [Resources and options](configuration-resources.md) has the other sections.
            `drcm cluster init` writes the first file, and `drcm config template` prints a sample with comments.
            `drcm config check` reports problems in your file. `man cm.cfg` describes the syntax.
            The file is the same on all nodes, and cannot include other files.
            `#` begins a comment, and a row cannot continue on the next line.
            If a change takes effect *at once* or *with the next start of the resource*, use `drcm config apply`.
            To change `udpport`, `tcpport` or the first `keep_alive_ip`,
            [edit the file on every node](howto.md#edit-the-file-on-every-node).

            ## Examples

            Complete files for typical sites, to copy and adapt. Packages install them in `/usr/share/doc/drcm/examples`.

            | file | site |
            | --- | --- |
            {string.Join(
                '\n',
                SiteExampleTests.Titles.Select(t => $"| [{t.Name}](../etc/examples/{t.Name}) | {t.Title} |")
            )}

            """
        );

    [Fact]
    public void Page_OfResources_IsTheOneInDocs() =>
        IsInDocs(
            "configuration-resources.md",
            OfResources,
            $"""
            # Resources and options

            This page describes the sections of `/etc/drcm/cm.cfg` for resources, groups, options, checks,
            replication and alerts.
            [Configuration](configuration.md) has the settings of the cluster and its nodes.

            ## Resources

            Each row begins with a nickname, which is your name for the resource. {ShortRow.Remark}
            See [floating addresses](addresses.md).
            `drcm config check` refuses more than 1,000 addresses with the same home node.

            | section and columns | meaning | node keys, instead of `nodes=` |
            | --- | --- | --- |
            {string.Join('\n', KindLayout.All.Select(Row))}
            {string.Join('\n', ServerSection.All.Select(s => $"| `[{s.Name}]` `{s.Form}` | {s.Remark} | |"))}

            ```
            {string.Join('\n', KindLayout.All.SelectMany(k => ExampleRows(k.Section).Prepend($"[{k.Section}]")))}
            ```

            ## Where a resource runs

            {NodesValue.Remark} The members of a group run on the nodes of the group.

            ```
            [CM_IPADDRS]
            web, 192.168.10.50
            mail, 192.168.10.51, nodes=n2 n1
            [CM_SERVICES]
            web, nginx
            [CM_GROUPS]
            web, service:web, ip:web, nodes=all
            ```

            Instead of `nodes=`, you can use the two [node keys](configuration.md#cm_node) from the table above.
            For example, the home node `n1` has `node_services = web`.
            Each backup node then has `node_backup_services = n1:web`.
            Only the node keys can run a service on [several nodes at once](checks.md#{Clone}).
            It is an error to use both `nodes=` and the node keys for the same resource.

            `drcm config show` adds each row's default script, and turns `nodes=all` into node keys.

            """
        );

    private static void IsInDocs(string file, IEnumerable<KeyTable> tables, string beginning)
    {
        var page = new StringBuilder(beginning);
        foreach (var table in tables)
            Append(page, table);
        var linked = PageName().Replace(page.ToString(), "([${page}](${page}.md))");
        TestData.Golden(Path.Combine(InterfaceList.Root, "docs", file), linked);
    }

    /// <summary>How the tables of keys name a page. They are also printed in cm.cfg, which has no links.</summary>
    [GeneratedRegex(@"\(docs/(?<page>[a-z-]+)\.md\)", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex PageName();

    private static string Row(KindLayout kind) =>
        $"| `[{kind.Section}]` {string.Join(", ", kind.Fields)} | {Cell(kind.Remark)} | `{kind.HomeKey}`, "
        + $"`{kind.BackupKey}` |";

    /// <summary>The rows that the template has in a section, also those that are commented out.</summary>
    private static IEnumerable<string> ExampleRows(string section) =>
        ConfigTemplate
            .Text.Split('\n')
            .SkipWhile(l => l != $"[{section}]")
            .Skip(1)
            .TakeWhile(l => !l.StartsWith('['))
            .Select(l => l.Replace("##", "", StringComparison.Ordinal))
            .Where(l => l.Length > 0 && l[0] != '#');

    private static void Append(StringBuilder page, KeyTable table)
    {
        page.Append($"\n## {table.Name}\n\nLines: `{table.Form}`\n");
        if (table.Remark.Length > 0)
            page.Append($"\n{table.Remark}\n");
        if (!OfNodes.Contains(table) && table != KeyTable.Options)
            page.Append($"\n```\n{string.Join('\n', ExampleRows(table.Name.Trim('[', ']')))}\n```\n");
        if (table.Rows.IsEmpty)
            return;
        page.Append("\n| key | values | default | meaning | example | a change takes effect |\n");
        page.Append("| --- | --- | --- | --- | --- | --- |\n");
        var idle = table.Rows.Where(key => key.Change == KeyChange.WithoutEffect).ToArray();
        foreach (var key in table.Rows.Except(idle))
        {
            string[] cells =
            [
                $"`{key.Name}`",
                key.Limits.Length > 0 ? $"{key.TypeText}, {key.Limits}" : key.TypeText,
                key.DefaultText,
                key.Meaning,
                $"`{key.Example}`",
                key.ChangeText,
            ];
            page.Append($"| {string.Join(" | ", cells.Select(Cell))} |\n");
        }
        if (idle.Length > 0)
        {
            page.Append("\nThese keys are accepted, so that older files keep working. They have no effect:\n");
            page.Append("\n| key | why |\n| --- | --- |\n");
            foreach (var key in idle)
                page.Append($"| `{key.Name}` | {Cell(key.Meaning)} |\n");
        }
        if (table.Spellings.Count > 0)
            page.Append(
                $"\nOther spellings: {string.Join(", ", table.Spellings.Select(s => $"`{s.Key}` for `{s.Value}`"))}.\n"
            );
        if (table.Reserved.Count > 0)
            page.Append($"\nIgnored keys: {Names(table.Reserved)}.\n");
        if (table.Rows.Any(k => k.IsOriginal))
            page.Append(
                "\nNew since the DataReel Cluster Manager: "
                    + $"{Names(table.Rows.Where(k => !k.IsOriginal).Select(k => k.Name))}.\n"
            );
    }

    private static string Cell(string text) => text.Replace("|", "\\|", StringComparison.Ordinal);

    private static string Names(IEnumerable<string> names) => string.Join(", ", names.Select(n => $"`{n}`"));
}
