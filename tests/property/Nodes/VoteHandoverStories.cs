using Drcm.Simulation;
using Drcm.Simulation.Broken;
using Drcm.Simulation.Cluster;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Nodes;

/// <summary>n2 is patched under the real cores while n3 is off, and n1 takes the votes over (O11).</summary>
public sealed class VoteHandoverStories
{
    private const string Witnessed = "plain-witness";
    private const string Plain = "plain";

    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Reboot = TimeSpan.FromSeconds(3);
    private static readonly NodeId N1 = new("n1");
    private static readonly NodeId N2 = new("n2");
    private static readonly NodeId N3 = new("n3");
    private static readonly ResourceId Address = new(ResourceKind.Ip, "ip1");
    private static readonly SetStandby Standby = new(N2) { HandsOverVotes = true };

    public static MatrixTheoryData<string, string, string> Orders =>
        new([Witnessed, Plain], ["n1", "n2"], ["n2", "n3"]);

    public static MatrixTheoryData<string, string, bool> Returns =>
        new([Witnessed, Plain], ["n2", "n3"], [false, true]);

    [Theory]
    [MemberData(nameof(Orders))]
    public void Patch_NoFault_TheRemainingNodeKeepsItsAddressAndAllVoteAgain(string shape, string leader, string first)
    {
        var world = WithoutThird(shape, leader);

        Assert.True(Patch(world, new(first), () => !Serves(world)), ClusterStories.Failure(world));
    }

    /// <summary>Each change of the state or of the log's members is a step, from the order to the last return.
    /// Afterwards all hosts are off, and boot in the order that the step's number gives.</summary>
    [Theory]
    [MemberData(nameof(Orders))]
    public void Patch_CrashInEachStep_NothingRunsTwiceAndAllVoteAgain(string shape, string leader, string first)
    {
        var (runs, isWhole) = (0, false);
        for (var step = 1; !isWhole; step++)
        {
            foreach (var victim in new[] { N1, N2, N3 })
            {
                var world = WithoutThird(shape, leader);
                var (seen, left) = (StepOf(world), step);
                isWhole = Patch(world, new(first), () =>
                {
                    if (seen != (seen = StepOf(world)))
                        left--;
                    return left <= 0;
                });
                Assert.True(isWhole || left <= 0, ClusterStories.Failure(world));
                world.Hosts[victim].Lose();
                Watch(world, Reboot);
                BootAll(world, order: runs++);
                Assert.True(Heals(world), ClusterStories.Failure(world));
            }
        }
        Assert.True(runs >= 3 * 12, $"only {runs} crashes");
    }

    [Theory]
    [InlineData(Witnessed, 3)]
    [InlineData(Plain, 3)]
    [InlineData(Witnessed, 5)]
    public void Patch_RandomFaults_NothingRunsTwiceAndAllVoteAgain(string shape, int count)
    {
        NodeId[] nodes = [.. Enumerable.Range(1, count).Select(n => new NodeId($"n{n}"))];
        for (var seed = 1UL; seed <= 8; seed++)
        {
            var random = new SplitMix64(seed);
            List<FaultStep> steps =
            [
                .. nodes.TakeLast(count / 2).Select(node => FaultStep.Parse($"+0 power-off {node} - 6000")),
                FaultStep.Parse($"+{1000 + random.Below(2500)} hand-over n2 - 1"),
            ];
            for (var i = 0; i < 25; i++)
            {
                var step = FaultVerbs.Random(random, nodes);
                steps.Add(i % 5 == 4 ? step with { Verb = "hand-over" } : step);
            }
            var story = new ClusterStory(seed, count, Snapshots: 30, steps, shape);

            var run = new ClusterRun(story, WorldRules.All).Run(mustSettle: true);

            Assert.True(run.Violation == "", $"{story}\n{ClusterStories.Failure(run.World)}");
        }
    }

