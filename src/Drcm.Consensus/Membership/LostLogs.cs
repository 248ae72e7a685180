namespace Drcm.Consensus.Membership;

/// <summary>The view of a voter whose log has no entry and no leader: what the other voters answered about their
/// logs.</summary>
/// <param name="others">All other voters, whether or not they answered.</param>
/// <param name="answers"><see cref="HelloState.Empty"/>: no log; <see cref="HelloState.Unused"/>: a log without entries
/// and leader; <see cref="HelloState.Cluster"/>: a log with either.</param>
/// <param name="members">Number of members whose majority commits entries.</param>
internal sealed class LostLogs(
    IReadOnlyCollection<string> others,
    IReadOnlyDictionary<string, HelloState> answers,
    int members
)
{
    public IReadOnlyList<string> Empty { get; } =
    [.. others.Where(o => answers.TryGetValue(o, out var a) && a == HelloState.Empty)];

    public IReadOnlyList<string> Silent { get; } = [.. others.Where(o => !answers.ContainsKey(o))];

    /// <summary>Voters have lost their logs, and those that answered with a log are too few to commit
    /// anything.</summary>
    public bool IsStuck =>
        Empty.Count > 0
        && 1 + others.Count - Empty.Count - Silent.Count <= members / 2
        && !answers.Values.Contains(HelloState.Cluster);

    /// <summary>Nothing was ever committed, so the nodes may start a new cluster. A silent voter may have an entry that
    /// it committed together with a lost log.</summary>
    public bool MayStartAgain => IsStuck && Silent.Count == 0;
}
