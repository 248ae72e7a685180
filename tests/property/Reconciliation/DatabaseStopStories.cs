using Drcm.StateMachine;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>When a database is stopped, its clients learn that through its address.</summary>
public sealed class DatabaseStopStories
{
    [Theory]
    [InlineData("postgres:shop, ip:front, service:app", true, "service postgres ip")]
    [InlineData("postgres:shop, service:app, ip:front", true, "service postgres ip")]
    [InlineData("postgres:shop, service:app, ip:front", false, "ip service postgres")]
    [InlineData("postgres:shop, ip:front, service:app", false, "service ip postgres")]
    public void Stop_OfAGroupWithADatabase_TheAddressOutlastsAServerThatEnds(string members, bool ends, string order)
    {
        var (node, stops) = Revoked(members, ends);

        node.Run();

        Assert.Equal(order, string.Join(' ', stops));
    }

    /// <summary>After a change of the home node, a service may have its new slot before the others.</summary>
    [Theory]
    [InlineData("postgres:shop, service:app, ip:front")]
    [InlineData("ip:front, service:app, postgres:shop")]
    public void Stop_ALaterMemberIsStillAssignedHere_ItStopsAndTheOthersFollow(string members)
    {
        var (node, stops) = Revoked(members, ends: false);
        node.Assign(new ResourceId(ResourceKind.Service, "app"));

        node.Run();

        Assert.Equal(["ip", "postgres", "service"], stops.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Stop_TheLeaseEndsWhileTheServerEnds_TheAddressGoesAtOnce()
    {
        var (node, stops) = Revoked("postgres:shop, ip:front, service:app", ends: true);

        node.HasLease = false;
        node.Run();

        Assert.True(stops.IndexOf("ip") < stops.IndexOf("postgres"), string.Join(' ', stops));
    }

    [Fact]
    public void Stop_OfAMemberBeforeTheAddressFails_TheAddressGoes()
    {
        var (node, _) = Revoked("postgres:shop, service:app, ip:front", ends: true);
        node.Answer = asked => asked.Resource.Id.Kind == ResourceKind.Service ? ActionOutcome.Failed : null;

        node.Run();

        Assert.Contains("stop 192.0.2.9/24", node.Done);
    }

    private static (PretendedNode Node, List<string> Stops) Revoked(string members, bool ends)
    {
        var node = new PretendedNode(
            $"""
            [CM_POSTGRES]
            shop, 17/main
            [CM_IPADDRS]
            front, 192.0.2.9, 24, eth0, /ip.sh
            [CM_SERVICES]
            app, app, /service.sh
            [CM_GROUPS]
            shop, {members}
            """
        );
        var stops = new List<string>();
        node.Answer = asked =>
        {
            if (asked.Kind == ActionKind.Stop)
                stops.Add(asked.Resource.Id.Kind.Word());
            return null;
        };
        node.State = node.State with
        {
            Level = FeatureLevel.Newest,
            Slots = node.State.Slots.ToImmutableSortedDictionary(
                slot => slot.Key,
                slot => slot.Value with { Stop = ends ? new StopOrder(null) : null }
            ),
        };
        node.Revoke(resource: null);
        return (node, stops);
    }
}