    /// <summary>n3 was cut off before it went off. So it has expired n1, and still has that promise when
    /// it returns without a vote.</summary>
    [Fact]
    public void Patch_TheThirdWasCutOff_ItCanTakeTheOnlyVoteOver()
    {
        var world = WithoutThird(Plain, "n1", wasCutOff: true);
        Submit(world, Standby);
        Until(world, () => MayReboot(world));
        Lose(world, N2);
        Return(world, N3);

        Submit(world, Standby with { Node = N1 });

        // The election would interrupt a move that began earlier.
        Until(world, () => world.Truth.Voters.Count == 2);
        Assert.Equal(SlotPhase.Started, world.Truth.Slots.Values.Single(s => s.Id.Resource == Address).Phase);
        Assert.True(Serves(world));
        Until(world, () => MayReboot(world, N1));
        Assert.Equal([N3], world.Truth.Voters);
    }

    /// <summary>Whichever of the two returns, and whatever an operator has told it, it fails without harm.</summary>
    [Theory]
    [MemberData(nameof(Returns))]
    public void Patch_OneReturnsAndFailsAgain_TheRemainingNodeKeepsItsAddress(
        string shape,
        string name,
        bool thirdStandsBy
    )
    {
        var (world, node) = (WithoutThird(shape, "n1"), new NodeId(name));
        if (thirdStandsBy)
        {
            Submit(world, new SetStandby(N3));
            Until(world, () => world.Truth.Nodes[N3].Standby == StandbyKind.Operator);
        }
        Submit(world, Standby);
        Until(world, () => MayReboot(world));
        Lose(world, N2);

        Return(world, node);
        Submit(world, new Activate(node));
        world.RunFor(Reboot);
        world.Hosts[node].Lose();

        Assert.False(world.RunUntil(() => !Serves(world), Reboot * 2), ClusterStories.Failure(world));
    }

    /// <summary>Each step of the second handover is interrupted by a crash of one of the two nodes.</summary>
    [Theory]
    [InlineData(Witnessed)]
    [InlineData(Plain)]
    public void Patch_ThenTheOnlyVoter_TheActivatedNodeTakesItsVoteOver(string shape)
    {
        var (runs, isDone) = (0, false);
        for (var step = 1; !isDone; step++)
        {
            foreach (var victim in new[] { N1, N2 })
            {
                var world = WithoutThird(shape, "n1");
                Submit(world, Standby);
                Until(world, () => MayReboot(world));
                Submit(world, new Activate(N2));
                Until(world, () => world.Truth.Nodes[N2].Standby == StandbyKind.None);

                Submit(world, Standby with { Node = N1 });

                var (seen, left) = (StepOf(world), step);
                Until(world, () => (isDone = MayReboot(world, N1)) || (seen != (seen = StepOf(world)) && --left == 0));
                Assert.True(!isDone || (world.Truth.Voters is [var only] && only == N2), ClusterStories.Failure(world));
                world.Hosts[victim].Lose();
                world.RunFor(Reboot);
                world.Hosts[victim].Return();
                world.Hosts[N3].Return();
                Until(world, () => IsWholeWhenActivated(world));
                Assert.Equal("", world.Violation);
                runs++;
            }
        }
        Assert.True(runs >= 2 * 6, $"only {runs} crashes");
    }

    [Fact]
    public void Patch_TwoOfFiveAreAway_OnlyTheyLeave()
    {
        var world = new World(1, WorldCluster.Of(5), WorldRules.All);
        Until(world, world.IsSettled);
        Lose(world, new("n4"), new("n5"));

        Submit(world, Standby);
        Until(world, () => MayReboot(world));

        Assert.Equal([N1, N2, N3], world.Log.Members.Keys);
        Assert.Equal([N1, N2, N3], world.Truth.Voters);
    }

    [Fact]
    public void Shutdown_WithoutTheOption_ChangesNoVotes()
    {
        var world = WithoutThird(Witnessed, "n1");

        Submit(world, new SetStandby(N2));
        world.RunFor(Soon);
        world.Hosts[N2].ShutdownHost();
        world.RunFor(Reboot);

        Assert.Equal((3, 3), (world.Truth.Voters.Count, world.Log.Members.Count));
    }

