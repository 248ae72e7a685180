using Drcm.Simulation.Cluster;
using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Explanations;
using Xunit;

namespace Drcm.Property.Tests.Nodes;

/// <summary>What an operator would see of a cluster. The real cores of three nodes run under virtual time.</summary>
public sealed class ClusterStories
{
    internal static readonly TimeSpan Soon = TimeSpan.FromSeconds(20);

    [Fact]
    public void Start_AllNodes_EverythingRunsAtHome()
    {
        var world = Settled();
        Assert.All(world.Truth.Slots.Values, s => Assert.Equal(s.Id.Home, s.Owner));
    }

    [Fact]
    public void PowerOff_OwnerAndLeader_BackupsTakeOverWithinTheBudget()
    {
        var world = Settled();
        var leader = world.Log.Leader!.Value;
        var deadAfter = world.Definition.Timing.DeadAfter;
        world.Hosts[leader].PowerOff(TimeSpan.FromHours(1));
        Assert.True(world.RunUntil(() => OnlyReleasingOn(world, leader), deadAfter * 2), Failure(world));
        var app = world.Definition.Resources.First(r => r.Id.Kind == ResourceKind.Application);
        var wait = ReleaseRules.HoldBack(
            ReleaseRules.BudgetOf(app, world.Definition.SelfFence),
            world.Definition.Timing.StopBudget
        );
        Assert.True(
            world.RunUntil(() => NothingOn(world, leader) && world.IsSettled(), wait + deadAfter),
            Failure(world)
        );
    }

    /// <summary>O19: an exclusive application may need time to stop. No other node starts it before that time is over,
    /// even if its host has no power.</summary>
    [Fact]
    public void PowerOff_OfTheOwnerOfAnExclusiveApplication_NobodyStartsItBeforeItsReleaseBudgetIsOver()
    {
        var world = Settled();
        var app = world.Definition.Resources.First(r => r.Id == new ResourceId(ResourceKind.Application, "app3"));
        var slot = new SlotId(app.Id, new NodeId("n3"));
        var wait = ReleaseRules.HoldBack(
            ReleaseRules.BudgetOf(app, world.Definition.SelfFence),
            world.Definition.Timing.StopBudget
        );
        world.Hosts[new NodeId("n3")].PowerOff(TimeSpan.FromHours(1));
        Assert.True(world.RunUntil(() => world.Truth.Slots[slot].Phase == SlotPhase.Releasing, Soon), Failure(world));
        var died = world.Now;
        world.RunFor(wait / 2);
        world.Log.LoseLeader();
        Assert.True(world.RunUntil(() => world.Hosts.Values.Any(h => h.Runs(app.Id)), wait + Soon), Failure(world));
        // The second leader started to count the wait from zero.
        Assert.True(world.Now - died > wait * 1.4, Failure(world));
    }

    [Fact]
    public void PowerOff_AndReturn_FailsBack()
    {
        var world = Settled();
        world.Hosts[new NodeId("n2")].PowerOff(TimeSpan.FromSeconds(5));
        world.RunFor(TimeSpan.FromSeconds(6));
        Assert.True(world.RunUntil(() => AllAtHome(world) && world.IsSettled(), Soon), Failure(world));
    }

    [Fact]
    public void KillDaemon_RestartedWithinTheLease_AdoptsAndNothingMoves()
    {
        var world = Settled();
        var tokens = Tokens(world);
        world.Hosts[new NodeId("n2")].KillDaemon(TimeSpan.FromMilliseconds(300));
        world.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal("", world.Violation);
        Assert.Equal(tokens, Tokens(world));
        Assert.True(world.IsSettled(), Failure(world));
    }

    /// <summary>O8: a node that was cut off alone has expired all others, and refuses them until a new round begins.
    /// With this seed, a refusal arrives before that.</summary>
    [Fact]
    public void CutOffAlone_AndBack_TheOthersKeepWhatTheyRun()
    {
        var world = new World(seed: 6, WorldCluster.Of(3), WorldRules.All);
        Assert.True(world.RunUntil(world.IsSettled, Soon), Failure(world));
        var alone = new NodeId("n3");
        foreach (var other in world.Hosts.Keys.Where(o => o != alone))
        {
            world.Network.Cut(alone, other, TimeSpan.FromSeconds(5));
            world.Network.Cut(other, alone, TimeSpan.FromSeconds(5));
        }
        LogIndex[] Kept() => [.. world.Truth.Slots.Values.Where(s => s.Id.Home != alone).Select(s => s.Token)];
        var before = Kept();
        Assert.True(world.RunUntil(() => world.Truth.Nodes[alone].Status == NodeStatus.Down, Soon), Failure(world));
        Assert.True(world.RunUntil(() => AllAtHome(world) && world.IsSettled(), Soon), Failure(world));
        Assert.Equal(before, Kept());
    }

