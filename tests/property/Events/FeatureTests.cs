using Drcm.Property.Tests.Decisions;
using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Events;

/// <summary>Configurations that need a newer release than some node runs.</summary>
public sealed class FeatureTests
{
    /// <summary>Represents an option of the newest level: a fourth node.</summary>
    private static readonly ImmutableArray<Feature> Table =
    [
        new(FeatureLevel.Newest, "`four` in [CM_NODE]", d => d.Nodes.Length == 4),
    ];

    private static readonly NodeId N1 = new("n1");
    private static readonly NodeId N2 = new("n2");
    private static readonly NodeId N3 = new("n3");

    [Fact]
    public void Configure_NeedsMoreThanANodeKnows_IsRefusedWithItsRelease()
    {
        var cluster = Running("three", N1, N2);

        var decision = Configure(cluster, "four");

        Assert.Empty(decision.Events);
        Assert.Equal(
            "`four` in [CM_NODE] needs a newer drcm on n3 (1.0): upgrade drcm there, or take the node out of the "
                + "configuration first",
            Assert.Single(decision.Refusals).Sentence
        );
    }

    [Fact]
    public void Configure_NeedsMoreThanANodeThatIsSilent_IsRefusedToo()
    {
        var cluster = Running("three", N1, N2);
        cluster.Host(N3).Install(FeatureLevel.Newest);
        cluster.Observe();
        cluster.Host(N3).IsHeard = false;

        Assert.Contains(
            "newer drcm on n3 (not reachable)",
            Assert.Single(Configure(Older(cluster), "four").Refusals).Sentence,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Configure_NeedsWhatAllKnow_BringsTheFeaturesAlong()
    {
        var cluster = Running("three", N1, N2, N3);

        Assert.Equal(FeatureLevel.Newest, cluster.State.Level);
        Assert.Equal([typeof(ClusterConfigured)], Configure(cluster, "four").Events.Select(e => e.Event.GetType()));
        Assert.Equal(
            [typeof(FeaturesEnabled), typeof(ClusterConfigured)],
            Configure(Older(cluster), "four").Events.Select(e => e.Event.GetType())
        );
    }

    [Fact]
    public void Configure_FirstOneWithAnOlderNodeAround_IsRefusedToo()
    {
        var cluster = new ModelCluster();
        cluster.Host(N1).Install(FeatureLevel.Newest);
        cluster.Host(N2).Install(FeatureLevel.First);

        Assert.Contains(
            "needs a newer drcm on n2 (1.0)",
            Assert.Single(Configure(cluster, "four").Refusals).Sentence,
            StringComparison.Ordinal
        );
    }

    /// <summary>An earlier leader would answer that it does not know the command, and the operator would look at the
    /// wrong node.</summary>
    [Fact]
    public void WhyNotReadBy_CommandThatAnEarlierLeaderLacks_IsRefusedInItsPlace()
    {
        var cluster = Running("three", N1);
        var reports = cluster.View().Reports;
        var command = new SwitchPartMaintenance(["n1"], IsOn: true);

        Assert.StartsWith(
            "this needs a newer release on every node",
            Assert.Single(Upgrade.WhyNotReadBy(N2, cluster.State, command, reports)),
            StringComparison.Ordinal
        );
        Assert.NotEmpty(Upgrade.WhyNotReadBy(N2, cluster.State, new BeginDatabase("shop", N1, "n1.1", 1), reports));
        Assert.Empty(Upgrade.WhyNotReadBy(N1, cluster.State, command, reports));
        Assert.Empty(Upgrade.WhyNotReadBy(N2, cluster.State, new EnterMaintenance(), reports));
    }

    [Theory]
    [InlineData(FeatureLevel.Third, true)]
    [InlineData(FeatureLevel.Fourth, false)]
    public void WhyNotReadBy_ClusterStop_NeedsALeaderOfTheFourthLevel(int level, bool isRefused)
    {
        var cluster = Running("three", N1);
        var reports = cluster.View().Reports;
        reports = reports.SetItem(N2, reports[N2] with { Report = reports[N2].Report with { Level = level } });

        var whyNot = Upgrade.WhyNotReadBy(N2, cluster.State, new SwitchCluster(IsStop: true), reports);

        Assert.Equal(isRefused, whyNot.Any(why => why.Contains("newer release on every", StringComparison.Ordinal)));
    }

    /// <summary>The first release records a link-local address without its interface. The upgrade must neither restart
    /// the address nor lose its owner.</summary>
    [Fact]
    public void Upgrade_LinkLocalAddressIsHeld_StaysAndIsHeldForItsInterface()
    {
        var cluster = new ModelCluster();
        cluster.Ask(new Configure(LinkLocal("lan, fe80::1, 64, eth0, /s")));
        foreach (var node in cluster.State.Nodes.Keys)
            cluster.Host(node).Install(FeatureLevel.First);
        cluster.Settle();
        var before = Slot(cluster);
        Assert.Equal((FeatureLevel.First, "ip:fe80::1"), (cluster.State.Level, before.HeldIdentity));
        var two = LinkLocal("lan, fe80::1, 64, eth0, /s\ndmz, fe80::1, 64, eth1, /s");
        Assert.Contains(
            "a link-local address on several interfaces needs a newer drcm",
            Assert
                .Single(Decider.Decide(cluster.State, new Configure(two) { Reports = cluster.View().Reports }).Refusals)
                .Sentence,
            StringComparison.Ordinal
        );

        foreach (var node in cluster.State.Nodes.Keys)
            cluster.Host(node).Install(FeatureLevel.Newest);
        cluster.Settle();

        Assert.Equal((before.Token, "ip:fe80::1%eth0"), (Slot(cluster).Token, Slot(cluster).HeldIdentity));
        Assert.Equal(before.Id, cluster.State.Holders["ip:fe80::1%eth0"]);
        Assert.DoesNotContain("ip:fe80::1", cluster.State.Holders.Keys);
        cluster.Ask(new Configure(two));
        cluster.Settle();
        Assert.Equal(before.Token, Slot(cluster).Token);

        static SlotState Slot(ModelCluster cluster) =>
            cluster.State.Slots.Values.Single(s => s.Id.Resource.Nickname == "lan");
    }

    /// <summary>The second release records a disk as its row has it. The upgrade must neither restart it nor lose its
    /// owner, nor mix up two rows for the same disk.</summary>
    [Fact]
    public void Upgrade_DiskIsHeld_StaysAndIsHeldUnderOneNameForAllSpellings()
    {
        var cluster = new ModelCluster();
        cluster.Ask(new Configure(Disks("/dev/disk/by-uuid/0c1f, /srv/a/")));
        foreach (var node in cluster.State.Nodes.Keys)
            cluster.Host(node).Install(FeatureLevel.Second);
        cluster.Settle();
        var before = Held(cluster);
        Assert.Equal(
            (FeatureLevel.Second, "filesystem:/dev/disk/by-uuid/0c1f /srv/a"),
            (cluster.State.Level, before[0].HeldIdentity)
        );

        foreach (var node in cluster.State.Nodes.Keys)
            cluster.Host(node).Install(FeatureLevel.Newest);
        cluster.Settle();

        Assert.Equal(
            ["filesystem:UUID=0c1f /srv/a", "filesystem:-U 0c1f /srv/a"],
            Held(cluster).Select(s => s.HeldIdentity)
        );
        Assert.Equal(before.Select(s => s.Token), Held(cluster).Select(s => s.Token));
        cluster.Ask(new Configure(Disks("UUID=0c1f, /srv/a")));
        cluster.Settle();
        Assert.Equal(before.Select(s => s.Token), Held(cluster).Select(s => s.Token));

        static SlotState[] Held(ModelCluster cluster) =>
            [.. cluster.State.Slots.Values.Where(s => s.HeldIdentity.Length > 0)];
    }

    private static string Disks(string first) =>
        CanonicalText.Render(
            CmConfigReader
                .Read(
                    $"""
                    [CM_SERVER]
                    [CM_FILESYSTEMS]
                    a, {first}, /s
                    b, -U 0c1f, /srv/a, /s
                    [CM_OPTIONS]
                    filesystem:a, exclusive=yes
                    filesystem:b, exclusive=yes
                    [CM_NODE]
                    nodename = n1
                    hostname = a.example.com
                    keep_alive_ip = 192.0.2.1
                    node_filesystems = a, b
                    [CM_NODE]
                    nodename = n2
                    hostname = b.example.com
                    keep_alive_ip = 192.0.2.2
                    """
                )
                .Definition!
        );

    private static string LinkLocal(string rows) =>
        CanonicalText.Render(
            CmConfigReader
                .Read(
                    $"""
                    [CM_SERVER]
                    [CM_IPADDRS]
                    {rows}
                    [CM_NODE]
                    nodename = n1
                    hostname = a.example.com
                    keep_alive_ip = 192.0.2.1
                    node_floating_ip_addrs = lan{(rows.Contains("dmz", StringComparison.Ordinal) ? ", dmz" : "")}
                    [CM_NODE]
                    nodename = n2
                    hostname = b.example.com
                    keep_alive_ip = 192.0.2.2
                    """
                )
                .Definition!
        );

    [Fact]
    public void Table_Rows_AreOfALevelThatSomebodyLacks() =>
        Assert.All(FeatureTable.All, f => Assert.InRange(f.Level, FeatureLevel.First + 1, FeatureLevel.Newest));

    /// <summary>The cluster before its newer features were enabled.</summary>
    private static ModelCluster Older(ModelCluster cluster) =>
        cluster.At(cluster.State with { Level = FeatureLevel.First });

    private static Decision Configure(ModelCluster cluster, string name) =>
        Decider.Decide(
            cluster.State,
            new Configure(StoryRun.Definition(name)) { Reports = cluster.View().Reports },
            Table
        );

    /// <param name="upgraded">Nodes with the newest release. The others run the first release.</param>
    private static ModelCluster Running(string name, params NodeId[] upgraded)
    {
        var cluster = new ModelCluster();
        cluster.Ask(new Configure(StoryRun.Definition(name)));
        foreach (var node in cluster.State.Nodes.Keys)
            cluster.Host(node).Install(upgraded.Contains(node) ? FeatureLevel.Newest : FeatureLevel.First);
        cluster.Settle();
        return cluster;
    }
}
