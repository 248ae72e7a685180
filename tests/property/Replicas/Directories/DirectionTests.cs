using Drcm.Property.Tests.Configuration;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Directories;

/// <summary>The direction of pushes, derived from the log.</summary>
public sealed class DirectionTests
{
    private static readonly NodeId A = new("a");
    private static readonly NodeId B = new("b");
    private static readonly ResourceId Web = new(ResourceKind.Ip, "web");
    private static readonly ResourceId Apps = new(ResourceKind.Cron, "apps");
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(1);

    private static readonly ClusterDefinition Definition = Sample.Good(
        Sample.Text(node2: "node_backup_floating_ip_addrs = a:web\nnode_backup_crontabs = a:apps")
    );

    /// <summary>In any state, at most one of two nodes with the same log may push, and the other accepts it.</summary>
    [Fact]
    public void PushAndReceive_AnyState_OneDirectionAtMost()
    {
        var phases = Enum.GetValues<SlotPhase>();
        foreach (
            var (phase, owner, other) in from p in phases
            from o in new NodeId?[] { null, A, B }
            from q in new NodeId?[] { null, A, B }
            select (p, o, q)
        )
        {
            var state = State((Web, phase, owner, 7), (Apps, SlotPhase.Started, other, 9));
            foreach (var side in new[] { ActiveSide.OfResource(state, Web), ActiveSide.OfPair(state, A, B) })
            {
                var pushing = new[] { A, B }.Where(n => PushRule.WhyNotPush(side, n, Lease) is null).ToList();
                Assert.True(pushing.Count <= 1, $"{phase} on {owner}");
                Assert.All(pushing, n => Assert.Null(PushRule.WhyNotReceive(side, n == A ? B : A, n, side.Token)));
                Assert.All(pushing, n => Assert.NotNull(PushRule.WhyNotReceive(side, n, n == A ? B : A, side.Token)));
            }
        }
    }

    [Fact]
    public void WhyNotPush_NoLease_NobodyMay() =>
        Assert.Equal(
            "a has no lease: it cannot know who owns it",
            PushRule.WhyNotPush(ActiveSide.OfResource(State((Web, SlotPhase.Started, A, 7)), Web), A, TimeSpan.Zero)
        );

    [Fact]
    public void WhyNotReceive_OldToken_IsRefused() =>
        Assert.Equal(
            "a and b disagree about the last change of owner",
            PushRule.WhyNotReceive(
                ActiveSide.OfResource(State((Web, SlotPhase.Started, A, 7)), Web),
                B,
                A,
                new LogIndex(6)
            )
        );

    [Fact]
    public void OfPair_EachHasSomeOfIt_NoDirection()
    {
        var side = ActiveSide.OfPair(State((Web, SlotPhase.Started, A, 7), (Apps, SlotPhase.Started, B, 9)), A, B);

        Assert.Null(side.Node);
        Assert.Contains("move them together", side.WhyNobody, StringComparison.Ordinal);
    }

    [Fact]
    public void OfPair_AllOnTheBackup_ItsNewestTokenCounts() =>
        Assert.Equal(
            (B, new LogIndex(9)),
            OfPair(State((Web, SlotPhase.Started, B, 7), (Apps, SlotPhase.Started, B, 9)))
        );

    /// <summary>During an orderly move, the direction is still that of the owner until the resource is
    /// stopped.</summary>
    [Fact]
    public void OfPair_RevokedAndNotStoppedYet_StillItsOwner() =>
        Assert.Equal(
            (B, new LogIndex(9)),
            OfPair(State((Web, SlotPhase.Revoked, B, 7), (Apps, SlotPhase.Started, B, 9)))
        );

    [Fact]
    public void Targets_OfTheOwner_TheOtherThatMayOwnItAndIsUp()
    {
        var state = State((Web, SlotPhase.Started, A, 7));
        var files = ReplicatedFiles.Of(state, ReplicatedFiles.NameOf("www"), new(A, B))!;

        Assert.Equal([B], PushRule.Targets(state, files, A));
        Assert.Equal([A], PushRule.Targets(state, files, B));
        Assert.Empty(
            PushRule.Targets(
                state with
                {
                    Nodes = state.Nodes.SetItem(B, state.Nodes[B] with { Status = NodeStatus.Down }),
                },
                files,
                A
            )
        );
    }

    [Fact]
    public void ReportPush_OfTheOwnerAndOfAFormerOne_ToldAndRefused()
    {
        var state = State((Web, SlotPhase.Started, A, 7));
        var slot = new SlotId(Web, A);

        var told = Assert.Single(
            Decider
                .Decide(state, new ReportPush("www", slot, new LogIndex(7), A, B, IsComplete: false, "no sshd"))
                .Events
        );
        Assert.Equal(new SyncFailed("www", slot, new LogIndex(7), A, B, "no sshd"), told.Event);
        Assert.Equal("a could not push www to b: no sshd", told.Reason);
        var late = Decider.Decide(state, new ReportPush("www", slot, new LogIndex(6), A, B, IsComplete: true, ""));
        Assert.Empty(late.Events);
        Assert.Equal(["a does not own ip:web@a under token 6"], late.Refusals.Select(r => r.Sentence));
    }

    private static (NodeId?, LogIndex) OfPair(ClusterState state) =>
        ActiveSide.OfPair(state, A, B) is var side ? (side.Node, side.Token) : default;

    private static ClusterState State(
        params (ResourceId Resource, SlotPhase Phase, NodeId? Owner, long Token)[] slots
    ) =>
        new()
        {
            Definition = Definition,
            Nodes = new[] { A, B }.ToImmutableSortedDictionary(
                n => n,
                n => new NodeState { Id = n, Status = NodeStatus.Up }
            ),
            Slots = slots.ToImmutableSortedDictionary(
                s => new SlotId(s.Resource, A),
                s => new SlotState
                {
                    Id = new SlotId(s.Resource, A),
                    Phase = s.Phase,
                    Owner = s.Phase == SlotPhase.Free ? null : s.Owner,
                    Token = new LogIndex(s.Token),
                }
            ),
        };
}
