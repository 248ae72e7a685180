using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Membership;

/// <summary>What drcm is for, with three real daemons. It is the only story of <c>dotnet test</c> that waits for a
/// death, so its lease outlasts the pauses of a machine that runs all other tests beside it.</summary>
public sealed class MainJobStories : IDisposable
{
    private readonly LoopbackCluster _cluster = new() { Timing = ClusterTiming.Calm with { DeadCount = 150 } };
    private readonly StandIns _hosts = new();
    private readonly TemporaryDirectory _files = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _cluster.Dispose();
        _hosts.Dispose();
        _files.Dispose();
    }

    [Fact]
    public async Task OwnerKilled_AndStartedAgain_TakeoverAndFailbackEachAfterTheStop()
    {
        var text = _cluster.Text([1, 2, 3], node => node == 1 ? "node_crontabs = jobs\n"
                : node == 2 ? "node_backup_crontabs = n1:jobs\n"
                : "") + $"[CM_CRONTABS]\njobs, {_files.Write("jobs", "")}, {_files.Make("cron.d")}, {_hosts.Script}\n";
        foreach (var node in (int[])[1, 2, 3])
            _cluster.Start(node, text);
        await _cluster.UntilAtHomeAsync(2, [1, 2, 3], Test);

        _cluster.Kill(1);
        var taken = await _cluster.UntilAsync(
            2,
            "n2 runs the crontab",
            s => Jobs(s) is { Phase: SlotPhase.Started, Owner: "n2" },
            Test
        );
        Assert.Equal(NodeStatus.Down, taken.Nodes[0].Status);

        _cluster.Start(1, text);
        await _cluster.UntilAtHomeAsync(2, [1, 2, 3], Test);
        await _cluster.UntilEqualAsync(Test);

        // The script has written these lines, so they do not depend on what a daemon says.
        Assert.Equal(
            ["n1 start", "n1 stop", "n2 start", "n2 stop", "n1 start"],
            _hosts.Done.Select(line => line[..line.LastIndexOf(' ')])
        );
    }

    private static SlotLine Jobs(ClusterStatus status) => status.Slots.Single(s => s.Nickname == "jobs");
}
