using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Postgres;

public sealed class RejoinRuleTests
{
    private static readonly Follow Order = new(new LogIndex(9), new NodeId("n1"))
    {
        History = [new Promotion(new LogIndex(9), new NodeId("n1"), "n1_a", new WalEnd(2, 100))],
    };

    public static TheoryData<string, string> Table =>
        new()
        {
            { "", "Detach" },
            { "unstarted", "Keep" },
            { "unstarted given-up", "Replace GivenUp SetAside" },
            { "damaged position", "Replace Damaged Retired" },
            { "damaged position foreign", "Replace Damaged Retired" },
            { "damaged compared", "Replace Damaged SetAside" },
            { "foreign", "Identify" },
            { "foreign replica", "Detach" },
            { "foreign other compared", "Replace Foreign SetAside" },
            { "unstarted rewound for-order", "Restart" },
            { "unstarted rewound", "Replace StaleRewind Older" },
            { "behind", "AskPrimary" },
            { "behind given-up", "AskPrimary" },
            { "behind asked", "Keep" },
            { "behind asked by-hand", "Keep" },
            { "behind asked compared given-up", "Replace GivenUp SetAside" },
            { "diverged asked", "Retry" },
            { "diverged asked compared", "Rewind Retired" },
            { "diverged asked compared by-hand", "Replace OwnCommits SetAside" },
            { "diverged asked compared stray", "Replace OwnCommits SetAside" },
            { "ancient asked compared", "Replace UnknownFork Retired" },
            { "Reinit", "Replace Reinit SetAside" },
            { "Reinit compared", "Replace Reinit Retired" },
            { "Unusable compared", "Replace Unusable SetAside" },
            { "WalRemoved", "Replace WalRemoved SetAside" },
            { "WalRemoved compared", "Replace WalRemoved Older" },
        };

    [Theory]
    [MemberData(nameof(Table))]
    public void Decide_Facts_StepAndFateOfTheTable(string facts, string expected)
    {
        var (step, former, reason) = RejoinRule.Decide(Order, Parse(facts));

        Assert.Equal(expected, string.Join(' ', new object?[] { step, reason, former?.Fate }.OfType<object>()));
    }

    [Theory]
    [InlineData("by-hand")]
    [InlineData("stray")]
    [InlineData("given-up")]
    public void Decide_DataThatMayHaveOwnCommits_NeverRewindsOrDeletesThem(string doubt)
    {
        foreach (var row in Table)
        {
            var decision = RejoinRule.Decide(Order, Parse($"{row.Data.Item1} {doubt}"));

            Assert.NotEqual(RejoinStep.Rewind, decision.Step);
            Assert.True(decision.Former is null or { Fate: DataFate.SetAside }, row.Data.Item1);
        }
    }

    private static RejoinFacts Parse(string words) =>
        words.Split(' ', StringSplitOptions.RemoveEmptyEntries).Aggregate(new RejoinFacts(), With);

    private static RejoinFacts With(RejoinFacts facts, string word) =>
        word switch
        {
            "damaged" => facts with { IsDamaged = true },
            "position" => facts with { HasKnownPosition = true },
            "unstarted" => facts with { IsUnstarted = true },
            "foreign" => facts with { IsForeign = true },
            "replica" => facts with { IsReplicaOfPrimary = true },
            "other" => facts with { IsReplicaOfPrimary = false },
            "rewound" => facts with { IsRewound = true },
            "for-order" => facts with { IsRewoundForOrder = true },
            "given-up" => facts with { IsGivenUp = true },
            "stray" => facts with { IsStray = true },
            "by-hand" => facts with { HasRunByHand = true },
            "compared" => facts with { IsComparedWithPrimary = true },
            "asked" => facts with { HasAskedPrimary = true },
            "behind" => facts with { End = new WalEnd(2, 100) },
            "diverged" => facts with { End = new WalEnd(2, 101) },
            "ancient" => facts with { End = new WalEnd(1, 50) },
            _ => facts with { Demand = Enum.Parse<ReplaceReason>(word) },
        };
}
