using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases;

namespace Drcm.Simulation.Databases;

/// <summary>A node's PostgreSQL, with the part of drcmd that drives it as <see cref="ReplicaOrder"/> demands.</summary>
internal sealed class SimulatedCopy(DatabaseWorld world, int number)
{
    /// <summary>The WAL of restored or upgraded data, by their name as a copy.</summary>
    private readonly Dictionary<string, string> _restored = new(StringComparer.Ordinal);

    private int _applied;
    private int _names = 1;
    private LogIndex _used;

    /// <summary>The newest promotion under which it has become the primary.</summary>
    private LogIndex _served;

    /// <summary>The name of its upgraded data, until the former version starts again.</summary>
    private string? _upgraded;

    /// <summary>The accepted loss that the data follow.</summary>
    private LogIndex _loss;

    /// <summary>The WAL that it had as a primary when its daemon last looked, in records.</summary>
    private int _known;

    private SimulatedServer? _formerSource;

    /// <summary>The order that the source of the server was checked for.</summary>
    private LogIndex _connectedFor;

    public SimulatedServer Server { get; } = new(world.Random, world.Timelines);

    public NodeId Node { get; } = new($"n{number + 1}");

    public string Copy { get; private set; } = $"n{number + 1}.1{ReplicaName.WithSlot}";

    public ReplicaRole Role => Server.Role;

    public string Wal => Server.Wal;

    /// <summary>The daemon reads some of the entries that it has not applied yet.</summary>
    public void Apply()
    {
        if (_applied < world.Log.Newest)
            _applied += 1 + world.Random.Below(world.Log.Newest - _applied);
    }

    public void Receive() => Server.Receive(Copy);

    /// <summary>PostgreSQL ends at once. What it has not flushed may be lost.</summary>
    public void Crash()
    {
        if (world.Random.Chance(0.5))
            Server.Flush();
        Stop();
    }

    /// <summary>The host was off, and its daemon first reads the log (O9).</summary>
    public void Reboot()
    {
        Crash();
        _applied = world.Log.Newest;
    }

    /// <summary>Somebody restores an old backup. drcmd notices that WAL is missing, and gives the copy another
    /// name.</summary>
    public void Restore()
    {
        if (Role is ReplicaRole.Primary or ReplicaRole.Promoting)
            return;
        Stop();
        Server.CutTo(1 + world.Random.Below(Wal.Length));
        (_loss, _served) = (LogIndex.None, LogIndex.None);
        Rename(isNew: world.Rules.Copies);
    }

    /// <summary>The daemon of a primary stores how much WAL it has.</summary>
    public void Look()
    {
        if (Role == ReplicaRole.Primary)
            _known = Wal.Length;
    }

    /// <summary>A primary crashes, and loses flushed WAL of its own timeline. Its spool stays as it is.</summary>
    public void SetBack()
    {
        var own = Wal.Length - Wal.IndexOf(Wal[^1], StringComparison.Ordinal);
        if (Role != ReplicaRole.Primary || own < 2)
            return;
        Stop();
        Server.CutTo(Wal.Length - 1 - world.Random.Below(Math.Min(own - 1, 8)));
        world.SetBacks.Note(this, _served, isRemembered: Wal.Length < _known);
        // No upgrade follows a crash.
        _served = LogIndex.None;
        if (Wal.Length >= _known || !world.Rules.Remembers)
            return;
        _loss = LogIndex.None;
        Rename(isNew: true);
    }

    /// <summary>How many replicas have confirmed so many records to this primary.</summary>
    /// <returns>Null: it does not enforce a list of that entry or a later one yet.</returns>
    public int? ConfirmationsSince(int entry, int records) =>
        _applied >= entry && Order() is Serve { List: var list } && Server.Enforces(list)
            ? list.Copies.Count(copy => Server.ConfirmedBy(copy) >= records)
            : null;

