using Drcm.StateMachine.Configuration.Reading;

namespace Drcm.Cli.Migration.Original;

/// <summary>Findings of <c>--check-config</c>. First those of the original, in its words and order. Then all findings
/// of <c>drcm config check</c>, with line and remedy. Each line begins with ERROR, WARNING or INFO.</summary>
internal static class ConfigFindings
{
    /// <summary>If D is at least this long, users of the original get a remark.</summary>
    private static readonly TimeSpan LongSilence = TimeSpan.FromSeconds(3);

    /// <summary>Keys of the original that have no effect in drcm, and why.</summary>
    private static readonly (string Key, string Why)[] NoLongerNeeded =
    [
        ("cluster_user", "drcmd runs as root, and an application as its own user:group"),
        ("sudo_command", "nothing is run through sudo"),
        ("bash_shell", "an application is run by the login shell of its user"),
        ("bash_rc_file", "an application is run by a login shell, which reads its user's profile"),
        ("log_queue_size", "queues bound themselves"),
        ("log_queue_debug_size", "queues bound themselves"),
        ("log_queue_proc_size", "queues bound themselves"),
        ("verbose", "drcmd always writes to its console, which is the journal"),
        ("verbose_level", "drcmd always writes to its console, which is the journal"),
    ];

    public static IEnumerable<string> Original(OriginalFile file, IHostFacts host)
    {
        if (
            !file.Nodes.Any(n =>
                n.GetValueOrDefault("hostname", "").Equals(host.Hostname, StringComparison.OrdinalIgnoreCase)
            )
        )
            yield return "ERROR - The hostname of this server does not match any node hostname in config file";
        foreach (var finding in OriginalFile.Kinds.SelectMany(kind => Scripts(file, kind, host)))
            yield return finding;
        foreach (var finding in Lists(file))
            yield return finding;
    }

    /// <summary>Findings in a file that could be read.</summary>
    public static IEnumerable<string> Ours(
        string path,
        OriginalFile file,
        CmConfigFile read,
        ImmutableArray<Diagnostic> host
    )
    {
        foreach (var finding in read.Diagnostics.Concat(host).OrderBy(d => d.Line).ThenBy(d => d.Column))
        {
            var place =
                finding.Line == 0
                    ? ""
                    : string.Create(CultureInfo.InvariantCulture, $"{path}:{finding.Line}:{finding.Column}: ");
            yield return $"{(finding.Severity == Severity.Error ? "ERROR" : "WARNING")} - {place}{finding.What}; "
                + $"{finding.Remedy}";
        }
        foreach (var reason in Unneeded(file))
            yield return $"INFO - no longer needed: {reason}";
        if (
            read.Definition is { } definition
            && file.Server.ContainsKey("dead_node_count")
            && definition.Timing.DeadAfter >= LongSilence
        )
            yield return $"INFO - {DeadCount.Explain(definition.Timing)}";
    }

    /// <summary>Keys of the file that no longer have an effect, with the reason.</summary>
    public static IEnumerable<string> Unneeded(OriginalFile file) =>
        NoLongerNeeded
            .Where(n => file.Server.ContainsKey(n.Key))
            .GroupBy(n => n.Why, n => n.Key)
            .Select(reason => $"{string.Join(", ", reason)} ({reason.Key})");

    private static IEnumerable<string> Scripts(OriginalFile file, OriginalKind kind, IHostFacts host)
    {
        var rows = file.Rows(kind).Where(r => r.Fault is null).ToList();
        foreach (var row in rows)
        {
            if (kind.Kind == ResourceKind.Cron && host.Stat(row.Values[1]) is null)
                yield return $"ERROR - Missing or cannot read crontab template: {row.Values[1]}";
            if (kind.Kind == ResourceKind.Cron && host.Stat(row.Values[2]) is null)
                yield return $"ERROR - Missing or cannot read crontab DIR: {row.Values[2]}";
            if (row.Script.Length > 0 && host.Stat(row.Script) is null)
                yield return $"ERROR - Missing or cannot read {kind.ScriptWord}: {row.Script}";
        }
        if (kind.Kind != ResourceKind.Application)
            yield break;
        foreach (var row in rows)
        {
            var account = row.Values[1].Split(':');
            yield return $"INFO - {row.Values[0]} applciation user: {account[0]} group:{account[1]}";
            yield return $"INFO - {row.Values[0]} applciation has start program: {row.Values[2]}";
            yield return $"INFO - {row.Values[0]} applciation has stop program: {row.Values[3]}";
            yield return $"INFO - {row.Values[0]} applciation has ensure script: "
                + $"{(row.Values.Length > 4 ? row.Values[4] : "")}";
        }
        yield return rows.Count == 0
            ? "INFO - No applications installed"
            : $"INFO - {rows.Count} application(s) installed";
        if (rows.Count > 0)
            yield return "INFO - Check your application programs before starting CM server";
    }

    private static IEnumerable<string> Lists(OriginalFile file)
    {
        foreach (var kind in OriginalFile.Kinds)
        {
            var known = file.Nicknames(kind);
            foreach (var node in file.Nodes.Where(n => Entries(n, kind.HomeKey).Any(e => !known.Contains(e))))
                yield return $"ERROR - {node.GetValueOrDefault("nodename", "")} node has {kind.ListWord} not listed "
                    + "in global resource";
            foreach (
                var node in file.Nodes.Where(n =>
                    Entries(n, kind.BackupKey)
                        .Any(e => !known.Contains(e[(e.IndexOf(':', StringComparison.Ordinal) + 1)..].Trim()))
                )
            )
                yield return $"ERROR - {node.GetValueOrDefault("nodename", "")} node has backup {kind.ListWord} "
                    + "not listed in global resource";
            foreach (
                var node in file.Nodes.Where(n =>
                    Entries(n, kind.BackupKey).Any(e => !e.Contains(':', StringComparison.Ordinal))
                )
            )
                yield return $"ERROR - {node.GetValueOrDefault("nodename", "")} backup {kind.Adding} "
                    + "with no backup nodename, bad nodename:nickname format";
        }
    }

    private static IEnumerable<string> Entries(IReadOnlyDictionary<string, string> node, string key) =>
        node.GetValueOrDefault(key, "")
            .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}