    /// <summary>The operator is told that n2 may reboot while it is still a member of the log.</summary>
    [Fact]
    public void Patch_LeaderForgetsTheMembersOfTheLog_IsCaught()
    {
        var hasty = new DecisionRules
        {
            Decide = (state, command) =>
                Decider.Decide(
                    state,
                    command is Observe { View: var view } && state.Voters.Count == 1
                        ? new Observe(view with { LogMembers = state.Voters, IsChangingMembers = false })
                        : command
                ),
        };
        var world = WithoutThird(Witnessed, "n1", WorldRules.All with { Decisions = hasty });

        Submit(world, Standby);
        Until(world, () => MayReboot(world));
        world.Hosts[N2].Lose();
        world.RunFor(Reboot);

        Assert.Null(world.Log.Leader);
    }

    /// <summary>n2 reads nothing after the loss of n3. Then n3 returns, and both reach only each other: by the voters
    /// that they know, they are a majority. With the rule, n1 cannot become the only voter before n2 has read that n3
    /// has left.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Patch_TheLeaversReachOnlyEachOther_TwoOwnersOnlyIfBothLeaveAtOnce(bool atOnce)
    {
        var jumping = new DecisionRules
        {
            Apply = (state, index, batch) =>
                Transition.Apply(state, index, batch) is var applied && batch.Events.Any(e => e.Event is VoterRemoved)
                    ? applied with
                    {
                        State = applied.State with { Voters = [N1] },
                    }
                    : applied,
        };
        var world = WithoutThird(Plain, "n1", WorldRules.All with { Decisions = atOnce ? jumping : DecisionRules.All });
        world.Hosts[N2].ReadMax = world.Hosts[N2].Applied;
        world.Hosts[N3].ReadMax = world.Hosts[N3].Applied;
        Cut(world, N3);
        world.Hosts[N3].Return();
        world.RunFor(Reboot);

        Submit(world, Standby);
        world.RunUntil(() => world.Log.Members.Count == 1, TimeSpan.FromSeconds(2.5));
        Cut(world, N2);
        world.RunFor(Reboot * 2);

        Assert.True(
            atOnce == world.Violation.Contains("is active on n1 and n2", StringComparison.Ordinal),
            ClusterStories.Failure(world)
        );
        Assert.True(atOnce || world.Violation == "", ClusterStories.Failure(world));
    }

    /// <summary>Follows the manual.</summary>
    /// <param name="first">The node that returns first, n2 or n3. Its vote waits for the other node.</param>
    /// <returns>False: it was interrupted, or a step did not end.</returns>
    private static bool Patch(World world, NodeId first, Func<bool> isInterrupted)
    {
        Submit(world, Standby);
        if (!Reaches(() => MayReboot(world)))
            return false;
        world.Hosts[N2].Lose();
        var booted = world.Now + Reboot;
        return Reaches(() => world.Now > booted)
            && ComesBack(first)
            && ComesBack(first == N2 ? N3 : N2)
            && Reaches(() => IsWhole(world));

        bool ComesBack(NodeId node)
        {
            world.Hosts[node].Return();
            if (!Reaches(() => world.Truth.Nodes[node].Status == NodeStatus.Up))
                return false;
            world.Log.Ask(new Activate(node));
            return node == first || Reaches(() => world.Truth.Voters.Contains(node));
        }

        bool Reaches(Func<bool> goal)
        {
            var isOver = false;
            return Watch(world, Soon, () => (isOver = isInterrupted()) || goal()) && !isOver;
        }
    }

    /// <summary>Runs the world, and checks that the votes are never with the witness alone, and no router is armed.
    /// </summary>
    private static bool Watch(World world, TimeSpan most, Func<bool>? goal = null) =>
        world.RunUntil(
            () =>
            {
                if (
                    world.Truth.Pair is not null
                    || !world.Truth.Voters.Contains(N1)
                    || !world.Log.Members.ContainsKey(N1)
                )
                    world.Fail("n1 has lost its vote, or two nodes may continue alone");
                return goal?.Invoke() == true;
            },
            most
        )
        && world.Violation == "";

