using System.Runtime.InteropServices;
using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Cli.Original;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>The original's four-node example with everything that it names, under our daemon. Names and addresses are
/// those of the test's hosts. A site's own scripts run its services and file systems, because these hosts have no
/// systemd and no NFS.</summary>
[Timed]
public sealed class OldTreeStories
{
    private const int Nodes = 4;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task OldTree_FourNodes_StartsFailsOverAndIsReportedAsOfOldAlsoWhereTheDaemonIsStopped()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        await using var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Default,
            Configuration(),
            Prepare,
            Test,
            Nodes
        );
        await cluster.UntilAllAsync("everything runs at home", ClusterOfHosts.IsAtHome, Test);

        var healthy = await ServerAsync(cluster.Daemons[1], "cm_stat");
        Assert.Contains("  Cluster status: HEALTHY\n", healthy.Output, StringComparison.Ordinal);
        Assert.Contains("   IPaddr:\tweb1\tnode1\tOK-Normal\t", healthy.Output, StringComparison.Ordinal);
        Assert.Contains("     Resouce: eth0:1 10.88.0.101/255.255.255.0\n", healthy.Output, StringComparison.Ordinal);

        await cluster.Daemons[0].PowerOffAsync(Test);
        await cluster.UntilAsync(
            cluster.Daemons[1],
            "cmnode1 owns nothing",
            s => ClusterOfHosts.IsWithout(s, "cmnode1"),
            Test
        );
        var failedOver = await ServerAsync(cluster.Daemons[1], "cm_stat");
        Assert.Contains("  cmnode1\tnode1\tDown\t10.88.0.11\n", failedOver.Output, StringComparison.Ordinal);
        Assert.Contains(
            "  Cluster status: DOWN nodes FAILEDOVER resources\n",
            failedOver.Output,
            StringComparison.Ordinal
        );

        await cluster.Daemons[2].TerminateAsync(Test);
        var elsewhere = await ServerAsync(cluster.Daemons[2], "cm_stat");
        Assert.Contains(
            "  cmnode2\tnode2\tUp  \t10.88.0.12\n  cmnode3\tnode3\tDown\t10.88.0.13\n"
                + "  cmnode4\tnode4\tUp  \t10.88.0.14\n",
            elsewhere.Output,
            StringComparison.Ordinal
        );
        Assert.Equal(1, (await ServerAsync(cluster.Daemons[2], "ping")).ExitCode);
    }

    private static string Configuration()
    {
        var text = Captured
            .Example("cm_4_node_example.cfg")
            .Replace("~/test_apps", "/etc/drcm/test_apps", StringComparison.Ordinal)
            .Replace("/apps_data", "/run/apps_data", StringComparison.Ordinal);
        for (var node = 1; node <= Nodes; node++)
        {
            text = text.Replace($"vm{node}.example.com", $"node{node}", StringComparison.Ordinal)
                .Replace($"192.168.122.11{node}\n", $"10.88.0.1{node}\n", StringComparison.Ordinal)
                .Replace($"192.168.122.1{node},", $"10.88.0.10{node},", StringComparison.Ordinal);
        }
        return text;
    }

    private static void Prepare(TestHost host)
    {
        var apps = Directory.CreateDirectory(Path.Combine(host.ConfigurationDirectory, "test_apps")).FullName;
        for (var node = 1; node <= Nodes; node++)
        {
            File.WriteAllText(
                Path.Combine(host.ConfigurationDirectory, "crontabs", $"apps_package{node}"),
                "# jobs\n0 3 * * * root true\n"
            );
            foreach (var (verb, command) in new[] { ("start", "touch"), ("ensure", "test -e"), ("stop", "rm -f") })
                ProgramFile.Write($"{apps}/{verb}_app{node}.sh", $"#!/bin/bash\n{command} /run/app{node}\n");
        }
        SiteScripts.Write(host);
    }

    private static Task<ToolResult> ServerAsync(HostDaemon on, string command)
    {
        var server = Path.Combine(on.Host.SharedDirectory, "drcm_server");
        if (!File.Exists(server))
            File.CreateSymbolicLink(server, RunProgram.Drcm);
        var root = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../.."));
        return on.Host.RunAsync(["env", $"DOTNET_ROOT={root}", server, "--client", $"--command={command}"], Test);
    }
}
