using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Property.Tests.Views.Status;

/// <content>Nodes that are far from each other.</content>
public sealed partial class HealthTests
{
    [Theory]
    [InlineData(75, true, false, "run /usr/lib/drcm/renew")]
    [InlineData(100, false, false, "set dead_node_count = 24")]
    [InlineData(250, false, true, "set dead_node_count = 60")]
    public void RoundTrip_DefaultTiming_NamesTheCountThatFits(int time, bool fits, bool isTooLong, string remedy)
    {
        var file = new NewNode("n1", "h1", "10.0.0.1", IsWitness: false).FirstFile();
        var timing = CmConfigReader.Read(file).Definition!.Timing;
        var trip = new RoundTrip(TimeSpan.FromMilliseconds(time));

        Assert.Equal((fits, isTooLong), (trip.Fits(timing), trip.IsTooLong(timing)));
        Assert.StartsWith(remedy, trip.Remedy(timing), StringComparison.Ordinal);
    }

    [Fact]
    public void Of_NearMiss_IsOnlyANote()
    {
        var nodes = Good.Nodes.Select(n => n with { NearMiss = new(default, 900, 700) });
        var health = Health.Of(Good with { Nodes = [.. nodes] });

        Assert.Equal((HealthLevel.Good, "near-miss"), (health.Level, health.Findings[^1].Code));
        Assert.Empty(health.Incidents);
    }

    [Theory]
    [InlineData(2, false, HealthLevel.Good)]
    [InlineData(2, true, HealthLevel.Degraded)]
    [InlineData(4, true, HealthLevel.Good)]
    public void Of_FarVoter_IsDegradedOnlyIfAFailoverNeedsIt(int near, bool isTooFar, HealthLevel level)
    {
        var far = Node("w") with { RoundTripMs = 250, RoundTripRemedy = "set it", IsTooFar = isTooFar };
        var status = Good with { Nodes = [.. Enumerable.Range(1, near).Select(i => Node($"n{i}")), far] };

        Assert.Equal(level, Assert.Single(Health.Of(status).Findings, f => f.Code == "round-trip").Severity);
    }
}
