using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive;
using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>Applications without an <c>ensure_script</c> that end by themselves.</summary>
public sealed class EndStories
{
    private const string Shop = "[CM_APPLICATIONS]\nshop, root:root, /opt/shop, pkill shop\n";

    private static readonly ResourceId Id = new(ResourceKind.Application, "shop");

    /// <param name="isFault">How the program ends; null: the kernel does not report it.</param>
    [Theory]
    [InlineData("", null, HaltCause.Ended)]
    [InlineData("", false, HaltCause.Ended)]
    [InlineData("", true, HaltCause.Failed)]
    [InlineData("on-failure", false, HaltCause.Ended)]
    [InlineData("on-failure", null, HaltCause.Ended)]
    public void Ends_RowDoesNotHaveItRestarted_IsReportedAndLeftAlone(string restart, bool? isFault, HaltCause expected)
    {
        var node = Ended(restart, isFault);
        Pass(node, TimeSpan.FromHours(1));
        Assert.Empty(node.Done);
        var report = Assert.Single(node.Reports);
        Assert.Equal((RunPhase.Started, 0, expected), (report.Phase, report.Failures, report.Halt?.Cause));
        Assert.Single(node.Notes, n => n.Contains("not started again", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("on-failure", true, 1)]
    [InlineData("always", true, 1)]
    [InlineData("always", null, 1)]
    [InlineData("always", false, 0)]
    public void Ends_RowHasItRestarted_StartsAgainAndOnlyErrorsCount(string restart, bool? isFault, int failures)
    {
        var node = Ended(restart, isFault);
        Pass(node, TimeSpan.FromSeconds(5));
        Assert.Equal(["stop /opt/shop", "start /opt/shop"], node.Done);
        var report = Assert.Single(node.Reports);
        Assert.Equal((RunPhase.Started, failures, null), (report.Phase, report.Failures, report.Halt));
    }

    [Fact]
    public void EndsOnPurposeAgainAndAgain_StartsLessOften()
    {
        var node = Ended("always", isFault: false);
        for (var second = 0; second < 600; second++)
        {
            node.Run();
            if (node.Running.Remove("/opt/shop"))
                node.EndProcess(Id);
            node.Now += TimeSpan.FromSeconds(1);
        }
        Assert.InRange(node.Done.Count(d => d == "start /opt/shop"), 10, 60);
        Assert.Equal(0, Assert.Single(node.Reports).Failures);
    }

    /// <summary>Its <c>status_program</c> sees a copy that somebody has started by hand.</summary>
    [Fact]
    public void StartedByHandAfterItsEnd_CountsAsRunning()
    {
        var node = Ended("", isFault: true);
        node.Running.Add("/opt/shop");
        Pass(node, TimeSpan.FromMinutes(1));
        Assert.Empty(node.Done);
        Assert.Null(Assert.Single(node.Reports).Halt);
    }

    [Fact]
    public void EndsDuringMaintenance_NothingIsStarted()
    {
        var node = Running("always");
        node.State = node.State with { InMaintenance = true };
        node.Running.Clear();
        node.EndProcess(Id);
        Pass(node, TimeSpan.FromMinutes(5));
        Assert.Empty(node.Done);
        node.State = node.State with { InMaintenance = false };
        Pass(node, TimeSpan.FromMinutes(1));
        Assert.Equal(["stop /opt/shop", "start /opt/shop"], node.Done);
        Assert.Equal(0, Assert.Single(node.Reports).Failures);
    }

    /// <summary>The next daemon finds no process, and cannot know how it ended.</summary>
    [Theory]
    [InlineData("on-failure", 0)]
    [InlineData("always", 1)]
    public void EndsWhileTheDaemonIsDown_OnlyAlwaysStartsIt(string restart, int starts)
    {
        var node = Running(restart);
        node.RestartDaemon();
        node.Running.Clear();
        Pass(node, TimeSpan.FromMinutes(2));
        Assert.Equal(starts, node.Done.Count(d => d == "start /opt/shop"));
    }

    private static PretendedNode Running(string restart)
    {
        var node = new PretendedNode(
            restart.Length == 0 ? Shop : $"{Shop}[CM_OPTIONS]\napplication:shop, restart={restart}\n"
        );
        node.Done.Clear();
        return node;
    }

    private static PretendedNode Ended(string restart, bool? isFault)
    {
        var node = Running(restart);
        node.EndsByFault = isFault;
        node.Running.Clear();
        node.EndProcess(Id);
        return node;
    }

    private static void Pass(PretendedNode node, TimeSpan time)
    {
        for (var end = node.Now + time; node.Now < end; node.Now += TimeSpan.FromSeconds(1))
            node.Run();
    }
}
