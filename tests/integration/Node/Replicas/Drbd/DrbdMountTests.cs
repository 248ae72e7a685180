using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Drbd;

/// <summary>The script for file systems makes its host primary before it mounts a disk of DRBD, and secondary after the
/// unmount.</summary>
[Calm]
public sealed class DrbdMountTests(ScriptHost scripts) : IClassFixture<ScriptHost>, IDisposable
{
    private const string Target = "/var/drbd-data";

    private readonly DrbdHosts _drbd = new("node1", "node2");

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _drbd.Dispose();

    [Fact]
    public async Task Mount_OtherHostIsPrimary_WaitsForItsUnmount()
    {
        await MustAsync(scripts.First, "mount");
        Assert.Equal("Primary", _drbd["node1/role"]);
        Assert.Equal("/dev/drbd0", (await scripts.ShellAsync($"findmnt -no SOURCE {Target}")).TrimEnd());

        await using var second = await scripts.Second.StartAsync(Words("mount"), Test);
        await Wait.UntilAsync(() => second.Output.Length > 0, Test);
        await MustAsync(scripts.First, "watch");
        Assert.False(second.HasExited);
        await MustAsync(scripts.First, "unmount");

        await second.WaitForExitAsync(Test);
        Assert.Equal((0, "Secondary", "Primary"), (second.ExitCode, _drbd["node1/role"], _drbd["node2/role"]));
        Assert.StartsWith(
            "nfs.sh: waiting until r0 can become primary here: 0: State change failed: (-1) Multiple primaries",
            second.Output,
            StringComparison.Ordinal
        );
        await MustAsync(scripts.Second, "unmount");
        Assert.Equal("Secondary", _drbd["node2/role"]);
    }

