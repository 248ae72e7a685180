using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;

namespace Drcm.Bench.Clients;

/// <summary>Two hosts with keepalived.</summary>
internal sealed class KeepalivedContender(TestNetwork network, HostProcess master, HostProcess backup)
    : Contender(network)
{
    private const int SigTerm = 15;

    private int Takeovers => backup.Output.AsSpan().Count("Entering MASTER STATE".AsSpan());

    /// <param name="lines">Further lines of the virtual router.</param>
    /// <param name="site">Shell text that each host runs first.</param>
    public static async Task<Contender> StartAsync(string lines = "", string site = ":")
    {
        var hosts = await TestNetwork.CreateAsync(2, CancellationToken.None);
        try
        {
            foreach (var host in hosts.Hosts)
                await ClusterOfHosts.RunSiteAsync(host, site, CancellationToken.None);
            var first = await Keepalived.StartAsync(hosts.Hosts[0], [Address], tracked: lines);
            await Keepalived.BeHomeAsync(hosts, [Address]);
            var second = await Keepalived.StartAsync(hosts.Hosts[1], [Address], tracked: lines);
            // The backup has heard an advert by then.
            await Task.Delay(TimeSpan.FromSeconds(1.5));
            return new KeepalivedContender(hosts, first, second);
        }
        catch
        {
            await hosts.DisposeAsync();
            throw;
        }
    }

    /// <summary>keepalived has no command for a move. It hands the address over when it is stopped.</summary>
    public override Task MoveAsync()
    {
        master.Kill(SigTerm);
        return Task.CompletedTask;
    }

    public override Task PauseAsync(TimeSpan time) =>
        ClusterOfHosts.RunSiteAsync(
            Owner,
            $"vrrp=$(pgrep -P {master.InnerId}); kill -STOP $vrrp; sleep {time.TotalSeconds}; kill -CONT $vrrp",
            CancellationToken.None
        );

    public override Task<string> OwnershipAsync() => Task.FromResult($"{Takeovers}");

    public override Task<int> DeathsAsync() => Task.FromResult(Takeovers);

    public override ValueTask DisposeAsync() => Network.DisposeAsync();
}