    /// <param name="order">Selects one of the six orders.</param>
    private static void BootAll(World world, int order)
    {
        List<NodeId> off = [N1, N2, N3];
        foreach (var node in off)
            world.Hosts[node].Lose();
        // Three crashes belong to each step, so every victim meets every order.
        for (order += order / 6; off.Count > 0; order /= off.Count + 1)
        {
            var next = off[order % off.Count];
            off.Remove(next);
            world.Hosts[next].Return();
            Watch(world, Reboot);
        }
    }

    private static bool Heals(World world) => Watch(world, Soon, () => IsWholeWhenActivated(world));

    private static bool IsWholeWhenActivated(World world)
    {
        if (world.Log.Leader is not null)
        {
            foreach (var node in world.Truth.Nodes.Values.Where(n => n.Standby != StandbyKind.None || n.DelaysFailback))
                world.Log.Ask(new Activate(node.Id));
        }
        return IsWhole(world);
    }

    private static bool IsWhole(World world) =>
        world.Truth.Voters.Count == 3
        && world.Log.Members.Count == 3
        && world.Truth.Nodes.Values.All(n => n is { Status: NodeStatus.Up, Handover: VoteHandover.None })
        && world.IsSettled();

    /// <summary>As <c>--wait</c>: only the standby itself speaks against another one, and nothing is left to move.
    /// </summary>
    private static bool MayReboot(World world, NodeId node) =>
        Decider.Decide(world.Truth, new SetStandby(node)).Refusals is [{ Code: not RefusalCode.NotYet }, ..]
        && world.Truth.Slots.Values.All(slot => slot.Owner != node || slot.HeldIdentity == "");

    private static bool MayReboot(World world) => MayReboot(world, N2);

    private static bool Serves(World world) => world.Hosts[N1].Runs(Address);

    private static (LogIndex, int, NodeId?) StepOf(World world) =>
        (
            new(world.Truth.VotersAt.Value + world.Truth.Nodes.Values.Sum(n => n.Round.Value + (int)n.Handover)),
            world.Log.Members.Count,
            world.Log.Leader
        );

    private static World WithoutThird(string shape, string leader, WorldRules? rules = null, bool wasCutOff = false)
    {
        var world = new World(1, new ClusterStory(1, 3, 0, [], shape).Definition, rules ?? WorldRules.All);
        Until(world, () => world.IsSettled() && world.Truth.Nodes.Values.All(n => n.Status == NodeStatus.Up));
        if (wasCutOff)
        {
            foreach (var node in new[] { N1, N2 })
            {
                world.Network.Cut(node, N3, Reboot * 2);
                world.Network.Cut(N3, node, Reboot * 2);
            }
            world.Network.CutService(N3, Reboot * 2, isOut: true, isIn: true);
            world.RunFor(Reboot);
            Assert.Equal(NodeStatus.Down, world.Truth.Nodes[N3].Status);
        }
        Lose(world, N3);
        while (world.Log.Leader?.Value != leader)
        {
            world.Log.LoseLeader();
            Until(world, () => world.Log.Leader is not null);
        }
        return world;
    }

    private static void Lose(World world, params NodeId[] nodes)
    {
        foreach (var node in nodes)
            world.Hosts[node].Lose();
        Until(world, () =>
            nodes.All(node => world.Truth.Nodes[node].Status == NodeStatus.Down)
            && world.Truth.Slots.Values.All(slot => slot.Phase != SlotPhase.Assigned)
        );
    }

    private static void Return(World world, NodeId node)
    {
        world.Hosts[node].Return();
        Until(world, () => world.Truth.Nodes[node].Status == NodeStatus.Up);
    }

    private static void Cut(World world, NodeId node)
    {
        world.Network.Cut(N1, node, TimeSpan.FromHours(1));
        world.Network.Cut(node, N1, TimeSpan.FromHours(1));
    }

    private static void Submit(World world, Command command) => world.Hosts[world.Log.Leader!.Value].Submit(command);

    private static void Until(World world, Func<bool> goal) =>
        Assert.True(world.RunUntil(goal, Soon), ClusterStories.Failure(world));
}