    [Fact]
    public async Task Mount_CopyIsOutdated_FailsAndNeverForcesIt()
    {
        _drbd["node1/disk"] = "Outdated";
        var result = await RunAsync(scripts.First, "mount");
        Assert.Equal(1, result.ExitCode);
        Assert.StartsWith(
            "nfs.sh: r0 cannot become primary here: 0: State change failed: (-2) Need access to UpToDate data",
            result.Output,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Mount_NoFileSystemOnTheDisk_LeavesTheRoleToTheOtherHost()
    {
        var result = await RunAsync(scripts.First, "mount", "ext4");
        Assert.Equal((1, "Secondary"), (result.ExitCode, _drbd["node1/role"]));
        Assert.Contains("/dev/drbd0 could not be mounted", result.Output, StringComparison.Ordinal);
    }

    /// <summary>A remount at another place changes only the file system, as an error does.</summary>
    [Fact]
    public async Task Watch_KernelHasMadeItReadOnly_FailsAndOnlyAStartMountsItAgain()
    {
        await MustAsync(scripts.First, "mount");
        await scripts.ShellAsync($"unshare --mount sh -ec 'mount --bind {Target} /mnt; mount -o remount,ro /mnt'");

        Assert.Equal(3, (await RunAsync(scripts.First, "status")).ExitCode);
        Assert.Equal(1, (await RunAsync(scripts.First, "watch")).ExitCode);
        Assert.Contains("mounting it again", (await RunAsync(scripts.First, "mount")).Output, StringComparison.Ordinal);
        await scripts.ShellAsync($"touch {Target}/file && mount -o remount,ro {Target}");
        await MustAsync(scripts.First, "status");
        await MustAsync(scripts.First, "unmount");
    }

    [Fact]
    public async Task Watch_NotMounted_DoesNotHideWhatServicesWriteThere()
    {
        var result = await RunAsync(scripts.First, "watch");

        Assert.Equal((1, $"nfs.sh: {Target} is not mounted"), (result.ExitCode, result.Output.Trim()));
        Assert.Equal("Secondary", _drbd["node1/role"]);
    }

    [Fact]
    public async Task Unmount_ShellHasItsDirectoryThere_EndsItOnlyWithKillUsers()
    {
        await MustAsync(scripts.First, "mount");
        await using var shell = await scripts.First.StartAsync(
            ["sh", "-c", $"trap '' TERM; cd {Target}; echo there; exec sleep infinity"],
            Test
        );
        await Wait.UntilAsync(() => shell.Output.Length > 0, Test);

        Assert.Equal(1, (await RunAsync(scripts.First, "unmount")).ExitCode);
        Assert.False(shell.HasExited);
        Assert.Equal(0, (await UnmountKillingAsync()).ExitCode);
        Assert.Equal("Secondary", _drbd["node1/role"]);
    }

    [Fact]
    public async Task Watch_AnotherMountCoversTheDisk_FailsAndNoUserOfThatOneIsEnded()
    {
        await MustAsync(scripts.First, "mount");
        var unmount = await KillingWordsAsync();
        await scripts.ShellAsync($"mount -t tmpfs other {Target}");
        await using (
            var other = await scripts.First.StartAsync(
                ["sh", "-c", $"cd {Target}; echo there; exec sleep infinity"],
                Test
            )
        )
        {
            await Wait.UntilAsync(() => other.Output.Length > 0, Test);

            var watched = await RunAsync(scripts.First, "watch");
            Assert.Equal($"nfs.sh: {Target} is covered by a mount of other", watched.Output.Trim());
            Assert.Equal((1, 1), (watched.ExitCode, (await scripts.First.RunAsync(unmount, Test)).ExitCode));
            Assert.False(other.HasExited);
        }
        await MustAsync(scripts.First, "unmount");
    }

    [Fact]
    public async Task Watch_AnotherMountIsAboveTheDisk_FailsAndTheStopNamesIt()
    {
        string[] Below(string action) => [.. Words(action)[..^2], $"{Target}/below", action];
        Assert.Equal(0, (await scripts.First.RunAsync(Below("mount"), Test)).ExitCode);
        await scripts.ShellAsync($"mount -t tmpfs other {Target} && mkdir {Target}/below");

        Assert.Equal(1, (await scripts.First.RunAsync(Below("watch"), Test)).ExitCode);
        var stop = await scripts.First.RunAsync(Below("unmount"), Test);

        Assert.EndsWith($"run: umount {Target}", stop.Output.Trim(), StringComparison.Ordinal);
        await scripts.ShellAsync($"umount {Target}");
        Assert.Equal(0, (await scripts.First.RunAsync(Below("unmount"), Test)).ExitCode);
    }

    [Fact]
    public async Task Unmount_AnotherMountIsInside_NamesIt()
    {
        await MustAsync(scripts.First, "mount");
        await scripts.ShellAsync($"mkdir {Target}/sub && mount -t tmpfs none {Target}/sub");

        var result = await RunAsync(scripts.First, "unmount");

        Assert.EndsWith($"unmount that first: umount '{Target}/sub'", result.Output.Trim(), StringComparison.Ordinal);
        await scripts.ShellAsync($"umount {Target}/sub");
        await MustAsync(scripts.First, "unmount");
    }

    [Fact]
    public async Task Unmount_DiskStaysOpen_Fails()
    {
        await MustAsync(scripts.First, "mount");
        _drbd["node1/busy"] = "";
        var result = await RunAsync(scripts.First, "unmount");
        Assert.Equal(1, result.ExitCode);
        Assert.StartsWith(
            "nfs.sh: r0 is still primary here: 0: State change failed: (-12) Device is held open by someone",
            result.Output,
            StringComparison.Ordinal
        );
        _drbd["node1/busy"] = null;
        await MustAsync(scripts.First, "unmount");
    }

    [Fact]
    public async Task Unmount_TypingErrorInAnotherFile_TheHostIsSecondary()
    {
        _drbd["typo"] = "";
        await MustAsync(scripts.First, "mount");
        Assert.Equal("Primary", _drbd["node1/role"]);
        await MustAsync(scripts.First, "unmount");
        Assert.Equal("Secondary", _drbd["node1/role"]);
    }

    [Fact]
    public async Task Unmount_DrbdDoesNotAnswer_FailsOnlyIfItsModuleIsLoaded()
    {
        _drbd["mute"] = "";
        await MustAsync(scripts.First, "unmount");
        var result = await RunWithModuleAsync("8.4.11", "unmount");
        Assert.Equal(1, result.ExitCode);
        Assert.StartsWith(
            "nfs.sh: r0 may still be primary here, and DRBD does not answer: Could not connect",
            result.Output,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Mount_Drbd9_NamesTheResourceInsteadOfItsDevice()
    {
        _drbd["nine"] = "";
        Assert.Equal(
            (new ToolResult(0, ""), "Primary"),
            (await RunWithModuleAsync("9.2.18", "mount"), _drbd["node1/role"])
        );
        Assert.Equal(
            (new ToolResult(0, ""), "Secondary"),
            (await RunWithModuleAsync("9.2.18", "unmount"), _drbd["node1/role"])
        );
    }

    /// <summary>The script gets a <c>/proc/drbd</c>. What it mounts ends with it.</summary>
    private Task<ToolResult> RunWithModuleAsync(string version, string action) =>
        scripts.First.RunAsync(
            [
                "unshare",
                "--mount",
                "sh",
                "-ec",
                "mount --rbind /proc /mnt; mount -t tmpfs none /proc; ln -s /mnt/self /proc/self; echo 'version: "
                    + $"{version} (api:1)' >/proc/drbd; exec \"$@\"",
                "sh",
                .. Words(action),
            ],
            Test
        );

    private async Task<ToolResult> UnmountKillingAsync() =>
        await scripts.First.RunAsync(await KillingWordsAsync(), Test);

    /// <summary>Only the device is missing here, so fuser gets a node with the number of the mounted disk.</summary>
    private async Task<string[]> KillingWordsAsync()
    {
        await scripts.ShellAsync($"rm -f /run/drbd0; mknod /run/drbd0 b $(mountpoint -d {Target} | tr : ' ')");
        ProgramFile.Write(Path.Combine(_drbd.Programs, "fuser"), "#!/bin/sh\nexec /usr/bin/fuser $1 /run/${2#/dev/}\n");
        var words = Words("unmount");
        return [.. words[..^3], "--kill-users", .. words[^3..]];
    }

    private async Task MustAsync(TestHost host, string action) =>
        Assert.Equal(new ToolResult(0, ""), await RunAsync(host, action));

    private Task<ToolResult> RunAsync(TestHost host, string action, string type = "tmpfs") =>
        host.RunAsync(Words(action, type), Test);

    private string[] Words(string action, string type = "tmpfs") =>
        [
            "env",
            $"PATH={_drbd.Programs}:/usr/sbin:/usr/bin:/sbin:/bin",
            ResourceScripts.PathOf("nfs.sh"),
            "--type",
            type,
            "drbd:r0",
            Target,
            action,
        ];
}
