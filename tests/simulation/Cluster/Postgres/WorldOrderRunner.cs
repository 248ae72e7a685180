using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases;

namespace Drcm.Simulation.Cluster.Postgres;

/// <summary>Carries out one order at a time, as <c>OrderRunner</c> of the daemon does. Each step returns why the order
/// is not done; empty: nothing hinders it.</summary>
internal sealed class WorldOrderRunner(World world, WorldDatabase database, WorldData data)
{
    private const string Unreachable = "the primary cannot be reached";
    private const string Held = "PostgreSQL is left as it is until the maintenance ends";

    private static readonly TimeSpan SwitchoverPause = TimeSpan.FromSeconds(1);

    private readonly WorldOrigin _origin = new(world, data, database.Timelines);

    /// <summary>drcmd has stopped the server itself, so it may start it in maintenance.</summary>
    private bool _mayStart;
    private bool _hasEndedReceiver;
    private TimeSpan _pausedUntil;

    /// <summary>Null: the log has ordered nothing yet.</summary>
    public ReplicaOrder? Order { get; private set; }

    public bool IsMaintained { get; set; }

    public bool IsDone { get; private set; }

    /// <summary>The end of the WAL that answers the takeover.</summary>
    public WalEnd? Silent { get; private set; }

    /// <summary>The copy has to be rewound or replaced.</summary>
    public bool IsRejoining { get; private set; }

    /// <summary>A promotion is not cancelled.</summary>
    public bool IsPromoting { get; private set; }

    private bool RefusesStart => IsMaintained && !_mayStart && !data.IsRunning;

    public void Begin(ReplicaOrder order)
    {
        (Order, IsDone, Silent, IsRejoining, _hasEndedReceiver) = (order, false, null, false, false);
        if (order is Follow)
            _pausedUntil = TimeSpan.Zero;
        if (!data.IsRunning)
            _origin.IsComparedWithPrimary = false;
    }

    public string Step() =>
        IsDone
            ? ""
            : Order switch
            {
                Follow order => Follow(order),
                DetachReplica order => DetachReplica(order),
                Promote order => Promote(order),
                Serve order => Serve(order),
                DemoteForSwitchover order => SwitchOver(order),
                StayStopped => KeepStopped(),
                _ => "",
            };

    /// <summary>Is never done, because somebody may start the server. Unlike in the daemon, the replicas may stop
    /// before the primary.</summary>
    private string KeepStopped()
    {
        if (!IsMaintained && data.IsRunning)
            data.Stop();
        return "";
    }

    private string Follow(Follow order)
    {
        var primary = database.Of(order.Primary);
        if (_hasEndedReceiver && data.Server.Role != ReplicaRole.Standby)
            Begin(order);
        if (RefusesStart)
            return Held;
        if (!data.HasSettings && !data.Reaches(primary))
            return Unreachable;
        var step = RejoinRule.Decide(order, ReadFacts(order)).Step;
        if (step == RejoinStep.AskPrimary)
        {
            if (!IsGivenUp(order) && _origin.WhyNotCompared(primary, IsMaintained) is { } why)
                return why;
            if (!IsGivenUp(order))
                _origin.CheckAhead(order);
            step = RejoinRule
                .Decide(order, ReadFacts(order) with { HasAskedPrimary = true, IsComparedWithPrimary = true })
                .Step;
        }
        return step switch
        {
            RejoinStep.Detach => ReachSilence(order),
            RejoinStep.Keep => Stream(order, primary),
            RejoinStep.Rewind => Rewind(order, primary),
            RejoinStep.Replace => Replace(order, primary),
            _ => throw new InvalidOperationException($"the model has no step {step}"),
        };
    }

    /// <summary>The facts of the model, whose rewinds and base backups are never interrupted. Stray data that an
    /// operator has chosen count as ordinary data here, so they may be rewound; the daemon replaces them.</summary>
    private RejoinFacts ReadFacts(Follow order) =>
        new()
        {
            IsForeign = !data.HasSettings,
            IsReplicaOfPrimary = data.WasStandby,
            IsGivenUp = IsGivenUp(order),
            HasRunByHand = data.Memory.HasRunByHand,
            IsStray = data.Memory.IsStray,
            End = _hasEndedReceiver ? data.Server.End : null,
        };

    private string Rewind(Follow order, WorldData primary)
    {
        IsRejoining = true;
        if (IsMaintained)
            return Held;
        if (!data.Reaches(primary))
            return Unreachable;
        if (primary.Server.Role != ReplicaRole.Primary || primary.Server.End.Timeline <= data.Server.End.Timeline)
            return "";
        data.Stop();
        data.Server.Rewind(primary.Server);
        data.Memory = data.Memory with { Known = default };
        world.Say($"{data.Host.Id} its copy is rewound to {data.Server.End}");
        return Stream(order, primary);
    }

