using Drcm.Consensus.Engines.DotNext;

namespace Drcm.Consensus.Membership;

/// <content>Sets a log without entries aside if it prevents a new cluster. This happens when a majority loses its
/// spools before the first entry: the remaining logs can commit nothing, and the empty nodes wait for them.</content>
public sealed partial class ClusterLog
{
    /// <summary>The previous look has found the logs lost. One look is not enough: while a new cluster starts, a node
    /// may answer that it has no log, and make one before the last answer has arrived.</summary>
    private bool _seemedLost;

    private bool IsUnused(DotNextLog voter) =>
        Generation.IsFirst && voter.Leadership.Leader is null && !voter.HasEntries;

    private async Task LookForLostLogsAsync(DotNextLog voter)
    {
        var seemedLost = _seemedLost;
        _seemedLost = false;
        if (voter.IsObsolete)
        {
            await SwitchFromAsync<DotNextLog>(NewLearnerInPlaceOfVoter, _stop.Token);
            return;
        }

        if (!IsUnused(voter) || !voter.IsInForce)
        {
            Say(null);
            return;
        }

        var others = voter
            .Members.Select(m => m.Name)
            .Union(_options.Members.Keys)
            .Where(n => n != _options.Self)
            .ToList();
        var answers = await HelloAsync(others, HelloState.Unused);
        var lost = new LostLogs(others, answers.ToDictionary(a => a.Key, a => a.Value.State), voter.Members.Count);
        Say(
            lost.IsStuck && !lost.MayStartAgain
                ? $"{string.Join(", ", lost.Empty)} lost the spool before the cluster had a configuration; "
                    + $"a new start waits for {string.Join(", ", lost.Silent)}, which may have one"
                : null
        );
        _seemedLost = lost.MayStartAgain && !seemedLost;
        if (lost.MayStartAgain && seemedLost)
        {
            // Until this log was closed, it may have received an entry.
            await SwitchFromAsync<DotNextLog>(
                () => ReadBehind(0).Entries.Count > 0 ? NewVoter(_options.Members, null) : NewLearnerInPlaceOfVoter(),
                _stop.Token
            );
        }
    }
}
