using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Host.Scripts;

/// <summary>File systems whose server never answers, simulated by a FUSE file system that answers no request. A process
/// that accesses it hangs, and no signal ends it. The kernel of the tests has no NFS and no SMB: <c>mount.nfs</c> and
/// <c>mount.cifs</c> are stand-ins that make bind mounts.</summary>
[Calm]
public sealed class StaleMountTests(ScriptHost host) : IClassFixture<ScriptHost>
{
    private const string Target = "/run/data";

    /// <summary>Answers only the first FUSE request (INIT, version 7.31), so that every access to the file system
    /// hangs.</summary>
    private const string Hang = """
        set -eu
        mkdir -p /run/data
        exec 3<>/dev/fuse
        mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 server:/data /run/data
        number=$(dd bs=135168 count=1 <&3 2>/dev/null | od -An -v -tx1 -j8 -N8 | sed 's/ /\\x/g')
        zeros=$(printf '\\x00%.0s' {1..56})
        printf "\x50\x00\x00\x00\x00\x00\x00\x00${number}\x07\x00\x00\x00\x1f\x00\x00\x00$zeros" >/run/reply
        dd if=/run/reply bs=80 count=1 >&3 2>/dev/null
        echo ready
        exec dd bs=135168 of=/run/requests <&3 2>/dev/null
        """;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Nfs_ServerThatNeverAnswers_SeenAndMountedAnewAlthoughNobodyCanKillWhoLooks()
    {
        await CleanAsync();
        await using var server = await HangAsync();
        Assert.Equal(3, (await host.RunAsync("nfs.sh", "server:/data", Target, "status")).ExitCode);
        // The process that checks the mount was killed, but cannot end. It must not be in the script's process group,
        // because the daemon waits for that group. On a busy machine, it still has to notice the signal before it waits
        // in the kernel (D).
        Assert.Equal(
            "D leader\n",
            await host.ShellAsync(
                """
                look() {
                    ps -eo pid=,sid=,stat=,args= |
                        awk '/[s]tat -f/ { print substr($3, 1, 1), $1 == $2 ? "leader" : "member" }'
                }
                while [[ $(look) = [RS]* ]]; do :; done
                look
                """
            )
        );
        var watch = await host.RunAsync("nfs.sh", "server:/data", Target, "watch");
        Assert.Contains("/run/data is stale; mounting it again", watch.Output, StringComparison.Ordinal);
        Assert.Equal(0, watch.ExitCode);
        Assert.Equal("here\n", await host.ShellAsync($"cat {Target}/file"));
        Assert.Equal("mount.nfs server:/data /run/data -o rw\n", await host.ShellAsync("cat /run/calls"));
        await host.MustAsync("nfs.sh", "server:/data", Target, "remount");
        await host.MustAsync("nfs.sh", "server:/data", Target, "unmount");
        Assert.Equal(3, (await host.RunAsync("nfs.sh", "server:/data", Target, "status")).ExitCode);
    }

    [Fact]
    public async Task Nfs_UnmountOfOneThatNeverAnswers_Detached()
    {
        await CleanAsync();
        await using var server = await HangAsync();
        await host.MustAsync("nfs.sh", "server:/data", Target, "unmount");
        Assert.Equal("0\n", await host.ShellAsync($"grep -c ' {Target} ' /proc/self/mountinfo || :"));
    }

    /// <summary>Status and alerts show only the last line of a script's output.</summary>
    [Fact]
    public async Task Nfs_MountRefuses_ItsReasonIsInTheLastLine()
    {
        await CleanAsync();
        var result = await host.RunAsync("nfs.sh", "--type", "ext4", "/dev/no-disk", Target, "mount");
        Assert.Equal(1, result.ExitCode);
        Assert.Matches(
            $"^nfs.sh: /dev/no-disk could not be mounted on {Target}: mount: .*does not exist",
            result.Output.TrimEnd().Split('\n')[^1]
        );
    }

    /// <summary>The source has only one slash, as in the original's documentation.</summary>
    [Fact]
    public async Task Cifs_AccountOfTheServer_NeverInTheListOfProcesses()
    {
        await CleanAsync();
        await host.ShellAsync(
            "mkdir -m 700 /etc/drcm/.auth; echo 'export username=\"web\" password='\"'a,b'\"'; dir_mode=0775; "
                + "uid=0' >/etc/drcm/.auth/10.88.0.1"
        );
        await host.MustAsync("cifs.sh", "/10.88.0.1/users/web", Target, "mount");
        Assert.Equal(
            "mount.cifs //10.88.0.1/users/web /run/data -o rw,dir_mode=0775,uid=0\nweb a,b\n",
            await host.ShellAsync("cat /run/calls")
        );
        await host.ShellAsync("echo 'username=' >/etc/drcm/.auth/10.88.0.1");
        await host.MustFailAsync(
            "/etc/drcm/.auth/10.88.0.1 sets no username",
            "cifs.sh",
            "//10.88.0.1/users/web",
            Target,
            "watch"
        );
        await host.MustAsync("cifs.sh", "//10.88.0.1/users/web", Target, "unmount");
        await host.ShellAsync("echo 'username=\"x' >/etc/drcm/.auth/10.88.0.1");
        await host.MustFailAsync("is not good shell", "cifs.sh", "//10.88.0.1/users/web", Target, "mount");
    }

    private async Task<HostProcess> HangAsync()
    {
        Assert.SkipUnless(File.Exists("/dev/fuse"), "needs /dev/fuse");
        var server = await host.First.StartAsync(["bash", "-c", Hang], Test);
        await Wait.UntilAsync(
            () => server.HasExited || server.Output.Contains("ready", StringComparison.Ordinal),
            Test
        );
        Assert.False(server.HasExited, server.Output);
        return server;
    }

    /// <summary>mount(8) looks for its helpers only in /sbin, so the host gets its own overlay over that
    /// directory.</summary>
    private async Task CleanAsync()
    {
        await host.ShellAsync(
            """
            umount -lf /run/data 2>/dev/null || :
            rm -rf /run/calls /run/requests /etc/drcm/.auth
            [ ! -d /run/layer ] || exit 0
            mkdir -p /run/layer/up /run/layer/work /run/export
            echo here >/run/export/file
            mount -t overlay -o lowerdir=/usr/sbin,upperdir=/run/layer/up,workdir=/run/layer/work overlay /usr/sbin
            printf '#!/bin/bash\necho "${0##*/} $*" >>/run/calls\nmount --bind /run/export "$2"\n' >/usr/sbin/mount.nfs
            printf '%s\n' '#!/bin/bash' 'echo "${0##*/} $*" >>/run/calls' 'echo "$USER $PASSWD" >>/run/calls' \
                'mount --bind /run/export "$2"' >/usr/sbin/mount.cifs
            chmod 755 /usr/sbin/mount.nfs /usr/sbin/mount.cifs
            """
        );
    }
}
