using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>A service whose processes live, but do not answer. Its regular monitor is never due.</summary>
[Calm]
public sealed class HungServiceStories
{
    /// <summary>Its stop waits for the process, so one that has got SIGSTOP would keep it waiting.</summary>
    private const string Script = """
        #!/bin/bash
        alive() { [ -s /run/web.pid ] && grep -qs '^State:.[^Z]' "/proc/$(</run/web.pid)/status"; }
        case $2 in
            start) perl /etc/drcm/resources/web.pl </dev/null >/dev/null 2>&1 & echo $! >/run/web.pid ;;
            stop) ! alive || kill "$(</run/web.pid)"; while alive; do sleep 0.05; done ;;
            watch) alive ;;
            status) alive || exit 3 ;;
        esac
        """;

    private const string Server = """
        use IO::Socket::INET;
        $SIG{TERM} = sub { exit };
        $SIG{PIPE} = 'IGNORE';
        my $port = IO::Socket::INET->new(LocalAddr => '127.0.0.1:80', Listen => 9, ReuseAddr => 1) or die;
        while (1) {
            my $client = $port->accept or next;
            while (<$client>) { last if /^\r$/ }
            printf $client "HTTP/1.0 %d Status\r\n\r\n", -e '/run/broken' ? 500 : 200;
        }
        """;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Hangs_ThenAnswers500_IsRestartedAndThenMovesWithItsGroup()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        await using var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Calm,
            $"""
            [CM_SERVER]
            http_port = 0
            {ClusterTiming.Calm.Lines}
            [CM_IPADDRS]
            web, {TestNetwork.FloatingAddress(1)}
            [CM_SERVICES]
            web, web, /etc/drcm/resources/web.sh
            [CM_GROUPS]
            web, ip:web, service:web, nodes=all
            [CM_OPTIONS]
            service:web, answers=http://ann:hush@localhost/, monitor_timeout=10, stop_timeout=600, migration_threshold=2
            {string.Concat(Enumerable.Range(1, 3).Select(Node))}
            """,
            host =>
            {
                HostFiles.WriteScript(host, "web.sh", Script);
                HostFiles.WriteScript(host, "web.pl", Server);
            },
            Test
        );
        await cluster.UntilAtHomeAsync(Test);
        var owner = cluster.Daemons[0];

        await ClusterOfHosts.RunSiteAsync(owner.Host, "kill -STOP $(</run/web.pid)", Test);
        await cluster.UntilEventAsync(owner, "it runs again", e => e.Event == "resource.repaired", Test);
        await ClusterOfHosts.RunSiteAsync(owner.Host, "touch /run/broken", Test);
        await cluster.UntilAllAsync("the group has moved", s => ClusterOfHosts.IsWithout(s, owner.Name), Test);

        var events = await ClusterOfHosts.EventsAsync(owner, Test);
        Assert.Equal(
            [
                "service:web@node1 failed on node1 (monitor failed: http://ann:***@localhost/ does not answer within "
                    + "1 s): 1 of 2 failures until group:web moves",
                "service:web@node1 failed on node1 (monitor failed: http://ann:***@localhost/ answers 500): 2 of 2 "
                    + "failures until group:web moves",
            ],
            events.Where(e => e.Event == "resource.failed").Select(e => e.Reason)
        );
        Assert.DoesNotContain(events, e => e.Reason.Contains("hush", StringComparison.Ordinal));
    }

    private static string Node(int n) =>
        $"[CM_NODE]\nnodename = node{n}\nhostname = node{n}\nkeep_alive_ip = 10.88.0.1{n}\nservices_check = 3600\n";
}
