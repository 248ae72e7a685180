using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Directories;

/// <summary>The scripts of <c>file_system_sync</c> with real rsync and sshd on two hosts. A stand-in for drcm gives the
/// cluster's answers, runs rsync, and records its arguments.</summary>
[Calm]
public sealed class SyncScriptTests
{
    private const string Conf = "/etc/drcm/my_cluster_conf";
    private const string Files = "/var/testfs";

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task SyncScripts_BothDirectionsAndEverythingThatIsWrong_DocumentedMessagesAndNothingHalfDone()
    {
        Assert.SkipWhen(SyncHost.WhyUnavailable is not null, SyncHost.WhyUnavailable ?? "");
        await using var network = await TestNetwork.CreateAsync(2, Test);
        var (one, two) = (network.Hosts[0], network.Hosts[1]);
        await ReadyAsync(one, two);

        // my_cluster_info.sh is missing: the script creates it, and names the missing values.
        await SayAsync(one, "primary", "primary", mayPush: true);
        await RunAsync(
            one,
            "sync_testfs.sh",
            1,
            "my_cluster_info.sh was not there; an empty one has been written",
            "PRIMARY_FILESYSTEMS_IP has no value"
        );
        foreach (var host in new[] { one, two })
        {
            await WriteAsync(
                host,
                $"{Conf}/my_cluster_info.sh",
                """
                export PRIMARY_FILESYSTEMS_IP="10.88.0.11"
                export BACKUP_FILESYSTEMS_IP="10.88.0.12"
                export PRIMARY_FILESYSTEMS_KEEPALIVE_IP="node1"
                export BACKUP_USER="root"
                export CLUSTER_NAME="TEST1" BACKUP_STORAGE_SERVER="10.88.0.12" BACKUP_STORAGE_LOCATION="/var/backups"
                """
            );
        }

        // On the backup node, while the primary one serves, the output is word for word as documented.
        await SayAsync(two, "backup", "primary", mayPush: false, "node1 owns it, and pushes it");
        var quiet = await RunAsync(two, "sync_testfs.sh", 0, $"{Conf}/testfs_sync_list.sh was not there");
        Assert.Contains(
            "Checking to see if failback sync flag exists\nWe have no sync flag for testfs files\n"
                + "No file sync to primary cluster node will be performed\n",
            quiet,
            StringComparison.Ordinal
        );

        // The primary node pushes to the backup node.
        await SyncHost.ShellAsync(one, $"mkdir {Files}; echo 1 >{Files}/a; echo 1 >{Files}/b", Test);
        await WriteAsync(one, $"{Conf}/testfs_sync_list.sh", $"RsyncMirror {Files}\n");
        await SyncHost.ShellAsync(two, $"mkdir {Files}; echo old >{Files}/stray", Test);
        await RunAsync(one, "sync_testfs.sh", 0, $"INFO - {Files} replicated to 10.88.0.12");
        Assert.Equal("a b\n", await ListAsync(two));
        Assert.EndsWith(
            "sync end testfs node1 10.88.0.12 --token 7\n",
            await SyncHost.ShellAsync(one, "cat /etc/drcm/asked", Test),
            StringComparison.Ordinal
        );

        // The ssh key is missing: the message has the remedy, and is also in the system log, because cron discards the
        // output.
        await SyncHost.ShellAsync(one, $"mv {SyncHost.Key} {SyncHost.Key}.away", Test);
        await RunAsync(
            one,
            "sync_testfs.sh",
            1,
            "ssh to root@10.88.0.12 failed, see above; it needs a key without a passphrase in authorized_keys"
        );
        await SyncHost.ShellAsync(one, $"mv {SyncHost.Key}.away {SyncHost.Key}", Test);
        Assert.Contains(
            "-t drcm-sync -p user.err -- sync_testfs.sh: ERROR - ssh to root@10.88.0.12 failed",
            await SyncHost.ShellAsync(one, "cat /etc/drcm/logged", Test),
            StringComparison.Ordinal
        );

        // RsyncCopy keeps files that the source has deleted. SYNC_OVERWRITE of an operator is passed to both calls of
        // drcm.
        await WriteAsync(one, $"{Conf}/www_sync_list.sh", $"RsyncCopy {Files}\n");
        await SyncHost.ShellAsync(one, $"rm {Files}/b", Test);
        await RunAsync(one, "sync_www.sh", 0);
        Assert.Equal("a b\n", await ListAsync(two));
        Assert.DoesNotContain(
            "--overwrite",
            await SyncHost.ShellAsync(one, "cat /etc/drcm/asked", Test),
            StringComparison.Ordinal
        );
        await SyncHost.ShellAsync(
            one,
            "SYNC_OVERWRITE=yes DRCM=/etc/drcm/bin/drcm /etc/drcm/file_system_sync/sync_www.sh",
            Test
        );
        var revision = await SyncHost.ShellAsync(one, $"stat -c %.9Z {Conf}/my_* {Conf}/www_* | cksum", Test);
        Assert.EndsWith(
            $"""
            sync begin www node1 10.88.0.12 --sets-aside --rules {revision.Split(' ')[0]} --shared --overwrite
            sync push www node1 10.88.0.12 --token 7 --directory {Files} --rules 3515105045
            sync end www node1 10.88.0.12 --token 7 --overwrite

            """,
            await SyncHost.ShellAsync(one, "cat /etc/drcm/asked", Test),
            StringComparison.Ordinal
        );

        // The script refuses to push if fstab would mount the directory. It never reports such a push as complete.
        await SyncHost.ShellAsync(one, "rm /etc/drcm/asked", Test);
        await SyncHost.ShellAsync(one, $"echo '/dev/sdz1 {Files} ext4 defaults 0 0' >/etc/fstab", Test);
        await RunAsync(
            one,
            "sync_testfs.sh",
            1,
            $"{Files} is not mounted: {Files} is not pushed over a copy that may be full"
        );
        await SyncHost.ShellAsync(one, $": >/etc/fstab; rm {Files}/a", Test);
        await WriteAsync(one, $"{Conf}/testfs_sync_list.sh", "RsyncMirror (\n");
        await RunAsync(one, "sync_testfs.sh", 1, "testfs_sync_list.sh is not good shell");
        await WriteAsync(one, $"{Conf}/testfs_sync_list.sh", $"RsyncMirror {Files}\n");
        await SayAsync(one, "primary", "primary", mayPush: false, "node2 has changes that node1 lacks");
        await RunAsync(one, "sync_testfs.sh", 1, "node2 has changes that");
        await SayAsync(one, "primary", "backup", mayPush: false, "node2 owns it");
        await RunAsync(one, "sync_testfs.sh", 1, "The file systems have failed over to the backup node");
        Assert.Equal("a b\n", await ListAsync(two));
        Assert.DoesNotMatch("sync end (?!.*--failed)", await SyncHost.ShellAsync(one, "cat /etc/drcm/asked", Test));
        await SayAsync(one, "primary", "primary", mayPush: true);
        await RunAsync(one, "sync_testfs.sh", 1, $"{Files} is empty: it is not pushed over a copy that may be full");

        // After a failover, the backup node waits for the primary one, then pushes back to it.
        await WriteAsync(two, $"{Conf}/testfs_sync_list.sh", $"RsyncMirror {Files}\n");
        await SayAsync(two, "backup", "backup", mayPush: false, "node1 is down");
        await RunAsync(two, "sync_testfs.sh", 0, "We have a sync flag for testfs files", "node1 is down");
        await SayAsync(two, "backup", "backup", mayPush: true);
        await RunAsync(two, "sync_testfs.sh", 0, $"INFO - {Files} replicated to 10.88.0.11");
        Assert.Equal("a b\n", await ListAsync(one));

        // Backup to the storage server.
        await SayAsync(one, "primary", "primary", mayPush: true);
        await RunAsync(one, "backup_to_shared_storage.sh", 0, $"INFO - {Files} replicated to 10.88.0.12");
        Assert.Equal("a b\n", await SyncHost.ShellAsync(two, $"ls /var/backups/TEST1{Files} | xargs", Test));
        await SayAsync(two, "backup", "primary", mayPush: false, "node1 owns it");
        await RunAsync(two, "backup_to_shared_storage.sh", 0, "not served from this node");
    }

