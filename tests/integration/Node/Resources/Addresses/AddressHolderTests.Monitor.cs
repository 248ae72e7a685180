using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Network;
using Drcm.Node.Resources.Addresses;
using Drcm.StateMachine.Configuration.Model;
using Drcm.TestHosts;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Addresses;

/// <summary>The monitor of an address that is held.</summary>
public sealed partial class AddressHolderTests
{
    /// <summary>Another program removes the address, and it is back at once, as after a refresh. The monitor reports
    /// this all the same, because it goes by the kernel's messages and not by a later look. It does not report what the
    /// holder itself removes.</summary>
    [Theory]
    [InlineData("10.88.0.100", "24")]
    [InlineData("fd88::100", "64")]
    public async Task Monitor_RemovedByOthersAndBackAtOnce_ToldAllTheSameAndOwnRemovalsAreNot(
        string address,
        string length
    )
    {
        await using var network = await CreateAsync();
        var host = network.Hosts[0];
        var holder = Leased();
        var ip = Sample.Ip(address, length, "eth0");
        using var removed = new BlockingCollection<InterfaceAddress>();
        using var monitor = new AddressMonitor(holder, removed.Add, NullLogger<AddressMonitor>.Instance);
        host.Within(monitor.Start);
        await ListeningAsync(host, monitor, removed);
        for (var life = 0; life < 3; life++)
        {
            Assert.Null(await StartAsync(host, holder, ip));
            Assert.Null(await host.Within(() => holder.StopAsync(ip)));
        }
        Assert.Null(await StartAsync(host, holder, ip));
        await host.RunAsync(
            [
                "bash",
                "-c",
                $"ip addr del {address}/{length} dev eth0; ip addr add {address}/{length} dev eth0 nodad valid_lft 300 "
                    + "preferred_lft 300",
            ],
            Test
        );
        host.Within(monitor.CatchUp);
        Assert.True(IsHere(host, address));
        Assert.Equal(("eth0", address), (Assert.Single(removed).Interface, removed.Take(Test).Address.ToString()));
    }

    /// <summary>Waits until the monitor receives the kernel's messages. From then on it reports an address that another
    /// program removes. All removals of this method have been reported when it returns.</summary>
    private static async Task ListeningAsync(
        TestHost host,
        AddressMonitor monitor,
        BlockingCollection<InterfaceAddress> removed
    )
    {
        do await host.RunAsync(
            ["bash", "-c", "ip addr add 10.88.9.9/32 dev lo; ip addr del 10.88.9.9/32 dev lo"],
            Test
        );
        while (!removed.TryTake(out _, TimeSpan.FromMilliseconds(50)));
        host.Within(monitor.CatchUp);
        while (removed.TryTake(out _)) { }
    }

    [Fact]
    public async Task Monitor_RefreshesWhileTheLeaseLastsAndTellsWhenTheKernelHasTakenItAway()
    {
        await using var network = await CreateAsync();
        var host = network.Hosts[0];
        var holder = Leased();
        using var removed = new BlockingCollection<InterfaceAddress>();
        using var monitor = new AddressMonitor(holder, removed.Add, NullLogger<AddressMonitor>.Instance);
        host.Within(monitor.Start);
        Assert.Null(await StartAsync(host, holder, Sample.Ip("10.88.0.100", "24", "eth0")));
        monitor.Refresh([
            Sample.Ip("10.88.0.100", "24", "eth0", Path.Combine(RepositoryScripts.Directory, "ipv4addr.sh")),
        ]);
        Assert.InRange(await LifetimeAsync(host), 1, 310);
        holder.LeaseEnd = MonotonicClock.Now + TimeSpan.FromMinutes(10);
        while (await LifetimeAsync(host) <= 310) { }
        Assert.Empty(removed);

        // A busy machine may see the end of a short lease before the monitor has applied it.
        do holder.LeaseEnd = MonotonicClock.Now + TimeSpan.FromSeconds(2);
        while (await LifetimeAsync(host) > 10);
        var gone = removed.Take(Test);
        Assert.Equal(("eth0", "10.88.0.100"), (gone.Interface, gone.Address.ToString()));
    }

    /// <summary>Seconds after which the kernel removes the address; 0: it has done so.</summary>
    private static async Task<int> LifetimeAsync(TestHost host)
    {
        var shown = (await host.RunAsync(["ip", "address", "show", "to", "10.88.0.100"], Test)).Output;
        var lifetime = Regex.Match(
            shown,
            "valid_lft (?<seconds>[0-9]+)sec",
            RegexOptions.None,
            TimeSpan.FromSeconds(1)
        );
        return lifetime.Success ? int.Parse(lifetime.Groups["seconds"].Value, CultureInfo.InvariantCulture) : 0;
    }
}
