using Drcm.TestHosts;

namespace Drcm.Integration.Tests.Stories.Clusters;

/// <summary>BIRD on the hosts of a test: nodes announce the /32 addresses on their <c>lo</c> over BGP, and a router
/// learns them.</summary>
internal static class BirdProgram
{
    private const string Program = "/usr/sbin/bird";

    /// <summary>Why BIRD cannot run here; for <c>Assert.SkipUnless</c>.</summary>
    public const string WhyUnavailable = "needs BIRD (apt-get install bird2)";

    public static bool IsInstalled => File.Exists(Program);

    /// <summary>Starts BIRD on a node.</summary>
    public static Task AnnounceAsync(TestHost node, TestHost router, CancellationToken cancellationToken) =>
        StartAsync(
            node,
            $$"""
            protocol direct { ipv4; interface "lo"; }
            protocol bgp uplink {
                local {{node.Address}} as 65001;
                neighbor {{router.Address}} as 65000;
                bfd on;
                ipv4 { import none; export where net.len = 32; next hop self; };
            }
            """,
            cancellationToken
        );

    /// <summary>Starts BIRD on the router. What it learns becomes a route of its kernel.</summary>
    public static Task LearnAsync(TestHost router, IEnumerable<TestHost> nodes, CancellationToken cancellationToken) =>
        StartAsync(
            router,
            $$"""
        protocol kernel { ipv4 { import none; export all; }; }
        {{string.Join('\n', nodes.Select(n => $$"""
            protocol bgp {{n.Name}} {
                local {{router.Address}} as 65000;
                neighbor {{n.Address}} as 65001;
                bfd on;
                ipv4 { import all; export none; };
            }
            """))}}
        """,
            cancellationToken
        );

    private static async Task StartAsync(TestHost host, string protocols, CancellationToken cancellationToken)
    {
        var (file, socket) = ($"{host.SharedDirectory}/bird.conf", $"{host.SharedDirectory}/bird.ctl");
        await File.WriteAllTextAsync(
            file,
            $$"""
            router id {{host.Address}};
            protocol device { }
            protocol bfd { interface "eth0" { interval 100 ms; multiplier 5; }; }
            {{protocols}}

            """,
            cancellationToken
        );
        await host.StartAsync([Program, "-f", "-c", file, "-s", socket], cancellationToken);
    }
}