    private static async Task ReadyAsync(TestHost one, TestHost two)
    {
        await SyncHost.MakeKeysAsync(one, Test);
        foreach (var host in new[] { one, two })
        {
            await SyncHost.ReadyAsync(host, one, Test);
            await SyncHost.InstallScriptsAsync(host, Test);
            await WriteAsync(
                host,
                "/etc/drcm/bin/drcm",
                """
                #!/bin/bash
                echo "${@:1:11}" >>/etc/drcm/asked
                [ $2 != begin ] || cat /etc/drcm/answer
                [ $2 = push ] || exit 0
                [ -n "$(ls $9)" ] || { echo 'drcm: empty' >&2; exit 1; }
                mapfile -t options < <(printf '%s\n' "$@" | sed -n 's/^--option=//p')
                exec ${19} "${options[@]}" --rsh "${17}" $9/ ${13}@${15}:$9/
                """
            );
            await WriteAsync(host, "/etc/drcm/bin/logger", "#!/bin/bash\necho \"$@\" >>/etc/drcm/logged\n");
            await SyncHost.ShellAsync(
                host,
                "chmod 755 /etc/drcm/bin/*; mkdir -p /var/backups; touch /run/peer.lock",
                Test
            );
        }
    }

    private static Task SayAsync(TestHost host, string side, string active, bool mayPush, string whyNot = "") =>
        WriteAsync(
            host,
            "/etc/drcm/answer",
            $"side={side}\nactive={active}\nmay_push={(mayPush ? "yes" : "no")}\nwhy_not={whyNot}\ntoken=7\n"
                + "peer_lock=/run/peer.lock\nown_lock=/run/own.lock\n"
        );

    private static async Task<string> RunAsync(TestHost host, string script, int exitCode, params string[] said)
    {
        var result = await host.RunAsync(
            ["env", "PATH=/etc/drcm/bin:/usr/bin:/bin", "HOME=/nonexistent", $"/etc/drcm/file_system_sync/{script}"],
            Test
        );
        Assert.True(result.ExitCode == exitCode, $"{script}: exit {result.ExitCode}: {result.Output}");
        Assert.All(said, text =>
            Assert.True(
                result.Output.Contains(text, StringComparison.Ordinal),
                $"{script}: not said: {text}\n{result.Output}"
            )
        );
        return result.Output;
    }

    private static Task<string> ListAsync(TestHost host) => SyncHost.ShellAsync(host, $"ls {Files} | xargs", Test);

    private static Task WriteAsync(TestHost host, string path, string text) =>
        SyncHost.ShellAsync(
            host,
            $"mkdir -p \"$(dirname {path})\"; cat >{path} <<'END_OF_FILE'\n{text}\nEND_OF_FILE\n",
            Test
        );
}
