using Drcm.Integration.Tests.Stories.Clusters;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Directories;

/// <summary>Pushes that send only the names which inotify has reported.</summary>
[Calm]
public sealed class ChangedNameStories
{
    private const string Www = "/var/www1";
    private const string Mount = $"mkdir {Www}; mount -t tmpfs www {Www}; cd {Www}";
    private const string Listing =
        $"cd {Www}; find . -mindepth 1 -printf '%P %y %m %l %n\\n' | sort | cksum; grep -rc . | sort";

    /// <summary>Notes each run of rsync on this host.</summary>
    private const string Noting = """
        cp /usr/bin/rsync /var/real
        printf '%s\n' '#!/bin/sh' 'echo "$*" >>/var/runs' 'exec /var/real "$@"' >/var/noting
        chmod +x /var/noting; mount --bind /var/noting /usr/bin/rsync
        """;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Delay_ChangesOfEachKind_ArriveWithoutAScanAndDeletionsWait()
    {
        await using var cluster = await SyncCluster.StartAsync(
            $"www, ip:front, {Www}, mirror, delay=1, exclude=/cache/",
            $"{Mount}; mkdir -p new cur site/old cache; echo 1 | tee new/mail site/old/a site/b gone >'w[1]*'",
            $"{Mount}; mkdir cache; echo own >cache/x"
        );
        await cluster.UntilPushedAsync(1);

        await cluster.OnAsync(
            1,
            $"""
            {Noting}; cd {Www}; rm gone; echo theirs >cache/x; mv new/mail cur/mail:2,S
            mv 'w[1]*' "$(printf 'gr\374n')"
            mkdir next; echo 2 >next/c; mv site before; mv next site; ln -s site current; chmod 750 cur; echo 2 >'#end'
            """
        );

        await UntilAsync(cluster, $"cd {Www}; echo new/* site/* w*", "new/* site/c w*");
        Assert.Equal(
            "1 1 2 2 1 own 750",
            await cluster.OnAsync(
                2,
                $"cd {Www}; echo $(cat cur/* before/old/a current/c '#end' gone cache/x; stat -c %a cur)"
            )
        );
        Assert.Equal("0", await cluster.OnAsync(1, "grep -c dry-run /var/runs || :"));
        await cluster.MoveAsync(2);
        await cluster.OnAsync(1, $"echo own >{Www}/cache/x");
        Assert.Equal(await cluster.OnAsync(1, Listing), await cluster.OnAsync(2, Listing));
    }

    [Fact]
    public async Task Delay_MoveWaitsForTheEarlyPushOfAnotherRow_ChangesStillArrive()
    {
        const string Both = $"mkdir /var/slow; mount -t tmpfs slow /var/slow; {Mount}";
        await using var cluster = await SyncCluster.StartAsync(
            $"www, ip:front, {Www}, mirror, delay=1\nslow, ip:front, /var/slow, mirror, handover=600",
            $"{Both}; touch a /var/slow/a",
            Both
        );
        await cluster.UntilPushedAsync(1);
        await cluster.OnAsync(
            1,
            """
            drcm sync run slow; cp /usr/bin/rsync /var/real; mkfifo /var/go
            hold='case "$*" in */var/slow*) [ -e /var/waits ] || { touch /var/waits; cat /var/go; };; esac'
            printf '%s\n' '#!/bin/sh' "$hold" 'exec /var/real "$@"' >/var/holding
            chmod +x /var/holding; mount --bind /var/holding /usr/bin/rsync
            drcm resource move ip:front node2
            """
        );
        await cluster.Hosts.UntilAsync(
            "the early push waits",
            async _ => await cluster.OnAsync(1, "ls /var/waits 2>/dev/null || :") != "",
            Test
        );

        foreach (var name in (string[])["first", "second"])
        {
            await cluster.OnAsync(1, $"echo {name} >{Www}/mail");
            await UntilAsync(cluster, $"cat {Www}/mail 2>/dev/null || :", name);
        }

        await cluster.OnAsync(1, ": >/var/go");
        await cluster.UntilOwnerAsync(2);
    }

    [Fact]
    public async Task Delay_WriteToAFileWithTwoNames_ReachesBoth()
    {
        await using var cluster = await SyncCluster.StartAsync(
            $"www, ip:front, {Www}, mirror, delay=1",
            $"{Mount}; echo 1 >a; ln a b",
            Mount
        );
        await cluster.UntilPushedAsync(1);

        await cluster.OnAsync(1, $"echo 22 >{Www}/a");

        await UntilAsync(cluster, $"cd {Www}; echo $(cat a b; stat -c %h b)", "22 22 2");
    }

    [Fact]
    public async Task Delay_FolderLeavesAndIsEmptiedOutside_ItsSuccessorArrives()
    {
        await using var cluster = await SyncCluster.StartAsync(
            $"www, ip:front, {Www}, mirror, delay=1",
            $"mkdir -p {Www}/app; echo old >{Www}/app/index",
            $"mkdir {Www}"
        );
        await cluster.UntilPushedAsync(1);

        await cluster.OnAsync(1, $"cd {Www}; mv app /var/old; mkdir app; echo newer >app/index; rm -r /var/old");

        await UntilAsync(cluster, $"cat {Www}/app/index", "newer");
    }

