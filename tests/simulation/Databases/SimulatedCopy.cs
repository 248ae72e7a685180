using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases;

namespace Drcm.Simulation.Databases;

/// <summary>A node of a <see cref="DatabaseWorld"/>: its data, its daemon, and how much of the log it has read. Its
/// time passes only while its daemon works.</summary>
internal sealed class SimulatedCopy : SimulatedData
{
    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan LostAfter = TimeSpan.FromSeconds(1);

    private readonly DatabaseWorld _world;

    /// <summary>The WAL of restored or upgraded data, by their name as a copy.</summary>
    private readonly Dictionary<string, string> _restored = new(StringComparer.Ordinal);

    private SimulatedDriver _driver;
    private TimeSpan _now;
    private int _applied;

    /// <summary>The newest promotion under which it has become the primary.</summary>
    private LogIndex _served;

    /// <summary>The name of its upgraded data, until the former version starts again.</summary>
    private string? _upgraded;

    /// <summary>The WAL that it had as a primary when its daemon last looked, in records.</summary>
    private int _known;

    public SimulatedCopy(DatabaseWorld world, int number)
        : base(new NodeId($"n{number + 1}"), world.Random, world.Timelines, world.Rules)
    {
        (_world, _driver) = (world, new SimulatedDriver(this, DatabaseLog.Name));
        base.Start();
    }

    public override TimeSpan Now => _now;

    public string Copy => Memory.Name;

    public ReplicaRole Role => Server.Role;

    public string Wal => Server.Wal;

    public override SimulatedData Of(NodeId node) => _world.Of(node);

    public override ReplicaReport[] Reports() => [.. _world.Copies.Select(copy => copy.Report())];

    public override void Say(string what) => _world.Tell($"{Node}: {what}");

    /// <summary>A daemon that has not read the newest promotion cannot explain a timeline that its server has received.
    /// </summary>
    public override void SetAside()
    {
        if (_driver.Attempted?.History[^1] == _world.Log.Database.Last)
            _world.SetBacks.CheckSetAside(this);
    }

    /// <summary>Restored or upgraded data that the log has chosen take the place of the present ones.</summary>
    public override void Prepare(ReplicaOrder order)
    {
        if (order.History is not [{ Copy: var first }, ..] || !_restored.Remove(first, out var restored))
            return;
        Stop();
        Replace(restored, DataFate.SetAside);
        (Memory, IsDamaged) = (NewCopy() with { Name = first }, false);
        base.Start();
        Stop();
    }

    /// <summary>Without rule 1, a primary that has crashed starts as one again.</summary>
    public override void Start()
    {
        base.Start();
        if (Rules.Entry || _world.Log.At(_applied) is not { AwaitsPrimary: false } known || known.Last.At != _served)
            return;
        Server.StartAsPrimary();
        _world.Show(this, known.Loss?.At ?? LogIndex.None);
    }

    /// <summary>The daemon reads some of the entries that it has not applied yet.</summary>
    public void Apply()
    {
        if (_applied < _world.Log.Newest)
            _applied += 1 + Random.Below(_world.Log.Newest - _applied);
    }

    /// <summary>A new daemon first reads the log (O9).</summary>
    public void RestartDaemon() => (_driver, _applied) = (new(this, DatabaseLog.Name), _world.Log.Newest);

    public void Reboot()
    {
        Stop();
        RestartDaemon();
    }

    /// <summary>Somebody restores an old backup on a replica.</summary>
    public void RestoreByHand()
    {
        if (Role is ReplicaRole.Primary or ReplicaRole.Promoting)
            return;
        StoreWalEnd();
        if (Restore())
            (_served, _world.HasOldBackups) = (LogIndex.None, true);
    }

    /// <summary>The daemon of a primary stores how much WAL it has.</summary>
    public void Look()
    {
        if (Role != ReplicaRole.Primary)
            return;
        _known = Wal.Length;
        if (Rules.Remembers)
            StoreWalEnd();
    }

    /// <summary>A primary crashes, and loses flushed WAL of its own timeline. Its spool stays as it is.</summary>
    public void SetBack()
    {
        var own = Wal.Length - Wal.IndexOf(Wal[^1], StringComparison.Ordinal);
        if (Role != ReplicaRole.Primary || own < 2)
            return;
        Stop();
        Server.CutTo(Wal.Length - 1 - Random.Below(Math.Min(own - 1, 8)));
        _world.SetBacks.Note(this, _served, isRemembered: Wal.Length < _known);
        // No upgrade follows a crash.
        _served = LogIndex.None;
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
        var (backup, name) = (Wal[..(1 + Random.Below(Wal.Length))], NewCopy().Name);
        var wal = _restored[name] = backup + Timelines.BeginRestored(backup, after: highest);
        return new ReplicaReport(DatabaseLog.Name, name, ReplicaRole.Down, new WalEnd(Timelines.Of(wal), wal.Length));
    }

    /// <summary>A primary that has stopped upgrades its data.</summary>
    /// <returns>Null: it is no such primary.</returns>
    public (UpgradedCopy Copy, string Wal)? UpgradeBeside()
    {
        if (IsRunning || _upgraded is not null || Order() is not StayStopped stop || stop.Entry != _served)
            return null;
        _upgraded = NewCopy().Name;
        var wal = _restored[_upgraded] = Wal + Timelines.BeginUpgraded();
        return (new UpgradedCopy(DatabaseLog.Name, _served, Node, _upgraded, new WalEnd(1, wal.Length)), wal);
    }

    /// <summary>One turn of the daemon, towards what the newest applied entry demands.</summary>
    public void Obey()
    {
        _now += Turn;
        if (Order() is not { } order)
            return;
        if (order is not StayStopped && _upgraded is { } undone)
        {
            if (order.History[0].Copy != undone)
                _restored.Remove(undone);
            _upgraded = null;
        }
        _driver.Take(Rules.History ? order : order with { Loss = null });
        _driver.Advance();
    }

    public ReplicaReport Report()
    {
        var report = _driver.Report(LostAfter, LostAfter);
        var reachesPrimary = report.Receipt == StreamState.Streaming && Source?.Server.Role == ReplicaRole.Primary;
        return report with { IsUnable = Server.IsFull, ReachesLostPrimary = _world.HasMishaps && reachesPrimary };
    }

    protected override void BecomePrimary(Promote? order)
    {
        var loss = _world.Log.At((int)order!.Entry.Value)!.Loss;
        _world.Show(this, loss?.At ?? LogIndex.None);
        _world.CheckNextTimeline(Wal);
        Server.BecomePrimary(order.List);
        if (_world.StartsClosed)
            Server.Use(order.List);
        (_known, _served) = (0, order.Entry);
    }

    protected override void Deleted(string wal) => _world.CheckDeletion(this, wal);

    /// <returns>Null: the daemon has read no entry yet.</returns>
    private ReplicaOrder? Order() =>
        _world.Log.At(_applied) is { } database ? ReplicaOrders.Of(database, Node, Report()) : null;
}
