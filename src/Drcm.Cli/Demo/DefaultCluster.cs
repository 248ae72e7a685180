namespace Drcm.Cli.Demo;

/// <summary>The cm.cfg of the demo's own cluster. The first node is the home of one resource of every kind, each other
/// node of two resources. The resources of a node have their backups on different nodes.</summary>
internal static class DefaultCluster
{
    private static readonly (KindLayout Layout, string Nickname)[] Kinds =
    [
        (KindLayout.Of(ResourceKind.Ip), "web"),
        (KindLayout.Of(ResourceKind.Filesystem), "data"),
        (KindLayout.Of(ResourceKind.Service), "httpd"),
        (KindLayout.Of(ResourceKind.Cron), "jobs"),
        (KindLayout.Of(ResourceKind.Application), "worker"),
    ];

    public static string Render(int nodes)
    {
        var homes = Enumerable
            .Range(1, nodes)
            .SelectMany(node => KindsOf(node).Select(kind => (Kind: kind, Node: node)))
            .ToList();
        var text = new StringBuilder("[CM_SERVER]\n");
        foreach (var (kind, (layout, _)) in Kinds.Index())
        {
            text.Append($"\n[{layout.Section}]\n");
            foreach (var name in homes.Where(home => home.Kind == kind).Select(home => Name(kind, home.Node)))
            {
                var columns = layout.StandIn(new StandIn(text.Length, name, "/demo", "recorded", "root:root"));
                text.Append($"{name}, {string.Join(", ", columns)}\n");
            }
        }
        for (var node = 1; node <= nodes; node++)
            Node(text, node, nodes, homes);
        return text.ToString();
    }

    private static IEnumerable<int> KindsOf(int node) =>
        node switch
        {
            1 => [0, 1, 2, 3, 4],
            _ when node % 2 == 0 => [0, 2],
            _ => [3, 4],
        };

    private static void Node(StringBuilder text, int node, int nodes, List<(int Kind, int Node)> homes)
    {
        text.Append($"\n[CM_NODE]\nnodename = node{node}\nhostname = host{node}\nkeep_alive_ip = 127.0.0.{node}\n");
        for (var kind = 0; kind < Kinds.Length; kind++)
        {
            var own = homes.Where(home => home.Kind == kind && home.Node == node).Select(home => Name(kind, home.Node));
            var others = homes
                .Where(home => home.Kind == kind && IsBackup(node, home, nodes))
                .Select(home => $"node{home.Node}:{Name(kind, home.Node)}");
            var layout = Kinds[kind].Layout;
            text.Append(
                $"{layout.CheckKey} = 5\n{layout.HomeKey} = {string.Join(", ", own)}\n"
                    + $"{layout.BackupKey} = {string.Join(", ", others)}\n"
            );
        }
    }

    /// <summary>The backup node depends on the kind, so that the resources of a dead node are spread over the other
    /// nodes.</summary>
    private static bool IsBackup(int node, (int Kind, int Node) home, int nodes)
    {
        var distance = (node - home.Node + nodes) % nodes;
        return distance != 0 && (nodes <= 2 || distance == 1 + home.Kind % 2);
    }

    private static string Name(int kind, int node) => $"{Kinds[kind].Nickname}{node}";
}
