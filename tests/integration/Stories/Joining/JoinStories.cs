using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.State;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Joining;

/// <summary>A cluster begins and grows by its commands alone.</summary>
[Calm]
public sealed class JoinStories
{
    private const string Second = "\n[CM_NODE]\nnodename = node2\nhostname = node2\nkeep_alive_ip = 10.88.0.12\n";

    /// <summary>For stories that wait for D: until a node is down, or a daemon without a log has ended.</summary>
    private static readonly string Quick = JoinSite.File.Replace(
        ClusterTiming.Calm.Lines,
        ClusterTiming.Loopback.Lines,
        StringComparison.Ordinal
    );

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Init_HostWithoutFiles_RunsAClusterThatCanInvite()
    {
        await using var site = await JoinSite.StartAsync(1, file: null);

        var said = await site.MustAsync(1, "drcm cluster init --name n1");

        Assert.Contains("The cluster runs with one node: n1 at 10.88.0.11.", said, StringComparison.Ordinal);
        Assert.Contains("0 errors, 0 warnings", await site.MustAsync(1, "drcm config check"), StringComparison.Ordinal);
        Assert.StartsWith("drcm node join 10.88.0.11 ", await site.InviteAsync(), StringComparison.Ordinal);
        var again = await site.RunAsync(1, "drcm cluster init");
        Assert.Contains("drcm runs on this host already, as n1", again.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Join_HostsShareASecondNetwork_PrintsTheLinesThatUseIt()
    {
        await using var site = await JoinSite.StartAsync(2, JoinSite.File);
        for (var n = 1; n <= 2; n++)
        {
            await site.MustAsync(
                n,
                $"""
                ip link add eth1 up type veth peer name far; ip link set far up
                ip address add 10.77.0.{n}/24 dev eth1
                ip address add 10.1.0.{n}/24 dev eth1 valid_lft 900 preferred_lft 900
                """
            );
        }

        var said = await site.MustAsync(2, await site.InviteAsync());

        Assert.Contains(
            "  keep_alive_ip = 10.88.0.11, 10.77.0.1  # node1\n  keep_alive_ip = 10.88.0.12, 10.77.0.2  # node2\n",
            said,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Init_SeveralAddressesOrAFileOrNoStart_LeavesNothing()
    {
        await using var site = await JoinSite.StartAsync(1, file: null);
        await site.MustAsync(1, "ip address add 10.88.0.99/24 dev eth0");

        await site.RefusedAsync(1, "drcm cluster init", "several addresses: 10.88.0.11, 10.88.0.99");
        await site.RefusedAsync(1, "drcm cluster init --address 10.88.0.98", "this host has no address 10.88.0.98");
        await site.MustAsync(1, "printf '#!/bin/sh\\n[ $1 = stop ]\\n' >/etc/init.d/drcm");
        await site.RefusedAsync(1, "drcm cluster init --address 10.88.0.99", "/etc/init.d/drcm start has failed");
        await site.MustAsync(1, "echo mine >/etc/drcm/cm.cfg");
        await site.RefusedAsync(1, "drcm cluster init --address 10.88.0.99 --yes", "/etc/drcm/cm.cfg exists");
    }

    [Fact]
    public async Task Init_OthersWriteIntoTheSpoolWhileItFails_TheirFilesStay()
    {
        await using var site = await JoinSite.StartAsync(1, file: null);
        await site.MustAsync(
            1,
            """
            cat >/etc/init.d/drcm <<'END'
            #!/bin/sh
            [ $1 = start ] || exit 0
            cd /var/spool/drcm
            mkdir raft raft-1-n1-2 copies dumps postgres
            touch promises audit.db audit.db-wal audit.db.copy raft-2-notes dumps/shop postgres/shop
            false
            END
            """
        );

        var failed = await site.RunAsync(1, "drcm cluster init");

        Assert.Contains("/etc/init.d/drcm start has failed", failed.Output, StringComparison.Ordinal);
        Assert.Equal(
            "audit.db.copy dumps dumps/shop postgres.drcm-old postgres.drcm-old/shop raft-2-notes\n",
            await site.MustAsync(1, "cd /var/spool/drcm; find * | LC_ALL=C sort | xargs")
        );
    }

    [Fact]
    public async Task Join_FromOneNodeToThree_NothingMovesAndEachHostHasKeyAndFiles()
    {
        var file = JoinSite
            .File.Replace("node_floating_ip_addrs = web\n", "", StringComparison.Ordinal)
            .Replace("ipv4addr.sh", "ipv4addr.sh, nodes=all", StringComparison.Ordinal);
        await using var site = await JoinSite.StartAsync(3, file);
        var tokens = ClusterOfHosts.Tokens((await site.StatusAsync(1))!);
        using var observer = new AddressObserver(site.Cluster.Network, TestNetwork.FloatingAddress(1));
        await observer.WaitForAsync(TestNetwork.FloatingAddress(1), Test, "node1");
        var seen = observer.Changes.Count;
        await site.MustAsync(2, "echo mine >/etc/drcm/crontabs/jobs1");

        var first = await site.InviteAsync();
        var two = await site.MustAsync(2, first);
        var words = (await site.InviteAsync(2)).Split(' ');
        var three = await site.MustAsync(3, $"echo {words[4]} | drcm node join {words[3]} - --witness --name w");

        Assert.Contains("Adding node2 to the cluster...", two, StringComparison.Ordinal);
        Assert.Contains("node2 has joined the cluster.", two, StringComparison.Ordinal);
        // These hosts have no router.
        Assert.Contains("It does not survive:\n  - the loss of node1 or node2", two, StringComparison.Ordinal);
        Assert.Contains("The cluster survives:\n  - the loss of any one of its", three, StringComparison.Ordinal);
        var status = await site.UntilVotersAsync("node1", "node2", "w");
        Assert.Equal(tokens, ClusterOfHosts.Tokens(status));
        Assert.Equal("node2", Assert.Single(status.Slots.Single(l => l.Kind == "ip").Backups));
        Assert.Equal(seen, observer.Changes.Count);
        var third = "\n[CM_NODE]\nnodename = w\nhostname = node3\nkeep_alive_ip = 10.88.0.13\nwitness = 1\n";
        Assert.All([1, 2, 3], n => Assert.Equal(file + Second + third, site.Read(n, "cm.cfg")));
        Assert.Equal(site.Read(1, "resources/init.sh"), site.Read(2, "resources/init.sh"));
        Assert.Equal(site.Read(1, "crontabs/jobs1"), site.Read(2, "crontabs/jobs1"));
        Assert.Equal("mine\n", site.Read(2, "crontabs/jobs1.drcm-old"));
        await site.MustAsync(2, "test -x /etc/drcm/resources/init.sh; [ $(stat -c %a /etc/drcm/.auth/authkey) = 600 ]");
        await site.MustAsync(3, "test ! -e /etc/drcm/resources/init.sh");
        Assert.Equal(["10.88.0.12", "10.88.0.13"], (await site.EventsAsync("join.admitted")).Select(e => e.Detail));
        await site.MustAsync(
            1,
            $"""
            drcm report /run/report.tar.gz
            tar -xOf /run/report.tar.gz >/run/report
            grep -q join.admitted /run/report
            ! grep -r -e {first.Split(' ')[4]} -e {words[4]} /run/report /var/log/drcm /var/spool/drcm
            """
        );
    }

    [Fact]
    public async Task Remove_RemainingNodeHasNoRoomForItsSpool_IsRefused()
    {
        await using var site = await JoinSite.StartAsync(3, JoinSite.File);
        await site.MustAsync(2, "mount -t tmpfs -o size=200m,mode=750 spool /var/spool/drcm");
        foreach (var node in new[] { 2, 3 })
            await site.MustAsync(node, await site.InviteAsync());
        await site.UntilVotersAsync("node1", "node2", "node3");
        await site.MustAsync(
            2,
            """
            used=$(df -k --output=used /var/spool/drcm | tail -n 1)
            fallocate -l $((195 * 1024 - used))K /var/spool/drcm/filler
            """
        );

        var refused = await site.RunAsync(1, "drcm node remove node3 --yes");

        Assert.Contains("node2 runs out of room, so nothing was changed", refused.Output, StringComparison.Ordinal);
        Assert.Contains("nodename = node3", site.Read(1, "cm.cfg"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Join_HostHasData_AsksAndKeepsWhatWasThere()
    {
        var file =
            JoinSite.File
            + Second
            + "node_backup_floating_ip_addrs = node1:web\n"
            + "[CM_REPLICATION]\nwww, ip:web, /var/www-shop, mirror\n";
        await using var site = await JoinSite.StartAsync(2, JoinSite.File);
        await site.MustAsync(1, $"cat >/run/next.cfg <<'END'\n{file}END\ndrcm config apply /run/next.cfg");
        await site.MustAsync(
            2,
            """
            mkdir /var/www-shop; touch /var/www-shop/mine /etc/cron.d/jobs1
            echo old | tee /etc/drcm/cm.cfg /etc/drcm/.auth/{authkey.next,authkey.my} /var/spool/drcm/{promises,notes}
            """
        );
        var line = await site.InviteAsync();

        var asked = await site.RefusedAsync(2, line, "nothing was changed; to agree, add --yes");
        await site.MustAsync(2, $"test -e /etc/cron.d/jobs1; {line} --yes");

        Assert.All(
            ["all files in /var/www-shop", "/etc/cron.d/jobs1", "cm.cfg; kept as", "the auth key", "the cluster log"],
            place => Assert.Contains(place, asked, StringComparison.Ordinal)
        );
        await site.UntilVotersAsync("node1", "node2");
        Assert.Equal(file, site.Read(2, "cm.cfg"));
        Assert.Equal(
            "old\nold\nold\n",
            await site.MustAsync(
                2,
                """
                cd /etc/drcm; test ! -e .auth/authkey.next; test -e /var/spool/drcm/notes -a -e .auth/authkey.my || exit
                cat cm.cfg.drcm-old .auth.drcm-old/authkey.next /var/spool/drcm/spool.drcm-old/promises
                """
            )
        );
    }

    [Fact]
    public async Task Join_HostHasWhatALaterFileHasAdded_LosesIt()
    {
        const string late = "ip address add 10.88.0.151/24 dev eth0";
        await using var site = await JoinSite.StartAsync(2, JoinSite.File);
        // The new daemon is to read the first file by itself, so many entries come between the two.
        await site.MustAsync(
            1,
            """
            for turn in 1 2 3; do drcm maintenance on; drcm maintenance off; done
            sed '/^web, 10/a late, 10.88.0.151, nodes=all' /etc/drcm/cm.cfg >/run/next.cfg
            drcm config apply /run/next.cfg --wait
            """
        );

        await site.MustAsync(2, $"{late}; {await site.InviteAsync()} --witness --yes");

        await site.Cluster.UntilAsync(
            "node2 has lost the address",
            async _ => !(await site.MustAsync(2, "ip address")).Contains("10.88.0.151", StringComparison.Ordinal),
            Test
        );
    }

    [Fact]
    public async Task Apply_ANodeHasTheAddressOfANewRow_SaysSoFirst()
    {
        await using var site = await JoinSite.StartAsync(2, JoinSite.File);
        await site.MustAsync(2, $"{await site.InviteAsync()}; ip address add 10.88.0.151/24 dev eth0");

        var said = await site.MustAsync(
            1,
            """
            sed '/^web, 10/a typo, 10.88.0.151, nodes=all' /etc/drcm/cm.cfg >/run/next.cfg
            drcm config apply /run/next.cfg --dry-run
            """
        );

        Assert.Matches("node2 .*ip:typo: it has 10.88.0.151 on eth0 already", said);
    }

    [Fact]
    public async Task Join_NameOrHostOfARunningNode_IsRefusedAndTheTokenStaysGood()
    {
        await using var site = await JoinSite.StartAsync(2, JoinSite.File);
        var line = await site.InviteAsync();

        await site.RefusedAsync(2, $"{line} --name node1", "the cluster has a node node1");
        await site.RefusedAsync(2, $"{line} --name $'x\\nwitness = 1'", "cannot be used");
        await site.MustAsync(2, "hostname node1");
        await site.RefusedAsync(2, line, "cm.cfg has the host node1 as node1, which is up");

        Assert.Empty(await site.EventsAsync("join.admitted"));
        await site.MustAsync(2, $"hostname node2; {line}");
    }

    [Theory]
    [InlineData(Loss.Handshake)]
    [InlineData(Loss.Request)]
    [InlineData(Loss.Answer)]
    public async Task Join_ConnectionIsLostInEachStep_LeavesNothingOrEndsWell(Loss loss)
    {
        await using var site = await JoinSite.StartAsync(2, JoinSite.File);
        // The fetch is lost, then repeated by the operator; the addition is lost, then repeated by the command.
        await using var link = new LossyLink(site[1], number => number is 1 or 3 ? loss : Loss.Nothing);
        var line = link.Line(await site.InviteAsync());

        await site.RefusedAsync(2, line, loss == Loss.Handshake ? "does not answer a join" : "repeat the command");
        Assert.Equal(JoinSite.File, site.Read(1, "cm.cfg"));
        await site.MustAsync(2, line);

        await site.UntilVotersAsync("node1", "node2");
        Assert.Equal(JoinSite.File + Second, site.Read(1, "cm.cfg"));
        Assert.Equal(loss == Loss.Answer ? 2 : 1, (await site.EventsAsync("join.admitted")).Length);
        Assert.Empty(await site.EventsAsync("join.refused"));
    }

    [Timed]
    [Fact]
    public async Task Join_TcpPortOfTheNewHostIsClosed_LeavesNothingAndCanBeRepeated()
    {
        await using var site = await JoinSite.StartAsync(2, Quick);
        await site.MustAsync(2, "echo mine >/etc/drcm/crontabs/jobs1; echo old >/var/spool/drcm/promises");
        await site.MustAsync(2, Firewall("tcp dport 53897 reject with tcp reset"));
        var line = $"{await site.InviteAsync()} --yes";

        await site.RefusedAsync(2, line, "open TCP port 53897");

        Assert.Null(await site.StatusAsync(2));
        Assert.Equal(Quick, site.Read(1, "cm.cfg"));
        await site.MustAsync(2, $"nft delete table inet site; {line}");
        await site.UntilVotersAsync("node1", "node2");
    }

    /// <summary>As after a recovery, when the new daemon sets its first log aside.</summary>
    [Fact]
    public async Task Join_NewDaemonResetsTheFirstConnection_Joins()
    {
        await using var site = await JoinSite.StartAsync(2, JoinSite.File);
        await site.MustAsync(2, Firewall("tcp dport 53897 limit rate 1/day burst 1 packets reject with tcp reset"));

        await site.MustAsync(2, await site.InviteAsync());

        await site.UntilVotersAsync("node1", "node2");
    }

    [Timed]
    [Fact]
    public async Task Join_NewDaemonReachesNoNode_TheClusterDropsTheNodeAgain()
    {
        await using var site = await JoinSite.StartAsync(2, Quick);
        var tokens = ClusterOfHosts.Tokens((await site.StatusAsync(1))!);
        await site.MustAsync(1, Firewall("meta l4proto { tcp, udp } th dport 53897 ip saddr 10.88.0.12 drop"));
        // Only the command gets through.
        await using var link = new LossyLink(site[1], _ => Loss.Nothing);
        var line = link.Line(await site.InviteAsync());

        await site.RefusedAsync(2, line, "node2 does not come up; open UDP port 53897 and TCP port 53897");

        await site.UntilVotersAsync("node1");
        Assert.Equal(Quick, site.Read(1, "cm.cfg"));
        await site.MustAsync(1, "nft delete table inet site");
        await site.MustAsync(2, line);
        await site.UntilVotersAsync("node1", "node2");
        await site.Cluster.NothingHasMovedAsync(tokens, site.Cluster.Daemons[0], Test);
    }

    [Timed]
    [Full]
    [Fact]
    public async Task Join_NodeIsUnreachableAfterTheFetch_TheHostGivesUpAndLeavesNothing()
    {
        await using var site = await JoinSite.StartAsync(2, Quick);
        await using var link = new LossyLink(site[1], number => number == 1 ? Loss.Nothing : Loss.Request);

        await site.RefusedAsync(2, link.Line(await site.InviteAsync()), "are as they were before.");

        Assert.Null(await site.StatusAsync(2));
        Assert.Equal(Quick, site.Read(1, "cm.cfg"));
    }

    [Timed]
    [Fact]
    public async Task Join_InPlaceOfAStoppedHost_TakesItsSection()
    {
        await using var site = await JoinSite.StartAsync(3, Quick);
        await site.MustAsync(2, await site.InviteAsync());
        await site.MustAsync(3, await site.InviteAsync());
        await site.MustAsync(3, "/etc/init.d/drcm stop");
        await site.UntilAsync(1, "node3 has left", s => s.Nodes[2].Status != NodeStatus.Up);
        await site.WipeAsync(3);
        var file = site.Read(1, "cm.cfg");

        await site.MustAsync(3, await site.InviteAsync());

        await site.UntilVotersAsync("node1", "node2", "node3");
        Assert.All([1, 3], n => Assert.Equal(file, site.Read(n, "cm.cfg")));
    }

    [Timed]
    [Theory]
    [InlineData("postgres")]
    [InlineData("copies")]
    public async Task Join_HostIsANodeWithReplicatedData_IsRefused(string records)
    {
        await using var site = await JoinSite.StartAsync(3, Quick);
        await site.MustAsync(2, await site.InviteAsync());
        await site.MustAsync(3, await site.InviteAsync());
        await site.MustAsync(3, $"/etc/init.d/drcm stop; install -D /dev/null /var/spool/drcm/{records}/shop");
        await site.UntilAsync(1, "node3 has left", s => s.Nodes[2].Status != NodeStatus.Up);

        await site.RefusedAsync(3, $"{await site.InviteAsync()} --yes", "this host is the node node3 already");
    }

    /// <summary>The log of a recovered cluster begins with a snapshot.</summary>
    [Timed]
    [Fact]
    public async Task Join_AfterARecovery_TheHostKeepsTheConfigurationInForce()
    {
        await using var site = await JoinSite.StartAsync(3, Quick);
        await site.MustAsync(2, await site.InviteAsync());
        await site.MustAsync(3, await site.InviteAsync());
        await site.MustAsync(3, "/etc/init.d/drcm stop");
        await site.MustAsync(2, "/etc/init.d/drcm stop");
        await site.Cluster.UntilAsync(
            "node1 has given the others up",
            async limit => (await site.Cluster.Daemons[0].Control.RecoveryAsync(limit)).WhyNot.Length == 0,
            Test
        );
        await site.MustAsync(1, "drcm cluster recover --yes");
        await site.UntilAsync(1, "it has a quorum", s => s.Cluster.HasQuorum);
        await site.WipeAsync(2);

        await site.MustAsync(2, await site.InviteAsync());

        await site.Cluster.UntilAsync(
            "node2 has a version",
            async _ => (await site.RunAsync(2, "drcm config history")).ExitCode == 0,
            Test
        );
        var history = await site.MustAsync(2, "drcm config history");
        Assert.Contains("at an unknown time", history, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Join_HostThatWasRemoved_BeginsWithAnEmptySpool()
    {
        await using var site = await JoinSite.StartAsync(2, JoinSite.File);
        await site.MustAsync(2, await site.InviteAsync());
        await site.MustAsync(1, "drcm node remove node2 --yes");
        await site.Cluster.UntilAsync("drcm has ended", async _ => await site.StatusAsync(2) is null, Test);

        var said = await site.MustAsync(2, $"/etc/init.d/drcm stop; {await site.InviteAsync()} --yes");

        Assert.Contains("history; kept in /var/spool/drcm/spool.drcm-old", said, StringComparison.Ordinal);
        await site.UntilVotersAsync("node1", "node2");
    }

    private static string Firewall(string rule) =>
        $"nft 'table inet site {{ chain input {{ type filter hook input priority 0; {rule}; }}; }}'";
}
