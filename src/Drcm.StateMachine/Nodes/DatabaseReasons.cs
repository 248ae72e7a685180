using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Nodes;

/// <summary>Keeps keep-alives small although the reasons for databases are long: they go to the log one after the
/// other.</summary>
internal static class DatabaseReasons
{
    /// <summary>All findings, but only one with its reason. One that the log lacks comes before one whose reason has
    /// changed.</summary>
    /// <param name="known">This node in the log.</param>
    public static ImmutableArray<UnfitReport> ToSend(ImmutableArray<UnfitReport> found, NodeState? known)
    {
        if (found.IsEmpty)
            return found;
        var logged = known?.Unfit ?? Unfitness.None;
        var next = found
            .Select(u => u with { Why = Words.Clip(u.Why, UnfitReport.DatabaseCharsMax) })
            .Where(u => logged.GetValueOrDefault(u.What)?.Why != u.Why)
            .OrderBy(u => logged.ContainsKey(u.What))
            .FirstOrDefault();
        return [.. found.Select(u => u.What == next.What ? next : u with { Why = "" })];
    }
}
