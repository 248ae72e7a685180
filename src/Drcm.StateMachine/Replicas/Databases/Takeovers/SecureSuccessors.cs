using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Takeovers;

/// <summary>Rule 3: S becomes the list when the primary has proved that its members have all acknowledged
/// rows.</summary>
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
