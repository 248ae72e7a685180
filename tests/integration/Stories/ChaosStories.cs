using Drcm.Chaos;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>Random faults on real kernels; tests/chaos runs them for longer.</summary>
[Timed]
public sealed class ChaosStories
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Full]
    [Fact]
    public async Task HalfAMinute_RandomFaults_NobodyOwnsTwiceAndNothingIsLost()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        var report = await ChaosRun.RunAsync(new ChaosOptions(TimeSpan.FromSeconds(30), 3, Seed: 20261124), Test);
        TestContext.Current.TestOutputHelper?.WriteLine(report.ToString());
        Assert.True(report.IsGood, report.ToString());
        Assert.NotEqual(0, report.FaultCount);
    }

    /// <summary>Without one of the protections, the same faults put an address on two hosts, and the observer notices
    /// it.</summary>
    [Theory]
    [InlineData("no-guard")]
    [InlineData("no-gate")]
    public async Task BrokenOnPurpose_OneFault_TheAddressIsOnTwoHosts(string name)
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        var report = await ChaosRun.RunAsync(new ChaosOptions(TimeSpan.FromMinutes(1), 3, Seed: 1, Broken: name), Test);
        Assert.Contains(report.Problems, p =>
            p.StartsWith("address, own script on two hosts", StringComparison.Ordinal)
        );
    }

    [Full]
    [Fact]
    public async Task BrokenOnPurpose_WhatRunsIsForgotten_ItIsSeenWithoutItsDiskAndLeft()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        var report = await ChaosRun.RunAsync(
            new ChaosOptions(TimeSpan.FromMinutes(1), 3, Seed: 1, Broken: "no-record"),
            Test
        );
        Assert.Contains(report.Problems, p =>
            p.StartsWith("left running though no row says so: service on the disk on node3", StringComparison.Ordinal)
        );
        Assert.Contains(report.Problems, p =>
            p.StartsWith("service on the disk ran without its file system", StringComparison.Ordinal)
        );
    }
}
