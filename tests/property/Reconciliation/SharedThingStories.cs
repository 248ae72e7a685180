using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>Two groups have a row each for the same systemd unit, and a node runs both.</summary>
public sealed class SharedThingStories
{
    private const string Rows = """
        [CM_IPADDRS]
        a, 192.0.2.11, 24, eth0, /ip.sh
        b, 192.0.2.12, 24, eth0, /ip.sh
        [CM_SERVICES]
        a, nginx, /service.sh
        b, nginx, /service.sh
        [CM_GROUPS]
        a, ip:a, service:a
        b, ip:b, service:b
        """;

    private static readonly ResourceId A = new(ResourceKind.Service, "a");
    private static readonly ResourceId B = new(ResourceKind.Service, "b");

    [Theory]
    [InlineData("nginx", "nginx")]
    [InlineData("nginx", "nginx.service")]
    [InlineData("mysql", "mariadb")]
    public void Revoke_UnitThatAnotherRowUses_GoesOnUntilTheLastRowLeaves(string first, string second)
    {
        var node = Node(first, second);
        node.Run();

        node.Revoke(A);
        node.Run();
        Assert.Equal(RunPhase.Stopped, Assert.Single(node.Reports, r => r.Slot.Resource == A).Phase);
        Assert.Contains(second, node.Running);
        Assert.DoesNotContain($"stop {first}", node.Done);

        node.Revoke(B);
        node.Run();
        Assert.DoesNotContain(second, node.Running);
    }

    [Fact]
    public void Revoke_WhileTheOtherRowStarts_TheUnitGoesOn()
    {
        var node = Node("nginx", "nginx");
        do node.Step();
        while (node.Act() && !node.Done.Contains("start nginx"));

        node.Revoke(A);
        node.Run();

        Assert.DoesNotContain("stop nginx", node.Done);
    }

    [Fact]
    public void Restart_ByAnOperator_ReachesTheUnit()
    {
        var node = Node("nginx", "nginx");
        node.Run();

        node.Revoke(A);
        var slot = node.State.Slots[new SlotId(A, PretendedNode.Self)];
        node.State = node.State with
        {
            Slots = node.State.Slots.SetItem(slot.Id, slot with { Stop = new StopOrder(PretendedNode.Self) }),
        };
        node.Run();

        Assert.Contains("stop nginx", node.Done);
    }

    private static PretendedNode Node(string first, string second)
    {
        var rows = Rows.Replace("a, nginx", $"a, {first}", StringComparison.Ordinal)
            .Replace("b, nginx", $"b, {second}", StringComparison.Ordinal);
        var node = new PretendedNode(rows, isRunning: false) { HasSharedThings = true };
        node.SeeUnits(UnitNames.Read(["mariadb", "mysql"], "Id=mariadb.service\n\nId=mariadb.service\n"));
        return node;
    }
}
