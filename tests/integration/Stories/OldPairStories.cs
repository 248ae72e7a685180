using Drcm.Integration.Tests.Cli.Original;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>The original's two-node example on hosts with the names, addresses and accounts that it names. Only its
/// mount points are changed, because the hosts share their root directory with this machine.</summary>
[Timed]
public sealed class OldPairStories
{
    /// <summary>The example has this service on both nodes, and no node backs it up.</summary>
    private const string OnlyAtHome = "service:ntp@cmnode1";

    private const string Site = """
        echo "vm$1.example.com" >/proc/sys/kernel/hostname
        ip address add "192.168.122.11$1/24" dev eth0
        echo 'ldm:x:4711:4711::/run/ldm:/bin/bash' >>/etc/passwd
        echo 'user:x:4711:' >>/etc/group
        install -d -o 4711 -g 4711 /run/ldm /run/ldm/util
        printf '#!/bin/sh\ntouch ~/is-running\n' >/run/ldm/util/ldm_ensure.sh
        chmod 755 /run/ldm/util/ldm_ensure.sh
        """;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task OldPair_FileAsItStands_FailsOverByItself()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        await using var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Default,
            Example(),
            Prepare,
            Test,
            hosts: 2,
            isPair: true,
            site: Site
        );
        await cluster.UntilAllAsync(
            "everything runs at home, and either may go on alone",
            s => ClusterOfHosts.IsAtHome(s) && s.Cluster.Pair is { MayGoAlone: true },
            Test
        );

        await cluster.Daemons[0].PowerOffAsync(Test);

        await cluster.UntilAsync(cluster.Daemons[1], "cmnode2 has everything that it backs up", HasFailedOver, Test);
        Assert.Contains(
            "192.168.122.25/24",
            (await cluster.Daemons[1].Host.RunAsync(["ip", "address", "show", "dev", "eth0"], Test)).Output,
            StringComparison.Ordinal
        );
    }

    private static string Example() =>
        Captured
            .Example("cm_2_node_example.cfg")
            .Replace(", /data,", ", /run/data,", StringComparison.Ordinal)
            .Replace(", /archive,", ", /run/archive,", StringComparison.Ordinal);

    private static bool HasFailedOver(ClusterStatus status) =>
        status.Cluster.Pair is { IsAlone: true }
        && status.Slots.All(s =>
            s.Slot == OnlyAtHome ? s.Phase == SlotPhase.Free : s is { Phase: SlotPhase.Started, Owner: "cmnode2" }
        );

    private static void Prepare(TestHost host)
    {
        foreach (var template in new[] { "system_crons", "user_crons", "apps_package1", "apps_package2" })
            File.WriteAllText(Path.Combine(host.ConfigurationDirectory, "crontabs", template), "0 3 * * * root true\n");
        SiteScripts.Write(host);
    }
}
