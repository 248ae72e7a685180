using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.Simulation.Databases;

/// <summary>The replicated log: the state after each entry. Nodes read it late, or never.</summary>
internal sealed class DatabaseLog
{
    public const string Name = "shop";

    private readonly DatabaseRules _rules;
    private readonly List<ClusterState> _states;

    public DatabaseLog(DatabaseRules rules, int level = FeatureLevel.Newest)
        : this(rules, [ClusterState.Empty with { Level = level }]) { }

    private DatabaseLog(DatabaseRules rules, List<ClusterState> states) => (_rules, _states) = (rules, states);

    public int Newest => _states.Count - 1;

    public DatabaseState Database => At(Newest)!;

    public DatabaseState? At(int index) => _states[index].Databases.GetValueOrDefault(Name);

    /// <summary>A log of its own that begins with the same entries, for a node that continues alone.</summary>
    public DatabaseLog Fork(NodeId node, bool hasWatched)
    {
        var (last, first) = (_states[^1], new LogIndex(_states.Count));
        var databases = _rules.Doubt
            ? DatabaseRecords.Alone(last, node, hasWatched || !_rules.Watch, first)
            : last.Databases;
        return new DatabaseLog(_rules, [.. _states, last with { Version = first, Databases = databases }]);
    }

    /// <returns>False: the event had no effect.</returns>
    public bool Append(ReasonedEvent decided)
    {
        var former = At(Newest);
        var batch = new EventBatch(default, "node:leader", [decided]);
        var applied = Transition.Apply(_states[^1], new LogIndex(_states.Count), batch);
        _states.Add(former is null ? applied.State : Broken(applied.State, former, decided.Event));
        return applied.Events[0].IsEffective;
    }

    /// <summary>The entry of an upgrade, without the configuration, which this log does not have.</summary>
    /// <returns>False: it had no effect.</returns>
    public bool Append(UpgradedCopy copy)
    {
        var (last, at) = (_states[^1], new LogIndex(_states.Count));
        if (_rules.Upgrade ? DatabaseRecords.WhyOutdated(last, copy) is not null : !Database.IsStopped)
            return false;
        var databases = last.Databases.SetItem(Name, DatabaseRecords.Upgraded(copy, at));
        _states.Add(last with { Version = at, Databases = databases });
        return true;
    }

    private ClusterState Broken(ClusterState state, DatabaseState former, ClusterEvent happened)
    {
        if (happened is DatabaseRestored && !_rules.Restore)
            return state with { Databases = state.Databases.SetItem(Name, state.Databases[Name] with { Loss = null }) };
        if (happened is DatabaseListChanged && !_rules.Early)
        {
            var unchanged = state.Databases[Name] with { EarlySuccessors = former.EarlySuccessors };
            return state with { Databases = state.Databases.SetItem(Name, unchanged) };
        }
        var kept = happened switch
        {
            DatabaseListChanged when !_rules.Cover => former.Successors,
            DatabasePromoted e when !_rules.Empty => SyncList.Of(
                former.Successors.Copies.Remove(e.Copy),
                former.Successors.Needed
            ),
            _ => null,
        };
        return kept is null
            ? state
            : state with
            {
                Databases = state.Databases.SetItem(Name, state.Databases[Name] with { Successors = kept }),
            };
    }
}
