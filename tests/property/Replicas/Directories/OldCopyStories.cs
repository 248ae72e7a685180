using Drcm.Simulation.Cluster;
using Drcm.Simulation.Cluster.Directories;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Decisions.Directories;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Drcm.StateMachine.Views.Text;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Directories;

/// <summary>Which copy of a directory serves, in simulated clusters. With seeds 3 and 6, n3 is a witness. Seed 6 has a
/// list in place of the row.</summary>
public sealed class OldCopyStories
{
    private static readonly NodeId N1 = new("n1");
    private static readonly NodeId N2 = new("n2");

    [Fact]
    public void Takeover_FirstBackupMissesPushes_GoesToTheCurrentCopy()
    {
        var world = After(1, "+3000 cut n1 n2 60000\n+3000 power-off n1 - 60000\n+5000 wait n1 - 1");

        Assert.Equal("n3", Slot(world).Owner?.Value);
        Assert.Matches(
            "n2 has an older copy of www than n3. But n3 lacks the changes in www since .*, and n1 has the "
                + "newest files$",
            Slot(world).Reason
        );
    }

    [Fact]
    public void Takeover_TwoCurrentCopies_GoesToTheNewerOneAndGivesItsTime()
    {
        var world = After(1, "+3000 wait n1 - 1");
        var (second, third) = (world.Directory!.Of(N2), world.Directory.Of(new("n3")));
        // A round reaches n2 first, so n3 is ahead when its push has ended.
        Assert.True(
            world.RunUntil(() => third.Record.Stamp.ChangedAt > second.Record.Stamp.ChangedAt, TimeSpan.FromSeconds(20))
        );
        var through = DateTimeOffset.UnixEpoch.AddTicks(third.Record.Stamp.Through);

        world.Hosts[N1].PowerOff(TimeSpan.FromHours(1));
        world.RunFor(TimeSpan.FromSeconds(6));

        var (status, time) = (world.Statements!.StatusOf(third.Host), WishEnd.TimeOf(through));
        Assert.Equal("n3", Slot(world).Owner?.Value);
        Assert.Contains($"But n3 lacks the changes in www since {time}", Slot(world).Reason);
        Assert.Equal(
            $"n3 lacks any changes that n1 has made in www since {TimeText.Short(through, status.At)}",
            Finding(world, "copy-taken-over", third.Host.Id).Sentence
        );
        var down = Health.Of(status).Findings.SelectMany(f => f.Incidents).First(i => i.What == "n1 is down");
        Assert.Contains($"n3 lacks any changes that n1 has made in www since {time}", down.Why);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(6)]
    public void Move_ToACopyThatIsBehind_IsRefused(int seed)
    {
        var world = After(seed, "+3000 wait n1 - 1");
        var move = new RequestMove(DirectoryCluster.Slot, N2);
        Assert.Empty(Decider.Decide(world.Truth, move).Refusals);

        world.Directory!.Of(N2).RefusesPushes = true;
        world.RunFor(TimeSpan.FromSeconds(2));

        var refusal = Assert.Single(Decider.Decide(world.Truth, move).Refusals).Sentence;
        Assert.Contains(seed == 6 ? "sync_www.sh on n1" : "drcm sync run www on n1", refusal);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(6)]
    public void Standby_LastPushFails_IsCancelled(int seed)
    {
        var world = After(seed, "+3000 wait n1 - 1");
        var (token, host) = (Slot(world).Token, world.Hosts[N1]);

        world.Log.Ask(new SetStandby(N1) { Reports = host.Core!.SnapshotAt(host.Clock).View.Reports });
        Assert.True(world.RunUntil(() => Slot(world).Phase == SlotPhase.Revoked, TimeSpan.FromSeconds(1)));
        world.Directory!.Of(N2).RefusesPushes = true;

        Assert.True(world.RunUntil(() => Slot(world).Token > token, TimeSpan.FromSeconds(5)), world.Story);
        Assert.Equal((N1, StandbyKind.None), (Slot(world).Owner, world.Truth.Nodes[N1].Standby));
    }

