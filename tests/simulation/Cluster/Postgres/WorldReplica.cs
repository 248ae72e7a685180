using Drcm.Simulation.Databases;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Leases.Guarding;
using Drcm.StateMachine.Replicas.Databases;

namespace Drcm.Simulation.Cluster.Postgres;

/// <summary>The copy of a node during one run of its daemon: takes the newest order and reports, as <c>LocalReplica</c>
/// does.</summary>
internal sealed class WorldReplica(World world, WorldDatabase database, WorldData data)
{
    /// <summary>Only a problem that lasts this long is reported.</summary>
    private static readonly TimeSpan ProblemTimeout = TimeSpan.FromSeconds(5);

    private readonly SimulatedDriver _driver = new(data, DatabaseCluster.Id.Nickname);
    private readonly Handover _handover = new();
    private TimeSpan _fineAt = world.Now;
    private DatabaseState? _record;

    /// <summary>Null: nobody has looked yet.</summary>
    public ReplicaReport? Report { get; private set; }

    /// <summary>Why the copy does not do what the log orders; empty: no problem has lasted.</summary>
    public string Problem { get; private set; } = "";

    /// <inheritdoc cref="SimulatedDriver.PolledAt"/>
    public TimeSpan PolledAt => _driver.PolledAt;

    /// <summary>The node has started the role of the primary as a resource, and has not stopped it.</summary>
    public bool HasRole { get; set; } = true;

    public bool IsPrimary =>
        _record is { AwaitsPrimary: false } record
        && Report is { Role: ReplicaRole.Primary } report
        && record.Last.Node == data.Host.Id
        && report.Used == record.Last.At;

    public bool IsPassedOver => _record is { } record && record.PrimaryNode != data.Host.Id;

    public bool HasJustHandedOver => _handover.IsRecent;

    public bool IsSwitchingOver => Handover.IsOrdered(_record, data.Host.Id, Report);

    public void Follow(DatabaseState? record, bool isMaintained) =>
        (_record, _driver.Maintenance.IsOn) = (record, isMaintained);

    /// <summary>The log has another history, so the next order is carried out even if it looks like the last
    /// one.</summary>
    public void ForgetOrder() => _driver.Order = null;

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
        if (_record is not null && Look() is { IsHandingOver: false } seen)
            _driver.Take(ReplicaOrders.Of(_record, data.Node, seen));
        _driver.Advance();
        var problem = _driver.Problem ?? "";
        if (problem.Length == 0)
            _fineAt = world.Now;
        var before = (Report, Problem);
        (Report, Problem) = (Look(), world.Now - _fineAt < ProblemTimeout ? "" : problem);
        data.Watch.See(PrimaryDeadline.Applies(_record, Report, _driver.Maintenance.IsOn));
        database.Ends.Look(data.Host.Id, isExempt: _driver.Maintenance.IsOn || _record is not { List.IsNobody: false });
        return (Report, Problem) != before;
    }

    private ReplicaReport Look()
    {
        data.StoreWalEnd();
        var report = _driver.Report(world.InForce.Timing.DeadAfter, DatabaseDefinition.HangDefault);
        if (world.Rules.MovesAddressLast)
            _handover.See(_record, report, HasRole, _driver.Maintenance.IsOn, world.Now);
        return report with { IsHandingOver = _handover.IsWaiting };
    }
}
