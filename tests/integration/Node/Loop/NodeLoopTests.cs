using Drcm.Consensus;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Leases.Guarding;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;
using Xunit;
using static Drcm.Integration.Tests.Node.Loop.VirtualCluster;

namespace Drcm.Integration.Tests.Node.Loop;

/// <summary>The real loop in virtual time: whatever keeps it busy, a healthy node keeps its lease, and a node without
/// one releases in time.</summary>
public sealed class NodeLoopTests : IAsyncLifetime
{
    /// <summary>A wait is rounded up to a millisecond, and reads cost time.</summary>
    private static readonly TimeSpan Slack = TimeSpan.FromMilliseconds(2);

    private readonly VirtualCluster _cluster = new();

    private VirtualTime Time => _cluster.Time;

    private LoopHost Host => _cluster.Host;

    public ValueTask InitializeAsync()
    {
        _cluster.Start();
        return ValueTask.CompletedTask;
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task CatchUpAsync_BarrierIsPassedBeforeTheEntryIsApplied_WaitsForTheEntry()
    {
        await using var log = new RefusingLog { NewestIndex = _cluster.State.Version.Value + 1 };

        var caughtUp = _cluster.Loop.CatchUpAsync(log, TestContext.Current.CancellationToken);

        Assert.False(caughtUp.IsCompleted);
        _cluster.Append(new EventBatch(Time.Wall, "user:test", [new(new MaintenanceEntered(), "asked")]));
        _cluster.RunUntil(() => _cluster.Loop.State.InMaintenance);
        await caughtUp;
    }

    [Fact]
    public void StepOnce_PollOfADatabaseDoesNotEnd_KeepAlivesSayThatItHangs()
    {
        var row = new PostgresDefinition { Id = new ResourceId(ResourceKind.Postgres, "shop"), Cluster = "17/main" };
        var healthy = new ReplicaReport("shop", "n1.1", ReplicaRole.Primary, default);
        var began = Time.Now;
        _cluster.Loop.Notice(
            (host, now) =>
            {
                host.DatabasesSeen([healthy], []);
                host.DatabasePolled(now, row.Id);
            }
        );

        _cluster.RunUntil(() => _cluster.Sent.Exists(s => s.Message.Report.Databases is [{ IsHung: true }]));

        Assert.InRange(Time.Now - began - row.HangTimeout, TimeSpan.Zero, Timing.DeadAfter);
    }

    [Fact]
    public void StepOnce_NothingArrives_SendsAKeepAliveInEveryInterval()
    {
        const int intervals = 20;
        CutOff();
        // The lease ends, which is news. After that, only the loop's own timer wakes it.
        _cluster.Run(Timing.DeadAfter * 2);
        _cluster.Sent.Clear();
        _cluster.Run(Timing.KeepAliveInterval * intervals);

        var times = _cluster.Sent.Where(s => s.Message.To == Leader).Select(s => s.At).ToArray();
        Assert.InRange(times.Length, intervals - 1, intervals);
        Assert.All(times.Zip(times.Skip(1)), pair =>
            Assert.InRange(pair.Second - pair.First, Timing.KeepAliveInterval, Timing.KeepAliveInterval + Slack)
        );
    }

    [Theory]
    [InlineData(-1, false)]
    [InlineData(1, true)]
    public void HearRemoval_FromAnotherNode_ReleasesOnlyIfThatHasReadFurther(int ahead, bool isBelieved)
    {
        _cluster.IsLogCut = true;

        _cluster.Loop.HearRemoval(0, new LogIndex(_cluster.Loop.State.Version.Value + ahead));
        _cluster.Run(Timing.KeepAliveInterval);

        Assert.Equal((isBelieved, !isBelieved), (_cluster.Loop.IsRemoved, Host.IsRunning));
    }

    [Fact]
    public void StepOnce_NothingToDo_KeepsTheLeaseWithFewTurns()
    {
        const int intervals = 100;
        _cluster.Run(Timing.KeepAliveInterval * intervals);

        AssertUndisturbed();
        // The node's own round, and the keep-alives and answers of two others.
        Assert.InRange(_cluster.Turns, 1, intervals * 5);
    }

    [Fact]
    public void Act_WorkThrows_EndsTheLoopInsteadOfWaitingForEver()
    {
        Host.Fault = new InvalidOperationException("a bug");
        CutOff();

        _cluster.RunUntil(() => _cluster.Loop.Ended.IsCompleted);

        Assert.Same(Host.Fault, _cluster.Loop.Ended.Exception!.InnerException);
    }

    [Fact]
    public void Act_DiskRefusesTheStop_IsAFailedStop()
    {
        Host.Fault = new IOException("Input/output error");
        var slot = _cluster.State.Slots.Values.Single();
        _cluster.Append(
            new EventBatch(
                Time.Wall,
                "user:test",
                [new ReasonedEvent(new SlotRevoked(slot.Id, slot.Token), "the test wants it")]
            )
        );

        _cluster.RunUntil(() => _cluster.State.Slots[slot.Id].Phase == SlotPhase.Unknown);

        Assert.Contains(Host.Fault.Message, _cluster.State.Slots[slot.Id].LastFailure, StringComparison.Ordinal);
        Assert.False(_cluster.Loop.Ended.IsCompleted);
    }

    [Fact]
    public void StepOnce_Ticks_ReportsTheWallClock()
    {
        _cluster.RunUntil(() => _cluster.Sent.Count > 0);

        var (at, sent) = _cluster.Sent[0];
        Assert.InRange(sent.Report.Clock!.Value - (Time.Wall - (Time.Now - at)), -Slack, Slack);
    }

    [Fact]
    public void StepOnce_InputComesWhileItWaits_TakesItAtOnce()
    {
        CutOff();
        _cluster.Run(Timing.DeadAfter * 2);
        _cluster.Sent.Clear();
        _cluster.RunUntil(() => _cluster.Sent.Count > 0);
        var delay = Timing.KeepAliveInterval / 4;
        var givenAt = Time.Now + delay;
        TimeSpan? takenAt = null;
        Time.After(delay, () => _cluster.Loop.Notice((_, now) => takenAt = now));

        _cluster.RunUntil(() => takenAt is not null);

        Assert.InRange(takenAt!.Value, givenAt, givenAt + Slack);
    }

    [Theory]
    [InlineData(300, 10)]
    [InlineData(3000, 1)]
    [InlineData(30, 100)]
    public void StepOnce_BurstLongerThanTheLease_RenewsItBetweenTheInputs(int inputs, int millisecondsEach)
    {
        _cluster.RunUntil(_cluster.Burst(inputs, TimeSpan.FromMilliseconds(millisecondsEach)));

        AssertUndisturbed();
    }

    [Fact]
    public void StepOnce_BurstWhileOnlyTheSecondPathWorks_TakesItsMessagesFirst()
    {
        _cluster.AreDatagramsLost = true;

        _cluster.RunUntil(_cluster.Burst(300, TimeSpan.FromMilliseconds(10)));

        AssertUndisturbed();
    }

    [Fact]
    public void StepOnce_Burst_ShowsTheGuardThatItRuns()
    {
        var each = TimeSpan.FromMilliseconds(10);

        _cluster.RunUntil(_cluster.Burst(2, each));

        Assert.InRange(Host.Beat, Time.Now - each, Time.Now);
    }

    [Fact]
    public void StepOnce_FloodOfDatagrams_StillTicksAndTakesInputs()
    {
        var floodEnd = _cluster.Link.FloodUntil = Time.Now + (Timing.DeadAfter * 2);

        _cluster.RunUntil(_cluster.Burst(1, TimeSpan.Zero));
        Assert.True(Time.Now < floodEnd, "the input has waited for the end of the flood");
        _cluster.Run(floodEnd - Time.Now);

        AssertUndisturbed();
        Assert.NotEqual(0, _cluster.Loop.Counts.Rejected().Sum(r => r.Count));
    }

    [Fact]
    public void StorePromises_NodeDiesWhileTheDiskHangs_KeepsTheLeaseAndReportsOnlyWhatIsStored()
    {
        Time.StallWork();
        _cluster.IsLost = message => message.From == Third;

        _cluster.Run(Timing.DeadAfter * 3);

        Assert.Equal(1, _cluster.Counters().Expired);
        Assert.Null(StoredExpiryOfThird());
        Assert.All(_cluster.Sent, s => Assert.Empty(s.Message.Report.Expiries));
        Time.ResumeWork();
        _cluster.RunUntil(() => _cluster.State.Nodes[Third].Status != NodeStatus.Up);
        Assert.NotNull(StoredExpiryOfThird());
        AssertUndisturbed();
    }

    [Fact]
    public void Commit_ConfigurationsWhileTheDiskHangs_KeepsTheLeaseAndWritesThemLater()
    {
        Time.StallWork();
        var newest = $"{Text}# second\n";
        foreach (var file in new[] { $"{Text}keep_services = 1\n", newest })
        {
            _cluster.Append(_cluster.Applying(file));
            _cluster.Run(Timing.DeadAfter);
        }

        Assert.Equal(_cluster.State.Version, _cluster.Loop.State.Version);
        Assert.Equal(Text, File.ReadAllText(Host.ConfigFile));
        Time.ResumeWork();
        _cluster.Run(Timing.DeadAfter);
        Assert.Equal(newest, File.ReadAllText(Host.ConfigFile));
        AssertUndisturbed();
    }

    /// <summary>Computing costs no virtual time, so allocated bytes show which thread does the work. Each text is new,
    /// because decoded ones are cached.</summary>
    [Fact]
    public void Commit_LargeConfiguration_PreparesItBeforeTheLoopGetsIt()
    {
        var definition = CmConfigReader.Read(Large("a")).Definition! with { };
        var (decoded, committed) = (
            EventCodec.Encode(_cluster.Applying(Large("b"))),
            EventCodec.Encode(_cluster.Applying(Large("c")))
        );
        var preparing = AllocatedBy(() => Topology.Of(definition));
        var decoding = AllocatedBy(() => EventCodec.Decode(decoded));

        var committing = AllocatedBy(() =>
            _cluster.Loop.Commit(new CommittedEntry(_cluster.State.Version.Value + 1, 1, committed))
        );

        Assert.InRange(committing - decoding, preparing / 2, long.MaxValue);
    }

    [Fact]
    public void StepOnce_NoAcknowledgements_ReleasesAtTheEndOfTheLeaseAndTellsTheGuard()
    {
        CutOff();
        _cluster.Run(Timing.KeepAliveInterval);
        var end = Host.LeaseEnd!.Value;
        var deadline = ReleaseSchedule.Deadline(end, Timing.StopBudget);
        Assert.Equal(new GuardOrder(deadline, IsAcknowledged: false), Host.Parts.Guard.Memory.Order);

        _cluster.RunUntil(() => !Host.IsRunning);

        Assert.InRange(Time.Now, end, end + Slack);
        Assert.Equal(new GuardOrder(deadline, IsAcknowledged: true), Host.Parts.Guard.Memory.Order);
    }

    [Fact]
    public void StepOnce_PauseLongerThanTheLease_ReleasesAndBlamesNoOtherNode()
    {
        // Nothing waits in the socket afterwards, as on a virtual machine that was suspended.
        CutOff();

        _cluster.RunUntil(_cluster.Burst(1, Timing.DeadAfter * 2));
        _cluster.Run(Slack);

        Assert.False(Host.IsRunning);
        Assert.Contains(Host.Said.Lines, line => line.Contains("longer than the lease", StringComparison.Ordinal));
        var counters = _cluster.Counters();
        Assert.Equal((1, 0), (counters.OwnPauses, counters.Expired));
    }

    [Fact]
    public void StepOnce_WakesLateWhileAKeepAliveWaits_ReadsItBeforeItCountsSilence()
    {
        List<Message> delayed = [];
        var heardAt = TimeSpan.Zero;
        _cluster.IsLost = message =>
        {
            if (message.From != Third || message.To != Self)
                return false;
            if (heardAt == TimeSpan.Zero)
            {
                if (message is KeepAliveMessage)
                    heardAt = Time.Now;
                return false;
            }
            delayed.Add(message);
            return true;
        };
        _cluster.RunUntil(() => heardAt != TimeSpan.Zero);
        // Too short to count as a pause of this node.
        var late = Timing.KeepAliveInterval / 2;
        Time.After(heardAt + Timing.DeadAfter - (late / 2) - Time.Now, () =>
        {
            _cluster.IsLost = _ => false;
            delayed.ForEach(_cluster.Arrive);
            Time.Spend(late);
        });

        _cluster.Run(Timing.DeadAfter * 2);

        var counters = _cluster.Counters();
        Assert.Equal((0, 0), (counters.OwnPauses, counters.Expired));
    }

    [Fact]
    public void Shutdown_BackupNodeIsThere_LeavesAfterTheHandover()
    {
        var began = Time.Now;

        _cluster.Loop.Shutdown(isOfHost: false);
        _cluster.RunUntil(() => _cluster.Loop.Left.IsCompleted);

        Assert.False(Host.IsRunning);
        Assert.Equal(Leader, Assert.Single(_cluster.State.Slots.Values).Owner);
        Assert.InRange(Time.Now - began, TimeSpan.Zero, Timing.Lease);
    }

    [Fact]
    public void Shutdown_CutOff_ReleasesAndLeavesWithoutAHandover()
    {
        CutOff();
        var began = Time.Now;

        _cluster.Loop.Shutdown(isOfHost: false);
        _cluster.RunUntil(() => _cluster.Loop.Left.IsCompleted);

        Assert.False(Host.IsRunning);
        Assert.InRange(Time.Now - began, Timing.DeadAfter, Timing.DeadAfter + Timing.KeepAliveInterval + Slack);
    }

    private static string Large(string name)
    {
        var services = Enumerable.Range(0, 300).Select(n => $"{name}{n}").ToArray();
        var rows = string.Concat(services.Select(s => $"{s}, {s}, /nowhere/service.sh\n"));
        return $"{Text.Replace("[CM_CRONTABS]", $"[CM_SERVICES]\n{rows}[CM_CRONTABS]", StringComparison.Ordinal)}"
            + $"node_services = {string.Join(", ", services)}\n";
    }

    private static long AllocatedBy(Action work)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        work();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private void CutOff()
    {
        _cluster.IsLost = message => message.From == Self || message.To == Self;
        _cluster.IsLogCut = true;
    }

    private LogIndex? StoredExpiryOfThird() =>
        Host.Parts.Promises.Read().Promises.GetValueOrDefault(Third).ExpiredInRound;

    /// <summary>The lease never came close to its end, and the resource was never stopped.</summary>
    private void AssertUndisturbed()
    {
        Assert.InRange(_cluster.LeastLease, Timing.Lease / 4, Timing.Lease);
        Assert.Equal((true, 0), (Host.IsRunning, Host.Stops));
    }
}