    [Fact]
    public void TwoOfThreeGone_TheRestReleasesWhatIsExclusiveAndKeepsTheRest()
    {
        var world = Settled();
        world.Hosts[new NodeId("n1")].PowerOff(TimeSpan.FromHours(1));
        world.Hosts[new NodeId("n2")].PowerOff(TimeSpan.FromHours(1));
        world.RunFor(TimeSpan.FromSeconds(5));
        var rest = world.Hosts[new NodeId("n3")];
        Assert.All(world.Definition.Resources, r => Assert.Equal(!r.IsExclusive, rest.Runs(r.Id)));
    }

    [Fact]
    public void Disturbed_RunningAddress_IsMonitoredAtOnceAndStartedAgain()
    {
        var world = Settled();
        var address = new ResourceId(ResourceKind.Ip, "ip1");
        var host = world.Hosts[new NodeId("n1")];
        var done = new List<ActionKind>();
        world.RunFor(TimeSpan.FromSeconds(4));
        var tokens = Tokens(world);
        host.Answers = r =>
        {
            if (r.Resource.Id != address)
                return ActionOutcome.Succeeded;
            done.Add(r.Kind);
            return r.Kind == ActionKind.Monitor && done.Count == 1 ? ActionOutcome.Failed : ActionOutcome.Succeeded;
        };
        host.Disturb(address);
        world.RunUntil(() => done.Count >= 2, TimeSpan.FromMilliseconds(500));
        Assert.Equal([ActionKind.Monitor, ActionKind.Start], done.Take(2));
        Assert.Equal(tokens, Tokens(world));
    }

    /// <summary>Nothing else happens meanwhile, so the leader has to notice by itself that the time is over.</summary>
    [Fact]
    public void MonitorFailsOnce_NothingElseHappens_TheFailureIsForgottenAfterTenMinutes()
    {
        var world = Settled();
        var slot = new SlotId(new ResourceId(ResourceKind.Ip, "ip1"), new NodeId("n1"));
        var host = world.Hosts[slot.Home];
        var isFirst = true;
        host.Answers = r =>
        {
            if (r.Resource.Id != slot.Resource || r.Kind != ActionKind.Monitor || !isFirst)
                return ActionOutcome.Succeeded;
            isFirst = false;
            return ActionOutcome.Failed;
        };
        host.Disturb(slot.Resource);
        Assert.True(world.RunUntil(() => !world.Truth.Slots[slot].Failures.IsEmpty, Soon), Failure(world));
        world.RunFor(TimeSpan.FromMinutes(9));
        Assert.False(world.Truth.Slots[slot].Failures.IsEmpty, Failure(world));
        Assert.True(
            world.RunUntil(() => world.Truth.Slots[slot].Failures.IsEmpty, TimeSpan.FromMinutes(2)),
            Failure(world)
        );
    }

    /// <summary>The log has the address as started until it moves. Every node knows better.</summary>
    [Fact]
    public void FailsWhereItRuns_EveryNodeKnowsThatItDoesNotRunUntilItDoesAgain()
    {
        var world = Settled();
        var slot = new SlotId(new ResourceId(ResourceKind.Ip, "ip1"), new NodeId("n1"));
        var isBroken = true;
        world.Hosts[slot.Home].Answers = r =>
            isBroken && r.Resource.Id == slot.Resource && r.Kind is ActionKind.Start or ActionKind.Monitor
                ? ActionOutcome.Failed
                : ActionOutcome.Succeeded;
        world.Hosts[slot.Home].Disturb(slot.Resource);

        Assert.True(world.RunUntil(() => world.Hosts.Values.All(IsFailing), Soon), Failure(world));
        Assert.Equal(
            (SlotPhase.Started, slot.Home),
            (world.Truth.Slots[slot].Phase, world.Truth.Slots[slot].Owner!.Value)
        );
        var asked = world.Hosts[slot.Home];
        var why = Assert.Single(
            Why.Of(
                world.Truth,
                new WhyFacts(asked.Core!.Seen(asked.Clock), HasQuorum: true, IsLeading: false),
                [],
                $"{slot}",
                out _
            )
        );
        Assert.Equal("ip:ip1@n1 does not run: it failed on n1, which tries to start it again", why.Now[0]);
        isBroken = false;
        Assert.True(world.RunUntil(() => !world.Hosts.Values.Any(IsFailing), Soon), Failure(world));

        bool IsFailing(WorldHost host) =>
            host.Core!.SnapshotAt(host.Clock).Reported.GetValueOrDefault(slot) is { IsFailing: true };
    }

