namespace Drcm.Cli.Migration.Original;

/// <summary><c>cm_stat</c> in the original's format. People search this output with grep, so its spellings, tabs and
/// blank lines must not change.</summary>
internal static class StatusMonitor
{
    private static readonly (ResourceKind Kind, string Label, string Plural)[] Kinds =
    [
        (ResourceKind.Cron, "Crontab", "crons"),
        (ResourceKind.Ip, "IPaddr", "ipaddrs"),
        (ResourceKind.Service, "Service", "services"),
        (ResourceKind.Application, "Application", "applications"),
        (ResourceKind.Filesystem, "FileSystem", "filesystems"),
    ];

    public static string Render(ClusterView view)
    {
        var text = new StringBuilder();
        text.Append(
            $"""

            Cluster Manager Status Monitor                                  {ServerTexts.Time(view.At)}

            ========================= M e m b e r   S t a t u s ===========================

              CM Node     Hostname     Status     IP address
              -------     --------     -------    ----------

            """
        );
        foreach (var node in view.Nodes)
            text.Append($"  {node.Name}\t{node.Hostname}\t{(node.IsUp ? "Up  " : "Down")}\t{node.Address}\n");
        text.Append(
            """

            ======================== R e s o u r c e   S t a t u s ========================

              Resource     Nickname     Owner     Status     Start Time
              --------     --------     -----     -----      ----------

            """
        );
        if (!view.Nodes.Any(n => n.IsUp))
        {
            foreach (var (_, label, _) in Kinds)
                text.Append($"  {label}: All nodes are down\n");
            text.Append('\n');
        }
        Missing(text, view);
        Owned(text, view);
        text.Append("\n======================== C l u s t e r   H e a l t h  =========================\n\n");
        Health(text, view);
        return text.ToString();
    }

    private static void Missing(StringBuilder text, ClusterView view)
    {
        var length = text.Length;
        foreach (var (kind, label, plural) in Kinds)
        {
            var (loaded, total) = (LoadedOf(view, kind), view.Resources.Count(r => r.Kind == kind));
            if (loaded != total)
                text.Append($"  {label}: {loaded} resource {plural} loaded out of {total}\n");
        }
        if (text.Length > length)
            text.Append('\n');
    }

    private static void Owned(StringBuilder text, ClusterView view)
    {
        var isFirst = true;
        foreach (var node in view.Nodes.Where(n => n.IsUp))
        {
            if (!isFirst)
                text.Append('\n');
            isFirst = false;
            foreach (var (kind, label, _) in Kinds)
            {
                foreach (
                    var owned in view
                        .Loaded.Where(l => l.Owner == node.Name && l.Id.Kind == kind)
                        .OrderBy(l => l.IsBackup)
                )
                {
                    var status = owned.IsBackup ? "OK-Backup" : "OK-Normal";
                    text.Append(
                        $"   {label}:\t{owned.Id.Nickname}\t{node.Hostname}\t{status}\t{ServerTexts.Time(owned.Since)}"
                            + $"\n     Resouce: {owned.Description}\n"
                    );
                }
            }
        }
    }

    private static void Health(StringBuilder text, ClusterView view)
    {
        var down = view.Nodes.Count(n => !n.IsUp);
        var failedOver = view.Loaded.Count(l => l.IsBackup);
        var loaded = Kinds.Sum(k => LoadedOf(view, k.Kind));
        var isComplete = loaded == view.Resources.Length;
        var nodes = down switch
        {
            0 => "All cluster nodes are UP",
            1 => "Cluster has 1 node DOWN",
            _ => $"Cluster has {down} nodes DOWN",
        };
        text.Append($"  Node status: {nodes}\n  Resource status: ");
        if (down == view.Nodes.Length)
        {
            text.Append(
                "All cluster resources in FAILED state\n  Cluster status: All nodes DOWN and all resources FAILED\n\n"
            );
            return;
        }
        var resources = failedOver switch
        {
            0 when isComplete => "All cluster resources in NORMAL state",
            0 => $"{loaded} resoruces loaded out of {view.Resources.Length}",
            1 => "Cluster has 1 failed over resource",
            _ => $"Cluster has {failedOver} failed over resources",
        };
        text.Append(resources).Append("\n  Cluster status: ");
        if (down == 0 && failedOver == 0 && isComplete)
        {
            text.Append("HEALTHY\n\n");
            return;
        }
        if (down > 0)
            text.Append("DOWN nodes");
        if (failedOver > 0)
            text.Append(isComplete ? " FAILEDOVER resources\n" : " FAILEDOVER resources");
        text.Append(isComplete ? "\n\n" : " MISSING resources\n\n");
    }

    /// <summary>A resource with several homes counts once.</summary>
    private static int LoadedOf(ClusterView view, ResourceKind kind) =>
        view.Loaded.Where(l => l.Id.Kind == kind).Select(l => l.Id).Distinct().Count();
}
