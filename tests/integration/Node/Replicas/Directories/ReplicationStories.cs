using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Directories;

/// <summary>Real daemons with real rsync over real sshd. The owner pushes, its host is lost during a push, the new
/// owner pushes back, and the resources return home. One replication is a row of cm.cfg, the other one a list of the
/// scripts that cron runs.</summary>
[Timed]
public sealed class ReplicationStories
{
    private const string Directory = "/var/sites";
    private const string Listed = "/var/testfs";
    private const string Script = "/etc/drcm/file_system_sync/sync_testfs.sh";
    private const string Received = "/var/run/drcm/sync/row-sites.in";

    private const string Configuration = $"""
        [CM_SERVER]
        http_port = 0
        keep_alive_interval_ms = 100
        dead_node_count = 30
        initdead = 60
        logfile = drcm.log
        [CM_IPADDRS]
        front, 10.88.0.101, 24, eth0, /etc/drcm/resources/ipv4addr.sh
        [CM_REPLICATION]
        sites, ip:front, {Directory}, mirror, every=1, bandwidth=2000, key={SyncHost.Key}
        [CM_NODE]
        nodename = node1
        hostname = node1
        keep_alive_ip = 10.88.0.11
        node_floating_ip_addrs = front
        [CM_NODE]
        nodename = node2
        hostname = node2
        keep_alive_ip = 10.88.0.12
        node_backup_floating_ip_addrs = node1:front
        [CM_NODE]
        nodename = node3
        hostname = node3
        keep_alive_ip = 10.88.0.13
        witness = 1
        """;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task OwnerDiesInThePush_BackupTakesOver_ItsWritesGoBackBeforeTheOwnerIsHomeAgain()
    {
        Assert.SkipWhen(SyncHost.WhyUnavailable is not null, SyncHost.WhyUnavailable ?? "");
        await using var cluster = await ClusterOfHosts.StartAsync(ClusterTiming.Story, Configuration, _ => { }, Test);
        var (one, two) = (cluster.Network.Hosts[0], cluster.Network.Hosts[1]);
        await SyncHost.MakeKeysAsync(one, Test);
        foreach (var host in new[] { one, two })
            await SyncHost.ReadyAsync(host, one, Test);
        // The directory is missing: the push is refused with an event, and creates nothing on the other node.
        await cluster.UntilAllAsync("front is at home", Owns("node1"), Test);
        await UntilEventAsync(cluster, 0, "sync.failed", $"the directory {Directory} does not exist");
        await SyncHost.ShellAsync(one, $"mkdir {Directory}; echo 1 >{Directory}/first; echo 1 >{Directory}/kept", Test);
        await UntilEventAsync(
            cluster,
            0,
            "sync.failed",
            $"sites to node2: node2: the directory {Directory} does not exist"
        );
        // A push may come at any moment, so what it finds appears in one step.
        await SyncHost.ShellAsync(
            two,
            $"mkdir {Directory}.new; echo old >{Directory}.new/stray; mv {Directory}.new {Directory}",
            Test
        );
        foreach (var host in new[] { one, two })
            await PrepareListAsync(host);
        await SyncHost.ShellAsync(one, Script, Test);

        await UntilSeenAsync(cluster, two, "first kept");
        await UntilEventAsync(
            cluster,
            0,
            "sync.finished",
            "node2 has a complete copy of sites from node1: 2 files, 4 bytes, 1 deleted"
        );
        await SyncHost.ShellAsync(one, $"rm {Directory}/first; echo 2 >{Directory}/second", Test);
        await UntilSeenAsync(cluster, two, "kept second");

        // node1 loses its power in the middle of a push that takes many seconds.
        await SyncHost.ShellAsync(
            one,
            $"head -c 60M /dev/urandom >{Directory}.large; mv {Directory}.large {Directory}/large; "
                + $"echo 3 >{Directory}/kept",
            Test
        );
        await UntilAsync(cluster, two, $"find {Directory} -path '*/.~tmp~/*' -o -name '.large.*' | head -1", text =>
            text.Length > 0
        );
        await cluster.Daemons[0].PowerOffAsync(Test);
        await cluster.UntilAllAsync("front is on node2", Owns("node2"), Test);
        Assert.Equal("kept second", await ListAsync(two));
        Assert.Equal("1\n", await SyncHost.ShellAsync(two, $"cat {Directory}/kept", Test));
        Assert.Equal(
            "",
            await SyncHost.ShellAsync(
                two,
                $"ls {Received} 2>/dev/null || true; ps -C rsync -o stat= | grep -v Z || true",
                Test
            )
        );

        // node2 changes files while node1 is off. Then node1 returns with its old files.
        await SyncHost.ShellAsync(
            two,
            $"echo 4 >{Directory}/fourth; rm {Directory}/second; echo 2 >{Listed}/second; {Script}",
            Test
        );
        await one.PowerOnAsync(Test);
        await SyncHost.ShellAsync(
            one,
            $"mkdir {Directory}; echo 3 >{Directory}/kept; echo 2 >{Directory}/second; echo 3 >{Directory}/large",
            Test
        );
        await SyncHost.ReadyAsync(one, one, Test);
        await PrepareListAsync(one);
        await cluster.Daemons[0].StartAsync(Test);
        await cluster.UntilAllAsync("front is at home again", Owns("node1"), Test);
        Assert.Equal("fourth kept", await ListAsync(one));
        // What only node1 had is not destroyed.
        Assert.Equal("3\n3\n2\n", await SyncHost.ShellAsync(one, $"cat {Directory}.drcm-aside-*/*/*", Test));
        // Cron on node2 has not run the script yet, so the daemon of node2 has. Otherwise node1 could never push again.
        Assert.Equal("first\nsecond\n", await SyncHost.ShellAsync(one, $"ls {Listed}; {Script} >/dev/null", Test));
        Assert.Equal("1\n", await SyncHost.ShellAsync(one, $"cat {Directory}/kept", Test));
        // node1 had a complete copy before any resource moved back to it.
        var events = await ClusterOfHosts.EventsAsync(cluster.Daemons[0], Test);
        var complete = events
            .Last(e =>
                e.Reason.Contains(
                    "node1 has a complete copy of sites from node2: 2 files, 4 bytes, 2 deleted",
                    StringComparison.Ordinal
                )
            )
            .Index;
        var listed = events.First(e =>
            e.Reason.Contains("node1 has a complete copy of list testfs", StringComparison.Ordinal)
        );
        Assert.True(Math.Max(complete, listed.Index) < events.Last(e => e.Event == "slot.revoked").Index);
        Assert.Contains(events, e =>
            e.Reason.Contains(
                "node1 has a complete copy of sites from node2: last push before the handover: ",
                StringComparison.Ordinal
            )
        );

        // Now node1 pushes to node2 again.
        await SyncHost.ShellAsync(one, $"echo 5 >{Directory}/fifth", Test);
        await UntilSeenAsync(cluster, two, "fifth fourth kept");
    }

