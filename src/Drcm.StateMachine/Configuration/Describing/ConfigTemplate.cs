using Drcm.StateMachine.Configuration.Model.Keys;
using Drcm.StateMachine.Configuration.Reading.Places;

namespace Drcm.StateMachine.Configuration.Describing;

/// <summary>The file that <c>drcm config template</c> prints, in the short form: two nodes, a witness that is
/// commented out, and an explanation of the keys.</summary>
public static class ConfigTemplate
{
    private const int LineLengthMax = 140;

    /// <summary>Keys of the first node that are not at their default.</summary>
    private const string FirstNode = """
        nodename = cmnode1
        hostname = vm1.example.com
        keep_alive_ip = 192.168.122.111
        keep_services = 0
        keep_filesystems = 1
        keep_applications = 0
        """;

    /// <summary>Example row of the address at which clients reach the primary of the replicated database.</summary>
    private const string DatabaseAddress = "\n##db, 192.168.122.26";

    /// <summary>Nicknames of the members of the two example groups. They run where their group does.</summary>
    private static readonly string[] Members = ["shop", "db"];

    /// <summary>The resource kinds in the order of the original's template; later kinds follow.</summary>
    private static readonly KindLayout[] Kinds =
    [
        .. new[]
        {
            ResourceKind.Cron,
            ResourceKind.Ip,
            ResourceKind.Service,
            ResourceKind.Application,
            ResourceKind.Filesystem,
        }
            .Union(Enum.GetValues<ResourceKind>())
            .Select(KindLayout.Of),
    ];

    public static string Text { get; } =
        $"""
            # drcm configuration. The same file on every node: /etc/drcm/cm.cfg
            # A # begins a comment; write \# if a command needs one. Lines that begin with ## are examples of optional keys and rows.
            # Write a value with a comma in double quotes: "start --ports 80,443". A double quote in it is written twice.
            # Check it with: drcm config check
            # Complete files for typical sites: /usr/share/doc/drcm/examples

            [CM_SERVER]
            {Explained(KeyTable.Server)}

            {string.Join('\n', Wrapped(ShortRow.Remark).Concat(Wrapped(NodesValue.Remark)))}
            # Lists in the [CM_NODE] sections, such as node_services, say the same in a longer form; see cm.cfg(5).

            {string.Join("\n\n", Kinds.Select(Rows))}

            [CM_GROUPS]
            # {KeyTable.Groups.Form}
            # {KeyTable.Groups.Remark}
            ##shop, filesystem:shop, application:shop, nodes=all
            ##db, postgres:shop, ip:db, nodes=all

            [CM_OPTIONS]
            # {KeyTable.Options.Form}
            {Explained(KeyTable.Options)}
            ##ip:web, with=check:haproxy check:ready

            [CM_CHECKS]
            # {KeyTable.Checks.Form}
            # Every node that may run a resource checks what the resource names, as in with=check:haproxy, and the resource is where it is good (docs/checks.md).
            # What has to be good: {CheckTarget.Forms}.
            {Remarks(KeyTable.Checks)}
            ##haproxy, service haproxy
            ##ready, http://127.0.0.1/ready, {string.Join(", ", KeyTable.Checks.Rows.Select(k => k.Example))}

            {string.Join("\n\n", ServerSection.All.Select(s => $"[{s.Name}]\n# {s.Form}\n# {s.Remark}\n##{s.Example}"))}

            [CM_REPLICATION]
            # {KeyTable.Replication.Form}
            # The owner of the resource pushes the directory with rsync over ssh to the other nodes that may own it. mirror deletes there what is gone here.
            {Remarks(KeyTable.Replication)}
            ##www, ip:web, /srv/www, mirror, {string.Join(", ", KeyTable.Replication.Rows.Select(k => k.Example))}

            [CM_ALERTS]
            # {KeyTable.Alerts.Form}
            # Several values of one key are separated by blanks. Each row receives an incident once, again every 4 hours while it lasts, and when it is over
            # (docs/alerts.md). Try it with drcm alerts test.
            {Remarks(KeyTable.Alerts)}
            ##mail, to=ops@example.com root@example.com, from=drcm@example.com, relay=mail.example.com
            ##text, to=555-555-5555@vtext.com, relay=mail.example.com, severity=critical
            ##webhook, url=https://alerts.example.com/drcm, secret_file=/etc/drcm/.auth/webhook
            ##exec, program=/etc/drcm/my_cluster_conf/alert.sh, events=node-down not-running, only=cmnode1 ip:web

            [CM_NODE]
            {Explained(KeyTable.Node, FirstNode)}

            [CM_NODE]
            nodename = cmnode2
            hostname = vm2.example.com
            keep_alive_ip = 192.168.122.112
            ##site = bergen
            keep_filesystems = 1

            # A small third machine that runs no resources. With it, two nodes still have a majority when one of them is lost.
            ##[CM_NODE]
            ##nodename = witness
            ##hostname = vm3.example.com
            ##keep_alive_ip = 192.168.122.113
            ##witness = 1

            """;

    private static string Rows(KindLayout kind)
    {
        var shortest = kind.IsLastOptional ? $"# {string.Join(", ", kind.Fields.SkipLast(1))}\n" : "";
        var rows = kind.Example + (kind.Kind == ResourceKind.Ip ? DatabaseAddress : "");
        return $"[{kind.Section}]\n{shortest}# {string.Join(", ", kind.Fields)}\n"
            + string.Join('\n', rows.Split('\n').Select(row => Short(kind, [.. row.Split(", ")])));
    }

    private static string Short(KindLayout kind, ImmutableArray<string> values)
    {
        var nodes = kind.Kind == ResourceKind.Filesystem ? "cmnode2 cmnode1" : NodesValue.All;
        return string.Join(", ", ShortRow.Shortened(kind, values))
            + (Members.Contains(values[0].TrimStart('#')) ? "" : $", {NodesValue.Key}={nodes}");
    }

    /// <summary>A list of resources or groups in a <c>[CM_NODE]</c>, which <c>nodes=</c> replaces.</summary>
    private static bool IsList(ConfigKey key) =>
        key.Name is NodeKeys.Groups or NodeKeys.BackupGroups
        || Kinds.Any(kind => key.Name == kind.HomeKey || key.Name == kind.BackupKey);

    /// <summary>Each key after its explanation: with the given value, with its default, or commented out with an
    /// example.</summary>
    private static string Explained(KeyTable table, string given = "")
    {
        var lines = given.Split('\n');
        var keys = table.Rows.Where(k => k.Change != KeyChange.WithoutEffect && !IsList(k));
        return string.Join(
            '\n',
            keys.SelectMany(key =>
                Remark(key)
                    .Append(
                        lines.FirstOrDefault(l =>
                            l.TrimStart('#').StartsWith($"{key.Name} =", StringComparison.Ordinal)
                        ) ?? (key.Example == $"{key.Name} = {key.DefaultText}" ? key.Example : $"##{key.Example}")
                    )
            )
        );
    }

    private static string Remarks(KeyTable table) => string.Join('\n', table.Rows.SelectMany(Remark));

    private static IEnumerable<string> Remark(ConfigKey key) => Wrapped($"{key.Name} ({key.TypeText}): {key.Meaning}");

    private static IEnumerable<string> Wrapped(string text)
    {
        var line = "#";
        foreach (var word in text.Split(' '))
        {
            if (line.Length + 1 + word.Length > LineLengthMax)
            {
                yield return line;
                line = "#";
            }
            line += $" {word}";
        }
        yield return line;
    }
}
