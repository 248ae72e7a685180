using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Simulation.Databases;

/// <summary>Does the steps of the <see cref="ReplicaAgent"/> on simulated data, as <c>PostgresEngine</c> does on real
/// ones. <c>EngineContractTests</c> compares the two. A step may need several turns, and the daemon or its host may end
/// between them.</summary>
internal sealed class SimulatedEngine(SimulatedData data, WorkState work)
{
    private const string Unreachable = "the primary cannot be reached";
    private const string NotRunning = "PostgreSQL does not run";

    /// <summary>After this time without a stream, the replica says why.</summary>
    private static readonly TimeSpan AskInterval = TimeSpan.FromSeconds(3);

    private Step? _step;
    private TimeSpan _beganAt;
    private bool _isInMiddle;
    private string _backup = "";

    private SimulatedServer Server => data.Server;

    private DatabaseRules Rules => data.Rules;

    private bool IsFlaky => data.Now < data.FlakyUntil;

    /// <summary>Whether the daemon gives the step up for a new order. The others are short, or cannot be stopped.
    /// </summary>
    public static bool IsCancellable(Step step) =>
        step is not (Step.Remember or Step.Tell or Step.StopAtOnce or Step.MarkRewound or Step.Exchange);

    public ReplicaFacts Observe() =>
        new(data.Now, data.Memory, RunningServer())
        {
            IsForeign = !data.HasSettings,
            HasStandbySignal = data.HasSignal || !Rules.Origin,
            HasBackupLabel = data.HasBackupLabel,
            IsDamaged = data.IsDamaged,
            RewoundFor = data.RewoundFor,
        };

    public RunningServer? RunningServer() =>
        data.IsDying ? new RunningServer(data.Ends - 1, IsPrimary: true)
        : data.IsRunning ? new RunningServer(data.Ends, Server.Role == ReplicaRole.Primary) { IsReady = data.IsReady }
        : null;

    /// <summary>Gives the step one turn.</summary>
    /// <returns>True: it has ended, with its answer or its failure.</returns>
    public bool Advance(Step step)
    {
        if (!ReferenceEquals(step, _step))
            (_step, _beganAt, _isInMiddle) = (step, data.Now, false);
        if (step is Step.Tell tell)
            return Tell(tell);
        if (step is Step.Wait wait)
            return data.Now - _beganAt >= wait.Time;
        if (data.IsHung)
            return false;
        if (!IsFlaky || !data.Random.Chance(0.1))
            return Do(step);
        step.Failure = new IOException("the disk gives an error");
        return true;
    }

    private bool Do(Step step) =>
        step switch
        {
            Step.Remember s => Remember(s),
            Step.AskNodes s => Answer(s, data.Reports()),
            Step.Prepare s => Prepare(s.Order),
            Step.CheckDisks or Step.Checkpoint or Step.RemoveFormerData => true,
            Step.Stop or Step.StopAtOnce or Step.Release => Stop(step),

            Step.Inspect s => Answer(s, data.IsRunning && !data.IsReady),
            Step.ReadLastRun s => Answer(s, new LastRun(data.WasStandby)),
            Step.ReadHistory s => Answer(s, new TimelineHistory(s.Timeline ?? Server.End.Timeline, ForksOf(data))),
            Step.FindLastRecord s => Answer(s, s.End),
            Step.StartDetached => Start(primary: null),
            Step.Detach s => Detach(s),

            Step.Identify s => FailsToReach(s.Primary) || Answer(s, data.WasStandby),
            Step.Reach s => FailsToReach(s.Primary) || true,
            Step.Compare s => FailsToReach(s.Primary) || Answer(s, Compare(s, data.Of(s.Primary))),
            Step.PrepareRewind s => FailsToReach(s.Primary) || PrepareRewind(s, data.Of(s.Primary).Server),
            Step.Rewind s => Rewind(s),
            Step.MarkRewound s => MarkRewound(s),
            Step.FindOtherDatabase s => FailsToReach(s.Order.Primary) || Answer(s, null),
            Step.Copy s => FailsToReach(s.Primary) || Copy(data.Of(s.Primary).Server),
            Step.Exchange s => Exchange(s.Former.Fate),
            Step.StartFollowing s => Start(data.Of(s.Primary)),
            Step.Receive s => Receive(s, data.Of(s.Primary)),

            Step.BecomePrimary s => BecomePrimary(s.Order),
            Step.Enforce s => Enforce(s, s.Order.List),
            Step.Drain s => Drain(s.Target),
            _ => throw new ArgumentOutOfRangeException(nameof(step), step, null),
        };