    [Fact]
    public void StartFails_PastTheThreshold_MovesToTheBackup()
    {
        var world = Settled();
        var broken = new ResourceId(ResourceKind.Ip, "ip1");
        foreach (var host in world.Hosts.Values)
        {
            host.Answers = r =>
                r.Resource.Id == broken && host.Id.Value == "n1" && r.Kind is ActionKind.Start or ActionKind.Monitor
                    ? ActionOutcome.Failed
                    : ActionOutcome.Succeeded;
        }
        var slot = new SlotId(broken, new NodeId("n1"));
        Assert.True(
            world.RunUntil(
                () => world.Truth.Slots[slot] is { Phase: SlotPhase.Started, Owner.Value: not "n1" },
                TimeSpan.FromMinutes(3)
            ),
            Failure(world)
        );
    }

    /// <summary>As <see cref="StartFails_PastTheThreshold_MovesToTheBackup"/>, but another host has the address, and
    /// all nodes detect it. This does not count as a failure of any node, and the address starts at home when that host
    /// is gone.</summary>
    [Fact]
    public void StrangerHasTheAddress_ForMinutes_CountsAgainstNobodyAndStartsAtHomeWhenHeHasGone()
    {
        var world = Settled();
        var taken = new ResourceId(ResourceKind.Ip, "ip1");
        var (isThere, refusals) = (true, 0);
        foreach (var host in world.Hosts.Values)
            host.Answers = Answer;
        var slot = new SlotId(taken, new NodeId("n1"));
        world.Hosts[slot.Home].KillDaemon(TimeSpan.FromSeconds(5));
        Assert.True(world.RunUntil(() => refusals > 0, Soon), Failure(world));
        world.RunFor(TimeSpan.FromMinutes(3));
        Assert.InRange(refusals, 5, 20);
        Assert.Equal(
            (0, "start failed: as told"),
            (world.Truth.Slots[slot].Failures.Count, world.Truth.Slots[slot].LastFailure)
        );
        Assert.NotEmpty(world.Truth.Slots[slot].Disturbances);
        isThere = false;
        Assert.True(
            world.RunUntil(
                () => world.Truth.Slots[slot] is { Phase: SlotPhase.Started, Owner: { } now } && now == slot.Home,
                TimeSpan.FromMinutes(1)
            ),
            Failure(world)
        );
        world.RunFor(TimeSpan.FromSeconds(2));
        Assert.Empty(world.Truth.Slots[slot].Disturbances);

        ActionOutcome Answer(ActionRequest request)
        {
            if (!isThere || request.Resource.Id != taken || request.Kind != ActionKind.Start)
                return ActionOutcome.Succeeded;
            refusals++;
            return ActionOutcome.Conflicted;
        }
    }

    [Fact]
    public void StopFails_SlotStaysUnknownAndNobodyElseStartsIt()
    {
        var world = Settled();
        var stuck = new ResourceId(ResourceKind.Ip, "ip1");
        world.Hosts[new NodeId("n1")].Answers = r =>
            r.Resource.Id == stuck && r.Kind == ActionKind.Stop ? ActionOutcome.TimedOut : ActionOutcome.Succeeded;
        world.Hosts[new NodeId("n1")].Shutdown();
        world.RunFor(TimeSpan.FromSeconds(8));
        Assert.Equal("", world.Violation);
        Assert.Equal(SlotPhase.Unknown, world.Truth.Slots[new SlotId(stuck, new NodeId("n1"))].Phase);
    }

