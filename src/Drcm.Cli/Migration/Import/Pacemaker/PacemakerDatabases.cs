using System.Text.RegularExpressions;
using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Pacemaker;

/// <summary>Converts promotable clones of <c>pgsql</c> and <c>pgsqlms</c> to rows of <c>[CM_POSTGRES]</c>. Each becomes
/// a group together with the resources that ran with its primary.</summary>
internal sealed partial class PacemakerDatabases(ImportedCluster cluster)
{
    private const string Parameters = "instance_attributes";

    /// <summary>The default of both agents.</summary>
    private const string UsualData = "/var/lib/pgsql/data";

    /// <summary>Parameters for work that drcm does in its own way.</summary>
    private static readonly string[] OfReplication =
    [
        "rep_mode",
        "master_ip",
        "repuser",
        "primary_conninfo_opt",
        "restart_on_promote",
        "recovery_template",
        "psql",
    ];

    /// <summary>Parameters that may name the directory of the settings.</summary>
    private static readonly string[] OfSettings = ["config", "start_opt", "start_opts", "pgdata"];

    /// <summary>The clone around each server.</summary>
    private readonly Dictionary<CibElement, CibElement> _clones = [];

    /// <returns>The configuration with a group in the place of each such clone. The group has the ID of the server,
    /// so constraints that mean any copy stay unconverted.</returns>
    public CibElement Resolve(CibElement configuration) =>
        configuration.All("clone", "master").Where(IsDatabase).ToArray().Aggregate(configuration, Grouped);

    /// <summary>Adds the row of a database.</summary>
    /// <returns>Null: the resource is none.</returns>
    public ImportedResource? Add(CibElement server)
    {
        if (!_clones.TryGetValue(server, out var clone))
            return null;
        var nickname = cluster.FreeName(ResourceKind.Postgres, server.Id);
        var programs = server.Take(Parameters, "bindir") ?? Path.GetDirectoryName(server.Take(Parameters, "pgctl"));
        var row = new ImportedResource(ResourceKind.Postgres, nickname, [ClusterOf(server)], "", [])
        {
            Options = PostgresPrograms.Option(programs),
        };
        cluster.Resources.Add(row);
        var listed = PacemakerResources.Peek(server, "node_list").Split(' ');
        if (cluster.Nodes.TrueForAll(n => listed.Contains(n.Hostname)))
            server.Take(Parameters, "node_list");
        var replaced = string.Join(", ", OfReplication.Where(name => server.Take(Parameters, name) is not null));
        cluster.Carry(
            $"promotable {server["type"]} {server.Id} as {row.Id}: drcm sets up the replication, and commits wait "
                + $"for one replica{(replaced.Length > 0 ? $"; that replaces {replaced}" : "")}"
        );
        cluster.Leave(
            $"{row.Id} needs PostgreSQL 13 or newer. Run pcs resource unmanage {clone.Id} before you stop Pacemaker, "
                + $"so that PostgreSQL keeps running. When drcm runs, run drcm postgres init {nickname} on the "
                + "primary; its group starts only then (docs/postgresql.md)"
        );
        return row;
    }

    /// <summary>With <c>rep_mode=slave</c>, the primary is outside of the cluster.</summary>
    private static bool IsDatabase(CibElement clone) =>
        PacemakerObstacles.IsPromotable(clone)
        && clone.All("primitive").ToArray() is [var server]
        && server["type"] is "pgsql" or "pgsqlms"
        && PacemakerResources.Peek(server, "rep_mode") != "slave";

    private CibElement Grouped(CibElement configuration, CibElement clone)
    {
        var server = clone.All("primitive").Single();
        _clones[server] = PacemakerDisks.Settled(clone);
        var resources = configuration.All("resources").SelectMany(r => r.Children).ToArray();
        var followers = new List<CibElement>();
        foreach (var colocation in configuration.All("rsc_colocation"))
        {
            var id = CibScore.Of(colocation["score"]) >= CibScore.Infinity ? Follower(colocation, clone.Id) : null;
            if (Array.Find(resources, r => r.Id == id && r.Name is "primitive" or "group") is not { } follower)
                continue;
            followers.Add(follower);
            colocation.Settle("rsc", "with-rsc", "rsc-role", "with-rsc-role", "score");
            foreach (var order in configuration.All("rsc_order").Where(o => IsOfGroup(o, clone.Id, follower.Id)))
                order.Settle("first", "then", "first-action", "then-action", "kind", "score", "symmetrical");
        }
        var group = new CibElement("group", [("id", server.Id)], [clone, .. followers.Distinct()]);
        return Rebuilt(configuration);

        CibElement Rebuilt(CibElement element) =>
            element.Name switch
            {
                _ when element == clone => group,
                "configuration" or "resources" or "constraints" => new CibElement(
                    element.Name,
                    element.Attributes,
                    [.. element.Children.Except(followers).Select(Rebuilt)]
                ),
                "rsc_location" when element["rsc"] == clone.Id => Located(element, server.Id),
                _ => element,
            };
    }

    private static bool IsPrimary(string role) => role is "Master" or "Promoted";

    /// <summary>The ID of the resource that a colocation puts with the primary; null: it does not.</summary>
    private static string? Follower(CibElement colocation, string clone) =>
        colocation["with-rsc"] == clone && IsPrimary(colocation["with-rsc-role"]) ? colocation["rsc"]
        : colocation["rsc"] == clone && IsPrimary(colocation["rsc-role"]) ? colocation["with-rsc"]
        : null;

    /// <summary>The follower starts after the promotion, or stops at the demotion. Its group does both.</summary>
    private static bool IsOfGroup(CibElement order, string clone, string follower) =>
        (order["first"] == clone && order["then"] == follower && order["first-action"] is "promote" or "demote")
        || (order["first"] == follower && order["then"] == clone && order["then-action"] == "demote");

    /// <summary>A preference of the primary becomes one of the group. A ban of the primary alone keeps its role and
    /// stays unconverted, because that node still has a replica.</summary>
    private static CibElement Located(CibElement location, string group)
    {
        var isPreference = IsPrimary(location["role"]) && CibScore.Of(location["score"]) > 0;
        var attributes = location.Attributes.Where(a => a.Name != "role" || !isPreference);
        return new(
            location.Name,
            [.. attributes.Select(a => a.Name == "rsc" ? (a.Name, group) : a)],
            location.Children
        );
    }

    /// <summary><c>VERSION/NAME</c> if PostgreSQL has its settings where Debian puts them, otherwise the data
    /// directory.</summary>
    private static string ClusterOf(CibElement server)
    {
        var (data, directory) = (server.Take(Parameters, "datadir"), server.Take(Parameters, "pgdata"));
        foreach (var name in OfSettings)
        {
            if (DebianPattern().Match(PacemakerResources.Peek(server, name)) is not { Success: true } match)
                continue;
            server.Take(Parameters, name);
            return match.Groups["cluster"].Value;
        }
        return (data ?? directory ?? UsualData).TrimEnd('/');
    }

    [GeneratedRegex(
        @"^(-c ?config[_-]file=)?/etc/postgresql/(?<cluster>[0-9]+/[^/\s]+)(/|/postgresql\.conf)?$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex DebianPattern();
}
