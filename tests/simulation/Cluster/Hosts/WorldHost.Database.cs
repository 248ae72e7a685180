using Drcm.Simulation.Cluster.Postgres;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.Simulation.Cluster.Hosts;

/// <content>The daemon's part of a replicated database, as <c>LocalReplicas</c> and <c>PrimaryWork</c> have
/// it.</content>
internal sealed partial class WorldHost
{
    /// <summary>Actions on the role of the primary. They run inside the daemon.</summary>
    private readonly List<ActionRequest> _roleActions = [];
    private bool _hasFollowed;
    private bool _isDiscarded;
    private int _serverEnds;
    private TimeSpan _toldPollAt;

    /// <summary>Null: the daemon drives no copy.</summary>
    public WorldReplica? Copy { get; private set; }

    /// <summary>The state after the entries that this host has. The hosts that a recovery leaves behind may have had
    /// newer ones.</summary>
    public ClusterState StateOnDisk =>
        Math.Max(Applied, OnDisk) is > 0 and var count ? Log.StateAt(count) : Log.Base ?? Log.State;

    private void FollowDatabase(ClusterState state, bool isAnotherHistory = false)
    {
        if (_world.Database is not { } database || _isDiscarded)
            return;
        if (isAnotherHistory)
            _hasFollowed = false;
        if (isAnotherHistory)
            Copy?.ForgetOrder();
        // Entries before the node's own introduction are history (O9).
        if (state.Nodes.TryGetValue(Id, out var node) ? node.Incarnation != new Incarnation(Life) : !_hasFollowed)
            return;
        _hasFollowed = node is not null;
        var record = DatabaseCluster.RecordIn(state);
        if (
            record?.Last.Node == Id
            || Topology.Of(state.Definition!).Databases.Any(s => s.Lists(state.Definition!, Id))
        )
        {
            Copy ??= new WorldReplica(_world, database, database.Of(Id));
            Copy.Follow(record, Maintenance.Covers(state, DatabaseCluster.Id, Id));
        }
        else if (Copy is not null)
        {
            Copy.Leave();
            Copy = null;
            TellCopy();
        }
    }

    void INodeEffects.Discarded(ClusterDefinition definition)
    {
        if (_world.Database is not { } database || !_world.Rules.StopsDiscardedCopies)
            return;
        (Copy, _isDiscarded) = (null, true);
        database.Of(Id).Stop();
    }

    private void DriveDatabase()
    {
        if (_world.Database?.Of(Id) is not { } data)
            return;
        if (Copy?.Advance() == true)
            TellCopy();
        if (Copy is { PolledAt: var at } && at - _toldPollAt >= TimeSpan.FromSeconds(1) && _world.Rules.Replica.Ages)
        {
            _toldPollAt = at;
            Tell(core => core.Notice(Clock, (host, now) => host.DatabasePolled(now, DatabaseCluster.Id)));
        }
        if (_serverEnds != data.Ends && Copy is not null)
            Tell(core => core.Notice(Clock, (host, now) => host.ProcessEnded(now, DatabaseCluster.Id)));
        _serverEnds = data.Ends;
        _roleActions.RemoveAll(TryEnd);
    }

    private void TellCopy()
    {
        var (report, problem) = (Copy?.Report, Copy?.Problem ?? "");
        Tell(core =>
            core.Notice(Clock, (host, _) =>
                host.DatabasesSeen(
                    report is null ? [] : [report],
                    problem.Length == 0 ? [] : [new UnfitReport(DatabaseCluster.Id.ToString(), problem)]
                )
            )
        );
    }

    private void BeginRoleAction(ActionRequest request)
    {
        if (request.Kind is ActionKind.Start or ActionKind.Stop)
            Copy?.HasRole = request.Kind == ActionKind.Start;
        _roleActions.Add(request);
    }

    private void KillRoleAction(long actionId)
    {
        if (_roleActions.RemoveAll(a => a.Id == actionId) > 0)
            ActionEnded(new ActionResult(actionId, ActionOutcome.Killed, ""));
    }

    /// <summary>A start waits for the promotion. A stop waits for nothing.</summary>
    private bool TryEnd(ActionRequest request)
    {
        if (request.Kind != ActionKind.Stop && Copy is { Report: null })
            return false;
        if (
            request.Kind == ActionKind.Start
            && Copy is { HasRole: true, IsPrimary: false, IsPassedOver: false, Problem: "" }
        )
            return false;
        var isGood =
            request.Kind == ActionKind.Stop
            || (request.Kind != ActionKind.Start && Copy is { HasRole: true, HasJustHandedOver: true })
            || Copy is { HasRole: true } and ({ IsPrimary: true } or { IsSwitchingOver: true });
        ActionEnded(
            new ActionResult(
                request.Id,
                isGood ? ActionOutcome.Succeeded : ActionOutcome.Failed,
                isGood ? "" : "it is not the primary here"
            )
        );
        return true;
    }

    /// <summary>PostgreSQL continues to run without the daemon.</summary>
    private void EndDatabaseWork()
    {
        (Copy, _hasFollowed, _isDiscarded) = (null, false, false);
        _roleActions.Clear();
    }

    /// <summary>The data stay, and get another name.</summary>
    private void ForgetCopy()
    {
        if (_world.Database is not { } database)
            return;
        database.Of(Id).Memory = database.Of(Id).NewCopy();
        database.Operator.HasDestroyed = true;
    }
}
