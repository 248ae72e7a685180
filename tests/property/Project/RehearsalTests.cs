using Drcm.Cli.Demo;
using Drcm.Property.Tests.Configuration;
using Drcm.Property.Tests.Project.Interfaces;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Xunit;

namespace Drcm.Property.Tests.Project;

/// <summary>A rehearsal never touches the real world. From a file, it takes only names, homes, backups, policies and
/// the time budget.</summary>
public sealed class RehearsalTests
{
    private const string Outside = "/outside";

    private static readonly string Everything = EveryKey.Text($"{Outside}/program", Outside, 9);

    /// <summary>The same cluster without the keys that a rehearsal must ignore.</summary>
    private static readonly string Bare = EveryKey.WithEveryKind(
        """
        [CM_SERVER]
        keep_alive_interval_ms = 100
        dead_node_count = 30
        lease_ms = 1800
        stop_budget_ms = 900
        election_timeout_ms = 1500
        initdead = 10
        [CM_IPADDRS]
        web, 192.0.2.1, 24, eth0, a
        [CM_SERVICES]
        site, e, f
        shop, q, r
        [CM_CRONTABS]
        jobs, /g, /h, i
        [CM_APPLICATIONS]
        worker, j:k, l, m
        [CM_GROUPS]
        trade, service:shop
        [CM_NODE]
        nodename = alpha
        hostname = n
        keep_alive_ip = 192.0.2.2
        node_floating_ip_addrs = web
        node_services = site
        node_crontabs = jobs
        node_applications = worker
        postgres_check = 7
        node_groups = trade
        [CM_NODE]
        nodename = beta
        hostname = o
        keep_alive_ip = 192.0.2.3
        node_backup_floating_ip_addrs = alpha:web
        node_backup_services = alpha:site
        node_backup_crontabs = alpha:jobs
        node_backup_applications = alpha:worker
        postgres_check = 7
        node_backup_groups = alpha:trade
        [CM_NODE]
        nodename = gamma
        hostname = p
        keep_alive_ip = 192.0.2.4
        witness = 1

        """,
        new StandIn(2, "b", "/c", "d", "j:k")
    );

    [Fact]
    public void Of_FileWithEveryKey_IsTheClusterOfAFileWithNone()
    {
        var played = Played(Everything);

        Assert.Equal(Played(Bare), played);
        Assert.DoesNotContain(Outside, played, StringComparison.Ordinal);
    }

    [Fact]
    public void LeftOut_FileWithEveryKey_NamesWhatReachesOutside()
    {
        var left = Rehearsal.LeftOut(Everything);

        Assert.Superset(
            new HashSet<string>([
                "fence",
                "self_fence",
                "watchdog",
                "arbitration_ip",
                "announce_interval",
                "otlp_endpoint",
                "catch_up",
                "[CM_ALERTS]",
                "[CM_CHECKS]",
                "[CM_POSTGRES]",
                "[CM_REPLICATION]",
            ]),
            left.ToHashSet()
        );
        Assert.Empty(Rehearsal.LeftOut(Bare));
    }

    [Fact]
    public void EveryKey_UsesEverySection() =>
        Assert.All(ConfigNames.All().Where(name => name.EndsWith(']')), section =>
            Assert.Contains($"{section}\n", Everything, StringComparison.Ordinal)
        );

    private static string Played(string text) =>
        CanonicalText.Render(
            Rehearsal.Of(
                CmConfigReader.Read(text).Definition!,
                new LoopbackNetwork(["127.77.1.1", "127.77.1.2", "127.77.1.3"], 20_000),
                new DemoDirectory("/tmp/demo")
            )
        );
}
