using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Reconciliation;
using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>Resources that run, but do not answer as their option <c>answers</c> demands.</summary>
public sealed class AnswerStories
{
    private const string Service = "[CM_SERVICES]\nweb, nginx\n";
    private const string Asked = Service + "[CM_OPTIONS]\nservice:web, answers=80\n";

    [Theory]
    [InlineData(Asked, "nginx")]
    [InlineData(
        "[CM_APPLICATIONS]\nshop, root:root, /opt/shop, pkill shop\n[CM_OPTIONS]\napplication:shop, answers=80\n",
        "/opt/shop"
    )]
    public void Monitor_NoAnswer_RestartsAtOnceAndCounts(string rows, string thing)
    {
        var node = Hanging(rows);

        node.Run();

        Assert.Equal([$"stop {thing}", $"start {thing}"], node.Done);
        Assert.Equal(1, Assert.Single(node.Reports).Failures);
    }

    [Fact]
    public void Monitor_RestartedByHandMeanwhile_TheNextOneWaitsForTheStart()
    {
        var node = Hanging(Asked);
        List<bool> waits = [];
        node.Answer = action =>
        {
            waits.Add(action.IsAfterEnd);
            return action.IsAfterEnd ? null : ActionOutcome.Failed;
        };

        node.Step();
        node.EndProcess(new ResourceId(ResourceKind.Service, "web"));
        node.Run();

        Assert.Equal([false, true], waits);
        Assert.Empty(node.Done);
        Assert.Equal(0, Assert.Single(node.Reports).Failures);
    }

    [Fact]
    public void Monitor_AllDisksPausedMeanwhile_OnlyTheNextOneCounts()
    {
        var node = Hanging(Asked);
        var monitors = 0;
        node.Answer = _ => ++monitors == 1 ? ActionOutcome.Failed : null;

        node.Step();
        node.StoragePauses();
        node.Run();

        Assert.Equal((2, 0), (monitors, Assert.Single(node.Reports).Failures));
        Assert.Empty(node.Done);
    }

    [Fact]
    public void Maintenance_NoAnswer_NothingIsDone()
    {
        var node = Hanging(Asked);
        node.State = node.State with { InMaintenance = true };

        node.Run();

        Assert.Empty(node.Done);
        Assert.Equal(0, Assert.Single(node.Reports).Failures);
    }

    [Fact]
    public void Option_Added_IsAskedAtOnceWithoutARestart()
    {
        var node = new PretendedNode(Service);
        List<(ActionKind, string)> actions = [];
        node.Answer = action =>
        {
            actions.Add((action.Kind, action.Resource.Answers));
            return null;
        };

        node.Apply(Asked);
        node.Run();

        Assert.Equal([(ActionKind.Monitor, "80")], actions);
    }

    /// <summary>The next monitor is due, and will get no answer.</summary>
    private static PretendedNode Hanging(string rows)
    {
        var node = new PretendedNode(rows) { IsUnanswered = true };
        node.Answer = action => action.Kind == ActionKind.Monitor ? ActionOutcome.Failed : null;
        node.Done.Clear();
        node.Now += TimeSpan.FromMinutes(1);
        return node;
    }
}
