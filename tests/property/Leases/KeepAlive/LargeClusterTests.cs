using Drcm.Simulation.Broken;
using Drcm.Simulation.Cluster;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Leases.KeepAlive;

/// <summary>A voter of twelve nodes, of which all others have been silent.</summary>
public sealed class LargeClusterTests
{
    private static readonly ClusterDefinition Definition = WorldCluster.Of(12);
    private static readonly NodeId[] Nodes = [.. Definition.Nodes.Select(n => n.Id)];

    private readonly Bench _voter = new(
        Nodes[0],
        ProtocolRules.All,
        state: Cluster3.Apply(
            Cluster3.Apply(ClusterState.Empty, new ClusterConfigured(CanonicalText.Render(Definition))),
            [
                .. Nodes.Select(n => new NodeStarted(n, new Incarnation(1), $"boot-{n}")),
                .. Nodes.Select(n => new NodeUp(n, new Incarnation(1))),
            ]
        )
    );

    public LargeClusterTests() => _voter.Pass(2 * Definition.Timing.DeadAfter);

    [Fact]
    public void Answer_ToANodeThatDoesNotVote_HasOnlyItsOwnExpiry() => Assert.Equal([Nodes[^1]], ToldTo(Nodes[^1]));

    [Fact]
    public void Answer_ToAVoter_HasAllExpiries() => Assert.Equal(Nodes[1..].Order(), ToldTo(Nodes[1]));

    [Fact]
    public void Answer_ToALeaderThatDoesNotVote_HasAllExpiries()
    {
        _voter.Core.LeaderHint = Nodes[^1];
        Assert.Equal(Nodes[1..].Order(), ToldTo(Nodes[^1]));
    }

    private IEnumerable<NodeId> ToldTo(NodeId node)
    {
        Assert.Equal(AnswerKind.RefusedExpired, _voter.Hear(_voter.KeepAlive(node)));
        return Assert.Single(_voter.Answers).Expiries.Select(e => e.Node);
    }
}
