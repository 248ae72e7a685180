using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Directories;

/// <summary>What the scripts of <c>file_system_sync</c> copy and keep, with real rsync and sshd on two hosts.
/// For the backups, a stand-in for drcm allows each push.</summary>
[Calm]
public sealed class SyncSettingTests
{
    /// <summary>What each step on a host begins with.</summary>
    private const string Shell = """
        PATH=/etc/drcm/bin:/etc/drcm/file_system_sync:$PATH; export HOME=/nonexistent LOGdir=/var/files
        conf=/etc/drcm/my_cluster_conf; cd /var/files; exec 2>&1
        """;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task SyncScript_SettingsOfDataReel_AreObeyed()
    {
        await using var cluster = await StartAsync();
        var (one, two) = (cluster.Hosts.Network.Hosts[0], cluster.Hosts.Network.Hosts[1]);
        await OnAsync(
            one,
            """
            echo 'ann:x:1501:1::/:' >>/etc/passwd
            echo 1 | tee a/salaries b/extra; chown ann a/salaries; truncate -s 30M a/image
            setfacl -m u:nobody:rw,g::- a/salaries; setfattr -n user.DOSATTRIB -v 1 a/salaries
            echo 'RYSNCargs="-AavPh --delete --sparse --exclude=*.conf"' >>$conf/my_cluster_info.sh
            echo 'RsyncMirror /var/files/a' >$conf/otherfilesystems_sync_list.sh
            echo 'RsyncCopy /var/files/b' >$conf/${HOSTNAME%%.*}_otherfilesystems_sync_list.sh
            """
        );
        await OnAsync(two, "echo 'ann:x:1502:1::/:' >>/etc/passwd; touch a/local.conf a/stray");

        await OnAsync(one, "sync_other.sh; grep -q 'b replicated' ./*-other-filesystem-sync.log");

        Assert.Equal("640\n", await OnAsync(one, "stat -c %a ./*-other-filesystem-sync.log"));
        Assert.Equal("a/image a/local.conf a/salaries b/extra\n", await OnAsync(two, "echo a/* b/*"));
        Assert.Equal("1502 0\n", await OnAsync(two, "echo $(stat -c %u a/salaries) $(stat -c %b a/image)"));
        const string attributes = "getfacl -c a/salaries; getfattr -d a/salaries";
        Assert.Equal(await OnAsync(one, attributes), await OnAsync(two, attributes));

        // A script of the site, whose options do not delete.
        await OnAsync(
            one,
            """
            mv a/image a/new; echo 'RYSNCargs=-av; RsyncMirror /var/files/a' >$conf/own_sync_list.sh
            bash -c 'export SERVICENAME=own; . /etc/drcm/file_system_sync/sync_file_system_include.sh'
            """
        );
        Assert.Equal("a/image a/local.conf a/new a/salaries\n", await OnAsync(two, "echo a/*"));

        foreach (var option in (string[])["-avn", "--remove-source-files", "--rsync-path=x"])
        {
            var said = await OnAsync(
                one,
                $"""
                echo 'RYSNCargs={option}; RsyncMirror /var/files/a' >$conf/www_sync_list.sh
                sync_www.sh || echo refused; test -e a/new
                """
            );
            Assert.Matches($"ERROR - remove {option} from RYSNCargs.*\nrefused\n$", said);
        }
    }

