using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Alerts;

/// <summary>Rebuilds incidents from their records in the log, when the state no longer shows them.</summary>
public static class Recoveries
{
    /// <summary>The incident as it was raised.</summary>
    internal static Incident Known(string key, IncidentRecord record)
    {
        var (kind, subject) = IncidentKinds.Split(key);
        return new Incident(kind, subject, record.Since, record.What, record.Why);
    }

    /// <summary>The incident with a text about how it ended.</summary>
    internal static Incident Of(ClusterState state, string key, IncidentRecord record)
    {
        var (kind, subject) = IncidentKinds.Split(key);
        var (what, why) = IncidentRow.Of(kind).Over(new IncidentEnd(state, subject));
        var now = why.Length == 0 ? "" : $" Now: {why}.";
        return new Incident(kind, subject, record.Since, Short(what), Short($"It was: {record.What}.{now}"));

        // The home node only tells several slots of one resource apart.
        string Short(string text) =>
            SlotId.TryParse(subject, out var slot) && state.SlotsOf(slot.Resource).Count() == 1
                ? text.Replace(subject, $"{slot.Resource}", StringComparison.Ordinal)
                : text;
    }
}
