using System.Runtime.CompilerServices;
using Drcm.Simulation.Cluster;
using FsCheck;
using FsCheck.Fluent;
using Xunit;

namespace Drcm.Property.Tests.Nodes;

/// <summary>Random clusters, and random histories of faults and operators' commands. A failing history is reduced to a
/// short story, and printed as a file that can be kept in <c>tests/property/testdata/stories</c>.</summary>
public sealed class ClusterProperties
{
    private const int Histories = 12;
    private const int Upgrades = 5;
    private const int Recoveries = 12;

    private static Arbitrary<ClusterStory> Stories { get; } =
        Arb.From(
            from seed in Gen.Choose(1, int.MaxValue)
            from seconds in Gen.Choose(2, 15)
            select ClusterStory.Of((ulong)seed, nodes: null, TimeSpan.FromSeconds(seconds)),
            story => story.Smaller()
        );

    public static TheoryData<string> Kept =>
        [.. Directory.EnumerateFiles(Folder(), "*.txt").Select(f => Path.GetFileName(f)).Order(StringComparer.Ordinal)];

    /// <summary>New seeds try what the status says in <c>.ci/full</c>, so that a rare finding fails no other
    /// change.</summary>
    [FsCheck.Xunit.Property(MaxTest = Histories)]
    public FsCheck.Property AtMostOneOwnerPerResource_ThenEverySlotOwned() =>
        Prop.ForAll(Stories, story => Violation(story, WorldRules.All).Length == 0);

    /// <summary>Nodes are upgraded one by one while faults happen. The new features are enabled only after the last
    /// one.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Upgrade_NodeByNodeUnderFaults_NobodyMeetsWhatItDoesNotKnow(bool isPair)
    {
        for (ulong seed = 1; seed <= Upgrades; seed++)
            Assert.Equal(
                "",
                Violation(ClusterStory.Of(seed, nodes: null, TimeSpan.FromSeconds(12), isPair, isUpgraded: true))
            );
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Upgrade_FromThePreviousReleaseUnderFaults_NothingRunsTwiceOrIsLost(bool hasDatabase, bool hasDisk)
    {
        var options = new ClusterOptions
        {
            IsUpgraded = true,
            HasDatabase = hasDatabase,
            HasDisk = hasDisk,
            Faulty = TimeSpan.FromSeconds(12),
        };
        for (ulong seed = 1; seed <= 9; seed += 4)
        {
            var story = ClusterStory.Parse(options.StoryOf(seed).ToString());

            Assert.Equal(StateMachine.FeatureLevel.Newest - 1, story.FirstLevel);
            Assert.Equal("", Violation(story));
        }
    }

    /// <summary>Most hosts are lost for good, and an operator continues the cluster without them. When the lost hosts
    /// return in any order, nothing exclusive runs twice. With empty spools they join the cluster again.</summary>
    [Fact]
    public void Recovery_LostHostsReturn_NobodyOwnsTwice()
    {
        var recovered = 0;
        for (ulong seed = 1; seed <= Recoveries; seed++)
        {
            var run = new ClusterRun(ClusterStory.OfLostMajority(seed, nodes: null), WorldRules.WithWords).Run(
                mustSettle: true
            );
            Assert.True(run.Violation.Length == 0, $"{run.Violation}\n{run.Story}");
            if (run.World.Truth.Recovery is not null)
                recovered++;
        }
        Assert.InRange(recovered, Recoveries / 2, Recoveries);
    }

    /// <summary>The history of a broken cluster must be reduced to a story of a few lines.</summary>
    [Fact]
    public void Smaller_OfAStoryThatFails_IsAFewSteps()
    {
        var rules = ClusterBreaks.All["stopped-before-it-is"].Rules;
        var story = ClusterBreaks.Catch("stopped-before-it-is", 5, out _)!.Story;
        while (
            story.Smaller().FirstOrDefault(s => new ClusterRun(s, rules).Run(mustSettle: false).Violation.Length > 0)
                is { } smaller
        )
            story = smaller;
        Assert.InRange(story.Steps.Count, 0, 10);
        Assert.Equal(story.ToString(), ClusterStory.Parse(story.ToString()).ToString());
    }

    [Theory]
    [MemberData(nameof(Kept))]
    public void Run_KeptStory_Holds(string file) =>
        Assert.Equal("", Violation(ClusterStory.Parse(File.ReadAllText(Path.Combine(Folder(), file)))));

    private static string Folder([CallerFilePath] string here = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(here)!, "..", "testdata", "stories"));

    private static string Violation(ClusterStory story, WorldRules? rules = null) =>
        new ClusterRun(story, rules ?? WorldRules.WithWords).Run(mustSettle: true).Violation;
}
