namespace Drcm.Cli.Migration.Original;

/// <summary><c>rstats</c>: one line for each resource of each node, <c>kind:nickname,start time</c>. A resource that
/// runs for another node begins with <c>backup_</c>.</summary>
internal static class RawStats
{
    /// <summary>The order in which the original starts resources that start within the same second.</summary>
    private static readonly ResourceKind[] Order =
    [
        ResourceKind.Service,
        ResourceKind.Filesystem,
        ResourceKind.Ip,
        ResourceKind.Cron,
        ResourceKind.Application,
    ];

    public static string Render(ClusterView view, IEnumerable<ViewedNode> nodes)
    {
        var text = new StringBuilder();
        foreach (var node in nodes)
        {
            var at = $"{node.Name}@{node.Address}";
            if (!node.IsUp)
            {
                text.Append($"rstats ack {at} failed with recv error\n");
                continue;
            }
            text.Append($"rstats {at} successful\n");
            foreach (
                var owned in view
                    .Loaded.Where(l => l.Owner == node.Name)
                    .OrderBy(l => l.Since.ToUnixTimeSeconds())
                    .ThenBy(l => Array.IndexOf(Order, l.Id.Kind))
            )
            {
                text.Append(
                    $"{(owned.IsBackup ? "backup_" : "")}{owned.Id.Kind.Word()}:{owned.Id.Nickname}"
                        + $",{ServerTexts.Time(owned.Since)}\n"
                );
            }
            text.Append($"rstats {at} end\n");
        }
        return text.ToString();
    }
}
