using Drcm.Integration.Tests.Node.Replicas.Directories;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Views.Protocol.Requests;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary>A group with a database and a replicated directory. The switchover comes before the stop of the other
/// members, so the files have to go first.</summary>
[Calm]
public sealed class FilesBesidePostgresStories
{
    private const string Www = "/var/www1";
    private const string Mount = $"mkdir {Www}; mount -t tmpfs www {Www}";

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Standby_NoNodeTakesTheNewFiles_IsCancelledBeforeTheDatabaseMoves()
    {
        Assert.SkipWhen(SyncHost.WhyUnavailable is not null, SyncHost.WhyUnavailable ?? "");
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Calm, disks: Mount);
        await shop.BeginAsync();
        await ReplicateAsync(shop);
        await RemountAsync(shop, "ro");

        await ShopCluster.RunAsync(shop[1], $"echo 2 >{Www}/b; ! drcm node standby node1 --wait");

        var cancelled = Assert.Single(await shop.EventsAsync("node.activated"));
        Assert.Matches("the push of www to node. has failed", cancelled.Reason);
        Assert.Empty(await shop.EventsAsync("database.takeover_begun"));

        await RemountAsync(shop, "rw");
        await ShopCluster.RunAsync(shop[1], $"drcm sync run www; echo 3 >{Www}/c; drcm node standby node1 --wait");