    [Fact]
    public void Push_ListIsNoLongerShared_MakesTheLogForgetIt()
    {
        var (state, name) = (After(6, "+3000 wait n1 - 1").Truth, ReplicatedFiles.NameOf("www"));
        Assert.Equal(new NodePair(N1, N2), state.Directories[name].Pair);
        var failed = new SyncFailed(name, DirectoryCluster.Slot, state.Directories[name].Token, N1, N2, "")
        {
            Source = PushSource.Unlisted,
        };

        var next = Transition.Apply(state, new(state.Version.Value + 1), new(default, "node:n1", [new(failed, "")]));

        Assert.Empty(next.State.Directories);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(6)]
    public void Start_OnTheEmptyDirectoryOfTheLastOwner_HoldsAndNamesTheOtherCopy(int seed)
    {
        var world = After(seed, "+3000 wait n1 - 1");
        world.Hosts[N2].PowerOff(TimeSpan.FromHours(1));
        world.RunFor(TimeSpan.FromSeconds(3));
        var (state, slot) = (world.Truth, DirectoryCluster.Slot);
        var (name, run) = (world.Directory!.Name, state.Nodes[N1].Incarnation);
        Apply(new ResourceStopped(slot, state.Slots[slot].Token, run));
        Apply(new SlotAssigned(slot, N1));

        Apply(new SyncFailed(name, slot, state.Slots[slot].Token, N1, N1, "") { Source = PushSource.Replaced });
        Apply(new ResourceStarted(slot, state.Slots[slot].Token, run));

        var known = state.Directories[name];
        Assert.Equal((N1, N2, CopyClaim.Held), (known.Writer, known.Unsent, known.On(N2).Claim));

        void Apply(ClusterEvent e) =>
            state = Transition.Apply(state, new(state.Version.Value + 1), new(default, "node:n1", [new(e, "")])).State;
    }

    [Theory]
    [InlineData(3)]
    [InlineData(6)]
    public void Start_LastOwnerBootsLater_WaitsForIt(int seed)
    {
        var world = AfterBothWereOff(lastOwnerMs: 60000, seed);

        Assert.Equal((NodeStatus.Up, null), (world.Truth.Nodes[N1].Status, Slot(world).Owner));
        Assert.Contains("drcm resource move ip:web@n1 n1 --accept-loss", Behind(world).Remedy);
        Assert.True(world.RunUntil(() => Slot(world).IsPlaced, TimeSpan.FromSeconds(60)));
        Assert.Equal(N2, Slot(world).Owner);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(6)]
    public void Start_OnlyTheDaemonsWereStopped_WaitsForTheLastOwnerToo(int seed)
    {
        var world = After(seed, "+3000 shutdown n1 - 20000\n+10000 shutdown n2 - 60000\n+15000 wait n1 - 1");

        Assert.Equal((NodeStatus.Up, null), (world.Truth.Nodes[N1].Status, Slot(world).Owner));
        Assert.True(world.RunUntil(() => Slot(world).IsPlaced, TimeSpan.FromSeconds(60)));
        Assert.Equal(N2, Slot(world).Owner);
    }

    /// <summary>A node serves before its start is in the log. In a pair, the other node may have left by then.</summary>
    [Theory]
    [InlineData(3, 0)]
    [InlineData(6, 0)]
    [InlineData(3, 30)]
    public void Start_AllWereOffBeforeTheLastStartWasLogged_GoesToThatNode(int seed, int laterSeconds)
    {
        var world = After(seed, "+3000 wait n1 - 1");
        world.Hosts[N1].Shutdown(TimeSpan.FromSeconds(10));
        Assert.True(world.RunUntil(() => Slot(world).IsPlacedOn(N2), TimeSpan.FromSeconds(5)), world.Story);
        var token = Slot(world).Token;
        Assert.Equal(SlotPhase.Assigned, Slot(world).Phase);

        foreach (var host in world.Hosts.Values)
            host.PowerOff(TimeSpan.FromSeconds(host.Id == N2 ? 10 + laterSeconds : 10));

        Assert.True(world.RunUntil(() => Slot(world).Token > token, TimeSpan.FromSeconds(60)), world.Story);
        Assert.True(Slot(world).IsPlacedOn(N2), world.Story);
        token = Slot(world).Token;
        Assert.True(world.RunUntil(() => Slot(world).Token > token, TimeSpan.FromSeconds(60)), world.Story);
        Assert.True(
            Slot(world).IsPlacedOn(N1) && world.Truth.Directories.Values.Single().IsCompleteOn(N1),
            world.Story
        );
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(6, true)]
    [InlineData(6, false)]
    public void PlannedMove_StartIsNotLoggedYet_WaitsForIt(int seed, bool isStandby)
    {
        var world = After(seed, "+3000 wait n1 - 1");
        world.Log.Ask(new RequestMove(DirectoryCluster.Slot, N2));
        Assert.True(world.RunUntil(() => Slot(world).IsPlacedOn(N2), TimeSpan.FromSeconds(5)), world.Story);
        var token = Slot(world).Token;

        world.Log.Ask(isStandby ? new SetStandby(N2) : new RequestMove(DirectoryCluster.Slot, N1));

        Assert.True(world.RunUntil(() => Slot(world).Phase != SlotPhase.Assigned, TimeSpan.FromSeconds(5)));
        Assert.Equal(token, world.Truth.Directories.Values.Single().Token);
        Assert.True(world.RunUntil(() => Slot(world).IsPlacedOn(N1), TimeSpan.FromSeconds(5)), world.Story);
        Assert.True(world.Truth.Directories.Values.Single().IsCompleteOn(N1), world.Story);
    }

