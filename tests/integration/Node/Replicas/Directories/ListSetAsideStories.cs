using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Directories;

/// <summary>What the sync scripts keep of the files that a push of their lists replaces.</summary>
[Calm]
public sealed class ListSetAsideStories
{
    private const string Www = "/var/www1";

    [Fact]
    public async Task Script_OwnersDirectoryWasEmptyMeanwhile_KeepsTheOnlyCopy()
    {
        const string site = $"mkdir {Www}; echo RsyncMirror {Www} >/etc/drcm/my_cluster_conf/testfs_sync_list.sh";
        await using var cluster = await SyncCluster.StartAsync("", $"{site}; echo only >{Www}/a", site);
        await cluster.OnAsync(1, SyncCluster.Script);

        await cluster.OnAsync(1, $"rm {Www}/a; {SyncCluster.Script} || true; touch {Www}/app.log");
        await cluster.OnAsync(1, SyncCluster.Script);

        Assert.Equal("a=only", await cluster.AsideAsync(2, Www));
    }

    [Fact]
    public async Task Script_EarlierScriptsHaveLeftNoRecord_KeepsWhatItsFirstPushReplaces()
    {
        const string site = $"""
            mkdir {Www} /var/extra; cd /etc/drcm/my_cluster_conf
            echo RsyncMirror {Www} >testfs_sync_list.sh
            echo RsyncMirror /var/extra >"$(hostname -s)_testfs_sync_list.sh"
            """;
        await using var cluster = await SyncCluster.StartAsync(
            "",
            $"{site}\necho 22 >{Www}/index; echo 1 >/var/extra/a",
            $"{site}\necho 1 >{Www}/index; echo only >/var/extra/b"
        );
        // The complete push of an earlier script.
        await cluster.OnAsync(
            1,
            """
            token=$(drcm sync begin testfs node1 node2 | sed -n 's/^token=//p')
            drcm sync end testfs node1 node2 --token $token
            """
        );

        await cluster.OnAsync(1, SyncCluster.Script);

        Assert.Equal("b=only", await cluster.AsideAsync(2, "/var/extra"));
        Assert.Equal("index=1", await cluster.AsideAsync(2, Www));
    }

