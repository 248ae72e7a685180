using Drcm.Integration.Tests.Stories.Clusters;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Directories;

/// <summary>An owner that stops when no other node is left to take a last push.</summary>
[Timed]
public sealed class ShutdownStories
{
    private const string Www = "/var/www1";

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Push_BothWereShutDownAndTheOwnerLast_CallsNoRenamedFileLost()
    {
        await using var cluster = await SyncCluster.StartAsync(
            $"www, ip:front, {Www}, mirror",
            $"mkdir {Www}; echo 1 >{Www}/new",
            $"mkdir {Www}",
            timing: ClusterTiming.Story
        );
        var (owner, backup) = (cluster.Hosts.Daemons[0], cluster.Hosts.Daemons[1]);
        await cluster.UntilPushedAsync(1);
        await backup.TerminateAsync(Test);
        await cluster.UntilEventAsync("node.down", "node2");
        await cluster.OnAsync(1, $"mv {Www}/new {Www}/read");
        await owner.TerminateAsync(Test);
        // As at a boot, the owner forgets that the other copy is only an older state of its own.
        await cluster.OnAsync(1, "rm -r /run/drcm/copies");

        await owner.StartAsync(Test);
        await backup.StartAsync(Test);
        await cluster.UntilOwnerAsync(1);
        await cluster.UntilPushedAsync(1);

        Assert.Equal("new=1", await cluster.AsideAsync(2, Www));
        Assert.DoesNotContain("-lost", await cluster.OnAsync(2, $"ls {Www}.drcm-aside-*"), StringComparison.Ordinal);
    }
}
