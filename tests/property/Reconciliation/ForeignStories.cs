using Drcm.StateMachine;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>A database that somebody starts on a node without drcm.</summary>
public sealed class ForeignStories
{
    private const string Reported =
        "[CM_SERVICES]\ndb, postgresql, /service.sh\n[CM_OPTIONS]\nservice:db, exclusive=yes";
    private const string Stopped = $"{Reported}, foreign=stop";
    private const string Ignored = $"{Reported}, foreign=ignore";

    private static readonly ResourceId Database = new(ResourceKind.Service, "db");

    [Fact]
    public void StartedByHand_IsReportedUntilItIsGone()
    {
        var node = Elsewhere(Reported);
        node.Running.Add("postgresql");
        Pass(node);
        Assert.Equal([Database], node.Foreign);

        node.Running.Clear();
        Pass(node);

        Assert.Empty(node.Foreign);
        Assert.Empty(node.Done);
    }

    /// <summary>Only a status program can check whether an application runs, because it starts nothing.</summary>
    [Theory]
    [InlineData(", status_program=/opt/status", true)]
    [InlineData("", false)]
    public void ApplicationStartedByHand_IsReportedIfItHasAStatusProgram(string option, bool isReported)
    {
        var node = Elsewhere(
            "[CM_APPLICATIONS]\nshop, root:root, /opt/shop, pkill shop\n[CM_OPTIONS]\n"
                + $"application:shop, exclusive=yes{option}"
        );
        node.Running.Add("/opt/shop");
        Pass(node);
        Assert.Equal(isReported ? [new ResourceId(ResourceKind.Application, "shop")] : [], node.Foreign);
    }

    [Fact]
    public void StartedByHand_ForeignIsStop_IsStoppedAfterTheMaintenance()
    {
        var node = Elsewhere(Stopped);
        node.State = node.State with { InMaintenance = true };
        node.Running.Add("postgresql");
        Pass(node);
        Assert.Equal([Database], node.Foreign);
        Assert.Equal(["postgresql"], node.Running);

        node.State = node.State with { InMaintenance = false };
        node.Run();

        Assert.Equal(["stop postgresql"], node.Done);
        Assert.Empty(node.Foreign);
    }

    /// <summary>At boot, a copy may be stopped before the cluster has a leader. The history has it all the
    /// same.</summary>
    [Fact]
    public void IsStoppedBeforeTheLogHasIt_IsReportedUntilThen()
    {
        var node = Elsewhere(Stopped);
        node.State = node.State with { Level = FeatureLevel.Second };
        node.Running.Add("postgresql");
        Pass(node);
        Assert.Empty(node.Running);
        Assert.Equal([Database], node.Foreign);

        var slot = node.State.Slots.Values.Single();
        node.State = node.State with
        {
            Slots = node.State.Slots.SetItem(
                slot.Id,
                slot with
                {
                    Foreign = slot.Foreign.Add(PretendedNode.Self, DateTimeOffset.UnixEpoch),
                }
            ),
        };
        node.Run();

        Assert.Empty(node.Foreign);
    }

    [Fact]
    public void StopFails_IsReportedAndTriedAgain()
    {
        var node = Elsewhere(Stopped);
        node.Running.Add("postgresql");
        node.Answer = asked => asked.Kind == ActionKind.Stop ? ActionOutcome.Failed : null;
        Pass(node);
        Assert.Equal([Database], node.Foreign);
        Assert.Equal(Database, node.Unstopped.Resource);

        node.Answer = _ => null;
        Pass(node);

        Assert.Empty(node.Foreign);
        Assert.Empty(node.Running);
    }

    [Fact]
    public void StartedByHand_ForeignIsIgnore_IsNotLookedFor()
    {
        var node = Elsewhere(Ignored);
        node.Running.Add("postgresql");
        Pass(node);
        Assert.Empty(node.Foreign);
    }

    /// <summary>The service is stopped before drcm starts it for the first time, and before the leader may assume that
    /// it runs nowhere.</summary>
    [Fact]
    public void DaemonStarts_UnitRunsSinceBoot_IsStoppedAndStartedInOrder()
    {
        var node = new PretendedNode(Stopped, isRunning: false);
        node.Running.Add("postgresql");
        node.Step();
        Assert.True(node.IsForeignOpen);

        node.Run();

        Assert.Equal(["stop postgresql", "start postgresql"], node.Done);
        Assert.False(node.IsForeignOpen);
        Assert.Empty(node.Foreign);
    }

    /// <summary>Another node is about to take the service over, so this node must report at once that it runs here as
    /// well.</summary>
    [Fact]
    public void OwnerGoesDown_ServiceWasStartedHereMeanwhile_IsReportedAtOnce()
    {
        var node = Elsewhere(Reported);
        var slot = node.State.Slots.Values.Single();
        node.State = node.State with
        {
            Slots = node.State.Slots.SetItem(
                slot.Id,
                slot with
                {
                    Phase = SlotPhase.Started,
                    Owner = new NodeId("b"),
                    Token = new LogIndex(90),
                }
            ),
        };
        Pass(node);
        node.Running.Add("postgresql");
        node.Run();
        Assert.Empty(node.Foreign);

        node.State = node.State with
        {
            Slots = node.State.Slots.SetItem(
                slot.Id,
                slot with
                {
                    Phase = SlotPhase.Releasing,
                    Owner = new NodeId("b"),
                    Token = new LogIndex(90),
                }
            ),
        };
        node.Run();

        Assert.Equal([Database], node.Foreign);
    }

    [Fact]
    public void RowIsRenamed_ServiceStillStops_IsNotForeign()
    {
        var node = new PretendedNode(Reported);
        node.Answer = asked => asked.Kind == ActionKind.Stop ? ActionOutcome.Failed : null;
        node.Apply(Reported.Replace("db", "main", StringComparison.Ordinal));
        Pass(node);
        Assert.Equal(["postgresql"], node.Running);
        Assert.Empty(node.Foreign);
    }

    /// <summary>A node that owned the resource until the log took it away.</summary>
    private static PretendedNode Elsewhere(string rows)
    {
        var node = new PretendedNode(rows);
        node.Revoke();
        node.Run();
        node.State = node.State with
        {
            Slots = node
                .State.Slots.Values.Select(s => s with { Phase = SlotPhase.Free, Owner = null })
                .ToImmutableSortedDictionary(s => s.Id, s => s),
        };
        node.Run();
        node.Done.Clear();
        return node;
    }

    private static void Pass(PretendedNode node)
    {
        node.Now += TimeSpan.FromSeconds(31);
        node.Run();
    }
}
