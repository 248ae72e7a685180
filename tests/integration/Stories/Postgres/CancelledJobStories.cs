using Drcm.Chaos.Databases;
using Drcm.Integration.Tests.Stories.Clusters;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary>Jobs that an operator cancels, or that reach only some nodes.</summary>
[Calm]
public sealed class CancelledJobStories
{
    /// <summary>A program that hangs, and shows that by a file.</summary>
    private const string Hang = "/etc/drcm/hang";
    private const string Hangs = "/var/copied/hangs";

    [Fact]
    public async Task Cancel_ASwitchoverAndAReinitHang_AllIsAsBefore()
    {
        await using var shop = await ShopCluster.StartAsync(
            ClusterTiming.Calm,
            $"before_move={Hang}, before_move_timeout=600, after_move=/bin/true",
            $@"printf '#!/bin/sh\ntouch {Hangs}\nexec sleep 3600\n' >{Hang}; chmod 755 {Hang}"
        );
        await shop.BeginAsync();
        var idle = await ShopCluster.RunAsync(shop[3], "! drcm postgres cancel shop 2>&1");
        Assert.Contains("no command for postgres:shop is under way", idle, StringComparison.Ordinal);

        await CancelAsync(shop, "switchover shop node2", shop[1]);
        await shop.UntilWholeAsync();
        await ShopCluster.RunAsync(shop[2], $"mount --bind {Hang} {PostgresProgram.Directory}/pg_basebackup");
        await CancelAsync(shop, "reinit shop node2", shop[2]);

        await ShopCluster.RunAsync(shop[2], "while ls -d $PGDATA.copy-*; do sleep 0.05; done");
        Assert.Equal(shop[1], await shop.UntilWholeAsync());
        Assert.Empty(await shop.EventsAsync("database.takeover_begun"));
        Assert.Empty(await shop.EventsAsync("database.copy_set_aside"));
    }

    [Full]
    [Timed]
    [Fact]
    public async Task Switchover_OneNodeIsBehindABrokenLink_IsMadeWithoutIt()
    {
        var test = TestContext.Current.CancellationToken;
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Story);
        await shop.BeginAsync();
        await shop.Hosts.Network.PartitionAsync([shop[1].Host], [shop[3].Host], test);
        await shop.Hosts.UntilAsync(
            "node3 is silent for node1, but up",
            async limit =>
                (await shop[1].Control.StatusAsync(limit)).Nodes[2] is { SilentMs: not null } or { IsUnheard: true },
            test
        );
        await ShopCluster.RunAsync(shop[1], "until drcm postgres switchover shop node2 --dry-run; do sleep 0.2; done");

        var said = await ShopCluster.RunAsync(shop[1], "drcm postgres switchover shop node2");

        Assert.Contains("node2 is the primary", said, StringComparison.Ordinal);
    }

    private static async Task CancelAsync(ShopCluster shop, string command, HostDaemon hanging)
    {
        var job = ShopCluster.RunAsync(shop[1], $"! drcm postgres {command} 2>&1");
        await ShopCluster.RunAsync(hanging, $"until [ -e {Hangs} ]; do sleep 0.05; done");

        var said = await ShopCluster.RunAsync(shop[3], "drcm postgres cancel shop");

        Assert.Contains("Done.", said, StringComparison.Ordinal);
        Assert.Contains("an operator has cancelled the command", await job, StringComparison.Ordinal);
    }
}
