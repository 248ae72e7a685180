using Drcm.Cli.Migration.Original;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Reading;

namespace Drcm.Cli.Migration.Import;

/// <summary>Reads the original's configuration and the files beside it, and explains how drcm uses them.</summary>
internal sealed class ExistingTree(string directory, string text, CmConfigFile file, IHostFacts host)
{
    /// <summary>Resource scripts that come with drcm.</summary>
    private static readonly ImmutableArray<string> Shipped =
    [
        "cifs.sh",
        "crontab.sh",
        "hetzner-ip.sh",
        "ipv4addr.sh",
        "ipv4addr_copy_config.sh",
        "ipv4addr_copy_config_nmcli.sh",
        "ipv4addr_copy_nmcli.sh",
        "ipv4addr_multi.sh",
        "ipv4addr_nmcli.sh",
        "ipv6addr.sh",
        "nfs.sh",
        "service.sh",
    ];

    private readonly OriginalFile _original = new(text);

    private bool HasSyncSettings => host.Stat($"{directory}/my_cluster_conf/my_cluster_info.sh") is not null;

    public IEnumerable<string> Keeps()
    {
        if (file.Definition is not { } definition)
            yield break;
        yield return $"nodes {string.Join(", ", definition.Nodes.Select(n => n.Id))}, with their homes and backups";
        foreach (var kind in definition.Resources.GroupBy(r => r.Id.Kind))
            yield return $"{kind.Key.Word()}: {string.Join(", ", kind.Select(r => r.Id.Nickname))}";
        var own = OwnScripts(definition).ToList();
        if (own.Count > 0)
            yield return $"scripts of your own, called with the same arguments: {string.Join(", ", own)}";
        if (host.Stat(AuthKeyRules.KeyPathOf($"{directory}/cm.cfg")) is not null)
            yield return "the auth key, on every node the same";
        foreach (var part in (string[])["crontabs", "my_cluster_conf"])
            if (host.Stat($"{directory}/{part}") is { IsDirectory: true })
                yield return $"{directory}/{part}, untouched";
        if (HasSyncSettings)
        {
            yield return "the sync_*.sh scripts copy ACLs, holes and owners by name, read the list of one host, and "
                + "obey RYSNCargs and RYSNCcopyargs";
        }
    }

    public IEnumerable<string> Changes()
    {
        if (file.Definition is not { } definition)
            yield break;
        if (_original.Server.ContainsKey("dead_node_count"))
            yield return DeadCount.Explain(definition.Timing);
        else
            yield return "dead_node_count is not set: a node is declared dead after "
                + $"{definition.Timing.DeadAfter.TotalSeconds} s of silence, the original's default was minutes";
        yield return $"TCP {definition.TcpPort} between the nodes carries the log by which they agree, "
            + $"UDP {definition.UdpPort} keep-alives; TCP {file.Local.HttpPort} is the status page: open all three";
        yield return "a node that still runs the original keeps every resource that it is listed for until it is "
            + "upgraded: docs/migrating.md has the steps for a running cluster";
        yield return $"{file.Local.SpoolDir} now holds the log, its snapshots and the history: "
            + "keep it, and never copy it to another node";
        var voters = definition.Nodes.Count(n => n.IsVoter);
        if (voters == 2)
            yield return "two nodes: read docs/two-nodes.md before you rely on a takeover; a third machine "
                + "with witness = 1 is the simple way";
        else
            yield return $"exclusive resources run only while {voters / 2 + 1} of the {voters} voters are connected";
        yield return "addresses and crontabs are exclusive: a node that is cut off releases them before another "
            + "may take them; other kinds are only with exclusive=yes in [CM_OPTIONS]";
        foreach (var resource in definition.Resources.OfType<FilesystemDefinition>().Where(IsDisk))
            yield return $"{resource.Id}: {resource.Source} looks like a disk; if two nodes can reach it, "
                + $"write filesystem:{resource.Id.Nickname}, exclusive=yes into [CM_OPTIONS] (docs/fencing.md)";
        if (HasSyncSettings)
        {
            yield return "the sync_*.sh scripts need the other node's key in known_hosts and each directory on both "
                + "nodes; they push no empty directory, and refuse a few options in RYSNCargs (docs/migrating.md)";
            yield return "backup_to_shared_storage.sh backs up the directories of all lists, and writes below "
                + "BACKUP_STORAGE_LOCATION/CLUSTER_NAME; your old backups stay where they are";
        }
        foreach (var reason in ConfigFindings.Unneeded(_original))
            yield return $"no longer needed: {reason}";
        yield return "drcm_server, cm_stat and rstats print as before; drcm status, why, events and audit tell more";
    }

    private static bool IsDisk(FilesystemDefinition resource) =>
        resource.Source.StartsWith("/dev/", StringComparison.Ordinal) && !resource.IsExclusive;

    /// <summary>Scripts that do not have the name of one that comes with drcm.</summary>
    private IEnumerable<string> OwnScripts(ClusterDefinition definition) =>
        definition
            .Resources.OfType<ScriptedDefinition>()
            .Select(r => r.Script.Split(' ')[0])
            .Where(s => s.Length > 0 && !IsShipped(s))
            .Distinct(StringComparer.Ordinal);

    private bool IsShipped(string script) =>
        Path.GetDirectoryName(script) is { } folder
        && (folder == "/etc/drcm/resources" || folder == $"{directory}/resources")
        && Shipped.Contains(Path.GetFileName(script));
}
