using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>Hundreds of floating addresses on one node.</summary>
[Timed]
public sealed class ManyAddressStories
{
    private const int Count = 300;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task HundredsOfAddresses_StartRestAndMove_NoLeaseIsLostAndNothingIsSaidAtRest()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        IPAddress[] addresses = [.. Enumerable.Range(0, Count).Select(TestNetwork.ManyAddress)];
        await using var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Story,
            ManyConfiguration.Text(ClusterTiming.Story, addresses),
            _ => { },
            Test
        );
        var (owner, backup) = (cluster.Daemons[0], cluster.Daemons[1]);
        await cluster.UntilAllAsync("all addresses are at home", ClusterOfHosts.IsAtHome, Test);
        var events = await ClusterOfHosts.EventsAsync(owner, Test);
        var trouble = events.FirstOrDefault(e => e.Event is "node.down" or "resource.failed" or "resource.stopped");
        TestRecord.InTime(trouble is null, $"{trouble?.Event}: {trouble?.Reason}");

        await cluster.UntilAsync(
            "none has a lifetime",
            async ct => (await owner.Host.RunAsync(["ip", "-4", "address", "show", "dynamic"], ct)).Output.Length == 0,
            Test
        );
        Assert.Equal("", (await owner.Host.RunAsync(["timeout", "2", "ip", "monitor", "address"], Test)).Output);

        using var asker = await cluster.Network.Client.AskAllAsync(addresses, Test);
        await cluster.WithinTimeoutAsync("the owner answers for all", ct => asker.AllAsync(owner.Name, ct), Test);
        await owner.PowerOffAsync(Test);
        await cluster.WithinTimeoutAsync("the backup answers for all", ct => asker.AllAsync(backup.Name, ct), Test);
    }
}
