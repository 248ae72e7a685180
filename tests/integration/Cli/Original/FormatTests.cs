using Drcm.Cli.Migration.Original;
using Xunit;

namespace Drcm.Integration.Tests.Cli.Original;

/// <summary>For the captured situations, drcm prints the same as the original, byte for byte.</summary>
public sealed class FormatTests
{
    [Fact]
    public void StatusMonitor_Healthy_IsAsCaptured() =>
        Assert.Equal(Captured.Read("cm_stat-healthy.txt"), StatusMonitor.Render(Situations.Healthy));

    [Fact]
    public void StatusMonitor_FailedOver_IsAsCaptured() =>
        Assert.Equal(Captured.Read("cm_stat-failedover.txt"), StatusMonitor.Render(Situations.FailedOver));

    [Fact]
    public void StatusMonitor_AllDown_IsAsCaptured() =>
        Assert.Equal(Captured.Read("cm_stat-alldown.txt"), StatusMonitor.Render(Situations.AllDown));

    /// <summary>The original asks every node of its file, also inactive ones.</summary>
    [Fact]
    public void InactiveNodeThatIsOff_IsShownDownAndFailsNeitherPingNorStats()
    {
        var status = Situations.FailedOverStatus;
        var view = ClusterView.Of(status with { Nodes = [status.Nodes[0] with { IsActive = false }, status.Nodes[1]] });

        Assert.Equal(Captured.Read("cm_stat-failedover.txt"), StatusMonitor.Render(view));
        Assert.Equal((Captured.Read("ping-failedover.txt"), true), PingReport.Render(null, [view.Nodes]));
        Assert.False(
            PingReport
                .Render(
                    "cmnode1",
                    [
                        [view.Nodes[0]],
                    ]
                )
                .IsGood
        );
    }

    [Fact]
    public void InactiveNodeWhoseDaemonRuns_IsUp()
    {
        var status = Situations.FailedOverStatus;

        var view = ClusterView.Of(
            status with
            {
                Nodes = [status.Nodes[0] with { IsActive = false, HeardMs = 40 }, status.Nodes[1]],
            }
        );

        Assert.Contains(
            "  cmnode1\tvm1.example.com\tUp  \t10.77.0.1\n",
            StatusMonitor.Render(view),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void StatusMonitor_ResourceThatRunsNowhere_IsMissingAndNotHealthy()
    {
        var view = Situations.Healthy;

        var text = StatusMonitor.Render(view with { Loaded = [.. view.Loaded.Where(l => l.Id.Nickname != "web1")] });

        Assert.Contains(
            "\n  IPaddr: 0 resource ipaddrs loaded out of 1\n\n   Crontab:",
            text,
            StringComparison.Ordinal
        );
        Assert.EndsWith(
            "  Resource status: 6 resoruces loaded out of 7\n  Cluster status:  MISSING resources\n\n",
            text,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void StatusMonitor_DaemonWithoutQuorum_DoesNotSayThatWhatIsExclusiveRuns()
    {
        var status = Situations.FailedOverStatus;

        var text = StatusMonitor.Render(
            ClusterView.Of(status with { Cluster = status.Cluster with { HasQuorum = false } })
        );

        Assert.Contains("IPaddr: 0 resource ipaddrs loaded out of 1", text, StringComparison.Ordinal);
        Assert.Contains("   Service:\tweb\tvm2.example.com\tOK-Normal\t", text, StringComparison.Ordinal);
    }

    [Fact]
    public void RawStats_Healthy_IsAsCaptured() =>
        Assert.Equal(Captured.Read("rstats-healthy.txt"), Stats(Situations.Healthy));

    [Fact]
    public void RawStats_FailedOver_IsAsCaptured() =>
        Assert.Equal(Captured.Read("rstats-failedover.txt"), Stats(Situations.FailedOver));

    [Fact]
    public void Ping_Healthy_IsAsCaptured()
    {
        var (text, isGood) = PingReport.Render(null, [Situations.Healthy.Nodes]);

        Assert.Equal((Captured.Read("ping-healthy.txt"), true), (text, isGood));
    }

    [Fact]
    public void Ping_FailedOver_IsAsCapturedButFails()
    {
        var (text, isGood) = PingReport.Render(null, [Situations.FailedOver.Nodes]);

        Assert.Equal(
            (
                Captured
                    .Read("ping-failedover.txt")
                    .Replace("cluster successful", "cluster failed", StringComparison.Ordinal),
                false
            ),
            (text, isGood)
        );
    }

    [Fact]
    public void ClientHelp_IsAsCaptured() => Assert.Equal(Captured.Read("help-healthy.txt"), ServerTexts.ClientHelp);

    private static string Stats(ClusterView view) => RawStats.Render(view, view.Nodes);
}