    private string Replace(Follow order, WorldData primary)
    {
        IsRejoining = true;
        if (IsMaintained)
            return Held;
        if (!data.Reaches(primary) || primary.Server.Role != ReplicaRole.Primary)
            return Unreachable;
        // A base backup takes longer than the other steps.
        if (!world.Random.Chance(0.1))
            return "";
        data.Stop();
        data.Server.Replace(primary.Server.Wal);
        data.Memory = data.NewCopy();
        world.Say($"{data.Host.Id} its copy is replaced by {data.Memory.Name} at {data.Server.End}");
        return Stream(order, primary);
    }

    private string Stream(Follow order, WorldData primary)
    {
        data.Memory = data.Memory.Following(order.Loss) with { HasRunByHand = false };
        if (!data.IsRunning)
            data.Start();
        data.Connect(primary);
        (_mayStart, IsRejoining, IsDone) = (false, false, true);
        return "";
    }

    private string DetachReplica(DetachReplica order)
    {
        if (RefusesStart)
            return Held;
        if (!data.HasSettings)
            return "the copy is not complete yet; it needs a primary";
        if (world.Now < _pausedUntil)
            return "";
        if (ReachSilence(order) is { Length: > 0 } why)
            return why;
        if (IsGivenUp(order))
            return "this copy counts for nothing; it needs a primary to copy from";
        (Silent, IsDone) = (data.Server.End, true);
        return "";
    }

    /// <summary>A primary stops at once. Then the server runs as a replica that receives nothing.</summary>
    private string ReachSilence(ReplicaOrder order)
    {
        if (data.Server.Role == ReplicaRole.Promoting)
            return "PostgreSQL is being promoted";
        if (_origin.HasRunByHand)
        {
            if (IsMaintained)
                return Held;
            data.Memory = data.Memory with { HasRunByHand = true };
        }
        if (data.Memory.IsPromoting || _origin.LacksStandbySignal || data.Server.Role == ReplicaRole.Primary)
            StopAtOnce();
        if (RefusesStart)
            return Held;
        if (!data.IsRunning)
        {
            _origin.CheckStopped(order);
            data.Start();
        }
        data.Memory = data.Memory with { IsPromoting = false };
        data.Disconnect();
        (_mayStart, _hasEndedReceiver) = (false, true);
        _origin.CheckDetached(order);
        if (data.Server.End < data.Memory.Known && !data.Memory.IsStray)
        {
            data.Memory = data.NewCopy();
            world.Say($"{data.Host.Id} its copy was restored, and is {data.Memory.Name} now");
        }
        return "";
    }

    private string Promote(Promote order)
    {
        if (IsPromoting)
        {
            if (data.Server.Role == ReplicaRole.Promoting)
                return "";
            if (data.Server.Role == ReplicaRole.Primary)
                (data.HasSignal, data.Memory) = (true, data.Memory with { HasRunByHand = false });
            (IsPromoting, IsDone) = (false, true);
            return "";
        }
        if (
            (data.Server.Role != ReplicaRole.Standby || _origin.LacksStandbySignal)
            && ReachSilence(order) is { Length: > 0 } why
        )
            return why;
        if (order.History[^1].Copy != data.Memory.Name)
            return "";
        IsPromoting = true;
        data.Memory = data.Memory.Following(order.Loss) with { Used = order.Entry, IsPromoting = true };
        data.BeginPromotion(order);
        return "";
    }

    private string Serve(Serve order)
    {
        if (_origin.WasPromotedByHand(order) && ReachSilence(order) is { Length: > 0 } why)
            return why;
        if (data.Server.Role != ReplicaRole.Primary)
            return "PostgreSQL is no primary";
        (_pausedUntil, data.HasSignal) = (TimeSpan.Zero, true);
        data.Server.Use(order.List);
        IsDone = data.Server.Enforces(order.List);
        if (IsDone)
            data.Memory = data.Memory with { IsPromoting = false };
        return "";
    }

    private string SwitchOver(DemoteForSwitchover order)
    {
        if (data.Server.Role != ReplicaRole.Primary || data.Server.ConfirmedBy(order.To) < data.Server.Wal.Length)
            return "";
        StopAtOnce();
        (_pausedUntil, IsDone) = (world.Now + SwitchoverPause, true);
        return "";
    }

    private bool IsGivenUp(ReplicaOrder order) =>
        !data.Memory.Follows(order.Loss) && !(data.Memory.IsStray && data.Memory.Name == order.Chosen);

    private void StopAtOnce()
    {
        _mayStart |= data.IsRunning;
        data.Stop();
    }
}
