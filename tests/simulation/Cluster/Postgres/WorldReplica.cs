using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Leases.Guarding;
using Drcm.StateMachine.Replicas.Databases;

namespace Drcm.Simulation.Cluster.Postgres;

/// <summary>The copy of a node during one run of its daemon: takes the newest order and reports, as <c>LocalReplica</c>
/// and <c>PostgresDriver</c> do.</summary>
internal sealed class WorldReplica(World world, WorldDatabase database, WorldData data)
{
    /// <summary>Only a problem that lasts this long is reported.</summary>
    private static readonly TimeSpan ProblemTimeout = TimeSpan.FromSeconds(5);

    private readonly WorldOrderRunner _work = new(world, database, data);
    private readonly Handover _handover = new();
    private TimeSpan _streamedAt = world.Now;
    private TimeSpan _fineAt = world.Now;
    private DatabaseState? _record;

    /// <summary>Null: nobody has looked yet.</summary>
    public ReplicaReport? Report { get; private set; }

    /// <summary>Why the copy does not do what the log orders; empty: no problem has lasted.</summary>
    public string Problem { get; private set; } = "";

    /// <summary>The log has another history, so the next order is carried out even if it looks like the last
    /// one.</summary>
    public bool IsAnotherHistory { get; set; }

    /// <summary>The node has started the role of the primary as a resource, and has not stopped it.</summary>
    public bool HasRole { get; set; } = true;

    public bool IsPrimary =>
        _record is { AwaitsPrimary: false } record
        && Report is { Role: ReplicaRole.Primary } report
        && record.Last.Node == data.Host.Id
        && report.Used == record.Last.At;

    public bool IsPassedOver => _record is { } record && record.PrimaryNode != data.Host.Id;

    public bool HasJustHandedOver => _handover.IsRecent;

    public bool IsSwitchingOver =>
        _record is { Move: { } move } record && record.Last.Node == data.Host.Id && move.Node != data.Host.Id;

    public void Follow(DatabaseState? record, bool isMaintained) =>
        (_record, _work.IsMaintained) = (record, isMaintained);

    /// <summary>cm.cfg no longer lists the node. Its data count as those of others from now on.</summary>
    public void Leave()
    {
        if (_record is null)
            return;
        data.Stop();
        (data.HasSettings, data.Memory) = (false, data.NewCopy());
    }

    /// <returns>True: the report or the problem has changed.</returns>
    public bool Advance()
    {
        if (!world.Random.Chance(data.IsSlow ? 0.01 : 0.3))
            return false;
        if (_record is not null && !_work.IsPromoting && Look() is { IsHandingOver: false } seen)
            Take(ReplicaOrders.Of(_record, data.Host.Id, seen));
        var problem = _work.Step();
        if (problem.Length == 0)
            _fineAt = world.Now;
        var before = (Report, Problem);
        (Report, Problem) = (Look(), world.Now - _fineAt < ProblemTimeout ? "" : problem);
        data.Watch.See(PrimaryDeadline.Applies(_record, Report, _work.IsMaintained));
        database.Ends.Look(data.Host.Id, isExempt: _work.IsMaintained || _record is not { List.IsNobody: false });
        return (Report, Problem) != before;
    }

    private void Take(ReplicaOrder order)
    {
        var isSame = !IsAnotherHistory && _work.Order?.Entry == order.Entry && _work.Order.GetType() == order.GetType();
        var isUndone =
            _work.IsDone
            && order is StateMachine.Events.Databases.Follow or DetachReplica
            && data.Server.Role != ReplicaRole.Standby;
        IsAnotherHistory = false;
        if (!isSame || isUndone)
            _work.Begin(order);
    }

    private ReplicaReport Look()
    {
        var report = LookAtServer();
        if (world.Rules.MovesAddressLast)
            _handover.See(_record, report, HasRole, world.Now);
        return report with { IsHandingOver = _handover.IsWaiting };
    }

    private ReplicaReport LookAtServer()
    {
        var server = data.Server;
        if (data.IsRunning && server.End > data.Memory.Known)
            data.Memory = data.Memory with { Known = server.End };
        if (data.IsStreaming)
            _streamedAt = world.Now;
        var memory = data.Memory;
        var end = _work.Silent ?? (data.IsRunning ? server.End : memory.Known);
        var list =
            server.Role == ReplicaRole.Primary && _work is { IsDone: true, Order: Serve serve } ? serve.List : null;
        return new ReplicaReport(
            DatabaseCluster.Id.Nickname,
            memory.Name,
            _work.IsPromoting ? ReplicaRole.Promoting : server.Role,
            memory.Follows(_work.Order?.Loss) || memory.IsStray ? end : default
        )
        {
            Entry = _work.Order?.Entry ?? LogIndex.None,
            Used = memory.Used,
            IsSilent = _work.Silent is not null && server.Role != ReplicaRole.Primary,
            IsStray = memory.IsStray,
            Receipt =
                data.IsStreaming ? StreamState.Streaming
                : _work.IsRejoining || world.Now - _streamedAt >= world.InForce.Timing.DeadAfter ? StreamState.Lost
                : StreamState.Waiting,
            IsInForce = list is not null,
            InForceSince = list is null ? 0 : server.InForceSince,
            Flushed = list is null ? [] : [.. list.Copies.Where(c => server.ConfirmedBy(c) >= server.InForceSince)],
            Copied = _work.IsRejoining ? 0 : null,
        };
    }
}
