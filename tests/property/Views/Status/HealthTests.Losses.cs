using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Property.Tests.Views.Status;

/// <content>Lost packets.</content>
public sealed partial class HealthTests
{
    /// <param name="links">The numbers of two nodes each; with a question mark, the loss does not last yet.</param>
    [Theory]
    [InlineData("12 13 21 31", "n1 loses packets")]
    [InlineData("13 23", "n3 loses packets")]
    [InlineData("21 31?", "n1 loses packets")]
    [InlineData("12 21", "n1 and n2 lose packets between them")]
    [InlineData("12 13 23", "n1, n2 and n3 lose packets between them")]
    [InlineData("12? 13?", null)]
    [InlineData("14 24", null)]
    public void Of_LostPackets_NamesTheNodeOrElseTheLink(string links, string? what)
    {
        var status = Good with
        {
            Nodes = [Node("n1"), Node("n2"), Node("n3"), Node("n4") with { Status = NodeStatus.Down }],
            Losses = [.. links.Split(' ').Select(l => new LossLine($"n{l[0]}", $"n{l[1]}", 51, l.Length == 2))],
        };

        var health = Health.Of(status);

        Assert.Equal(
            what is null ? [] : [(HealthLevel.Degraded, $"{what}: 51 % of the keep-alives get no answer")],
            health.Findings.Where(f => f.Code == "packet-loss").Select(f => (f.Severity, f.Sentence))
        );
        Assert.Equal(what, health.Incidents.FirstOrDefault(i => i.Kind == IncidentKind.PacketLoss)?.What);
    }

    [Theory]
    [InlineData(FeatureLevel.Fifth, HealthLevel.Good)]
    [InlineData(FeatureLevel.Sixth, HealthLevel.Degraded)]
    public void Of_SecondPathHasNeverWorked_IsAFindingAfterTheUpgrade(int level, HealthLevel expected)
    {
        PathLine working = new("10.0.0.1", "10.0.0.2", 10, IsAlive: true);
        PathLine dead = new("10.1.0.1", "10.1.0.2", null, IsAlive: false) { IsLost = true };
        var status = Good with
        {
            Cluster = Good.Cluster with { FeatureLevel = level },
            Nodes = [Node("n1"), Node("n2") with { Paths = [working, dead] }],
        };

        Assert.Equal(expected, Health.Of(status).Level);
    }
}
