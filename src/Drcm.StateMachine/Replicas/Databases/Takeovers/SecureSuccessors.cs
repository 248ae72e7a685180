using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Takeovers;

/// <summary>Makes the synchronous replicas the successors: the replicas that may replace the primary. The primary must
/// first report that its commits wait for them, and that enough of them have flushed all earlier commits. Otherwise a
/// failover could promote a replica that lacks acknowledged commits. The leader appends the returned event to the
/// cluster log.</summary>
internal static class SecureSuccessors
{
    public static ReasonedEvent? Next(DatabaseState database, DatabaseView view)
    {
        var list = database.List;
        if (list.IsNobody || database.Successors == list || view.Serving(database) is not { IsInForce: true } primary)
            return null;
        if (primary.Entry != database.ListAt || primary.Flushed.Count(list.Copies.Contains) < list.Needed)
            return null;
        return new ReasonedEvent(
            new DatabaseSecured(database.Name, database.ListAt),
            $"every acknowledged row of {database.FullName} is on {list}"
        );
    }
}
