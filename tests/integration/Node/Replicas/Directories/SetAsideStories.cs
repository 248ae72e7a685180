using Drcm.Integration.Tests.Stories.Clusters;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Directories;

/// <summary>What a push keeps of the files that it replaces, and what it carries beside their content.</summary>
[Calm]
public sealed class SetAsideStories
{
    private const string Www = "/var/www1";
    private const string Push = "drcm sync run www";

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Push_NodeLostTheResourceWithoutALastPush_KeepsItsFilesBeforeTheFirstPush()
    {
        await using var cluster = await SyncCluster.StartAsync(
            $"www, ip:front, {Www}, mirror, handover=0",
            $"mkdir {Www}; cd {Www}; echo 1 >index; echo 1 >order",
            $"mkdir {Www}"
        );
        await cluster.UntilPushedAsync(1);
        await cluster.OnAsync(1, $"cd {Www}; echo new >index; echo new >file; mkdir folder; echo new >folder/a");
        await cluster.OnAsync(2, $"cd {Www}; mkdir file; echo 2 >file/b; echo 2 >folder; echo 2 >unread");

        // The first pushes of node2 replace everything but one file, and fail.
        await cluster.OnAsync(1, $"mkdir {Www}/unread; mount -t tmpfs busy {Www}/unread");
        await cluster.MoveAsync(2);
        await cluster.UntilEventAsync("sync.failed", "node2 could not push www to node1");
        await cluster.Hosts.Daemons[0].KillAsync(Test);
        await cluster.OnAsync(1, $"umount {Www}/unread; rmdir {Www}/unread");
        await cluster.Hosts.Daemons[0].StartAsync(Test);
        await cluster.UntilPushedAsync(2);

        const string kept = "file=new folder/a=new index=new";
        Assert.Equal(kept, await cluster.AsideAsync(1, Www));
        Assert.Equal("700", await cluster.OnAsync(1, $"stat -c %a {Www}.drcm-aside-*"));
        await cluster.UntilEventAsync("data.set_aside", $"{Www}.drcm-aside-");
        await cluster.OnAsync(2, $"rm {Www}/order; {Push}; echo only >{Www}/of-two");
        Assert.Equal("file folder index unread", await cluster.OnAsync(1, $"ls {Www} | xargs"));
        Assert.Equal(kept, await cluster.AsideAsync(1, Www));

        // node1 regains the resource with another directory, as on a mount point that is not empty.
        await cluster.OnAsync(1, $"mv {Www} {Www}.away; mkdir {Www}; echo x >{Www}/stray");
        await cluster.MoveAsync(1);
        await cluster.OnAsync(1, $"{Push} --overwrite");
        Assert.Equal("file/b=2 folder=2 index=1 of-two=only unread=2", await cluster.AsideAsync(2, Www));
    }

    [Fact]
    public async Task Move_LastPushIsComplete_SetsNothingAsideAndCopiesAclsAttributesAndHoles()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/setfacl") && File.Exists("/usr/bin/setfattr"), "needs acl and attr");
        await using var cluster = await SyncCluster.StartAsync(
            $"www, ip:front, {Www}, mirror, exclude=/local, via=node2:10.88.0.12",
            $"""
            mkdir {Www}; cd {Www}; echo 1 >index; echo 1 >salaries; echo one >local; truncate -s 30M image
            setfacl -m u:nobody:rw,g::- salaries; setfattr -n user.dos -v 1 salaries
            latin=$(printf '.gr\374n'); mkdir $latin; echo 1 >$latin/$latin
            """,
            $"mkdir {Www}"
        );
        await cluster.OnAsync(1, $"{Push}; rm {Www}/index; echo 2 >{Www}/second");
        await cluster.OnAsync(2, $"echo two >{Www}/local");

        await cluster.MoveAsync(2);
        await cluster.OnAsync(2, $"rm {Www}/second; {Push}");