    [Fact]
    public async Task Push_ReceiverIsFull_DeletesSoThatTheNextOneFits()
    {
        await using var cluster = await SyncCluster.StartAsync(
            $"www, ip:front, {Www}, mirror",
            $"{Mount}; head -c 3M /dev/urandom >old",
            $"{Mount}; mount -o remount,size=4M {Www}"
        );
        await cluster.UntilPushedAsync(1);

        await cluster.OnAsync(1, $"cd {Www}; rm old; head -c 3M /dev/urandom >new");

        await cluster.UntilPushedAsync(1);
        Assert.Equal("new", await cluster.OnAsync(2, $"ls {Www}"));
    }

    /// <summary>The address stops first, and the application saves its state after that.</summary>
    [Fact]
    public async Task Move_GroupWhoseFirstMemberWritesAtItsStop_LastPushHasThatAndScansNothing()
    {
        const string application = $"""
            printf '%s\n' '#!/bin/sh' 'case $2 in start) cp {Www}/state /var/memory; touch /var/up ;;' \
                'stop) [ ! -e /var/up ] || cp /var/memory {Www}/state; rm -f /var/up; echo stopped >>/var/runs ;;' \
                '*) [ -e /var/up ] || exit 3 ;; esac' >/var/app; chmod +x /var/app
            """;
        await using var cluster = await SyncCluster.StartAsync(
            $"www, group:app, {Www}, mirror",
            $"{Mount}; echo old >state; {application}",
            $"{Mount}; {application}",
            more: "[CM_SERVICES]\napp, app, /var/app\n[CM_GROUPS]\napp, service:app, ip:front, nodes=node1 node2"
        );
        await cluster.UntilPushedAsync(1);
        await cluster.OnAsync(1, $"{Noting}; echo new >/var/memory");

        await cluster.OnAsync(1, "drcm resource move group:app node2 --wait");

        Assert.Equal("new", await cluster.OnAsync(2, "cat /var/memory"));
        Assert.Equal(
            "1 0",
            await cluster.OnAsync(
                1,
                "sed '1,/^stopped/d' /var/runs >/var/last; echo $(wc -l </var/last; grep -c dry-run /var/last)"
            )
        );
    }

    [Fact]
    public async Task Move_DirectoryWasEmptied_ItsFilesAreSetAsideAndDoNotReturn()
    {
        await using var cluster = await SyncCluster.StartAsync(
            $"www, ip:front, {Www}, mirror",
            $"{Mount}; echo 1 >job",
            Mount
        );
        await cluster.UntilPushedAsync(1);

        await cluster.OnAsync(1, $"rm {Www}/job; ! drcm sync run www");
        await cluster.MoveAsync(2);

        Assert.Equal(("", "job=1"), (await cluster.OnAsync(2, $"ls {Www}"), await cluster.AsideAsync(2, Www)));
    }

    [Fact]
    public async Task Standby_LastPushFails_IsCancelled()
    {
        await using var cluster = await SyncCluster.StartAsync(
            $"www, ip:front, {Www}, mirror",
            $"{Mount}; echo 1 >a",
            Mount
        );
        await cluster.UntilPushedAsync(1);
        await cluster.OnAsync(2, $"mount -o remount,ro {Www}");

        var said = await cluster.OnAsync(1, $"echo 2 >{Www}/b; ! drcm node standby node1 --wait 2>&1");

        Assert.Contains("the last push of www to node2 has failed", said, StringComparison.Ordinal);
        await cluster.UntilOwnerAsync(1);
    }

    [Fact]
    public async Task Restore_AfterAMoveWithoutALastPush_BringsBackOnlyWhatWasLost()
    {
        await using var cluster = await SyncCluster.StartAsync(
            $"www, ip:front, {Www}, mirror, handover=0",
            $"mkdir {Www}; cd {Www}; mkdir up; echo 1 | tee handled >index",
            $"mkdir {Www}"
        );
        await cluster.UntilPushedAsync(1);
        await cluster.OnAsync(1, $"cd {Www}; mkdir -m 750 up/new; echo lost | tee up/new/a '#a' >index");
        await cluster.OnAsync(2, $"chmod 711 {Www}/up; mv {SyncHost.Key} /var/key");
        await cluster.MoveAsync(2);
        await cluster.OnAsync(2, $"rm {Www}/handled; mv /var/key {SyncHost.Key}");
        await cluster.UntilEventAsync("data.set_aside", $"{Www}.drcm-aside-");
        await cluster.UntilPushedAsync(2);
        var restore = $"drcm aside restore node1 {await cluster.OnAsync(1, $"echo {Www}.drcm-aside-*")}";
        const string look = $"cd {Www}; echo $(LC_ALL=C ls; cat index up/new/a; stat -c %a . up up/new)";

        Assert.Contains("only the owner", await cluster.OnAsync(1, $"! {restore} 2>&1"), StringComparison.Ordinal);
        Assert.Matches(
            "^2 files restored to .*\nNot restored, .*\n  index\nOther files",
            await cluster.OnAsync(2, restore)
        );
        Assert.Equal("#a index up 1 lost 755 711 750", await cluster.OnAsync(2, look));

        await cluster.OnAsync(2, $"{restore} --all --replace");
        Assert.Equal("#a handled index up lost lost 755 711 750", await cluster.OnAsync(2, look));
        Assert.Equal("index=1", await cluster.AsideAsync(2, Www));
    }

    private static Task UntilAsync(SyncCluster cluster, string shell, string expected) =>
        cluster.Hosts.UntilAsync($"{shell}: {expected}", async _ => await cluster.OnAsync(2, shell) == expected, Test);
}
