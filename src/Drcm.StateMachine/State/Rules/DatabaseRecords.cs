using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.State.Rules;

/// <summary>What events do to the record of a database. An event names the entry that it was decided on, so that an
/// outdated one changes nothing.</summary>
internal static class DatabaseRecords
{
    public static Outcome Apply(ClusterState state, EventContext context, DatabaseMoveOrdered e)
    {
        if (Of(state, e.Database) is not { } database)
            return Unknown(e.Database);
        if (database.AwaitsPrimary || database.Last.At != e.After)
            return $"this is not about the last promotion of {e.Database}";
        if (database.Move?.Copy == e.Copy)
            return $"{e.Database} moves to {e.Node} already";
        return Put(state, database with { Move = new Switchover(context.Index, e.Node, e.Copy) });
    }

    public static Outcome Apply(ClusterState state, DatabaseMoveCancelled e)
    {
        if (Of(state, e.Database) is not { } database)
            return Unknown(e.Database);
        if (database.AwaitsPrimary || database.Move?.At != e.After)
            return $"{e.Database} has no such move, or it is too late";
        return Put(state, database with { Move = null });
    }

    public static Outcome Apply(ClusterState state, EventContext context, DatabaseTakeoverBegun e)
    {
        if (Of(state, e.Database) is not { } database)
            return Unknown(e.Database);
        if (database.AwaitsPrimary || database.Last.At != e.After)
            return $"this is not about the last promotion of {e.Database}";
        // Its replicas were never secured, so the last primary has not served.
        var isVain = database.ListAt == database.Last.At && database.Successors != database.List;
        return Put(
            state,
            (isVain ? Failed(state, context, database, database.Last.Node) : database) with
            {
                TakeoverAt = context.Index,
                HungFor = e.Delay,
                Fault = e.Fault.Length > 0 ? new(e.After, database.Last.Node, context.At, e.Fault) : database.Fault,
                HandedOverAt = state.Level >= FeatureLevel.Fifth && database.Move is not null ? context.At : null,
            }
        );
    }

    /// <summary>The copy alone may replace the last primary. All nodes report again, so that one with more rows is
    /// still preferred.</summary>
    public static Outcome Apply(ClusterState state, EventContext context, DatabaseLossAccepted e)
    {
        if (Of(state, e.Database) is not { } database)
            return Unknown(e.Database);
        if (database.Last.At != e.After)
            return $"this is not about the last promotion of {e.Database}";
        return Put(
            state,
            database with
            {
                TakeoverAt = context.Index,
                IsLossAccepted = true,
                Successors = SyncList.Of([e.Copy], 1),
                EarlySuccessors = SyncList.Nobody,
                Move = null,
            }
        );
    }

    /// <summary>Rule 6: a promotion empties the list of successors.</summary>
    public static Outcome Apply(ClusterState state, EventContext context, DatabasePromoted e)
    {
        var database = Of(state, e.Database);
        if ((database?.TakeoverAt ?? LogIndex.None) != e.After || database is { AwaitsPrimary: false })
            return $"no takeover of {e.Database} waits for this promotion";
        database ??= new DatabaseState(e.Database);
        if (database.Move is { } move && move.Node != e.Node && move.Node != database.Last.Node)
            database = Failed(state, context, database, move.Node);
        var promotion = new Promotion(context.Index, e.Node, e.Copy, e.From);
        return Put(
            state,
            database with
            {
                Promotions = [.. database.Promotions.Add(promotion).TakeLast(DatabaseState.PromotionsMax)],
                IsLossAccepted = false,
                Loss =
                    database.IsLossAccepted
                    && (
                        e.Copy != database.Last.Copy
                        || (state.Level >= FeatureLevel.Fourth && database.IsLaterPrimaryGivenUp)
                    )
                        ? promotion
                        : database.Loss,
                TakeoverAt = LogIndex.None,
                HandedOverAt = database.Promotions.LastOrDefault()?.Node == e.Node ? null : database.HandedOverAt,
                List = e.List,
                ListAt = context.Index,
                Successors = SyncList.Nobody,
                EarlySuccessors = state.Level >= FeatureLevel.Fifth ? e.List : SyncList.Nobody,
                Move = null,
            }
        );
    }

