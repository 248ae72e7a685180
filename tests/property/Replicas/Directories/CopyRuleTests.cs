using Drcm.StateMachine;
using Drcm.StateMachine.Replicas.Directories;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Directories;

/// <summary>Owners change, and pushes succeed or fail. No push may overwrite a copy that has writes of an owner which
/// the source has never received.</summary>
public sealed class CopyRuleTests
{
    private const int Seeds = 400;
    private const int Steps = 60;

    private static readonly NodeId[] Nodes = [new("n1"), new("n2"), new("n3"), new("n4")];

    private delegate string? Rule(NodeId from, CopyLineage source, NodeId to, CopyLineage target);

    [Fact]
    public void WhyNot_AnyHistory_NothingThatAnOwnerWroteIsOverwrittenUnseen() =>
        Assert.Null(FirstLoss(CopyRule.WhyNot));

    [Fact]
    public void Everything_Accepted_LosesWrites() => Assert.NotNull(FirstLoss((_, _, _, _) => null));

    /// <summary>A newer token alone is not enough, because two nodes may both have continued from the same earlier
    /// copy.</summary>
    [Fact]
    public void NewerTokenWins_AcceptedOverAForkOfThePast_LosesWrites() =>
        Assert.NotNull(FirstLoss((_, source, _, target) => target.Newest <= source.Newest ? null : "older"));

    [Fact]
    public void WhyNot_TakeoverAndReturn_EachDirectionInItsTurn()
    {
        var first = CopyLineage.None.Writing(new LogIndex(5));
        Assert.Null(CopyRule.WhyNot(Nodes[0], first, Nodes[1], CopyLineage.None));
        var second = first.Writing(new LogIndex(9));
        Assert.Contains(
            "has written as the owner since, and n1 lacks",
            CopyRule.WhyNot(Nodes[0], first, Nodes[1], second),
            StringComparison.Ordinal
        );
        Assert.Null(CopyRule.WhyNot(Nodes[1], second, Nodes[0], first));
        var returnedTooEarly = first.Writing(new LogIndex(12));
        Assert.Contains(
            "that n1 lacks",
            CopyRule.WhyNot(Nodes[0], returnedTooEarly, Nodes[1], second),
            StringComparison.Ordinal
        );
        Assert.Null(CopyRule.WhyNot(Nodes[0], second.Writing(new LogIndex(12)), Nodes[1], second));
    }

    [Fact]
    public void Lineage_MoreThanItsBound_ForgetsTheOldestAndIsReadAsWritten()
    {
        var lineage = CopyLineage.None;
        for (var token = 1; token <= CopyLineage.TokensMax + 2; token++)
            lineage = lineage.Writing(new LogIndex(token));
        Assert.Equal(new LogIndex(3), lineage.Tokens[0]);
        Assert.Equal(lineage.Tokens, CopyLineage.Parse(lineage.ToString())!.Tokens);
    }

    [Theory]
    [InlineData("1 1")]
    [InlineData("2 1")]
    [InlineData("-1")]
    [InlineData("x")]
    [InlineData("0")]
    public void Parse_NoLineage_IsRefused(string text) => Assert.Null(CopyLineage.Parse(text));

    /// <summary>Compares the marks with a simple model: for each node, the set of tokens whose writes it has
    /// received.</summary>
    private static string? FirstLoss(Rule rule)
    {
        for (ulong seed = 1; seed <= Seeds; seed++)
        {
            var random = new SplitMix64(seed);
            var marks = Nodes.Select(_ => CopyLineage.None).ToArray();
            var seen = Nodes.Select(_ => new SortedSet<long>()).ToArray();
            var (owner, token) = (-1, 0L);
            for (var step = 0; step < Steps; step++)
            {
                if (owner < 0 || random.Chance(0.25))
                {
                    owner = random.Below(Nodes.Length);
                    marks[owner] = marks[owner].Writing(new LogIndex(++token));
                    seen[owner].Add(token);
                    continue;
                }
                var to = random.Below(Nodes.Length);
                if (
                    to == owner
                    || rule(Nodes[owner], marks[owner], Nodes[to], marks[to]) is not null
                    || random.Chance(0.4)
                )
                    continue;
                if (!seen[to].IsSubsetOf(seen[owner]))
                    return $"seed {seed}, step {step}: {Nodes[owner]} over {Nodes[to]}";
                (marks[to], seen[to]) = (marks[owner], [.. seen[owner]]);
            }
        }
        return null;
    }
}
