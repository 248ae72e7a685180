using Drcm.Integration.Tests.Node.Resources.Mounts;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Replicas.Drbd;
using Drcm.Node.Service.Drbd;
using Drcm.StateMachine;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Drbd;

/// <summary><c>drcm drbd init</c> overwrites only disks with nothing on them.</summary>
public sealed class EmptyDiskTests
{
    [Calm]
    [Fact]
    public async Task WhyNot_DiskWithAFileSystem_NamesItAndHowToGiveItUp()
    {
        using var disk = LoopDisk.Make();
        Assert.Equal(
            $"{disk.Device} has data (ext4); if nobody needs it, run wipefs --all {disk.Device} there",
            await WhyNotAsync(disk.Device)
        );

        LoopDisk.Run("wipefs", "--all", disk.Device);
        Assert.Null(await WhyNotAsync(disk.Device));
        Assert.True(EmptyDisk.SizeOf(disk.Device) > 0);
    }

    [Calm]
    [Fact]
    public async Task WhyNot_DiskThatIsMounted_NamesThePlace()
    {
        using var disk = LoopDisk.Make();
        var place = Directory.CreateTempSubdirectory("drcm-test-").FullName;
        LoopDisk.Run("mount", disk.Device, place);
        try
        {
            Assert.Equal($"{disk.Device} is mounted on {place}", await WhyNotAsync(disk.Device));
        }
        finally
        {
            LoopDisk.Run("umount", place);
            Directory.Delete(place);
        }
    }

    [Theory]
    [InlineData("/dev/null")]
    [InlineData("/etc/passwd")]
    [InlineData("/dev/none")]
    public async Task WhyNot_NoDisk_SaysSo(string path) =>
        Assert.Equal($"{path} is not a disk", await WhyNotAsync(path));

    private static Task<string?> WhyNotAsync(string path) =>
        EmptyDisk.WhyNotAsync(
            path,
            new DrbdPrograms(new NodeId("n1"), new ScriptRunner()),
            TestContext.Current.CancellationToken
        );
}