    [Fact]
    public void StopFails_NotExclusive_ComesToRest()
    {
        var world = Loose();
        var loose = new ResourceId(ResourceKind.Application, "app1");
        foreach (var host in world.Hosts.Values)
            host.Answers = r =>
                r.Resource.Id == loose && r.Kind == ActionKind.Stop ? ActionOutcome.Failed : ActionOutcome.Succeeded;
        world.Hosts[new NodeId("n1")].KillDaemon(TimeSpan.FromSeconds(5));
        world.RunFor(TimeSpan.FromSeconds(60));
        var entries = world.Log.Count;
        world.RunFor(TimeSpan.FromSeconds(60));
        Assert.InRange(world.Log.Count - entries, 0, 5);
        Assert.Equal(SlotPhase.Started, world.Truth.Slots[new SlotId(loose, new NodeId("n1"))].Phase);
    }

    /// <summary>A backup runs it. It does not fail back to a node that has not stopped its own copy, whatever happens
    /// to the daemon there.</summary>
    [Fact]
    public void StopFails_NotExclusive_ReturnsOnlyWhenItIsStoppedAtHome()
    {
        var world = Loose();
        var slot = new SlotId(new ResourceId(ResourceKind.Application, "app1"), new NodeId("n1"));
        var (home, isStuck) = (world.Hosts[slot.Home], true);
        home.Answers = r =>
            isStuck && r.Resource.Id == slot.Resource && r.Kind == ActionKind.Stop
                ? ActionOutcome.TimedOut
                : ActionOutcome.Succeeded;
        world.Hosts[world.Log.Leader!.Value].Submit(new SwitchSlot(slot, SwitchKind.Restart));
        Assert.True(
            world.RunUntil(() => world.Truth.Slots[slot] is { Phase: SlotPhase.Started, Owner.Value: not "n1" }, Soon),
            Failure(world)
        );
        var token = world.Truth.Slots[slot].Token;

        world.RunFor(TimeSpan.FromMinutes(2));
        home.KillDaemon(TimeSpan.FromMilliseconds(300));
        world.RunFor(TimeSpan.FromMinutes(2));
        Assert.Equal(token, world.Truth.Slots[slot].Token);

        isStuck = false;
        Assert.True(
            world.RunUntil(
                () => world.Truth.Slots[slot] is { Phase: SlotPhase.Started, Owner: { } owner } && owner == slot.Home,
                TimeSpan.FromMinutes(1)
            ),
            Failure(world)
        );
    }

    [Fact]
    public void Trouble_OfOneNode_HandsOverInOrderAndTakesItsSlotsAgainAfterAWhile()
    {
        var world = Settled();
        var troubled = world.Hosts[new NodeId("n2")];
        troubled.Trouble = "its run directory cannot be written: no space left";
        Assert.True(
            world.RunUntil(
                () =>
                    world.Truth.Slots.Values.All(s =>
                        s.Owner != troubled.Id || s.Id.Resource.Kind == ResourceKind.Service
                    ),
                Soon
            ),
            Failure(world)
        );
        Assert.Equal(NodeStatus.Up, world.Truth.Nodes[troubled.Id].Status);
        Assert.Contains("no space left", world.Truth.Nodes[troubled.Id].Reason, StringComparison.Ordinal);
        troubled.Trouble = "";
        world.RunFor(World.TroubleMemory - TimeSpan.FromMilliseconds(500));
        Assert.False(AllAtHome(world), "it was believed too soon");
        Assert.True(
            world.RunUntil(() => AllAtHome(world) && world.IsSettled(), TimeSpan.FromSeconds(40)),
            Failure(world)
        );
    }

    [Fact]
    public void Trouble_OfAllBackupsEnds_SlotThatRunsNowhereStartsAtOnce()
    {
        var world = Settled();
        var backups = new[] { world.Hosts[new NodeId("n1")], world.Hosts[new NodeId("n3")] };
        Array.ForEach(backups, host => host.Trouble = "a write failed");
        Assert.True(world.RunUntil(() => backups.All(h => world.Truth.Nodes[h.Id].Standby != StandbyKind.None), Soon));
        world.Hosts[new NodeId("n2")].PowerOff(TimeSpan.FromHours(1));
        var lost = new SlotId(new ResourceId(ResourceKind.Application, "app2"), new NodeId("n2"));
        Assert.True(world.RunUntil(() => world.Truth.Slots[lost].Phase == SlotPhase.Free, Soon), Failure(world));

        Array.ForEach(backups, host => host.Trouble = "");

        Assert.True(
            world.RunUntil(() => world.Truth.Slots[lost].Phase != SlotPhase.Free, World.TroubleMemory / 2),
            Failure(world)
        );
    }

