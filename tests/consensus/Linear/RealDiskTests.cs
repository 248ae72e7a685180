using Drcm.Simulation.Linear;
using Drcm.TestHosts;

namespace Drcm.Consensus.Tests.Linear;

/// <summary>Members run as processes, each on a small disk of its own that fills up, is read-only, or breaks. The
/// member has to report this and stop leading, and the others have to continue. When the disk works again, the member
/// takes part again with all entries. At the end, the whole history is checked.</summary>
[Timed, Full]
public sealed class RealDiskTests
{
    private const int DiskMegabytes = 24;

    /// <summary>Enough appends to fill the part that was zeroed ahead, so that the store needs new disk
    /// space.</summary>
    private const int Appends = 120;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task FullDisk_OfTheLeader_SaysSoAnotherLeadsAndItComesBack()
    {
        await using var cluster = await StartAsync(m => m.MountAsync(DiskMegabytes, Test));
        var victim = await cluster.LeaderAsync(Test);
        await victim.FillDiskAsync(Test);
        await cluster.AppendUntilAsync(
            victim,
            m => m.Output.Contains("the disk refuses writes (No space left on device", StringComparison.Ordinal),
            Test
        );
        await cluster.AppendAsync(Appends, victim, Test);
        Assert.False(victim.SaysThatItLeads);
        Assert.True(victim.IsRunning);
        await victim.EmptyDiskAsync(Test);
        await cluster.UntilAsync(
            victim,
            m => m.Output.Contains("the disk takes writes again", StringComparison.Ordinal),
            Test
        );
        await cluster.AssertWholeAsync(Test);
    }

    [Fact]
    public async Task ReadOnlyDisk_AtTheStart_RefusedWithARemedyAndWellAfterwards()
    {
        await using var cluster = await StartAsync(m => m.MountAsync(DiskMegabytes, Test));
        await cluster.AppendAsync(Appends, butNot: null, Test);
        var victim = await cluster.LeaderAsync(Test);
        await victim.KillAsync();
        await victim.RemountAsync(isReadOnly: true, Test);
        await cluster.StartAsync(victim, Test);
        await cluster.UntilAsync(victim, m => !m.IsRunning, Test);
        await victim.ReadOutAsync(Test);
        Assert.Contains("Read-only file system", victim.Output, StringComparison.Ordinal);
        await cluster.AppendAsync(Appends, victim, Test);
        await victim.RemountAsync(isReadOnly: false, Test);
        await cluster.StartAsync(victim, Test);
        await cluster.AssertWholeAsync(Test);
    }

    /// <summary>A loop device whose file has no space left fails when the kernel writes its cache. Then the flush fails
    /// once, and the process ends. The kernel decides when that is, so run this test by itself (<c>-explicit
    /// only</c>).</summary>
    [Fact(Explicit = true)]
    public async Task BrokenDisk_FlushFails_ProcessEndsAndTheOthersGoOn()
    {
        Assert.SkipUnless(
            File.Exists("/dev/loop-control") && File.Exists("/sbin/mkfs.ext4"),
            "needs loop devices and mkfs.ext4"
        );
        await using var cluster = await StartAsync(m => m.MountLoopAsync(DiskMegabytes, Test));
        var victim = await cluster.LeaderAsync(Test);
        await victim.BreakLoopAsync(Test);
        await cluster.AppendUntilAsync(victim, m => !m.IsRunning, Test);
        await victim.ReadOutAsync(Test);
        Assert.True(
            victim.Output.Contains("Critical: a flush failed (", StringComparison.Ordinal)
                && victim.Output.Contains("ends: ", StringComparison.Ordinal),
            victim.Output
        );
        await cluster.AppendAsync(Appends, victim, Test);
    }

    private static Task<MemberCluster> StartAsync(Func<MemberHost, Task> mount)
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        return MemberCluster.StartAsync(mount, Test);
    }
}