    /// <summary>Rule 2: S fits both lists until the new one is in force. A planned move waits for that.</summary>
    public static Outcome Apply(ClusterState state, EventContext context, DatabaseListChanged e)
    {
        if (Of(state, e.Database) is not { } database)
            return Unknown(e.Database);
        if (!IsCurrent(database, e.After))
            return Outdated(e.Database);
        if (database.List == e.List)
            return $"{e.Database} has this list already";
        return Put(
            state,
            database with
            {
                List = e.List,
                ListAt = context.Index,
                Successors = database.Successors.Or(e.List),
                EarlySuccessors = database.EarlySuccessors.Or(e.List),
                Move = null,
            }
        );
    }

    /// <summary>Rule 3: S becomes the list.</summary>
    public static Outcome Apply(ClusterState state, DatabaseSecured e)
    {
        if (Of(state, e.Database) is not { } database)
            return Unknown(e.Database);
        if (!IsCurrent(database, e.After))
            return Outdated(e.Database);
        return database.Successors == database.List
            ? $"the successors of {e.Database} are these already"
            : Put(
                state,
                database with
                {
                    Successors = database.List,
                    EarlySuccessors = SyncList.Nobody,
                    Failed = database.Failed.Remove(database.Last.Node),
                }
            );
    }

    public static Outcome Apply(ClusterState state, DatabaseWithdrawn e)
    {
        if (Of(state, e.Database) is not { } database)
            return Unknown(e.Database);
        if (database.Last.At != e.After || !database.MayBeWithdrawn)
            return $"{e.Database} has had another primary meanwhile";
        return state with { Databases = state.Databases.Remove(e.Database) };
    }

    /// <summary>S and the list stay as they are, because nothing is acknowledged under another list
    /// meanwhile.</summary>
    public static Outcome Apply(ClusterState state, DatabaseStopped e)
    {
        if (Of(state, e.Database) is not { } database)
            return Unknown(e.Database);
        return database.IsStopped
            ? $"{e.Database} is stopped already"
            : Put(state, database with { IsStopped = true, Move = null });
    }

    /// <summary>Rule 7. The restored copy counts as the last primary of a history of its own, so the takeover after the
    /// next start can choose no other.</summary>
    public static Outcome Apply(ClusterState state, EventContext context, DatabaseRestored e)
    {
        if (Of(state, e.Database) is not { } database)
            return Unknown(e.Database);
        if (!database.IsStopped || database.Last.At != e.After)
            return $"{e.Database} has run meanwhile";
        var first = new Promotion(context.Index, e.Node, e.Copy, e.End);
        var left = database.Restores.Add(new LeftHistory(context.At, e.Former));
        return Put(state, Begun(e.Database, first) with { Restores = [.. left.TakeLast(DatabaseState.PromotionsMax)] });
    }

    /// <summary>Rule 7, as after a restore. Timelines begin again, so no earlier history is remembered.</summary>
    public static DatabaseState Upgraded(UpgradedCopy copy, LogIndex at) =>
        Begun(copy.Database, new Promotion(at, copy.Node, copy.Copy, copy.End));

    /// <summary>At each start, the node goes back to the former version, even if no promotion follows.</summary>
    /// <returns>Null: the upgraded data have all rows.</returns>
    public static string? WhyOutdated(ClusterState state, UpgradedCopy copy) =>
        Of(state, copy.Database) is { IsStopped: true, AwaitsPrimary: false, Last: var last }
        && last.At == copy.After
        && last.Node == copy.Node
            ? null
            : $"{ResourceKinds.Database(copy.Database)} has started again meanwhile, or has another primary";

