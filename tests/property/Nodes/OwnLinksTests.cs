using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Nodes;
using Xunit;

namespace Drcm.Property.Tests.Nodes;

/// <summary>Which faults of a link count, and when the link is trusted again.</summary>
public sealed class OwnLinksTests
{
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(1);

    private readonly OwnLinks _links = new();
    private TimeSpan _now = TimeSpan.FromMinutes(1);

    [Fact]
    public void See_WorksWhenTheDaemonStarts_IsTrustedAtOnce()
    {
        Assert.Null(See(null));
    }

    [Fact]
    public void Step_CarrierLost_CountsWhenItLasts()
    {
        See(null);
        Assert.Equal(LinkFault.Unsettled, See(LinkFault.NoCarrier));
        Assert.Equal(LinkFault.Unsettled, After(OwnLinks.LostAfter - Moment));
        Assert.Equal(_now + Moment, _links.NextWake);
        Assert.Equal(LinkFault.NoCarrier, After(Moment));
    }

    [Fact]
    public void Step_CardNegotiatesAnew_IsNeverLost()
    {
        See(null);
        See(LinkFault.NoCarrier);
        After(OwnLinks.LostAfter - Moment);
        Assert.Equal(LinkFault.Unsettled, See(null));
        Assert.Equal(LinkFault.Unsettled, After(OwnLinks.GoodAfter - Moment));
        Assert.Null(After(Moment));
    }

    [Fact]
    public void Step_LooseCable_IsTrustedLaterEachTime()
    {
        See(null);
        var wait = OwnLinks.GoodAfter;
        for (var loss = 0; loss < 8; loss++)
        {
            See(LinkFault.NoCarrier);
            Assert.Equal(LinkFault.NoCarrier, After(OwnLinks.LostAfter));
            See(null);
            Assert.Equal(LinkFault.Unsettled, After(wait - Moment));
            Assert.Null(After(Moment));
            wait = wait * 2 < OwnLinks.GoodAfterMax ? wait * 2 : OwnLinks.GoodAfterMax;
        }
        After(OwnLinks.GoodAfterMax * 2);
        See(LinkFault.NoCarrier);
        See(null);
        Assert.Null(After(OwnLinks.GoodAfter));
    }

    [Fact]
    public void See_MoreLinksThanAReportHolds_NoneOfThemCountsAsWorking()
    {
        var links = Enumerable.Range(0, 200).Select(i => new SeenLink($"vlan{i:000}", LinkFault.NoCarrier)).ToArray();
        _links.See(_now, [.. links]);
        _links.Step(_now + OwnLinks.LostAfter);
        Assert.Equal(LinkReport.CountMax, _links.Reports.Length);
        Assert.All(links, l => Assert.Equal(LinkFault.NoCarrier, LinkReport.Of(_links.Reports, l.Link)));
    }

    private LinkFault? See(LinkFault? fault)
    {
        _links.See(_now, [new SeenLink("eth1", fault)]);
        return LinkReport.Of(_links.Reports, "eth1");
    }

    private LinkFault? After(TimeSpan time)
    {
        _links.Step(_now += time);
        return LinkReport.Of(_links.Reports, "eth1");
    }

    [Fact]
    public void SeeGate_Stuck_CountsAtOnceUnlessAnOlderNodeReads()
    {
        See(null);
        _links.SeeGate(_now, isStuck: true);
        Assert.Equal(LinkFault.GateStuck, See(null));
        Assert.Single(_links.ReportsAt(FeatureLevel.Fifth));
        Assert.Empty(_links.ReportsAt(FeatureLevel.Fourth));

        _links.SeeGate(_now, isStuck: false);
        Assert.Equal(LinkFault.Unsettled, After(Moment));
        Assert.Null(After(OwnLinks.GoodAfter));
    }
}