    private static async Task PrepareListAsync(TestHost host)
    {
        await SyncHost.InstallScriptsAsync(host, Test);
        await SyncHost.ShellAsync(
            host,
            $"""
            mkdir -p {Listed} /etc/drcm/my_cluster_conf
            echo 1 >{Listed}/first
            cd /etc/drcm/my_cluster_conf
            echo 'RsyncMirror {Listed}' >testfs_sync_list.sh
            echo 'DRCM={TestPrograms.Cli} PRIMARY_FILESYSTEMS_IP=10.88.0.11 BACKUP_FILESYSTEMS_IP=10.88.0.12' \
                'BACKUP_USER=root; export DOTNET_ROOT={HostDaemon.DotnetRoot}' >my_cluster_info.sh
            """,
            Test
        );
    }

    private static Func<ClusterStatus, bool> Owns(string node) =>
        s => s.Slots.Any(slot => slot.Phase == SlotPhase.Started && slot.Owner == node);

    private static Task UntilSeenAsync(ClusterOfHosts cluster, TestHost host, string files) =>
        UntilAsync(cluster, host, $"ls {Directory} | xargs", text => text == files + "\n");

    private static async Task<string> ListAsync(TestHost host) =>
        (await SyncHost.ShellAsync(host, $"ls {Directory} | xargs", Test)).TrimEnd();

    private static Task UntilAsync(ClusterOfHosts cluster, TestHost host, string shell, Func<string, bool> condition) =>
        cluster.UntilAsync(
            $"{host.Name}: {shell}",
            async limit => condition((await host.RunAsync(["bash", "-c", shell], limit)).Output),
            Test
        );

    private static Task UntilEventAsync(ClusterOfHosts cluster, int by, string name, string said) =>
        cluster.UntilEventAsync(
            cluster.Daemons[by],
            $"{name}: {said}",
            e => e.Event == name && e.Reason.Contains(said, StringComparison.Ordinal),
            Test
        );
}
