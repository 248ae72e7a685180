using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Decisions.Requests;

namespace Drcm.StateMachine.Decisions.Steps;

/// <summary>A file that was edited, copied to the nodes and read by them at a start comes into force without <c>drcm
/// config apply</c>.</summary>
internal static class ApplyEdited
{
    /// <returns>True: the file comes into force now, and everything else waits for the next decision.</returns>
    public static bool Run(Plan plan, LeaderView view)
    {
        var state = plan.State;
        if (state.Level < FeatureLevel.Second || view.Edited is not { } edited || edited.After != state.ConfiguredAt)
            return false;
        // Only comments or settings of single nodes have changed.
        if (CanonicalText.AreOfSameFile(state.DefinitionText, edited.Definition))
            return false;
        var reachable = view
            .Reports.Values.Where(r => r.IsFresh && state.Nodes.ContainsKey(r.Report.Node))
            .Select(r => r.Report)
            .ToArray();
        var readers = reachable
            .Where(r => r.EditedAfter == edited.After && r.ConfigDigest == edited.Digest)
            .Select(r => r.Node)
            .ToArray();
        if (readers.Length < reachable.Length || state.Voters.Count(readers.Contains) * 2 <= state.Voters.Count)
            return false;
        ConfigureCommand.Run(
            plan,
            new Configure(edited.Definition, edited.File) { Reports = view.Reports },
            [.. readers]
        );
        return plan.State.ConfiguredAt != state.ConfiguredAt;
    }
}
