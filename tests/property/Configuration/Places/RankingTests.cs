using Drcm.Property.Tests.Decisions;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Xunit;

namespace Drcm.Property.Tests.Configuration.Places;

/// <summary>The order of the names in <c>nodes=</c>.</summary>
public sealed class RankingTests
{
    [Theory]
    [InlineData("n1 n3 n2", "n1 n3 n2")]
    [InlineData("n2 n4 all", "n2 n4 n1 n3")]
    [InlineData("n3 all", "n3 n1 n2 n4")]
    public void Read_List_KeepsItsOrderWhenStoredAndShown(string nodes, string expected)
    {
        var file = CmConfigReader.Read(File(nodes));
        var definition = file.Definition!;

        Assert.Empty(file.Diagnostics);
        Assert.Equal(expected, OrderIn(definition));
        Assert.Equal(expected, OrderIn(StoredText.Read(CanonicalText.Render(definition))));
        Assert.Equal(expected, OrderIn(Sample.Good(CanonicalText.Render(definition, file.Local))));
    }

    [Fact]
    public void Read_NameAfterAll_Warns() =>
        Assert.StartsWith(
            "service:dns prefers the nodes that it names",
            Sample.Single($"{File("all")}[CM_SERVICES]\ndns, named, nodes=n1 all n2\n").What,
            StringComparison.Ordinal
        );

    [Fact]
    public void Configure_OneNodeOfTheEarlierRelease_StoresAndDigestsWhatThatReleaseDoes()
    {
        var stored = Started(File("n1 n3 n2"), FeatureLevel.Fourth).State;
        var text = Applied(File("n1 n3 n2")).Definition;

        Assert.Equal("n1 n2 n3", OrderIn(stored.Definition!));
        Assert.DoesNotContain("RANKING", stored.DefinitionText);
        Assert.Equal(ConfigDigest.OfText(stored.DefinitionText), ConfigDigest.OfText(text));
        Assert.True(CanonicalText.AreOfSameFile(stored.DefinitionText, text));
    }

    [Theory]
    [InlineData("n1 n2 n3", "n1 n3 n2")]
    [InlineData("n1 n3 n2", "n1 n2 n3")]
    public void AreOfSameFile_ClusterRanks_AnotherOrderIsAnEdit(string inForce, string edited)
    {
        var stored = Started(File(inForce)).State.DefinitionText;

        Assert.True(CanonicalText.AreOfSameFile(stored, Applied(File(inForce)).Definition));
        Assert.False(CanonicalText.AreOfSameFile(stored, Applied(File(edited)).Definition));
    }

    [Theory]
    [InlineData(FeatureLevel.Fourth, "n1 n2 n3 n4 n5")]
    [InlineData(FeatureLevel.Fifth, "n1 n3 n2 n4 n5")]
    public void Configure_JoinAfterTheUpgrade_KeepsTheOrderInForce(int appliedAt, string expected)
    {
        var cluster = Started(File("n1 n3 all"), appliedAt);
        cluster.Host(new NodeId("n4")).Install(FeatureLevel.Newest);
        cluster.Settle();

        cluster.Ask(Applied(File("n1 n3 all") + Sample.Node("n5", 5)) with { After = cluster.State.ConfiguredAt });

        Assert.Equal((FeatureLevel.Newest, expected), (cluster.State.Level, OrderIn(cluster.State.Definition!)));
    }

    [Theory]
    [InlineData("n1 n3 n2", false, "n1 n3 n2")]
    [InlineData("n1 n2 n3", true, "n1 n2 n3 (the order up to n3 wins over sites)")]
    public void Between_RankingBegins_ShowsTheDifference(string nodes, bool hasSites, string expected)
    {
        var definition = Sample.Good(File(nodes, hasSites));

        Assert.Contains(
            $"~ group:web: nodes n1 n2 n3 -> {expected}",
            DefinitionChanges.Between(definition.Unranked(), definition).ToList()
        );
    }

    /// <param name="level">The feature level of n4.</param>
    private static ModelCluster Started(string file, int level = FeatureLevel.Newest)
    {
        var cluster = new ModelCluster();
        cluster.Ask(Applied($"[CM_SERVER]\n{Nodes()}"));
        foreach (var node in cluster.State.Nodes.Keys)
            cluster.Host(node).Install(node.Value == "n4" ? level : FeatureLevel.Newest);
        cluster.Settle();
        cluster.Ask(Applied(file));
        cluster.Settle();
        Assert.Equal(file, cluster.State.ConfigurationFile);
        return cluster;
    }

    private static Configure Applied(string file) => new(CanonicalText.Render(Sample.Good(file)), file);

    /// <summary>The order of the nodes, which all resources have in common.</summary>
    private static string OrderIn(ClusterDefinition definition) =>
        Topology
            .Of(definition)
            .InOrder.Select(slot => string.Join(' ', slot.Candidates.Select(c => definition.Nodes[c].Id)))
            .Distinct(StringComparer.Ordinal)
            .Single();

    private static string File(string nodes, bool hasSites = false) =>
        $"[CM_SERVER]\n[CM_SERVICES]\nweb, nginx\nphp, php\nmail, postfix, nodes={nodes}\n"
        + $"[CM_GROUPS]\nweb, service:php, service:web, nodes={nodes}\n{Nodes(hasSites)}";

    private static string Nodes(bool hasSites = false) =>
        string.Concat(Enumerable.Range(1, 4).Select(n => Sample.Node($"n{n}", n, hasSites ? $"site = s{n % 2}" : "")));
}
