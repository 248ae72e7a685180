namespace Drcm.Cli.Migration.Original;

/// <summary>What the original prints about a configuration: lines while it reads the file, and the resulting settings
/// (<c>printcfg</c>).</summary>
internal static class ConfigLines
{
    public static IEnumerable<string> Reading(OriginalFile file)
    {
        foreach (var node in file.Nodes)
        {
            foreach (var kind in OriginalFile.Kinds)
            {
                if (node.TryGetValue(kind.HomeKey, out var home))
                    yield return $"Adding node {kind.NodeWord}: {WithoutBlanks(home)}";
                if (node.TryGetValue(kind.BackupKey, out var backup))
                    yield return $"Adding node backup {kind.NodeWord}: {WithoutBlanks(backup)}";
            }
        }
        foreach (var kind in OriginalFile.Kinds)
        {
            var rows = file.Rows(kind).ToList();
            yield return rows.Count == 0
                ? $"INFO - CM config does not have any {kind.Plural}"
                : $"Installing CM {kind.Plural}";
            foreach (var row in rows)
            {
                yield return $"Adding {kind.Adding}: {row.Text}";
                if (row.Fault is { } fault)
                    yield return fault;
            }
        }
    }

    /// <summary>From <c>DR Cluster Manager Global Config</c> to the last node. Logging, debug and verbose have the
    /// values that the original's check sets for itself.</summary>
    public static IEnumerable<string> Settings(OriginalFile file) => Global(file).Concat(file.Nodes.SelectMany(Node));

    private static IEnumerable<string> Global(OriginalFile file)
    {
        string Text(string key, string otherwise) => file.Server.GetValueOrDefault(key, otherwise);
        yield return "DR Cluster Manager Global Config";
        yield return $"UDP port = {file.Number("udpport", 53897)}";
        yield return $"TCP port = {file.Number("tcpport", 53897)}";
        yield return $"Dead node count = {file.Number("dead_node_count", 15)}";
        yield return $"run dir = {Text("run_dir", "/var/run/drcm")}";
        yield return $"log dir = {Text("log_dir", "/var/log/drcm")}";
        yield return $"spool dir =  {Text("spool_dir", "/var/spool/drcm")}";
        yield return $"CM user = {Text("cluster_user", "root")}";
        yield return $"CM group = {Text("cluster_group", "root")}";
        yield return $"SUDO command = {Text("sudo_command", "sudo su root -c")}";
        yield return $"Max number of log or console messages to queue {file.Number("log_queue_size", 2048)}";
        yield return $"Max number of debug messages to queue {file.Number("log_queue_debug_size", 4096)}";
        yield return $"Max number of process messages to queue {file.Number("log_queue_proc_size", 255)}";
        yield return "Logging is disabled";
        yield return "Debug is enabled";
        yield return "Debug level set to 5";
        yield return "Verbose mode level set to 5";
        yield return "Verbose mode is enabled";
        foreach (var kind in OriginalFile.Kinds)
            yield return $"{kind.Section}: {string.Join(',', file.Nicknames(kind))}";
        yield return "CM node config";
    }

    /// <summary>The settings of a node. "This not is" is the original's spelling.</summary>
    private static IEnumerable<string> Node(IReadOnlyDictionary<string, string> node)
    {
        string Text(string key) => node.GetValueOrDefault(key, "");
        bool Keeps(string key) => OriginalFile.IsTrue(Text(key), otherwise: false);
        yield return $"nodename = {Text("nodename")}";
        yield return $"hostname = {Text("hostname")}";
        yield return OriginalFile.IsTrue(Text("node_is_active"), otherwise: true)
            ? "This node is active"
            : "This not is not active";
        yield return Keeps("keep_services")
            ? "Will keep node_services enabled if CM is offline"
            : "Will stop node_services if CM is offline";
        yield return Keeps("keep_filesystems")
            ? "Node will keep node_filesystems mounted if CM is offline"
            : "Node will unmount node_filesystems if CM is offline";
        yield return Keeps("keep_applications")
            ? "Will keep node_applications enabled if CM is offline"
            : "Will stop node_applications if CM is offline";
        yield return $"keep_alive_ip = {Text("keep_alive_ip")}";
        foreach (
            var kind in new[]
            {
                ResourceKind.Cron,
                ResourceKind.Service,
                ResourceKind.Application,
                ResourceKind.Ip,
                ResourceKind.Filesystem,
            }.Select(KindLayout.Of)
        )
            yield return $"{kind.CheckKey} = "
                + $"{OriginalFile.Digits(Text(kind.CheckKey), (int)kind.CheckInterval.TotalSeconds)} seconds";
        foreach (var kind in OriginalFile.Kinds)
        {
            yield return $"{kind.HomeKey} = {List(Text(kind.HomeKey))}";
            yield return $"{kind.BackupKey} = {List(Text(kind.BackupKey))}";
        }
    }

    private static string List(string entries) =>
        string.Join(", ", WithoutBlanks(entries).Split(',', StringSplitOptions.RemoveEmptyEntries));

    private static string WithoutBlanks(string entries) => entries.Replace(" ", "", StringComparison.Ordinal);
}
