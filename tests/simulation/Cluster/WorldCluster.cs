using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;

namespace Drcm.Simulation.Cluster;

/// <summary>Small clusters as cm.cfg text, read by the real reader.</summary>
internal static class WorldCluster
{
    /// <summary>Prefix of the addresses on a cable between two nodes.</summary>
    public const string Cable = "10.9.0.";

    /// <summary>Every node has a floating address, a crontab, an exclusive application and a plain service of its own;
    /// all others back them up.</summary>
    public static ClusterDefinition Of(int nodes)
    {
        var text = new StringBuilder(
            "[CM_SERVER]\nudpport = 53897\ntcpport = 53897\ninitdead = 3\nself_fence = watchdog\n[CM_IPADDRS]\n"
        );
        for (var n = 1; n <= nodes; n++)
            text.Append($"ip{n}, 10.0.0.{100 + n}, 24, eth0, /x/ip.sh\n");
        text.Append("[CM_CRONTABS]\n");
        for (var n = 1; n <= nodes; n++)
            text.Append($"cron{n}, /x/cron{n}, /etc/cron.d, /x/cron.sh\n");
        text.Append("[CM_APPLICATIONS]\n");
        for (var n = 1; n <= nodes; n++)
            text.Append($"app{n}, root:root, start, stop\n");
        text.Append("[CM_SERVICES]\nweb, httpd, /x/service.sh\n[CM_OPTIONS]\n");
        for (var n = 1; n <= nodes; n++)
            text.Append($"application:app{n}, exclusive=yes, stop_timeout=0.5\n");
        for (var n = 1; n <= nodes; n++)
        {
            text.Append(
                $"[CM_NODE]\nnodename = n{n}\nhostname = h{n}\nkeep_alive_ip = 10.0.0.{n}\nkeep_services = 1\n"
                    + "keep_applications = 1\n"
            );
            text.Append(
                $"node_floating_ip_addrs = ip{n}\nnode_crontabs = cron{n}\nnode_applications = app{n}\n"
                    + "node_services = web\n"
            );
            text.Append($"node_backup_floating_ip_addrs = {Others(nodes, n, "ip{0}")}\n");
            text.Append($"node_backup_crontabs = {Others(nodes, n, "cron{0}")}\n");
            text.Append($"node_backup_applications = {Others(nodes, n, "app{0}")}\n");
        }
        return Read(text.ToString());
    }

    /// <summary>The same cluster with fence agents in place of a watchdog. They free resources whose release may take
    /// time.</summary>
    public static ClusterDefinition Fenced(int nodes) =>
        Read(CanonicalText.Render(WithAgents(Of(nodes) with { SelfFence = SelfFence.Off })));

    /// <summary>Gives each node a fence agent, which can switch it off.</summary>
    public static ClusterDefinition WithAgents(ClusterDefinition definition) =>
        definition with
        {
            Nodes =
            [
                .. definition.Nodes.Select(n =>
                    n with
                    {
                        Fence = new FenceDefinition("fence_test", [], Reboots: false, TimeSpan.Zero),
                    }
                ),
            ],
        };

    /// <summary>All addresses are where the check <c>answers</c> is good.</summary>
    public static ClusterDefinition WithCheck(ClusterDefinition definition) =>
        definition with
        {
            Checks =
            [
                new CheckDefinition
                {
                    Nickname = "answers",
                    Target = "file /x/answers",
                    Interval = TimeSpan.FromSeconds(1),
                    Fall = 1,
                    Rise = 1,
                    Weight = 1,
                },
            ],
            Resources =
            [
                .. definition.Resources.Select(r => r is IpAddressDefinition ? r with { Checks = "answers" } : r),
            ],
        };

    /// <summary>The last node is a witness.</summary>
    public static ClusterDefinition Witnessed(int nodes) =>
        Read(
            $"{CanonicalText.Render(Of(nodes - 1))}\n[CM_NODE]\nnodename = n{nodes}\nhostname = h{nodes}\n"
                + $"keep_alive_ip = 10.0.0.{nodes}\nwitness = 1\n"
        );

    public static ClusterDefinition WithoutWitness(ClusterDefinition definition) =>
        definition with
        {
            Nodes = [.. definition.Nodes.Where(n => !n.IsWitness)],
        };

    public static ClusterDefinition Without(ClusterDefinition definition, ResourceId gone) =>
        definition with
        {
            Groups =
            [
                .. definition
                    .Groups.Select(g => g with { Members = g.Members.Remove(gone) })
                    .Where(g => !g.Members.IsEmpty),
            ],
            Resources =
            [
                .. definition
                    .Resources.Where(r => r.Id != gone)
                    .Select(r => r with { With = Without(r.With, gone), Needs = Without(r.Needs, gone) }),
            ],
            Nodes =
            [
                .. definition.Nodes.Select(n =>
                    n with
                    {
                        HomeResources = [.. n.HomeResources.Where(r => r != gone)],
                        Backups = [.. n.Backups.Where(b => b.Resource != gone)],
                    }
                ),
            ],
        };

    private static string Without(string names, ResourceId gone) =>
        string.Join(' ', names.Split(' ').Where(n => n != gone.ToString()));

    public static ClusterDefinition WithVoters(ClusterDefinition definition, params string[] voters) =>
        definition with
        {
            Nodes = [.. definition.Nodes.Select(n => n with { IsVoter = voters.Contains(n.Id.Value) })],
        };

    public static ClusterDefinition WithArbitrator(ClusterDefinition definition) =>
        definition with
        {
            ArbitrationAddresses = ["10.0.0.254"],
        };

    /// <summary>A pair of load balancers: nothing but addresses, and either node may boot alone.</summary>
    public static ClusterDefinition Balancers(int nodes)
    {
        var plain = WithArbitrator(Of(nodes));
        var others = plain.Resources.Where(r => r is not IpAddressDefinition).Select(r => r.Id);
        return others.Aggregate(plain, Without) with { BootsAlone = true };
    }

    /// <summary>Keep-alives use only a cable between the nodes.</summary>
    public static ClusterDefinition WithCable(ClusterDefinition definition) =>
        definition with
        {
            Nodes = [.. definition.Nodes.Select((n, i) => n with { KeepAliveAddresses = [$"{Cable}{i + 1}"] })],
        };

    /// <summary>Declares nodes dead after a third of the usual silence.</summary>
    public static ClusterDefinition Faster(ClusterDefinition definition) =>
        definition with
        {
            Timing = definition.Timing with
            {
                KeepAliveInterval = TimeSpan.FromMilliseconds(50),
                DeadAfter = TimeSpan.FromMilliseconds(500),
                Lease = TimeSpan.FromMilliseconds(300),
                StopBudget = TimeSpan.FromMilliseconds(150),
                ElectionTimeout = TimeSpan.FromMilliseconds(250),
            },
        };

    public static Configure Configure(ClusterDefinition definition) =>
        new(CanonicalText.Render(definition), "the file of it");

    public static ClusterDefinition Read(string text)
    {
        var file = CmConfigReader.Read(text);
        return file.HasErrors
            ? throw new InvalidOperationException(string.Join('\n', file.Diagnostics.Select(d => d.Render("cm.cfg"))))
            : file.Definition!;
    }

    private static string Others(int nodes, int self, string nickname) =>
        string.Join(
            ',',
            Enumerable.Range(1, nodes).Where(n => n != self).Select(n => $"n{n}:{string.Format(null, nickname, n)}")
        );
}