    /// <summary>Restores an earlier part of its WAL beside the data, on a timeline above that one.</summary>
    public ReplicaReport RestoreBeside(int highest)
    {
        var backup = Wal[..(1 + world.Random.Below(Wal.Length))];
        var name = $"{Node}.{++_names}{ReplicaName.WithSlot}";
        var wal = _restored[name] = backup + world.Timelines.BeginRestored(backup, after: highest);
        return new ReplicaReport(
            DatabaseLog.Name,
            name,
            ReplicaRole.Down,
            new WalEnd(world.Timelines.Of(wal), wal.Length)
        );
    }

    /// <summary>A primary that has stopped upgrades its data.</summary>
    /// <returns>Null: it is no such primary.</returns>
    public (UpgradedCopy Copy, string Wal)? UpgradeBeside()
    {
        if (Role != ReplicaRole.Down || _upgraded is not null)
            return null;
        if (Order() is not StayStopped stop || stop.Entry != _served)
            return null;
        _upgraded = $"{Node}.{++_names}{ReplicaName.WithSlot}";
        var wal = _restored[_upgraded] = Wal + world.Timelines.BeginUpgraded();
        return (new UpgradedCopy(DatabaseLog.Name, _served, Node, _upgraded, new WalEnd(1, wal.Length)), wal);
    }

    /// <summary>One step towards what the newest applied entry demands.</summary>
    public void Obey()
    {
        if (world.Log.At(_applied)?.Promotions[0].Copy is { } first && _restored.Remove(first, out var restored))
        {
            Stop();
            Server.Replace(restored);
            Rename(isNew: false);
            (Copy, _used) = (first, LogIndex.None);
        }
        if (_upgraded is { } undone && Order() is not StayStopped)
        {
            _restored.Remove(undone);
            _upgraded = null;
        }
        if (Role == ReplicaRole.Down)
        {
            Start();
            return;
        }
        switch (Order())
        {
            case StayStopped:
                Stop();
                break;
            case DetachReplica when Role != ReplicaRole.Standby:
                Stop();
                break;
            case DetachReplica:
                EndReceiver();
                break;
            case Follow when Role != ReplicaRole.Standby:
                Stop();
                break;
            case Follow order:
                Connect(order);
                break;
            case Promote when Server.IsFull:
                break;
            case Promote order:
                EndReceiver();
                Server.BeginPromotion();
                _used = order.Entry;
                break;
            case DemoteForSwitchover order
                when Role == ReplicaRole.Primary && Server.ConfirmedBy(order.To) >= Wal.Length:
                Stop();
                break;
            case DemoteForSwitchover:
                break;
            case Serve order when Role == ReplicaRole.Promoting:
                BecomePrimary(order.List);
                break;
            case Serve order:
                Server.Use(order.List);
                break;
        }
    }

    public ReplicaReport Report()
    {
        var order = Order();
        var report = Identity() with { Entry = order.Entry };
        if (IsGivenUp(order))
            report = report with { End = default };
        return order switch
        {
            _ when IsGivenUp(order) => report,
            DetachReplica => report with { IsSilent = IsSilent },
            Follow follow => report with { Receipt = ReceiptOf(follow), ReachesLostPrimary = Reaches(follow) },
            Serve { List: var list } when Role == ReplicaRole.Primary => report with
            {
                IsInForce = world.Rules.Force ? Server.Enforces(list) : Server.Has(list),
                InForceSince = Server.InForceSince,
                Flushed =
                [
                    .. list.Copies.Where(c => !world.Rules.Flush || Server.ConfirmedBy(c) >= Server.InForceSince),
                ],
            },
            _ => report,
        };
    }

    private bool Reaches(Follow order) =>
        world.HasMishaps
        && Role == ReplicaRole.Standby
        && _connectedFor == order.Entry
        && Server.Source is { Role: ReplicaRole.Primary };

    private bool IsSilent =>
        Role == ReplicaRole.Standby
        && (Server.Source is null || !world.Rules.Ended)
        && (Server.Tail.Length == 0 || !world.Rules.Flushed);