    [Fact]
    public void Start_LastOwnerStaysAway_BeginsOnTheOldCopyAfterTheWait()
    {
        var world = AfterBothWereOff(lastOwnerMs: 600000);

        Assert.False(world.RunUntil(() => Slot(world).IsPlaced, TimeSpan.FromSeconds(110)));
        Assert.True(world.RunUntil(() => Slot(world).IsPlaced, TimeSpan.FromSeconds(10)));
        Assert.Matches(
            "But n1 has missed the pushes of www since .*, and n2 has the newest files$",
            Slot(world).Reason
        );
    }

    [Fact]
    public void Return_OfTheNewerCopy_IsHeldUntilAnOperatorMovesThere()
    {
        var world = AfterBothWereOff(lastOwnerMs: 60000);
        var (older, newer) = (world.Directory!.Of(N1), world.Directory.Of(N2));
        world.Directory.HasOperator = false;
        world.Log.Ask(new RequestMove(DirectoryCluster.Slot, N1) { AcceptsLoss = true });
        Assert.True(world.RunUntil(() => world.Truth.Nodes[N2].Status == NodeStatus.Up, TimeSpan.FromSeconds(70)));
        var files = newer.Files.ToArray();

        world.RunFor(TimeSpan.FromSeconds(10));

        Assert.Equal(files, newer.Files);
        Assert.StartsWith("n2 has changes in www that n1 lacks", Finding(world, "copy-held").Sentence);
        world.Log.Ask(new RequestMove(DirectoryCluster.Slot, N2) { AcceptsLoss = true });
        Assert.True(world.RunUntil(() => Slot(world).IsPlacedOn(N2), TimeSpan.FromSeconds(5)), world.Story);
        world.RunFor(TimeSpan.FromSeconds(5));
        Assert.False(world.Truth.Directories["www"].On(N1).IsBehind, world.Story);
        Assert.NotEmpty(older.Aside);
    }

    [Fact]
    public void Takeover_DuringTheFirstPushToABackupThatHasBooted_DoesNotWait()
    {
        var world = After(3, "+3000 power-off n2 - 3000");
        Assert.True(world.RunUntil(() => world.Truth.Nodes[N2].Status == NodeStatus.Down, TimeSpan.FromSeconds(3)));
        world.Directory!.Of(N2).IsSlow = true;
        world.RunFor(TimeSpan.FromSeconds(6));
        Assert.True(world.Truth.Directories["www"].On(N2).HasBooted);

        world.Hosts[N1].PowerOff(TimeSpan.FromHours(1));

        Assert.True(world.RunUntil(() => Slot(world).IsPlacedOn(N2), TimeSpan.FromSeconds(5)), world.Story);
    }

