using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>A host that refuses its daemon the same privileges as an unprivileged container.</summary>
[Calm]
public sealed class UnprivilegedStories
{
    private static readonly string[] Refused = ["CAP_IPC_LOCK", "CAP_NET_RAW", "CAP_SYS_NICE"];

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Daemon_WithoutPriorityLockedMemoryAndRawSockets_OwnsAnAddressAndSaysWhatItLacks()
    {
        await using var cluster = await UsualCluster.StartAsync(ClusterTiming.Calm, Test);
        var daemon = cluster.Daemons[1];
        // After a planned shutdown, the guard ends with its daemon. The next daemon starts a guard with its own rights.
        await daemon.TerminateAsync(Test);
        daemon.Environment = ["setpriv", "--bounding-set=-sys_nice,-ipc_lock,-net_raw"];
        await daemon.StartAsync(Test);
        await cluster.UntilAtHomeAsync(Test);
        Assert.Equal(ClusterConfiguration.AtHome(2), (await HostView.OfAsync(daemon.Host, Test)).Resources);
        var status = await cluster.StatusAsync(daemon, Test);
        Assert.Empty(Refused.Except(status.Without.Select(w => w.Capability)));
        Assert.Contains(Health.Of(status).Sentences, s =>
            s.Contains(
                "node2 runs without real-time priority, locked memory: its guard may be late",
                StringComparison.Ordinal
            )
        );
        var health = Health.Of(status);
        Assert.Equal(HealthLevel.Good, health.Level);
        Assert.Contains(health.Sentences, s => s.Contains("while a disk hangs", StringComparison.Ordinal));
    }
}