    /// <summary>Rule 1. All nodes report again, because somebody may have changed their data meanwhile.</summary>
    public static Outcome Apply(ClusterState state, EventContext context, DatabaseStarted e)
    {
        if (Of(state, e.Database) is not { } database)
            return Unknown(e.Database);
        if (!database.IsStopped)
            return $"{e.Database} is not stopped";
        var last = database.Last;
        var isPreferred = !database.AwaitsPrimary && state.Nodes.GetValueOrDefault(last.Node)?.Status == NodeStatus.Up;
        return Put(
            state,
            database with
            {
                IsStopped = false,
                TakeoverAt = context.Index,
                Move = isPreferred ? new Switchover(context.Index, last.Node, last.Copy) : null,
            }
        );
    }

    /// <summary>Rule 8, when a node of a pair begins to continue alone. If the other node can have a primary meanwhile,
    /// nobody is promoted before both have answered, because either history may count when they meet again.</summary>
    /// <param name="first">Index of the first state of the generation.</param>
    public static ImmutableSortedDictionary<string, DatabaseState> Alone(
        ClusterState state,
        NodeId node,
        bool hasWatched,
        LogIndex first
    ) =>
        state.Databases.SetItems(
            state
                .Databases.Values.Where(d =>
                    !d.IsLossAccepted && (d.Successors.IsNobody ? d.Last.Node != node : !hasWatched)
                )
                .Select(d =>
                    KeyValuePair.Create(
                        d.Name,
                        d with
                        {
                            TakeoverAt = first,
                            Move = null,
                            Successors = SyncList.Of(d.Successors.Copies.Add(DatabaseState.Doubt), 1),
                        }
                    )
                )
        );

    /// <summary>After a recovery, the log may be older than the lists that were in force, so S says nothing.</summary>
    public static ImmutableSortedDictionary<string, DatabaseState> Recovered(ClusterState state) =>
        state.Databases.SetItems(
            state
                .Databases.Values.Where(d => !d.IsLossAccepted)
                .Select(d => d with { Successors = SyncList.Nobody, EarlySuccessors = SyncList.Nobody, Move = null })
                .Select(d => KeyValuePair.Create(d.Name, d))
        );

    /// <summary>Planned moves may go to the node again.</summary>
    public static ClusterState Forgive(ClusterState state, ResourceId resource, NodeId node) =>
        resource.Kind.IsDatabase() && Of(state, resource.Nickname) is { } database && database.Failed.ContainsKey(node)
            ? Put(state, database with { Failed = database.Failed.Remove(node) })
            : state;

    /// <summary>The databases that continue. One that has left cm.cfg, or that names another cluster, begins again:
    /// meanwhile, its data may have changed without drcm.</summary>
    public static ImmutableSortedDictionary<string, DatabaseState> Under(Topology next, ClusterState state)
    {
        if (state.Databases.IsEmpty)
            return state.Databases;
        var before = Topology.Of(state.Definition!);
        return state.Databases.RemoveRange(
            state.Databases.Keys.Where(name => IdentityIn(before, name) != IdentityIn(next, name))
        );
    }

    private static DatabaseState Begun(string name, Promotion first) =>
        new(name)
        {
            Promotions = [first],
            Loss = first,
            ListAt = first.At,
            IsStopped = true,
        };

    private static string? IdentityIn(Topology topology, string name) =>
        topology.Resources.GetValueOrDefault(ResourceKinds.Database(name))?.Identity;

    /// <summary>A node that is down has not failed: another attempt may succeed when it is back.</summary>
    private static DatabaseState Failed(
        ClusterState state,
        EventContext context,
        DatabaseState database,
        NodeId node
    ) =>
        state.Nodes.GetValueOrDefault(node)?.Status == NodeStatus.Up
            ? database with
            {
                Failed = database.Failed.SetItem(node, context.Index),
            }
            : database;

    private static bool IsCurrent(DatabaseState database, LogIndex after) =>
        !database.AwaitsPrimary && database.ListAt == after;

    private static DatabaseState? Of(ClusterState state, string name) => state.Databases.GetValueOrDefault(name);

    private static ClusterState Put(ClusterState state, DatabaseState database) =>
        state with
        {
            Databases = state.Databases.SetItem(database.Name, database),
        };

    private static string Unknown(string name) => $"{name} is not a database of this cluster";

    private static string Outdated(string name) => $"the list of {name} has changed meanwhile";
}
