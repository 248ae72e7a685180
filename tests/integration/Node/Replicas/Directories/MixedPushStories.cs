using Drcm.Integration.Tests.Releases.Upgrades;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Directories;

/// <summary>Pushes between this release and earlier ones. a082b0a6 is the last that sets nothing aside.</summary>
[Calm]
public sealed class MixedPushStories(EarlierReleases releases)
{
    private const string Www = "/var/www1";
    private const string Push = "drcm sync run www";

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Upgrade_OwnerFirst_PushesGoOnAndNothingIsSetAside()
    {
        await using var cluster = await StartAsync("", "1fe58019");

        await UpgradeAsync(cluster, 1);
        await cluster.OnAsync(1, $"echo 22 >{Www}/index");
        await cluster.UntilPushedAsync(1);
        await cluster.OnAsync(1, $"echo 333 >{Www}/index");
        await UpgradeAsync(cluster, 2);
        await cluster.UntilPushedAsync(1);

        Assert.Equal($"{Www} 333", await cluster.OnAsync(2, $"echo {Www}* $(cat {Www}/index)"));
    }

    [Fact]
    public async Task Move_BetweenTheLastReleaseAndThis_SetsAsideOnlyWhatWasWrittenAfterTheStop()
    {
        await using var cluster = await StartAsync("", "1fe58019");
        await UpgradeAsync(cluster, 2);
        await cluster.UntilPushedAsync(1);

        await cluster.MoveAsync(2);
        await cluster.OnAsync(2, $"echo 22 >{Www}/index");
        await cluster.UntilPushedAsync(2);
        Assert.Equal($"{Www} 22", await cluster.OnAsync(1, $"echo {Www}* $(cat {Www}/index)"));

        await cluster.OnAsync(2, $"echo 333 >{Www}/index");
        await cluster.MoveAsync(1);
        await cluster.UntilPushedAsync(1);
        await cluster.OnAsync(1, "drcm resource stop ip:front --wait");
        await cluster.OnAsync(
            1,
            $"echo late >{Www}/late; drcm node standby node1; drcm resource start ip:front --wait"
        );
        await cluster.UntilPushedAsync(2);
        Assert.Equal($"333 {Www}", await cluster.OnAsync(2, $"echo $(cat {Www}/index) {Www}*"));
        Assert.Equal("late=late", await cluster.AsideAsync(1, Www));
    }

    [Fact]
    public async Task Move_WithoutALastPush_NeitherReleaseDestroysChanges()
    {
        await using var cluster = await StartAsync(", handover=0");
        await UpgradeAsync(cluster, 1);
        await cluster.UntilPushedAsync(1);
        await cluster.OnAsync(1, $"echo one >{Www}/of-one");

        await cluster.MoveAsync(2);
        await cluster.UntilEventAsync("sync.failed", "the release of node2 cannot set them aside; upgrade node2");
        await cluster.OnAsync(2, $"echo two >{Www}/of-two");
        await cluster.MoveAsync(1);
        await cluster.OnAsync(1, $"{Push} --overwrite");

        Assert.Equal("index of-one", await cluster.OnAsync(2, $"ls {Www} | xargs"));
        Assert.Equal("of-two=two", await cluster.AsideAsync(2, Www));
        Assert.Equal("700", await cluster.OnAsync(2, $"stat -c %a {Www}.drcm-aside-*"));
        await UpgradeAsync(cluster, 2);
        await cluster.UntilPushedAsync(1);
        await cluster.Hosts.UntilAsync(
            "node2 reports the folder",
            async _ => await cluster.OnAsync(2, "grep -c drcm-aside /var/spool/drcm/set-aside || :") == "1",
            Test
        );
    }

    [Fact]
    public async Task Upgrade_StoredQuotesInExclude_AreObeyedAndPushesGoBothWays()
    {
        const string own = "local.php 'my notes' cache/own";
        await using var cluster = await StartAsync(", exclude='local.php' \"/cache/ *.tmp\" 'my notes'", "1fe58019");
        await UpgradeAsync(cluster, 1);
        await cluster.OnAsync(1, $"cd {Www}; echo one | tee index >local.php");
        await cluster.OnAsync(2, $"cd {Www}; mkdir cache; echo two | tee {own}");

        await cluster.UntilPushedAsync(1);

        Assert.Equal("one two two two", await cluster.OnAsync(2, $"cd {Www}; cat index {own} | xargs"));
        await cluster.MoveAsync(2);
        await cluster.OnAsync(2, $"echo back >{Www}/index");
        await cluster.UntilPushedAsync(2);
        Assert.Equal("back", await cluster.OnAsync(1, $"cat {Www}/index"));
    }

    [Fact]
    public async Task Upgrade_StoredAddressTwiceInVia_PushesNothingUntilAnEditCorrectsIt()
    {
        const string twice = "via gives node2 the address 10.88.0.12, and node1 too";
        await using var cluster = await StartAsync(", via=node1:10.88.0.12 node2:10.88.0.12", "1fe58019");

        await UpgradeAsync(cluster, 1);
        await cluster.OnAsync(1, $"echo 22 >{Www}/index");
        await cluster.UntilEventAsync("sync.failed", twice);

        Assert.Equal("1", await cluster.OnAsync(2, $"cat {Www}/index"));
        var refused = await cluster.OnAsync(1, $"{Edit("s/mirror/copy/")} 2>&1 || :");
        Assert.Contains($"error: {twice}", refused, StringComparison.Ordinal);
        await cluster.OnAsync(1, Edit("s/node1:10.88.0.12//"));
        await cluster.UntilPushedAsync(1);
        Assert.Equal("22", await cluster.OnAsync(2, $"cat {Www}/index"));

        static string Edit(string change) => $"EDITOR='sed -i {change}' drcm config edit --yes";
    }

    private async Task<SyncCluster> StartAsync(string options, string release = "a082b0a6")
    {
        var cluster = await SyncCluster.StartAsync(
            $"www, ip:front, {Www}, mirror{options}",
            $"mkdir {Www}; echo 1 >{Www}/index",
            $"mkdir {Www}",
            await releases.DaemonAsync(release)
        );
        await cluster.Hosts.ReadyAsync(() => cluster.UntilEventAsync("sync.finished", "node2 has a complete copy"));
        return cluster;
    }

    private static async Task UpgradeAsync(SyncCluster cluster, int node)
    {
        var daemon = cluster.Hosts.Daemons[node - 1];
        await daemon.KillAsync(Test);
        daemon.Program = TestPrograms.Daemon;
        await daemon.StartAsync(Test);
    }
}
