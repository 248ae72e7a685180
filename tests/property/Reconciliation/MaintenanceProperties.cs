using Drcm.StateMachine;
using FsCheck.Xunit;
using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>Whatever somebody does by hand, a node starts and stops nothing that is in maintenance. Only the end of a
/// lease stops what is exclusive.</summary>
public sealed class MaintenanceProperties
{
    private const string Rows = """
        [CM_IPADDRS]
        x, 192.0.2.9, 24, eth0, /ip.sh
        [CM_SERVICES]
        db, postgresql, /service.sh
        web, nginx, /service.sh
        mail, postfix, /service.sh
        [CM_APPLICATIONS]
        shop, root:root, /opt/shop, pkill shop
        [CM_GROUPS]
        site, service:db, service:web
        [CM_OPTIONS]
        application:shop, restart=always
        """;

    private static readonly (string Thing, ResourceId Id)[] Things =
    [
        ("192.0.2.9/24", new(ResourceKind.Ip, "x")),
        ("postgresql", new(ResourceKind.Service, "db")),
        ("nginx", new(ResourceKind.Service, "web")),
        ("postfix", new(ResourceKind.Service, "mail")),
        ("/opt/shop", new(ResourceKind.Application, "shop")),
    ];

    [Property]
    public void WholeCluster_LeaseLasts_NothingIsDone(byte[] script) =>
        Assert.Empty(Play(script, isWhole: true, mayLoseLease: false));

    [Property]
    public void WholeCluster_LeaseIsLost_OnlyTheAddressIsStopped(byte[] script) =>
        Assert.All(Play(script, isWhole: true, mayLoseLease: true), d => Assert.Equal("stop 192.0.2.9/24", d));

    [Property]
    public void OneMemberOfAGroup_NothingOfTheGroupIsTouched(byte[] script) =>
        Assert.DoesNotContain(Play(script, isWhole: false, mayLoseLease: true), IsOfGroup);

    /// <summary>Without the rule, the same scripts show a start or stop.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void NodeForgetsTheMaintenance_IsCaught(bool isWhole)
    {
        byte[] stopByHand = [5, 2, 5, 2];
        Assert.Contains(Play(stopByHand, isWhole, mayLoseLease: false, isBroken: true), IsOfGroup);
    }

    private static bool IsOfGroup(string done) =>
        done.EndsWith("postgresql", StringComparison.Ordinal) || done.EndsWith("nginx", StringComparison.Ordinal);

    /// <param name="script">One step each: what happens, and to which resource.</param>
    /// <returns>Starts and stops.</returns>
    private static List<string> Play(byte[] script, bool isWhole, bool mayLoseLease, bool isBroken = false)
    {
        var node = new PretendedNode(Rows) { ForgetsMaintenance = isBroken, HasSharedThings = true };
        node.State = isWhole
            ? node.State with
            {
                InMaintenance = true,
            }
            : Parts.Switched(node.State, isOn: true, "service:db@a");
        node.Done.Clear();
        foreach (var step in script)
        {
            var (thing, id) = Things[step / 5 % Things.Length];
            switch (step % 5)
            {
                case 0:
                    node.Running.Remove(thing);
                    node.EndProcess(id);
                    break;
                case 1:
                    node.Running.Add(thing);
                    break;
                case 2:
                    node.Now += TimeSpan.FromSeconds(step);
                    break;
                case 3:
                    node.RestartDaemon();
                    break;
                default:
                    node.HasLease = !mayLoseLease || !node.HasLease;
                    break;
            }
            node.Run();
        }
        return node.Done;
    }
}
