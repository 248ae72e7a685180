using System.Diagnostics;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Node.Resources.Mounts;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Node;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Resources.Actions;
using Drcm.Node.Resources.Mounts;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Reconciliation;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Actions;

/// <summary>A real file system is never mounted over files in use, and does not count as unmounted while somebody
/// writes to it.</summary>
/// <remarks>No other test may run at the same time: a test that creates its own host copies the mounts that it
/// finds.</remarks>
[Calm]
[Collection(Alone.Name)]
public sealed class MountTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private ActionExecutor _actions;

    public MountTests() => _actions = Daemon(isSameBoot: false);

    /// <summary>The executor of a new daemon, which finds the files of the previous one.</summary>
    private ActionExecutor Daemon(bool isSameBoot)
    {
        var runner = new ScriptRunner(new ScriptRunnerOptions());
        var groups = new StartedGroups(_directory.Root, isSameBoot);
        return new ActionExecutor(
            new NodeId("n1"),
            runner,
            Sample.Works(_directory.Root, groups),
            groups,
            new ResourceLogs(ResourceLogsTests.Settings(_directory.Root), TimeProvider.System),
            NullLogger<ActionExecutor>.Instance
        );
    }

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        foreach (
            var mount in MountEntry
                .All()
                .Where(m => m.Point.StartsWith(_directory.Root, StringComparison.Ordinal))
                .Reverse()
                .ToArray()
        )
            LoopDisk.Run("umount", "-l", mount.Point);
        _directory.Dispose();
    }

    private string Target => _directory["mnt"];

    [Fact]
    public async Task Start_FileOpenInTheDirectory_IsNotMountedAndNamesTheProcess()
    {
        _directory.Make("mnt");
        await using (File.Create(Path.Combine(Target, "data")))
        {
            var result = await RunAsync(ActionKind.Start);
            Assert.Equal(ActionOutcome.Failed, result.Outcome);
            Assert.Contains(
                $"(pid {Environment.ProcessId}) has files open in {Target}",
                result.Detail,
                StringComparison.Ordinal
            );
        }
    }

    [Fact]
    public async Task Stop_DetachedWhileAFileIsOpen_CountsOnlyWhenThatIsClosed()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can mount");
        _directory.Make("mnt");
        Assert.Equal(("", ActionOutcome.Succeeded), Short(await RunAsync(ActionKind.Start)));
        await using (File.Create(Path.Combine(Target, "data")))
        {
            var result = await RunAsync(ActionKind.Stop);
            Assert.Equal(ActionOutcome.Failed, result.Outcome);
            Assert.Contains(
                $"(pid {Environment.ProcessId}) still has files open on it",
                result.Detail,
                StringComparison.Ordinal
            );
            _actions = Daemon(isSameBoot: true);
            Assert.Equal(ActionOutcome.Failed, (await RunAsync(ActionKind.Stop)).Outcome);
        }
        Assert.Equal(("", ActionOutcome.Succeeded), Short(await RunAsync(ActionKind.Stop)));
    }

    [Fact]
    public async Task Start_MountedAlready_IsTakenAsItIs()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can mount");
        _directory.Make("mnt");
        await RunAsync(ActionKind.Start);
        await File.WriteAllTextAsync(Path.Combine(Target, "data"), "", Test);
        Assert.Equal(ActionOutcome.Succeeded, (await RunAsync(ActionKind.Start)).Outcome);
        Assert.True(File.Exists(Path.Combine(Target, "data")));
        Assert.Single(MountEntry.All(), m => m.Point == Target);
    }

    [Fact]
    public async Task Start_AnotherDiskIsMountedThere_IsRefused()
    {
        using var disk = LoopDisk.Make();
        using var other = LoopDisk.Make();
        _directory.Make("mnt");
        LoopDisk.Run("mount", other.Device, Target);
        Assert.Equal(
            ($"{Target} is mounted from {other.Device}, not from {disk.Device}; umount {Target}", ActionOutcome.Failed),
            Short(await RunAsync(ActionKind.Start, disk.Device))
        );
        LoopDisk.Run("umount", Target);
        LoopDisk.Run("mount", "-t", "tmpfs", "scratch", Target);
        Assert.Equal(
            ($"{Target} is mounted from scratch, not from {disk.Device}; umount {Target}", ActionOutcome.Failed),
            Short(await RunAsync(ActionKind.Start, disk.Device))
        );
    }

    /// <summary>The kernel's table has no links, neither in the mount point nor in a directory above it.</summary>
    [Theory]
    [InlineData("link/")]
    [InlineData("parent//mnt")]
    public async Task StartAndStop_MountPointIsALink_MountedOnceAndUnmounted(string name)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can mount");
        _directory.Make("a b/mnt");
        File.CreateSymbolicLink(_directory["parent"], "./a b/.");
        File.CreateSymbolicLink(_directory["link"], _directory["parent/mnt"]);
        var disk = Sample.Filesystem(
            "none",
            _directory[name],
            $"{Path.Combine(RepositoryScripts.Directory, "nfs.sh")} --type tmpfs"
        ) with
        {
            IsExclusive = true,
        };
        for (var start = 0; start < 2; start++)
        {
            Assert.Equal(ActionOutcome.Succeeded, (await RunAsync(ActionKind.Start, disk)).Outcome);
            Assert.Single(MountEntry.All(), m => m.Point == _directory["a b/mnt"]);
        }
        Assert.Equal(("", ActionOutcome.Succeeded), Short(await RunAsync(ActionKind.Monitor, disk)));
        Assert.Equal(("", ActionOutcome.Succeeded), Short(await RunAsync(ActionKind.Stop, disk)));
        Assert.DoesNotContain(MountEntry.All(), m => m.Point == _directory["a b/mnt"]);
    }

    [Theory]
    [InlineData("UUID=")]
    [InlineData("-U ")]
    public async Task Start_OcfAgentWithAUuid_MountsThatDisk(string tag)
    {
        const string agent = "/usr/lib/ocf/resource.d/heartbeat/Filesystem";
        Assert.SkipUnless(File.Exists(agent), "needs the package resource-agents");
        using var disk = LoopDisk.Make();
        // For two seconds, libblkid believes its notes about the disk that this device was before.
        BestEffort.Do(() => File.Delete("/run/blkid/blkid.tab"));
        var row = Sample.Filesystem(
            tag + LoopDisk.Run("blkid", "-p", "-o", "value", "-s", "UUID", disk.Device).Trim(),
            _directory.Make("mnt"),
            "ocf:heartbeat:Filesystem fstype=ext4"
        ) with
        {
            IsExclusive = true,
        };

        Assert.Equal(("", ActionOutcome.Succeeded), Short(await RunAsync(ActionKind.Start, row)));

        Assert.Equal(disk.Device, MountEntry.At(Target)?.Source);
        Assert.Equal(("", ActionOutcome.Succeeded), Short(await RunAsync(ActionKind.Stop, row)));
        Assert.Null(MountEntry.At(Target));
    }

    /// <summary>A container has its own mounts: umount on the host does not remove them.</summary>
    [Fact]
    public async Task Stop_AContainerHasTheDiskMounted_CountsOnlyWhenThatHasEnded()
    {
        using var disk = LoopDisk.Make();
        _directory.Make("mnt");
        Assert.Equal(("", ActionOutcome.Succeeded), Short(await RunAsync(ActionKind.Start, disk.Device)));
        var start = new ProcessStartInfo("unshare", ["--mount", "--propagation", "private", "sh", "-c", "echo; read x"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            UseShellExecute = false,
        };
        using (var container = Process.Start(start)!)
        {
            await container.StandardOutput.ReadLineAsync(Test);
            Assert.Equal(
                (
                    $"{disk.Device} is still in use, but no mount of it is visible: "
                        + "end the container that has it mounted",
                    ActionOutcome.Failed
                ),
                Short(await RunAsync(ActionKind.Stop, disk.Device))
            );
            container.StandardInput.Close();
            await container.WaitForExitAsync(Test);
        }
        Assert.Equal(("", ActionOutcome.Succeeded), Short(await RunAsync(ActionKind.Stop, disk.Device)));
    }

    private static (string Detail, ActionOutcome Outcome) Short(ActionResult result) => (result.Detail, result.Outcome);

    /// <summary>Runs the action with a custom script that unmounts lazily (<c>umount -l</c>), as many do.</summary>
    private Task<ActionResult> RunAsync(ActionKind kind, string source = "none")
    {
        var script = _directory.Write(
            "fs.sh",
            "#!/bin/sh\nif [ $3 = mount ]; then exec mount $([ $1 != none ] || echo -t tmpfs) $1 $2; fi\n"
                + "! mountpoint -q $2 || umount -l $2\n",
            isProgram: true
        );
        return RunAsync(kind, Sample.Filesystem(source, Target, script) with { IsExclusive = true });
    }

    private Task<ActionResult> RunAsync(ActionKind kind, FilesystemDefinition disk) =>
        _actions.RunAsync(
            new ActionRequest(
                1,
                kind,
                disk,
                new SlotId(disk.Id, new NodeId("n1")),
                new LogIndex(1),
                "the test wants it"
            )
            {
                IsFirstTry = true,
            },
            Test
        );
}