    [Fact]
    public async Task SyncScript_QuotesInTheOptions_CountAsInAShell()
    {
        await using var cluster = await StartAsync();
        var (one, two) = (cluster.Hosts.Network.Hosts[0], cluster.Hosts.Network.Hosts[1]);
        await OnAsync(two, "touch a/local.conf 'a/my notes' a/stray");

        var said = await OnAsync(
            one,
            """
            touch a/index; cat >$conf/www_sync_list.sh <<'END'
            RYSNCargs="--delete --exclude='*.conf' --exclude \"my notes\""; RsyncMirror /var/files/a
            RYSNCargs="--delete --exclude={'*.conf','my notes'}"; RsyncMirror /var/files/a
            RYSNCargs="--delete --exclude=/{local,other}.{conf,cfg} --exclude=my?notes"; RsyncMirror /var/files/a
            RYSNCargs="--delete --exclude=$(printf '\342\200\230')*.conf"; RsyncMirror /var/files/a
            RYSNCargs=(--delete '--exclude=*.conf' '--exclude=my?notes'); RsyncMirror /var/files/a; unset RYSNCargs
            RYSNCargs="--delete --exclude='*.conf"; RsyncMirror /var/files/a
            END
            sync_www.sh || :
            """
        );

        Assert.Equal("a/index a/local.conf a/my notes\n", await OnAsync(two, "echo a/*"));
        Assert.Contains("ERROR - a quote in RYSNCargs or RYSNCcopyargs is not closed", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task SyncScript_TargetWithoutAcls_GetsTheFilesWithAWarning()
    {
        await using var cluster = await StartAsync();
        var (one, two) = (cluster.Hosts.Network.Hosts[0], cluster.Hosts.Network.Hosts[1]);
        await OnAsync(two, "mount -t ramfs none a; touch a/stray");

        var said = await OnAsync(
            one,
            """
            echo 1 >a/salaries; setfacl -m u:nobody:rw a/salaries; setfattr -n user.DOSATTRIB -v 1 a/salaries
            echo 'RsyncMirror /var/files/a' >$conf/www_sync_list.sh; sync_www.sh
            """
        );

        Assert.Contains("WARNING - 10.88.0.12 could not store ACLs", said, StringComparison.Ordinal);
        Assert.Equal("a/salaries:1\n", await OnAsync(two, "grep -Hc . a/*"));
    }

    [Theory]
    [InlineData("mkdir a/lost+found", "is empty")]
    [InlineData("mkdir a/disk; echo '/dev/sdz /var/files/a/disk ext4 defaults' >/etc/fstab", "is not mounted")]
    public async Task SyncScript_SourceWithoutItsDisk_LeavesTheCopy(string fault, string said)
    {
        await using var cluster = await StartAsync();
        var (one, two) = (cluster.Hosts.Network.Hosts[0], cluster.Hosts.Network.Hosts[1]);
        await OnAsync(two, "mkdir a/disk; touch a/disk/only");

        var output = await OnAsync(
            one,
            $"{fault}; echo 'RsyncMirror /var/files/a' >$conf/www_sync_list.sh; ! sync_www.sh"
        );

        Assert.Contains(said, output, StringComparison.Ordinal);
        await OnAsync(two, "test -e a/disk/only");
    }

    [Fact]
    public async Task Backup_FirstOneAfterAMove_KeepsWhatItReplaces()
    {
        await using var network = await ReadyAsync();
        var (one, two) = (network.Hosts[0], network.Hosts[1]);
        const string files =
            "cd store/web; grep -r --exclude=.drcm-token . . | sed -E 's,/[0-9][^/]*,,g' | LC_ALL=C sort";

        // Without a move, a deleted file is deleted in the backup too.
        var usual = await OnAsync(
            one,
            """
            echo 'RsyncMirror /var/files/a; RsyncRotate /var/files/b 30' >$conf/web_shared_storage_sync_list.sh
            echo new | tee a/changed a/newest a/deleted b/day; backup_to_shared_storage.sh
            rm a/deleted; backup_to_shared_storage.sh
            """
        );
        Assert.DoesNotContain("WARNING", usual, StringComparison.Ordinal);

        var moved = await OnAsync(
            one,
            """
            echo 'RsyncMirror /var/files/a' >$conf/web_shared_storage_sync_list.sh
            sed -i s/token=7/token=8/ /etc/drcm/bin/drcm; rm a/newest; echo older >a/changed
            backup_to_shared_storage.sh
            """
        );

        Assert.Contains("They are kept in /var/files/store/web/.drcm-aside/", moved, StringComparison.Ordinal);
        Assert.Equal(
            """
            ./.drcm-aside/var/files/a/changed:new
            ./.drcm-aside/var/files/a/newest:new
            ./Rotating/var/files/b/day:new
            ./var/files/a/changed:older

            """,
            await OnAsync(two, files)
        );
    }

    [Theory]
    [InlineData("RsyncMirror", "umount a/disk")]
    [InlineData("RsyncMirror", "mv a/disk/file b; backup_to_shared_storage.sh || true; touch a/disk/x", "a/disk")]
    [InlineData("RYSNCcopyargs=-azq; RsyncCopy", "umount a/disk")]
    public async Task Backup_DiskIsLostOrEmptied_KeepsItsFiles(string mode, string loss, string listed = "a")
    {
        await using var network = await ReadyAsync();

        await OnAsync(
            network.Hosts[0],
            $"""
            echo '{mode} /var/files/{listed}' >$conf/web_shared_storage_sync_list.sh
            mkdir a/disk; mount -t tmpfs disk a/disk; echo only >a/disk/file; backup_to_shared_storage.sh
            {loss}; backup_to_shared_storage.sh
            echo another >a/disk/file; backup_to_shared_storage.sh
            """
        );

        Assert.Equal("only\n", await OnAsync(network.Hosts[1], "cat store/web/.drcm-aside/*/var/files/a/disk/file"));
    }

    private static Task<SyncCluster> StartAsync()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/setfacl") && File.Exists("/usr/bin/setfattr"), "install acl and attr");
        return SyncCluster.StartAsync("", "mkdir -p /var/files/{a,b}", "mkdir -p /var/files/{a,b}");
    }

    private static async Task<TestNetwork> ReadyAsync()
    {
        Assert.SkipWhen(SyncHost.WhyUnavailable is not null, SyncHost.WhyUnavailable ?? "");
        Assert.SkipUnless(File.Exists("/usr/bin/setfacl") && File.Exists("/usr/bin/setfattr"), "install acl and attr");
        var network = await TestNetwork.CreateAsync(2, Test);
        await SyncHost.MakeKeysAsync(network.Hosts[0], Test);
        foreach (var host in network.Hosts)
        {
            await SyncHost.ReadyAsync(host, network.Hosts[0], Test);
            await SyncHost.InstallScriptsAsync(host, Test);
            await SyncHost.ShellAsync(
                host,
                """
                mkdir -p /var/files/{a,b,store} /etc/drcm/{bin,my_cluster_conf}; cd /etc/drcm
                echo '#!/bin/sh' | tee bin/logger >bin/drcm; chmod 755 bin/*
                echo 'printf "%s\n" side=primary active=primary may_push=yes token=7 \
                    peer_lock=/run/peer.lock own_lock=/run/own.lock' >>bin/drcm
                echo 'PRIMARY_FILESYSTEMS_IP=10.88.0.11 BACKUP_FILESYSTEMS_IP=10.88.0.12 BACKUP_USER=root
                    CLUSTER_NAME=web BACKUP_STORAGE_SERVER=10.88.0.12 BACKUP_STORAGE_LOCATION=/var/files/store' \
                    >my_cluster_conf/my_cluster_info.sh
                """,
                Test
            );
        }
        return network;
    }

    private static Task<string> OnAsync(TestHost host, string text) =>
        SyncHost.ShellAsync(host, $"{Shell}\n{text}", Test);
}