        // Either replica may be ready first.
        var promoted = (await shop.EventsAsync("database.promoted"))[^1].Node;
        var heir = Assert.Single(shop.Hosts.Daemons.Skip(1), d => d.Name == promoted);
        Assert.Equal("1 2 3", await ShopCluster.RunAsync(heir, $"cat {Www}/* | xargs"));
    }

    [Fact]
    public async Task Standby_OnlyTheLastPushFails_TheDatabaseReturnsToTheNewestFiles()
    {
        Assert.SkipWhen(SyncHost.WhyUnavailable is not null, SyncHost.WhyUnavailable ?? "");
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Calm, disks: Mount);
        await shop.BeginAsync();
        var stop = $"echo 2 >{Www}/b; until [ -e /run/go ]; do sleep 0.05; done";
        await ShopCluster.RunAsync(shop[1], $"echo '{stop}' >/run/stop");
        await ReplicateAsync(shop, "\n[CM_APPLICATIONS]\napp, root:root, true, sh /run/stop", ", application:app");

        var standby = ShopCluster.RunAsync(shop[1], "! drcm node standby node1 --wait");
        await UntilThePrimaryHasStoppedAsync(shop);
        await RemountAsync(shop, "ro");
        await ShopCluster.RunAsync(shop[1], "touch /run/go");
        await standby;

        await shop.UntilAsync("the group runs", s => s.Slots.All(l => l.IsRunning));
        var promoted = (await shop.EventsAsync("database.promoted")).TakeLast(2).Select(e => e.Node);
        Assert.Equal(["node2", "node1"], promoted);
        Assert.All(await shop.EventsAsync("slot.assigned"), e => Assert.Equal("node1", e.Node));
    }

    [Fact]
    public async Task Shutdown_ThePushIsSlow_TheDatabaseMovesFirstAndAllFilesArrive()
    {
        Assert.SkipWhen(SyncHost.WhyUnavailable is not null, SyncHost.WhyUnavailable ?? "");
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Calm, disks: Mount);
        await shop.BeginAsync();
        await ReplicateAsync(shop);
        await ShopCluster.RunAsync(shop[1], $"echo 2 >{Www}/b");
        // No push ends before the database has moved.
        await SignalSshAsync(shop, "STOP");

        var ending = shop[1].TerminateAsync(Test);
        await UntilThePrimaryHasStoppedAsync(shop);
        await SignalSshAsync(shop, "CONT");
        await ending;

        Assert.Equal("1 2", await ShopCluster.RunAsync(shop[2], $"cat {Www}/* | xargs"));
    }

    [Fact]
    public async Task Failover_ACheckIsBadAndNoPushArrives_TheGroupMovesAllTheSame()
    {
        Assert.SkipWhen(SyncHost.WhyUnavailable is not null, SyncHost.WhyUnavailable ?? "");
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Calm, disks: $"{Mount}; touch /run/well");
        await shop.BeginAsync();
        await ReplicateAsync(shop, "\nip:shop, with=check:well\n[CM_CHECKS]\nwell, file /run/well, check_interval=0.2");
        await RemountAsync(shop, "ro");

        await ShopCluster.RunAsync(shop[1], $"echo 2 >{Www}/b; rm /run/well");

        await shop.UntilAsync("the group runs on node2", s =>
            s.Slots.All(l => l is { IsRunning: true, Owner: "node2" })
        );
    }

    [Timed]
    [Fact]
    public async Task PowerCut_BothCopiesAreBehind_TheGroupStartsOnTheNewerOne()
    {
        Assert.SkipWhen(SyncHost.WhyUnavailable is not null, SyncHost.WhyUnavailable ?? "");
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Story, disks: Mount);
        await shop.BeginAsync();
        await ReplicateAsync(shop, timing: ClusterTiming.Story);
        foreach (var behind in (int[])[2, 3])
        {
            await ShopCluster.RunAsync(shop[behind], $"mount -o remount,ro {Www}");
            await ShopCluster.RunAsync(shop[1], $"echo {behind} >{Www}/b{behind}; ! drcm sync run www");
            await shop.UntilAsync("the copy is behind", s =>
                s.DirectoryCopies.Any(copy => copy.Node == shop[behind].Name && copy.IsBehind)
            );
        }
        await shop.UntilWholeAsync();

        await shop[1].Host.PowerOffAsync(Test);

        await shop.UntilAsync("the group has left node1", s =>
            s.Slots.All(l => l is { IsRunning: true, Owner: not "node1" })
        );
        var events = await ClusterOfHosts.EventsAsync(shop[3], Test);
        Assert.Equal(["node1", "node3"], events.Where(e => e.Event == "slot.assigned").Select(e => e.Node).Distinct());
    }

    private static Task UntilThePrimaryHasStoppedAsync(ShopCluster shop) =>
        shop.Hosts.UntilAsync(
            "the primary has stopped",
            async _ => (await ClusterOfHosts.EventsAsync(shop[2], Test)).Any(e => e.Event == "database.takeover_begun"),
            Test
        );

    private static async Task SignalSshAsync(ShopCluster shop, string signal)
    {
        foreach (var daemon in shop.Hosts.Daemons.Skip(1))
            await ShopCluster.RunAsync(daemon, $"id=$(cat /run/sshd.pid); kill -{signal} $id $(pgrep -P $id)");
    }

    private static async Task RemountAsync(ShopCluster shop, string mode)
    {
        foreach (var daemon in shop.Hosts.Daemons.Skip(1))
            await ShopCluster.RunAsync(daemon, $"mount -o remount,{mode} {Www}");
    }

    private static async Task ReplicateAsync(
        ShopCluster shop,
        string options = "",
        string members = "",
        ClusterTiming? timing = null
    )
    {
        await SyncHost.MakeKeysAsync(shop[1].Host, Test);
        foreach (var daemon in shop.Hosts.Daemons)
            await SyncHost.ReadyAsync(daemon.Host, shop[1].Host, Test);
        await ShopCluster.RunAsync(shop[1], $"echo 1 >{Www}/a");
        var row = $"[CM_REPLICATION]\nwww, group:shop, {Www}, mirror, every=3600, key={SyncHost.Key}\n";
        var text = ShopCluster.Configuration(timing ?? ClusterTiming.Calm, $"sync=available{options}") + row;
        text = text.Replace("postgres:shop, ip:shop", $"postgres:shop, ip:shop{members}", StringComparison.Ordinal);
        await ShopCluster.CommandAsync(shop[1], new ConfigApplyRequest(text));
        await shop.Hosts.UntilAsync(
            "a complete push",
            async _ => await ShopCluster.RunAsync(shop[1], "drcm sync run www &>/dev/null && echo done || :") == "done",
            Test
        );
    }
}