    [Fact]
    public void Return_AfterAFailedFlush_WaitsForTheEndOfTheTrouble()
    {
        var world = Settled();
        var host = world.Hosts[new NodeId("n2")];
        host.Trouble = "a flush has failed";
        Assert.True(world.RunUntil(() => host.IsTroubled, Soon));

        host.Trouble = "";
        world.RunFor(World.TroubleMemory / 2);

        Assert.False(host.Core!.MayReturn(host.Clock));
        Assert.True(world.RunUntil(() => host.Core.MayReturn(host.Clock), World.TroubleMemory));
    }

    [Fact]
    public void Return_ItsVoteIsNeeded_DoesNotWait()
    {
        var world = Settled();
        var host = world.Hosts[new NodeId("n2")];
        host.Trouble = "a flush has failed";
        Assert.True(world.RunUntil(() => host.IsTroubled, Soon));

        world.Hosts[new NodeId("n3")].PowerOff(TimeSpan.FromHours(1));

        Assert.True(world.RunUntil(() => host.Core!.MayReturn(host.Clock), Soon));
    }

    [Fact]
    public void Trouble_OfAMoment_MovesNothing()
    {
        var world = Settled();
        var tokens = Tokens(world);
        world.Hosts[new NodeId("n2")].Trouble = "a write failed";
        world.RunFor(TimeSpan.FromMilliseconds(600));
        world.Hosts[new NodeId("n2")].Trouble = "";
        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(tokens, Tokens(world));
    }

    [Fact]
    public void Configure_ResourceGone_ItIsStoppedAndNothingElseMoves()
    {
        var world = Settled();
        var gone = new ResourceId(ResourceKind.Application, "app2");
        world
            .Hosts[world.Log.Leader!.Value]
            .Submit(WorldCluster.Configure(WorldCluster.Without(world.Definition, gone)));
        Assert.True(
            world.RunUntil(
                () =>
                    world.Hosts.Values.All(h => !h.Runs(gone))
                    && world.Truth.Slots.Values.All(s => s.Id.Resource != gone),
                Soon
            ),
            Failure(world)
        );
        Assert.True(world.RunUntil(world.IsSettled, Soon), Failure(world));
    }

    [Fact]
    public void NewFileOnOneNode_ClusterRunsOnByTheLogs()
    {
        var world = Settled();
        var gone = new ResourceId(ResourceKind.Application, "app2");
        var host = world.Hosts[new NodeId("n1")];
        host.Definition = WorldCluster.Without(world.Definition, gone);
        host.KillDaemon(TimeSpan.FromMilliseconds(200));
        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.Contains(world.Truth.Slots.Values, s => s.Id.Resource == gone && s.Phase == SlotPhase.Started);
    }

    internal static World Settled() => Settled(WorldCluster.Of(3));

    /// <summary>Applications are not exclusive, as in a file without [CM_OPTIONS].</summary>
    internal static World Loose()
    {
        var definition = WorldCluster.Of(3);
        return Settled(
            definition with
            {
                Resources =
                [
                    .. definition.Resources.Select(r =>
                        r.Id.Kind == ResourceKind.Application ? r with { IsExclusive = false } : r
                    ),
                ],
            }
        );
    }

    internal static World Settled(ClusterDefinition definition)
    {
        var world = new World(seed: 7, definition, WorldRules.All);
        Assert.True(world.RunUntil(() => world.IsSettled() && AllAtHome(world), Soon), Failure(world));
        return world;
    }

    private static bool OnlyReleasingOn(World world, NodeId node) =>
        world.Truth.Slots.Values.All(s =>
            s.Owner == node
                ? s.Phase == SlotPhase.Releasing
                : s.Phase == SlotPhase.Started || s.Id.Resource.Kind == ResourceKind.Service
        );

    private static bool NothingOn(World world, NodeId node) => world.Truth.Slots.Values.All(s => s.Owner != node);

    private static bool AllAtHome(World world) => world.Truth.Slots.Values.All(s => s.Owner == s.Id.Home);

    private static IReadOnlyList<long> Tokens(World world) => [.. world.Truth.Slots.Values.Select(s => s.Token.Value)];

    internal static string Failure(World world) => $"{world.Violation}\n{world.Story}";
}