    private static bool Answer<T>(Step<T> step, T answer)
    {
        step.Answer = answer;
        return true;
    }

    private bool Fail(string why)
    {
        _step!.Failure = new ReplicaException(why);
        return true;
    }

    private bool FailsToReach(NodeId primary) => !data.Reaches(data.Of(primary)) && Fail(Unreachable);

    private ImmutableArray<WalEnd> ForksOf(SimulatedData other) => [.. data.Timelines.ForksOf(other.Server.Wal)];

    private bool Tell(Step.Tell step)
    {
        data.Say(step.Text);
        if (step.SetAsideBecause is not null)
            data.SetAside();
        return true;
    }

    private bool Remember(Step.Remember step)
    {
        var changed = step.Change(data.Memory);
        if (changed.IsStray && !(Rules.Origin && Rules.Late && Rules.History))
            return true;
        data.Memory = !step.IsNewCopy
            ? changed
            : changed with
            {
                Name = Rules.Copies ? data.NewCopy().Name : data.Memory.Name,
            };
        return true;
    }

    private bool Prepare(ReplicaOrder order)
    {
        Server.IsHalted = false;
        data.Prepare(order);
        return true;
    }

    private bool Stop(Step step)
    {
        if (data.IsDying)
            return false;
        if (step is Step.Stop && Server.Role == ReplicaRole.Primary && Rules.Remembers)
            data.StoreWalEnd();
        if (step is not Step.StopAtOnce)
            Server.Flush();
        data.Stop();
        if (step is Step.Release)
            (data.HasSettings, data.RewoundFor, data.Memory) = (false, null, data.NewCopy());
        return true;
    }

    private bool Start(SimulatedData? primary)
    {
        if (data.IsDamaged || data.IsRunning || data.IsDying)
            return Fail("PostgreSQL does not start");
        if (primary is not null)
            data.Connect(primary);
        else if (Rules.Kept)
            data.Disconnect();
        else
            data.Reconnect();
        data.Start();
        return true;
    }

    private bool Detach(Step.Detach step)
    {
        if (Server.Role != ReplicaRole.Standby)
            return Fail("PostgreSQL is no replica");
        if (step.Started is null && (Rules.Ended || step.Order is Follow))
            data.Disconnect();
        data.RewoundFor = null;
        var wal = Rules.Whole || step.Order is Follow ? Server.Wal : Server.Wal[..Server.Replayed];
        if (!Rules.Flushed)
            wal += Server.Tail;
        if (!Rules.Whole || !Rules.Flushed)
            data.Memory = data.Memory with { DurableWalEnd = default };
        return Answer(step, new WalEnd(data.Timelines.Of(wal), wal.Length));
    }

    private PrimaryHistory Compare(Step.Compare step, SimulatedData primary)
    {
        var wal = primary.Server.Wal;
        long? end = primary.Server.Role == ReplicaRole.Primary ? wal.Length : null;
        var history = new PrimaryHistory(primary.Node.Value, IsSameSystem: true, ForksOf(primary), end);
        return step.SharedEnd(history) is { } shared
            ? history with
            {
                HasSameWal = Server.Wal.AsSpan().CommonPrefixLength(wal) >= shared.Position,
            }
            : history;
    }