    /// <summary>A member of a group that is free first would otherwise go back and forth.</summary>
    [Fact]
    public void Placement_DuringTheLastPush_CountsACurrentCopyAsEqual()
    {
        var world = After(3, "+3000 wait n1 - 1");
        Assert.NotNull(Lag());

        world.Log.Ask(new RequestMove(DirectoryCluster.Slot, N2));
        Assert.True(world.RunUntil(() => Slot(world).Phase == SlotPhase.Revoked, TimeSpan.FromSeconds(1)));

        Assert.Null(Lag());

        CopyLag? Lag()
        {
            var board = new Board(world.Truth, LeaderView.Blind);
            return board.Replicas.LagOf(board.SlotOf(DirectoryCluster.Slot)!.Unit, N2);
        }
    }

    [Fact]
    public void Move_WhileItWaits_StartsOnTheOldCopyOnlyIfThatIsAccepted()
    {
        var world = AfterBothWereOff(lastOwnerMs: 600000);
        var move = new RequestMove(DirectoryCluster.Slot, N1);

        Assert.Contains("--accept-loss", Assert.Single(Decider.Decide(world.Truth, move).Refusals).Sentence);
        world.Log.Ask(move with { AcceptsLoss = true });
        Assert.True(world.RunUntil(() => Slot(world).IsPlacedOn(N1), TimeSpan.FromSeconds(5)), world.Story);
    }

    [Fact]
    public void Standby_BackupMissesPushes_IsRefusedUnlessThatIsAccepted()
    {
        var world = After(3, "+3000 wait n1 - 1");
        world.Directory!.Of(N2).RefusesPushes = true;
        world.RunFor(TimeSpan.FromSeconds(2));
        var reports = world.Hosts[N1].Core!.SnapshotAt(world.Hosts[N1].Clock).View.Reports;
        var standby = new SetStandby(N1) { Reports = reports };

        Assert.StartsWith("n2 has missed the pushes of www since ", Behind(world).Sentence);
        Assert.Contains("--accept-loss", Assert.Single(Decider.Decide(world.Truth, standby).Refusals).Sentence);
        world.Log.Ask(standby with { AcceptsLoss = true });
        Assert.True(world.RunUntil(() => Slot(world).IsPlacedOn(N2), TimeSpan.FromSeconds(5)), world.Story);
    }

    [Fact]
    public void Move_LastPushFails_StartsAgainWhereItRan()
    {
        var world = After(3, "+3000 wait n1 - 1");
        var token = Slot(world).Token;

        world.Log.Ask(new RequestMove(DirectoryCluster.Slot, N2));
        Assert.True(world.RunUntil(() => Slot(world).Phase == SlotPhase.Revoked, TimeSpan.FromSeconds(1)));
        world.Directory!.Of(N2).RefusesPushes = true;

        Assert.True(world.RunUntil(() => Slot(world).Token > token, TimeSpan.FromSeconds(5)), world.Story);
        Assert.Equal((N1, null), (Slot(world).Owner, Slot(world).MoveTarget));
    }

    [Fact]
    public void Failover_OwnerIsUnfitAndItsLastPushFails_MovesAnyway()
    {
        var world = After(3, "+3000 wait n1 - 1");

        world.Hosts[N1].Unplug(TimeSpan.FromMinutes(1));
        Assert.True(world.RunUntil(() => Slot(world).Phase == SlotPhase.Revoked, TimeSpan.FromSeconds(10)));
        world.Directory!.Of(N2).RefusesPushes = true;

        Assert.True(world.RunUntil(() => Slot(world).IsPlacedOn(N2), TimeSpan.FromSeconds(5)), world.Story);
        Assert.Contains("But n2 lacks the changes in www since ", Slot(world).Reason);
    }

    [Theory]
    [InlineData(10, true)]
    [InlineData(130, false)]
    public void Failover_PushesHadFailedBeforeTheOwnersLink_WaitsOnlyIfThatWasLongAgo(int seconds, bool moves)
    {
        var world = After(3, "+3000 wait n1 - 1");
        world.Directory!.Of(N2).RefusesPushes = true;
        world.RunFor(TimeSpan.FromSeconds(seconds));

        world.Hosts[N1].Unplug(TimeSpan.FromMinutes(1));

        Assert.Equal(moves, world.RunUntil(() => Slot(world).IsPlacedOn(N2), TimeSpan.FromSeconds(10)));
        if (!moves)
            Assert.Contains("drcm resource move ip:web@n1 n2 --accept-loss", Behind(world).Remedy);
    }