        await cluster.UntilEventAsync("data.replaced", "an older state of those on node2");
        Assert.Equal(Www, await cluster.OnAsync(1, $"echo {Www}*"));
        Assert.Equal(Www, await cluster.OnAsync(2, $"echo {Www}*"));
        Assert.Equal("image local salaries", await cluster.OnAsync(1, $"ls {Www} | xargs"));
        Assert.Equal(
            "two user:nobody:rw- group::--- 1 0",
            await cluster.OnAsync(
                2,
                $"""
                cd {Www}; echo $(cat local; getfacl salaries | grep -e nobody -e ^group) \
                    $(getfattr --only-values -n user.dos salaries) $(stat -c %b image)
                """
            )
        );
    }

    [Fact]
    public async Task Push_MountPointWithoutAclsAndRoomBesideIt_StopsUntilThereIsRoomAndThenWarns()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/setfacl"), "needs acl");
        const string share = "/var/small/share";
        await using var cluster = await SyncCluster.StartAsync(
            $"www, ip:front, {share}, mirror",
            $"mkdir -p {share}; echo 1 >{share}/index; setfacl -m u:nobody:rw,g::- {share}/index",
            $"""
            mkdir /var/small; mount -t tmpfs -o size=65M small /var/small; mkdir {share}; mount -t ramfs bare {share}
            head -c 2M /dev/zero >{share}/large; echo only >{share}/index
            """
        );

        await cluster.UntilEventAsync("sync.failed", $"node2 has no room in {share}.drcm-aside-");
        Assert.Equal("only", await cluster.OnAsync(2, $"test -e {share}/large; cat {share}/index"));
        await cluster.OnAsync(2, "mount -o remount,size=70M /var/small");
        await cluster.OnAsync(1, Push);

        await cluster.UntilEventAsync("sync.finished", "node2 cannot store ACLs, so users whom an ACL denies may read");
        Assert.Equal("index 1", await cluster.OnAsync(2, $"echo $(ls {share}; cat {share}/index)"));
        Assert.Equal(
            "only 2097152",
            await cluster.OnAsync(2, $"cd {share}.drcm-aside-*/*; echo $(cat index; stat -c %s large)")
        );
    }

    [Fact]
    public async Task Push_AccountIsNotRootAndNodeHasNoRecord_KeepsWhatItOverwrites()
    {
        const string account = "useradd -p '*' -s /bin/sh -d / -g root pusher";
        await using var cluster = await SyncCluster.StartAsync(
            $"www, ip:front, {Www}, copy, user=pusher",
            $"mkdir {Www}; echo 1 >{Www}/index",
            $"""
            {account}; chmod 755 /var/run/drcm; chmod 644 /etc/ssh/authorized_of_test
            mkdir {Www}; echo only >{Www}/index; echo stays >{Www}/other; chown -R pusher {Www}
            """
        );

        await cluster.OnAsync(1, Push);

        Assert.Equal("index=only other=stays", await cluster.AsideAsync(2, Www));
        Assert.Equal("1 stays", await cluster.OnAsync(2, $"cat {Www}/* | xargs"));
    }

    [Theory]
    [InlineData($"www, ip:front, {Www}, copy", Push)]
    [InlineData("", SyncCluster.Script)]
    public async Task Copy_LaterPushHasTheNamesOfFilesThatOnlyTheReceiverHad_TheyAreKept(string row, string push)
    {
        const string names = """folder/a "$(printf 'gr\374n\nb')" '#c\#101 \c'""";
        await using var cluster = await SyncCluster.StartAsync(
            row,
            $"mkdir {Www}; echo 1 >{Www}/index; echo RsyncCopy {Www} >/etc/drcm/my_cluster_conf/testfs_sync_list.sh",
            $"mkdir -p {Www}/folder; cd {Www}; echo only | tee {names}"
        );
        await cluster.OnAsync(1, push);
        Assert.Equal("only only only", await cluster.OnAsync(2, $"cd {Www}; cat {names} | xargs"));

        await cluster.OnAsync(1, $"cd {Www}; mkdir folder; echo later | tee {names}; {push}");

        Assert.Equal("later later later", await cluster.OnAsync(2, $"cd {Www}; cat {names} | xargs"));
        Assert.Equal("only only only", await cluster.OnAsync(2, $"cd {Www}.drcm-aside-*/*; cat {names} | xargs"));
    }

    [Fact]
    public async Task Copy_OwnerWritesANameOfTheReceiverDuringThePush_TheReceiversFileIsKept()
    {
        const string site = $"""
            mkdir {Www}; echo 1 >{Www}/index
            printf '%s\n' '#!/bin/sh' 'rsync "$@" && echo newer >>{Www}/late' >/var/rsync; chmod +x /var/rsync
            printf '%s\n' RYSNC=/var/rsync 'RsyncCopy {Www}' >/etc/drcm/my_cluster_conf/testfs_sync_list.sh
            """;
        await using var cluster = await SyncCluster.StartAsync(
            "",
            site,
            $"mkdir {Www}; echo only >{Www}/late; touch -d yesterday {Www}/late"
        );

        await cluster.OnAsync(1, SyncCluster.Script);

        Assert.Equal("late=only", await cluster.AsideAsync(2, Www));
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(2, 1)]
    public async Task Push_NewOwnerHasLostAFileBeforeItsStart_KeepsTheOtherCopy(int owner, int other)
    {
        await using var cluster = await SyncCluster.StartAsync(
            $"www, ip:front, {Www}, mirror",
            $"mkdir {Www}; echo 1 >{Www}/index; echo only >{Www}/order",
            $"mkdir {Www}"
        );
        await cluster.UntilPushedAsync(1);
        await cluster.OnAsync(1, $"drcm resource stop front --wait; drcm node standby node{other}");

        await cluster.OnAsync(owner, $"rm {Www}/order; drcm resource start front --wait; {Push}");

        Assert.Equal("order=only", await cluster.AsideAsync(other, Www));
    }

    [Fact]
    public async Task Push_ReceiverMountsADiskAfterItsPermission_IsEnded()
    {
        await using var cluster = await SyncCluster.StartAsync(
            $"www, ip:front, {Www}, mirror",
            $"mkdir -p {Www}/disk; echo 1 >{Www}/disk/file",
            $"mkdir {Www}"
        );
        await cluster.UntilPushedAsync(1);
        await cluster.OnAsync(
            2,
            $"""
            cp /usr/bin/rsync /var/real
            mkdir /var/disk; mount -t tmpfs late /var/disk; echo only >/var/disk/file
            printf '%s\n' '#!/bin/sh' 'mount --bind /var/disk {Www}/disk' \
                'timeout 30 tail -f /dev/null' 'exec /var/real "$@"' >/var/late
            chmod +x /var/late; mount --bind /var/late /usr/bin/rsync
            """
        );

        await cluster.OnAsync(1, $"! {Push}");

        Assert.Equal("only", await cluster.OnAsync(2, $"cat {Www}/disk/file"));
    }

    [Fact]
    public async Task Push_DiskBelowTheDirectoryComesOrGoes_KeepsItsFiles()
    {
        await using var cluster = await SyncCluster.StartAsync(
            $"www, ip:front, {Www}, mirror",
            $"mkdir -p {Www}/uploads; mount -t tmpfs disk {Www}/uploads; echo only >{Www}/uploads/a",
            $"mkdir {Www}"
        );
        await cluster.OnAsync(1, Push);

        await cluster.OnAsync(1, $"umount {Www}/uploads; {Push}");

        Assert.Equal("uploads/a=only", await cluster.AsideAsync(2, Www));

        await cluster.OnAsync(2, $"mount -t tmpfs late {Www}/uploads; echo unsent >{Www}/uploads/b");
        await cluster.OnAsync(1, Push);

        Assert.Equal("uploads/a=only uploads/b=unsent", await cluster.AsideAsync(2, Www));
    }

    [Theory]
    [InlineData($"mv {Www} {Www}.dead; mkdir {Www}")]
    [InlineData($"rm {Www}/a; {Push} || true")]
    [InlineData($"mkdir {Www}/lost+found; mv {Www}/a {Www}/lost+found/12; {Push} || true")]
    public async Task Push_OwnerHasLostItsDirectoryAndBeginsANewOne_KeepsTheOnlyCopy(string loss)
    {
        await using var cluster = await SyncCluster.StartAsync(
            $"www, ip:front, {Www}, mirror",
            $"mkdir {Www}; echo only >{Www}/a",
            $"mkdir {Www}"
        );
        await cluster.OnAsync(1, Push);

        await cluster.OnAsync(1, $"{loss}; touch {Www}/app.log; {Push}");

        Assert.Equal("a=only", await cluster.AsideAsync(2, Www));
    }

    [Fact]
    public async Task Push_DirectoryWasEmptyWhileThereWasNoReceiver_KeepsTheOnlyCopy()
    {
        await using var cluster = await SyncCluster.StartAsync(
            $"www, ip:front, {Www}, mirror",
            $"mkdir {Www}; echo only >{Www}/a",
            $"mkdir {Www}"
        );
        await cluster.OnAsync(1, Push);
        // These daemons declare no node down, so a host that is off becomes the only backup.
        await cluster.OnAsync(
            1,
            """
            cp /etc/drcm/cm.cfg /var/both
            grep -v node_backup /var/both >/var/other
            printf '%s\n' '[CM_NODE]' nodename=off hostname=off keep_alive_ip=10.88.0.14 voter=0 >>/var/other
            grep node_backup /var/both >>/var/other
            drcm config apply /var/other
            """
        );

        await cluster.OnAsync(1, $"rm {Www}/a; {Push} || true; touch {Www}/app.log");
        await cluster.OnAsync(1, "drcm config apply /var/both");
        await cluster.UntilPushedAsync(1);

        Assert.Equal("a=only", await cluster.AsideAsync(2, Www));
    }

    [Theory]
    [InlineData($"www, ip:front, {Www}, mirror", Push)]
    [InlineData("", SyncCluster.Script)]
    public async Task Push_DirectoryWasEmptyWhileItsResourceWasStopped_KeepsTheOnlyCopy(string row, string push)
    {
        const string setup = $"mkdir {Www}; echo RsyncMirror {Www} >/etc/drcm/my_cluster_conf/testfs_sync_list.sh";
        await using var cluster = await SyncCluster.StartAsync(row, $"{setup}; echo only >{Www}/a", setup);
        await cluster.OnAsync(1, $"{push}; drcm resource stop ip:front --wait");

        await cluster.OnAsync(1, $"rm {Www}/a; {push} || true; drcm resource start ip:front --wait");
        await cluster.OnAsync(1, $"touch {Www}/app.log; {push}");

        Assert.Equal("a=only", await cluster.AsideAsync(2, Www));
    }

    [Fact]
    public async Task Push_KeepsFailing_IsAFindingUntilOneSucceeds()
    {
        const string look = "drcm config check --cluster 2>&1 || true";
        await using var cluster = await SyncCluster.StartAsync(
            $"www, ip:front, {Www}, mirror",
            $"mkdir {Www}; echo only >{Www}/a",
            "true"
        );

        Assert.Contains("cannot replicate www", await cluster.OnAsync(1, $"{Push} || true; {look}"));

        await cluster.OnAsync(2, $"mkdir {Www}");

        Assert.DoesNotContain("cannot replicate www", await cluster.OnAsync(1, $"{Push}; {look}"));
    }

    [Fact]
    public async Task Push_FileChangesWithinOneSecondAndKeepsItsSize_IsCopied()
    {
        await using var cluster = await SyncCluster.StartAsync(
            $"www, ip:front, {Www}, mirror",
            $"mkdir {Www}; echo 1 >{Www}/a; touch -d @9.1 {Www}/a",
            $"mkdir {Www}"
        );
        await cluster.OnAsync(1, Push);

        await cluster.OnAsync(1, $"echo 2 >{Www}/a; touch -d @9.2 {Www}/a; {Push}");

        Assert.Equal("2", await cluster.OnAsync(2, $"cat {Www}/a"));
    }
}
