using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Patroni;

/// <summary>Converts Patroni's <c>parameters</c> and <c>pg_hba</c> to rows that apply on all nodes. What gets no row
/// stays in the files that Patroni has written.</summary>
internal sealed class PatroniRows(ImportedCluster cluster, ManagerSettings[] nodes, string database)
{
    private const string Local = "postgresql";
    private const string Shared = "bootstrap.dcs.postgresql";
    private const string Initial = "bootstrap";

    /// <summary>Patroni takes these only from its shared configuration.</summary>
    private static readonly string[] OnlyShared =
    [
        "max_connections",
        "max_locks_per_transaction",
        "max_prepared_transactions",
        "max_replication_slots",
        "max_wal_senders",
        "max_worker_processes",
        "track_commit_timestamp",
        "wal_keep_size",
        "wal_level",
    ];

    /// <summary>Patroni converts or drops these for a PostgreSQL that does not know them.</summary>
    private static readonly string[] Outdated = ["wal_keep_segments", "checkpoint_segments", "stats_temp_directory"];

    public void Add()
    {
        string[] places = [$"{Shared}.parameters", $"{Local}.parameters"];
        var names = nodes.SelectMany(n => places.SelectMany(n.Below)).Select(s => s.Key).Distinct().ToArray();
        // A number at the end is the index of a list.
        foreach (var name in names.Except(Outdated).Where(n => !n.Split('.')[^1].All(char.IsAsciiDigit)))
            Setting(name, [.. places.Take(OnlyShared.Contains(name) ? 1 : 2).Reverse().Select(p => $"{p}.{name}")]);
        if (cluster.Rows.Count > 0)
            cluster.Carry($"parameters as rows of [{PostgresSections.Settings.Name}], which override postgresql.conf");
        Access();
    }

    /// <param name="paths">The first that a node has counts.</param>
    private void Setting(string name, string[] paths)
    {
        var values = nodes.Select(n => paths.Select(n.Peek).FirstOrDefault(v => v is not null)).Distinct().ToArray();
        if (values is not [{ } value] || $"{name}{value}".Any(char.IsControl))
            return;
        foreach (var (node, path) in nodes.SelectMany(n => paths.Select(p => (n, p))))
            node.Take(path);
        var isPlain = value.Length > 0 && value.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_');
        var line = $"{name} = {(isPlain ? value : PostgresSections.Quote(value))}";
        if (PostgresSections.Settings.Fault(line) is var (what, _))
            cluster.Leave($"parameter {name} gets no row, so postgresql.conf keeps it: {what}");
        else
            cluster.Rows.Add((PostgresSections.Settings.Name, $"{database}, {line}"));
    }

    /// <summary>The first line that fits decides about a login, so either all lines get a row, or none.</summary>
    private void Access()
    {
        string[] places = [$"{Local}.pg_hba", $"{Shared}.pg_hba", $"{Initial}.pg_hba"];
        if (Array.Find(places, p => nodes.Any(n => n.Below(p).Any())) is not { } place)
            return;
        var lines = LinesOf(nodes[0], place);
        if (
            !Array.TrueForAll(nodes, n => LinesOf(n, place).SequenceEqual(lines))
            || lines.Any(l => l.Any(char.IsControl) || PostgresSections.Access.Fault(l) is not null)
        )
            return;
        foreach (var (node, key) in nodes.SelectMany(n => n.Below(place).Select(s => (n, s.Key))).ToArray())
            node.Take($"{place}.{key}");
        cluster.Rows.AddRange(lines.Select(l => (PostgresSections.Access.Name, $"{database}, {l}")));
        cluster.Carry($"{place} as rows of [{PostgresSections.Access.Name}], which come before pg_hba.conf");
        if (place == places[^1])
            cluster.Leave(
                $"{place} counted only at the first start, after the lines of initdb. Compare the rows with "
                    + "pg_hba.conf, or they may let in clients that you have locked out since"
            );
    }

    /// <summary>Without comments, repetitions, and the blanks that align columns.</summary>
    private static string[] LinesOf(ManagerSettings node, string place) =>
        [
            .. node.Below(place)
                .Select(s => s.Value.Trim())
                .Select(l => l.Contains('"', StringComparison.Ordinal) ? l : Words(l.Split('#')[0]))
                .Where(l => l.Length > 0)
                .Distinct(),
        ];

    private static string Words(string line) =>
        string.Join(' ', line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries));
}