    [Theory]
    [InlineData("--exclude-from=/var/excluded", "/var/excluded")]
    [InlineData("--filter=merge_/var/excluded", "/var/excluded")]
    [InlineData("-F", Www + "/.rsync-filter")]
    [InlineData("-qF", "/var/.rsync-filter")]
    public async Task Script_ListBeginsToDeleteOrExcludesLess_KeepsWhatThatReplaces(string option, string rules)
    {
        const string list = "/etc/drcm/my_cluster_conf/testfs_sync_list.sh";
        await using var cluster = await SyncCluster.StartAsync(
            "",
            $"mkdir {Www}; echo 1 >{Www}/index; echo RsyncCopy {Www} >{list}",
            $"mkdir {Www}"
        );
        await cluster.OnAsync(1, SyncCluster.Script);
        await cluster.OnAsync(2, $"echo only >{Www}/extra; echo own >{Www}/local; echo '- local' >{rules}");

        await cluster.OnAsync(
            1,
            $"""
            echo '- local' >{rules}
            printf '%s\n' 'RYSNCargs="--delete {option}"' 'RsyncMirror {Www}' >{list}
            {SyncCluster.Script}
            """
        );
        Assert.Equal("extra=only", await cluster.AsideAsync(2, Www));

        await cluster.OnAsync(1, $": >{rules}; {SyncCluster.Script}");
        await cluster.OnAsync(2, $"[ ! -s {rules} ] || : >{rules}");
        await cluster.OnAsync(1, SyncCluster.Script);
        Assert.Equal("index", await cluster.OnAsync(2, $"ls {Www}"));
        Assert.Contains("extra=only local=own", await cluster.AsideAsync(2, Www), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Script_LineLeftAndReturnedBetweenTwoRuns_OnlyTheNextPushKeepsWhatItReplaces()
    {
        const string list = "/etc/drcm/my_cluster_conf/testfs_sync_list.sh";
        await using var cluster = await SyncCluster.StartAsync(
            "",
            $"mkdir {Www}; echo 1 >{Www}/index; echo 1 >{Www}/old; echo RsyncMirror {Www} >{list}",
            $"mkdir {Www}"
        );
        await cluster.OnAsync(1, $"{SyncCluster.Script}; cp -p {list} /var/saved; : >{list}");
        await cluster.OnAsync(2, $"echo only >{Www}/extra");

        await cluster.OnAsync(1, $"cp -p /var/saved {list}; {SyncCluster.Script}; rm {Www}/old; {SyncCluster.Script}");

        Assert.Equal("extra=only", await cluster.AsideAsync(2, Www));
        Assert.Equal("index", await cluster.OnAsync(2, $"ls {Www}"));
    }

    [Fact]
    public async Task Move_AfterARestartOfTheDaemonAndWithAFailingListOfTheHost_HasALastPush()
    {
        const string site = $"mkdir {Www}; cd /etc/drcm/my_cluster_conf; echo RsyncMirror {Www} >testfs_sync_list.sh";
        await using var cluster = await SyncCluster.StartAsync(
            "",
            $"{site}; echo 1 >{Www}/a; echo RsyncMirror /var/missing >$(hostname -s)_testfs_sync_list.sh",
            site
        );
        await cluster.OnAsync(1, $"! {SyncCluster.Script}");
        await cluster.Hosts.Daemons[0].KillAsync(TestContext.Current.CancellationToken);
        await cluster.Hosts.Daemons[0].StartAsync(TestContext.Current.CancellationToken);
        await cluster.UntilOwnerAsync(1);

        await cluster.MoveAsync(2);

        await cluster.UntilEventAsync("sync.finished", "list testfs from node1: last push before the handover");
    }

    [Fact]
    public async Task Script_EachDirectoryOfAList_IsKeptUnlessItIsAnOlderState()
    {
        const string site = $"""
            mkdir {Www} /var/other; mount -t tmpfs other /var/other
            printf 'RsyncMirror %s\n' {Www} /var/other >/etc/drcm/my_cluster_conf/testfs_sync_list.sh
            """;
        await using var cluster = await SyncCluster.StartAsync(
            "",
            $"{site}\necho 1 >{Www}/index; echo 1 >{Www}/old; echo 1 >/var/other/a",
            $"{site}\necho only >/var/other/b"
        );

        var said = await cluster.OnAsync(1, SyncCluster.Script);
        Assert.Contains("that the push has replaced are in /var/other.drcm-aside-", said, StringComparison.Ordinal);
        Assert.Equal("b=only", await cluster.AsideAsync(2, "/var/other"));

        // The last push is complete, but something writes to one of the directories after it.
        await cluster.OnAsync(1, "drcm resource stop front --wait; echo late >/var/other/c; drcm node standby node1");
        await cluster.OnAsync(1, "drcm resource start front --wait; drcm node activate node1");
        await cluster.OnAsync(2, $"rm {Www}/old; {SyncCluster.Script}");
        Assert.Equal($"{Www} index", await cluster.OnAsync(1, $"echo {Www}* $(ls {Www})"));
        Assert.Equal("c=late", await cluster.AsideAsync(1, "/var/other"));

        // A script of an earlier release cannot keep anything, so it may not push over unsent changes.
        await cluster.OnAsync(2, $"echo exit >{SyncCluster.Script}");
        await cluster.OnAsync(1, $"cp {SyncCluster.Script} /var/script; echo exit >{SyncCluster.Script}");
        await cluster.MoveAsync(1);
        await cluster.OnAsync(2, $"echo unsent >{Www}/index");
        said = await cluster.OnAsync(1, "drcm sync begin testfs node1 node2 --shared");
        Assert.Contains("the scripts of node1 cannot set them aside", said, StringComparison.Ordinal);
        await cluster.OnAsync(1, $"cp /var/script {SyncCluster.Script}; {SyncCluster.Script}");
        Assert.Equal("index=unsent", await cluster.AsideAsync(2, Www));
    }
}