    private WalEnd End
    {
        get
        {
            var wal = world.Rules.Whole || Role != ReplicaRole.Standby ? Wal : Wal[..Server.Replayed];
            if (!world.Rules.Flushed)
                wal += Server.Tail;
            return new WalEnd(world.Timelines.Of(wal), wal.Length);
        }
    }

    private ReplicaReport Identity() =>
        new(DatabaseLog.Name, Copy, Role, End) { Used = _used, IsUnable = Server.IsFull };

    private ReplicaOrder Order() => ReplicaOrders.Of(world.Log.At(_applied), Node, Identity());

    private bool IsGivenUp(ReplicaOrder order) =>
        world.Rules.History && order.Loss is { } loss && loss.Copy != Copy && loss.At != _loss;

    private StreamState ReceiptOf(Follow order)
    {
        if (Role != ReplicaRole.Standby || _connectedFor != order.Entry)
            return StreamState.Lost;
        if (Server.Source is { Role: not ReplicaRole.Down })
            return StreamState.Streaming;
        return world.Random.Chance(0.5) ? StreamState.Waiting : StreamState.Lost;
    }

    private void Stop()
    {
        if (!world.Rules.Slots)
            Server.Source?.KeepConnection(Copy);
        Server.Stop();
    }

    private void Start()
    {
        Server.Start();
        if (!world.Rules.Kept)
            Server.Source ??= _formerSource;
        if (
            world.Rules.Entry
            || _used == LogIndex.None
            || world.Log.At(_applied) is not { AwaitsPrimary: false } known
            || known.Last.At != _used
        )
            return;
        Server.StartAsPrimary();
        Show();
    }

    private void EndReceiver()
    {
        if (!world.Rules.Ended || Server.Source is null)
            return;
        (_formerSource, Server.Source, _connectedFor) = (Server.Source, null, LogIndex.None);
        if (world.Rules.Flushed)
            Server.Flush();
    }

    private void Connect(Follow order)
    {
        var source = world.Of(order.Primary).Server;
        if (!world.Rules.Newer && source.Role != ReplicaRole.Down)
            Server.Rewind(source);
        if (_connectedFor == order.Entry)
            return;
        Server.Flush();
        if (IsGivenUp(order))
        {
            Server.Source = null;
            if (source.Role != ReplicaRole.Primary)
                return;
            Replace(source);
        }
        _loss = order.Loss?.At ?? LogIndex.None;
        if (!Lineage.Contains(order.History, End) && world.Rules.Lineage)
        {
            Server.Source = null;
            if (source.Role == ReplicaRole.Down)
                return;
            var (former, isKept) = (Wal, world.Rules.Late && Lineage.SetBackTo(order.History, End) is not null);
            if (source.Role == ReplicaRole.Primary && (isKept || world.Random.Chance(0.2)))
                Replace(source);
            else if (!isKept && source.End.Timeline > Server.End.Timeline)
                Server.Rewind(source);
            else
                return;
            world.SetBacks.CheckReturn(this, former, isKept);
        }
        (Server.Source, _connectedFor) = (source, order.Entry);
    }

    private void Replace(SimulatedServer source)
    {
        Server.Replace(source.Wal);
        Rename(isNew: true);
    }

    private void Rename(bool isNew)
    {
        if (isNew)
            Copy = $"{Node}.{++_names}{ReplicaName.WithSlot}";
        (Server.Source, _formerSource, _connectedFor) = (null, null, LogIndex.None);
    }

    private void BecomePrimary(SyncList list)
    {
        Show();
        world.CheckNextTimeline(Wal);
        Server.BecomePrimary(list);
        if (world.StartsClosed)
            Server.Use(list);
        _known = Wal.Length;
        _served = _used;
    }

    private void Show() => world.Show(this, world.Log.At(_applied)!.Loss?.At ?? LogIndex.None);
}
