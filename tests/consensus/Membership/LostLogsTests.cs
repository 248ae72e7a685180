using Drcm.Consensus.Membership;

namespace Drcm.Consensus.Tests.Membership;

/// <summary>Every combination of voters that are reachable or not, and have no log, a log without entries, or a log
/// with one.</summary>
public sealed class LostLogsTests
{
    private static readonly HelloState[] Logs = [HelloState.Empty, HelloState.Unused, HelloState.Cluster];

    private static string[] NamesOf(int voters) => [.. Enumerable.Range(0, voters).Select(i => $"n{i}")];

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    public void MayStartAgain_AnyVoterHasAnEntry_Never(int voters) =>
        Assert.Equal(0, Forgotten(voters, (others, _) => others));

    /// <summary>Deliberately wrong: silent voters do not count, as long as a majority answers.</summary>
    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public void MayStartAgain_IfAMajorityWereEnough_EntriesWouldBeForgotten(int voters) =>
        Assert.NotEqual(
            0,
            Forgotten(voters, (others, answered) => answered.Count + 1 > voters / 2 ? answered : others)
        );

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    public void MayStartAgain_EverybodyAnswersAndNobodyHasAnEntry_IfTheLogsAreNoMajority(int voters) =>
        Assert.All(Situations(voters).Where(s => s.All(v => v is { IsUp: true, Log: not HelloState.Cluster })), s =>
            Assert.Equal(
                1 + s.Count(v => v.Log == HelloState.Unused) <= voters / 2,
                Judge(s, voters, (others, _) => others).MayStartAgain
            )
        );

    /// <summary>Number of situations in which a voter has an entry, and another one sets its log aside.</summary>
    private static int Forgotten(int voters, Func<List<string>, List<string>, List<string>> asked) =>
        Situations(voters).Count(s => s.Any(v => v.Log == HelloState.Cluster) && Judge(s, voters, asked).MayStartAgain);

    private static LostLogs Judge(
        (bool IsUp, HelloState Log)[] situation,
        int voters,
        Func<List<string>, List<string>, List<string>> asked
    )
    {
        var others = NamesOf(voters)[1..].ToList();
        var answers = others.Zip(situation).Where(o => o.Second.IsUp).ToDictionary(o => o.First, o => o.Second.Log);
        return new(asked(others, [.. answers.Keys]), answers, voters);
    }

    /// <summary>The state of all voters but the one that judges.</summary>
    private static IEnumerable<(bool IsUp, HelloState Log)[]> Situations(int voters) =>
        Enumerable
            .Range(1, voters - 1)
            .Aggregate(
                (IEnumerable<(bool, HelloState)[]>)
                    [
                        [],
                    ],
                (all, _) =>
                    all.SelectMany(s =>
                        Logs.SelectMany(l => new[] { true, false }.Select(up => ((bool, HelloState)[])[.. s, (up, l)]))
                    )
            );
}
