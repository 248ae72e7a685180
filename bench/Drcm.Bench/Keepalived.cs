using Drcm.TestHosts;

namespace Drcm.Bench;

/// <summary>Runs the keepalived of this machine as its manual page describes: one virtual router with default timing
/// (one advert each second).</summary>
internal static class Keepalived
{
    private const string Program = "/usr/sbin/keepalived";

    /// <summary>Number of addresses that an advert may contain. The others move together with them, but are not in the
    /// advert.</summary>
    private const int NamedMax = 20;

    public static bool IsInstalled => File.Exists(Program);

    /// <param name="measure">Called with name, network, addresses, number of runs, time until all addresses were set,
    /// and a function that restarts the first host.</param>
    public static async Task RunAsync(
        IPAddress[] addresses,
        int runs,
        Func<string, TestNetwork, IPAddress[], int, TimeSpan, Func<Task>, Task> measure
    )
    {
        await using var network = await TestNetwork.CreateAsync(2, CancellationToken.None);
        var begun = network.Now;
        foreach (var host in network.Hosts)
            await StartAsync(host, addresses);
        await BeHomeAsync(network, addresses);
        await measure("keepalived", network, addresses, runs, network.Now - begun, async () =>
        {
            await network.Hosts[0].PowerOnAsync(CancellationToken.None);
            await StartAsync(network.Hosts[0], addresses);
            await BeHomeAsync(network, addresses);
        });
    }

    /// <param name="before">What the file has before the virtual router.</param>
    /// <param name="tracked">What the virtual router depends on.</param>
    public static async Task<HostProcess> StartAsync(
        TestHost host,
        IPAddress[] addresses,
        string before = "",
        string tracked = ""
    )
    {
        var file = Path.Combine(host.SharedDirectory, "keepalived.conf");
        await File.WriteAllTextAsync(
            file,
            $$"""
            {{before}}
            vrrp_instance many {
                interface eth0
                state {{(host.Number == 1 ? "MASTER" : "BACKUP")}}
                virtual_router_id 51
                priority {{200 - host.Number}}
                virtual_ipaddress {
                    {{string.Join('\n', addresses.Take(NamedMax).Select(a => $"{a}/32"))}}
                }
                {{tracked}}
                virtual_ipaddress_excluded {
                    {{string.Join('\n', addresses.Skip(NamedMax).Select(a => $"{a}/32"))}}
                }
            }

            """
        );
        return await host.StartAsync(
            [Program, "--dont-fork", "--vrrp", "--log-console", "--use-file", file],
            CancellationToken.None
        );
    }

    public static async Task BeHomeAsync(TestNetwork network, IPAddress[] addresses)
    {
        using var observer = new AddressObserver(network, addresses[^1]);
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        await observer.WaitForAsync(addresses[^1], timeout.Token, network.Hosts[0].Name);
    }
}
