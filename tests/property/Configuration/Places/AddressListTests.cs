using Drcm.Property.Tests.Decisions;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Configuration.Places;

/// <summary>Rows with one address for each network.</summary>
public sealed class AddressListTests
{
    private const string Both = "'10.1.0.50|10.2.0.50'";

    [Fact]
    public void Render_List_IsReadBackAndNeedsTheFifthLevel()
    {
        var definition = Sample.Good(File("shop, '10.1.0.50 | 10.2.0.50', nodes=all"));

        Assert.Equal("10.1.0.50|10.2.0.50", definition.Resources.Single().Summary);
        Assert.Contains("10.2.0.50", definition.OwnAddresses);
        Assert.Equal(Structure.Of(definition), Structure.Of(StoredText.Read(CanonicalText.Render(definition))));
        Assert.Equal(
            "a row with one address for each network",
            Assert.Single(FeatureTable.Missing(FeatureTable.All, definition, FeatureLevel.Fourth)).Name
        );
    }

    [Theory]
    [InlineData("'10.1.0.50|'", "an address is missing beside a |")]
    [InlineData("'10.1.0.50|oslo'", "is not an IP address")]
    [InlineData("'2001:db8::5|2001:DB8:0::5'", "the row has 2001:db8::5 twice")]
    [InlineData("'10.1.0.50|2001:db8::5'", "the row mixes IPv4 and IPv6")]
    [InlineData("'2001:db8::5|fe80::1'", "fe80::1 is link-local")]
    [InlineData("'10.1.0.50|224.0.0.1'", "224.0.0.1 is a multicast address")]
    [InlineData("'10.1.0.50|10.0.1.2'", "ip:shop has the keep_alive_ip of n2")]
    [InlineData(Both + ", 24, eth0", "cannot have a netmask, an interface or a script")]
    [InlineData(Both + ", nodes=all\nmail, 10.2.0.50", "(ip:10.2.0.50), and exclusive")]
    public void Read_BadList_IsRefused(string values, string what) =>
        Assert.Contains(CmConfigReader.Read(File($"shop, {values}, nodes=all")).Diagnostics, d =>
            d.Severity != Severity.Warning && d.What.Contains(what, StringComparison.Ordinal)
        );

    [Theory]
    [InlineData("10.1.0.1/24", "eth0 10.1.0.50/24")]
    [InlineData("10.2.0.1/25", "eth0 10.2.0.50/25")]
    [InlineData("10.9.0.1/8 10.2.0.1/24", "eth1 10.2.0.50/24")]
    [InlineData("10.2.0.1/24 10.1.0.1/24", "eth1 10.1.0.50/24")]
    [InlineData("10.3.0.1/24", null)]
    [InlineData("10.1.0.50/8", null)]
    public void In_NetworksOfAHost_IsTheFirstAddressInTheSmallest(string own, string? expected)
    {
        var networks = own.Split(' ')
            .Select(text => text.Split('/'))
            .Select((parts, i) => new HostNetwork($"eth{i}", IPAddress.Parse(parts[0]), int.Parse(parts[1])));

        Assert.Equal(expected, Row(Both).In(networks)?.Summary);
    }

    [Fact]
    public void Link_LongList_EndsWithAWholeAddress()
    {
        string[] all = [.. Enumerable.Range(1, 8).Select(i => $"2001:db8:{i}:1111:2222:3333:4444:5555")];

        Assert.Equal($"auto:{all[0]}|{all[1]}", Row(string.Join('|', all)).Link);
    }

    [Theory]
    [InlineData("'10.1.0.50|10.0.0.50'", null)]
    [InlineData(Both, "this host has no address in the network of 10.1.0.50 or 10.2.0.50")]
    [InlineData(
        "'10.0.0.50|10.0.0.51'",
        "10.0.0.50 and 10.0.0.51 are in the same network of this host, which takes only one address of ip:shop"
    )]
    public void Check_List_WarnsUnlessOneAddressFits(string list, string? expected)
    {
        var host = FakeHost.Complete().With("/etc/drcm/resources/ipv4addr.sh", 0b111_101_101);
        host.Addresses = [new HostAddress("eth0", "10.0.0.1", 24)];
        var file = CmConfigReader.Read(File($"shop, {list}, nodes=all"));

        var findings = HostCheck.Check(file, FakeHost.ConfigPath, new NodeId("n1"), host);

        Assert.Equal(expected, findings.SingleOrDefault(f => f.What.Contains(".0.50", StringComparison.Ordinal))?.What);
    }

    /// <summary>O14.</summary>
    [Theory]
    [InlineData(Both, "10.2.0.50", SlotPhase.Free)]
    [InlineData("10.2.0.50", Both, SlotPhase.Free)]
    [InlineData(Both, "'10.3.0.50|10.1.0.50'", SlotPhase.Free)]
    [InlineData(Both, "'10.3.0.50|10.4.0.50'", SlotPhase.Started)]
    public void Configure_FormerRowStillRuns_NewOneWaitsIfTheyShareAnAddress(string old, string next, SlotPhase phase)
    {
        var cluster = new ModelCluster();
        Apply("old, 10.9.0.50, 24, eth0, nodes=n1");
        foreach (var node in cluster.State.Nodes.Keys)
            cluster.Host(node).Install(FeatureLevel.Newest);
        cluster.Settle();
        Apply($"old, {old}, nodes=n1");
        cluster.Settle();
        Assert.Equal(cluster.State.Holders, StateSnapshot.Decode(StateSnapshot.Encode(cluster.State)).Holders);
        var owner = cluster.Host(new NodeId("n1"));

        owner.IsStuck = true;
        Apply($"next, {next}, nodes=n2");
        cluster.Settle();
        Assert.Equal(phase, cluster.State.Slots.Values.Single(s => !s.IsRetired).Phase);

        owner.IsStuck = false;
        cluster.Settle();
        Assert.Equal(SlotPhase.Started, Assert.Single(cluster.State.Slots.Values).Phase);
        Assert.Equal(next.Split('|').Length, cluster.State.Holders.Count);

        void Apply(string row) => cluster.Ask(new Configure(CanonicalText.Render(Sample.Good(File(row)))));
    }

    private static IpAddressDefinition Row(string list) =>
        Assert.IsType<IpAddressDefinition>(Sample.Good(File($"shop, {list}, nodes=all")).Resources.Single());

    private static string File(string rows) =>
        $"[CM_SERVER]\n[CM_IPADDRS]\n{rows}\n{Sample.Node("n1", 1)}{Sample.Node("n2", 2)}{Sample.Node("n3", 3)}";
}
