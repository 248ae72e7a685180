using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Nodes;
using Xunit;

namespace Drcm.Property.Tests.Nodes;

public sealed class OwnChecksTests
{
    private static readonly NodeId Self = new("n2");

    /// <summary>Otherwise the owner would give its address up for a check that is bad everywhere.</summary>
    [Fact]
    public void Reports_ChangedCheckIsNotMadeYet_CallItUnknown()
    {
        var (former, changed) = (Read("three-checks"), Read("three-checks-mistyped"));
        var checks = new OwnChecks(Self, []);
        checks.See([], Topology.Of(former).ChecksOn(Self));
        Assert.Empty(checks.Reports(former));

        Assert.Equal(new UnfitReport("check:ready", ""), Assert.Single(checks.Reports(changed)));

        checks.See([], Topology.Of(changed).ChecksOn(Self));
        Assert.Empty(checks.Reports(changed));
    }

    private static ClusterDefinition Read(string name) => StoredText.Read(StoryRun.Definition(name));
}