    /// <summary>Waits for the primary's new timeline. Now and then, the primary lacks the WAL since the fork.</summary>
    private bool PrepareRewind(Step.PrepareRewind step, SimulatedServer primary) =>
        !Rules.Lineage
            ? Answer(step, true)
            : primary.Role == ReplicaRole.Primary
                && primary.End.Timeline > Server.End.Timeline
                && Answer(step, !IsFlaky || data.Random.Chance(0.7));

    private bool Rewind(Step.Rewind step)
    {
        if (!Rules.Lineage)
            return Answer(step, true);
        if (_isInMiddle)
        {
            data.IsDamaged = false;
            return Answer(step, true);
        }
        data.Stop();
        var primary = data.Of(step.Primary);
        if (!data.Reaches(primary))
            return Answer(step, false);
        var shared = Server.Wal.AsSpan().CommonPrefixLength(primary.Server.Wal);
        data.Replace(Server.Wal[..shared], DataFate.Retired);
        (data.IsDamaged, data.ConsistentAt, _isInMiddle) = (true, shared + 1, true);
        data.Say($"its copy is rewound to {Server.End}");
        return false;
    }

    private bool MarkRewound(Step.MarkRewound step)
    {
        if (Rules.Lineage)
            data.RewoundFor = step.Promotion;
        return true;
    }

    /// <summary>A base backup takes longer than the other steps.</summary>
    private bool Copy(SimulatedServer primary)
    {
        if (primary.Role != ReplicaRole.Primary)
            return Fail("it is not promoted yet");
        _backup = primary.Wal;
        return data.Random.Chance(0.2);
    }

    private bool Exchange(DataFate fate)
    {
        if (!_isInMiddle)
        {
            (data.IsDamaged, _isInMiddle) = (true, true);
            return false;
        }
        data.Replace(_backup, fate);
        data.IsDamaged = false;
        data.Say($"its copy is replaced by {data.Memory.Name} at {Server.End}; the former one is {fate}");
        return true;
    }

    private bool Receive(Step.Receive step, SimulatedData primary)
    {
        if (Server.Role != ReplicaRole.Standby)
            return Fail(NotRunning);
        if (!Rules.Newer && primary.IsRunning)
        {
            Server.Rewind(primary.Server);
            data.Memory = data.Memory with { DurableWalEnd = default };
        }
        if (work.Progress.FollowedPrimary is null)
            data.Connect(primary);
        if (data.IsReady && work.Progress.FollowedPrimary is null)
            (data.RewoundFor, work.Progress) = (null, work.Progress.Following(new Address(primary.Node)));
        if (data.IsReady && data.IsStreaming)
            return Answer(step, null);
        if (IsFlaky && primary.Server.Role == ReplicaRole.Primary && data.Reaches(primary) && data.Random.Chance(0.1))
            return Answer(step, StreamObstacle.WalRemoved);
        if (data.Now - _beganAt >= AskInterval)
        {
            work.SetWaitReason(Unreachable);
            work.IsFirstConnection &= data.Reaches(primary);
        }
        return false;
    }

    private bool BecomePrimary(Promote order)
    {
        if (_isInMiddle)
        {
            data.HasSignal |= Server.Role == ReplicaRole.Primary;
            return Server.Role == ReplicaRole.Primary || (Server.Role != ReplicaRole.Promoting && Fail(NotRunning));
        }
        if (Server.Role != ReplicaRole.Standby || Server.IsFull)
            return Fail("PostgreSQL cannot be promoted");
        data.BeginPromotion(order);
        _isInMiddle = true;
        return false;
    }

    private bool Enforce(Step.Enforce step, SyncList list)
    {
        if (Server.Role != ReplicaRole.Primary)
            return Fail(NotRunning);
        data.HasSignal = true;
        Server.Use(list);
        return (Rules.Force ? Server.Enforces(list) : Server.Has(list)) && Answer(step, Server.InForceSince);
    }

    private bool Drain(string target) =>
        Server.Role != ReplicaRole.Primary
            ? Fail(NotRunning)
            : Server.IsHalted = Server.ConfirmedBy(target) >= Server.Wal.Length;

    private sealed record Address(NodeId Node) : ServerAddress(Node.Value, 0);
}