    [Theory]
    [InlineData(PushSource.Usable, true)]
    [InlineData(PushSource.Empty, false)]
    [InlineData(PushSource.Unusable, false)]
    public void Push_Fails_PutsTheCopyBehindOnlyIfTheOwnerHasFiles(PushSource source, bool isBehind)
    {
        var state = After(3, "+3000 wait n1 - 1").Truth;
        var failed = new SyncFailed("www", DirectoryCluster.Slot, state.Directories["www"].Token, N1, N2, "")
        {
            Source = source,
        };

        var next = Transition.Apply(state, new(state.Version.Value + 1), new(default, "node:n1", [new(failed, "")]));

        Assert.Equal(isBehind, next.State.Directories["www"].On(N2).IsBehind);
    }

    [Fact]
    public void Failback_HomeHasMissedAList_WaitsForItsScript()
    {
        var world = After(6, "+3000 power-off n1 - 8000\n+6000 wait n1 - 1");

        world.Directory!.Of(N1).RefusesPushes = true;

        Assert.False(world.RunUntil(() => Slot(world).Phase != SlotPhase.Started, TimeSpan.FromSeconds(20)));
        Assert.Equal(NodeStatus.Up, world.Truth.Nodes[N1].Status);
        world.Directory.Of(N1).RefusesPushes = false;
        Assert.True(world.RunUntil(() => Slot(world).IsPlacedOn(N1), TimeSpan.FromSeconds(5)), world.Story);
    }

    [Fact]
    public void Start_LastOwnerReportsItsSlotAfterItsBoot_StillWaitsForIt()
    {
        var world = AfterBothWereOff(lastOwnerMs: 600000);
        var (state, view) = (world.Truth, world.Hosts[N1].Core!.Seen(world.Hosts[N1].Clock));
        var heard = view.Reports.Values.First();
        var report = heard.Report with
        {
            Node = N2,
            Incarnation = new(state.Nodes[N2].Incarnation.Value + 1),
            Applied = state.Version,
            Slots = [new(DirectoryCluster.Slot, state.Directories["www"].Token, RunPhase.Stopping, 0, "")],
        };

        var rules = new OldCopies(
            state,
            view with
            {
                Reports = view.Reports.SetItem(N2, heard with { Report = report }),
            }
        );

        Assert.True(rules.WaitLeft(rules.All[0].Row, state.Directories["www"], N1) > TimeSpan.Zero);
    }

    [Fact]
    public void Failback_EachLastPushFails_IsTriedTwice()
    {
        var world = After(3, "+3000 power-off n1 - 5000\n+4000 wait n1 - 1");
        var tokens = new HashSet<LogIndex>();

        world.RunUntil(
            () =>
            {
                world.Directory!.Of(N1).RefusesPushes = Slot(world).Phase == SlotPhase.Revoked;
                return tokens.Add(Slot(world).Token) && Slot(world).Owner == N1;
            },
            TimeSpan.FromSeconds(40)
        );

        Assert.Equal((N2, 3), (Slot(world).Owner, tokens.Count));
        Assert.EndsWith("drcm resource move ip:web@n1 n1", Finding(world, "handover-fails").Remedy);
    }

    private static SlotState Slot(World world) => world.Truth.Slots[DirectoryCluster.Slot];

    private static Finding Behind(World world) => Finding(world, "copy-behind");

    private static Finding Finding(World world, string code, NodeId? on = null) =>
        Assert.Single(Health.Of(world.Statements!.StatusOf(world.Hosts[on ?? N1])).Findings, f => f.Code == code);

    /// <summary>n2 has served alone, and was shut down for so long. n1 has booted 5 s ago.</summary>
    private static World AfterBothWereOff(int lastOwnerMs, int seed = 3) =>
        After(seed, $"+3000 power-off n1 - 20000\n+10000 shutdown n2 - {lastOwnerMs}\n+15000 wait n1 - 1");

    private static World After(int seed, string steps)
    {
        var story = ClusterStory.Parse($"cluster seed={seed} nodes=3 snapshots=0 directory\n{steps}");
        var run = new ClusterRun(story, WorldRules.WithWords).RunSteps();
        Assert.True(run.Violation.Length == 0, run.World.Story);
        return run.World;
    }
}
