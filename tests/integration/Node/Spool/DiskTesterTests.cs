using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.Node.Host.Clock;
using Drcm.Node.Spool.Storage;
using Xunit;

namespace Drcm.Integration.Tests.Node.Spool;

/// <summary>The test of the spool's disk, on real file systems.</summary>
[Calm]
public sealed class DiskTesterTests : IDisposable
{
    private const int DiskMebibytes = 16;

    private readonly TemporaryDirectory _folder = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private string Spool => _folder["spool"];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Test_DiskBecomesReadOnly_IsAFault()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess && FailingDisk.IsPossible, "needs root and a loop device");
        await using var disk = await FailingDisk.MountAsync(Spool, DiskMebibytes, Test);
        using var tester = new DiskTester(Spool, new KernelClock());
        tester.Test();
        Assert.True(tester.Newest is { Fault: null, Test: { EndedAt: not null, HasRoom: true } });

        disk.Fail();
        tester.Test();

        Assert.True(tester.Newest is { Fault: not null, Test: { EndedAt: not null, HasRoom: false } });
    }

    /// <summary>The log has a reserve, so nothing may move. But a new generation would not fit.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Test_DiskIsFull_IsNoFaultAndNoProof(bool hasFile)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can mount");
        await using var disk = await SmallDisk.MountAsync(Spool, DiskMebibytes, Test);
        using var tester = new DiskTester(Spool, new KernelClock());
        if (hasFile)
            tester.Test();
        disk.Fill();

        tester.Test();

        Assert.True(tester.Newest is { Fault: null, Test: { EndedAt: not null, HasRoom: false } });
    }
}
