using System.Net;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Configuration.Syntax;
using Xunit;

namespace Drcm.Property.Tests.Configuration.Places;

/// <summary>Rows with <c>nodes=</c>, and rows that leave out their usual values.</summary>
public sealed class ShortFormTests
{
    private const string Scripts = "/etc/drcm/resources";

    [Fact]
    public void Read_ShortFile_IsTheDefinitionOfTheLongOne()
    {
        var lists = File(
            $"""
            [CM_IPADDRS]
            web, 10.0.0.50, 24, eth0, {Scripts}/ipv4addr.sh
            six, 2001:db8::5, 64, eth0, {Scripts}/ipv6addr.sh
            [CM_SERVICES]
            web, nginx, {Scripts}/service.sh
            [CM_CRONTABS]
            jobs, /etc/drcm/crontabs/jobs, /etc/cron.d, {Scripts}/crontab.sh
            [CM_FILESYSTEMS]
            data, nas:/data, /data, {Scripts}/nfs.sh
            [CM_APPLICATIONS]
            app, root:root, start, stop
            [CM_GROUPS]
            web, ip:web, service:web
            """,
            n1: "node_groups = web\nnode_backup_floating_ip_addrs = n2:six",
            n2: "node_backup_groups = n1:web\nnode_floating_ip_addrs = six\nnode_backup_crontabs = n3:jobs",
            n3: "node_backup_groups = n1:web\nnode_backup_floating_ip_addrs = n2:six\nnode_crontabs = jobs\n"
                + "node_filesystems = data\nnode_applications = app"
        );
        var rows = File(
            """
            [CM_IPADDRS]
            web, 10.0.0.50, 24, eth0
            six, 2001:db8::5, 64, eth0, nodes=n2 all
            [CM_SERVICES]
            web, nginx
            [CM_CRONTABS]
            jobs, /etc/drcm/crontabs/jobs, /etc/cron.d, nodes = n3  n2 # at night
            [CM_FILESYSTEMS]
            data, nas:/data, /data, nodes=n3
            [CM_APPLICATIONS]
            app, root:root, start, stop, nodes=n3
            [CM_GROUPS]
            web, ip:web, service:web, nodes=all
            """
        );

        Assert.Empty(CmConfigReader.Read(rows).Diagnostics);
        Assert.Equal(CanonicalText.Render(Sample.Good(lists)), CanonicalText.Render(Sample.Good(rows)));
        Assert.Empty(CmConfigReader.Missing(lists, FeatureLevel.Third));
    }

    [Fact]
    public void Read_AllAndAFurtherNode_ItIsABackupAndTheWitnessIsNot()
    {
        var definition = Sample.Good(File("[CM_SERVICES]\nweb, nginx, nodes=all") + Sample.Node("n4", 9));

        var nodes = Topology.Of(definition).InOrder.Single().Candidates.Select(c => definition.Nodes[c].Id.Value);

        Assert.Equal(["n1", "n2", "n3", "n4"], nodes);
    }

    [Theory]
    [InlineData("web, nginx, nodes=n1\n#\n#", "node_services = web", "service:web", "node_services")]
    [InlineData("web, nginx, nodes=n1\n#\n#", "node_backup_services = n1:web", "service:web", "node_backup_services")]
    [InlineData("web, nginx\n[CM_GROUPS]\ng, service:web, nodes=n1", "node_groups = g", "group:g", "node_groups")]
    [InlineData("web, nginx\n[CM_GROUPS]\ng, service:web, nodes=n1", "node_services = web", "group:g", "node_services")]
    [InlineData(
        "web, nginx\n[CM_GROUPS]\ng, service:web, nodes=n1",
        "node_backup_groups = n1:g",
        "group:g",
        "node_backup_groups"
    )]
    public void Read_BothWays_IsAnErrorThatNamesBothLines(string rows, string list, string name, string key)
    {
        var text = File($"[CM_SERVICES]\n{rows}", n2: list);

        var finding = Sample.Single(text);

        Assert.Equal(Severity.Error, finding.Severity);
        Assert.Equal(
            $"{name} gets its nodes twice: from nodes= on line {LineOf(text, "nodes=n1")}, "
                + $"and from {key} on line {LineOf(text, list)}",
            finding.What
        );
    }

    [Theory]
    [InlineData("[CM_SERVICES]\nweb, nginx, nodes=n1 nn2", "names the unknown node \"nn2\"; did you mean n2?")]
    [InlineData("[CM_SERVICES]\nweb, nginx, nodes=n1 w", "the witness w runs no resources")]
    [InlineData("[CM_SERVICES]\nweb, nginx, nodes=", "nodes= of service:web is empty")]
    [InlineData("[CM_SERVICES]\nweb, nginx, nodes=n1, exclusive=yes", "as the last value")]
    [InlineData("[CM_SERVICES]\nweb, nginx, nodes=n1,nn2", "3:22: error: service:web names the unknown node")]
    [InlineData("[CM_IPADDRS]\nweb, 10.0.0.50, nodes=all, with=check:x", "write ip:web, with=... in [CM_OPTIONS]")]
    [InlineData("[CM_CRONTABS]\njobs, /srv/jobs, nodes=all", "write jobs, /srv/jobs, /etc/cron.d")]
    [InlineData("[CM_IPADDRS]\nweb, 10.0.0.50/33, nodes=n1", "\"33\" is not a netmask")]
    [InlineData("[CM_IPADDRS]\nweb, 10.0.0.0/24, nodes=n1", "is the network itself")]
    [InlineData("[CM_IPADDRS]\nweb, 10.0.0.50/24, 24, eth0, nodes=n1", "remove the prefix length")]
    [InlineData("[CM_SERVICES]\nweb, nginx\n[CM_GROUPS]\ng, nodes=n1, service:web", "as the last value")]
    [InlineData(
        "[CM_SERVICES]\nweb, nginx, nodes=n2\n[CM_GROUPS]\ng, service:web, nodes=n1",
        "from nodes= on line 3, and from group:g on line 5"
    )]
    [InlineData($"[CM_SERVICES]\nweb, {Scripts}/service.sh, nodes=n1", "the row has 2, not 3")]
    [InlineData($"[CM_IPADDRS]\nweb, 10.0.0.50, 24, {Scripts}/ipv4addr.sh, nodes=n1", "the row has 4, not 5")]
    [InlineData("[CM_IPADDRS]\nweb, 10.0.0.50, 24, nodes=n1", "the row has 3, not 5")]
    [InlineData("[CM_IPADDRS]\nweb, 10.0.0.500, nodes=n1", "is not an IP address")]
    [InlineData("[CM_IPADDRS]\nweb, 224.0.0.5, nodes=n1", "is a multicast address")]
    [InlineData("[CM_IPADDRS]\nweb, fe80::1, nodes=n1", "is link-local")]
    [InlineData("[CM_IPADDRS]\nweb, 10.0.0.50, auto, auto, /opt/mine, nodes=n1", "and the usual script")]
    [InlineData("[CM_IPADDRS]\nweb, 10.0.0.50, nodes=n1\n[CM_OPTIONS]\nip:web, probe=script", "needs netmask")]
    [InlineData("[CM_FILESYSTEMS]\ndata, /dev/sda1, /data, nodes=n1", "the row has 3, not 4")]
    public void Read_WrongRow_HasOneError(string rows, string expected)
    {
        var error = Assert.Single(CmConfigReader.Read(File(rows)).Diagnostics, d => d.Severity == Severity.Error);

        Assert.Contains(expected, error.Render("cm.cfg"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("10.0.0.50, nodes=n1,n3, n2", "10.0.0.50, nodes=n1 n3 n2")]
    [InlineData("10.0.0.50\n[CM_GROUPS]\ng, ip:web, nodes=n2,all", "10.0.0.50\n[CM_GROUPS]\ng, ip:web, nodes=n2 all")]
    [InlineData("10.0.0.50/24, eth0, nodes=all", "10.0.0.50, 24, eth0, nodes=all")]
    [InlineData("10.0.0.50/24, nodes=all", "10.0.0.50, auto/24, auto, nodes=all")]
    [InlineData("2001:db8::5/64, eth0, /opt/own, nodes=all", "2001:db8::5, 64, eth0, /opt/own, nodes=all")]
    public void Read_OtherSpelling_MeansTheSameAndWaitsForTheUpgrade(string typed, string plain)
    {
        var (one, other) = (File($"[CM_IPADDRS]\nweb, {typed}"), File($"[CM_IPADDRS]\nweb, {plain}"));

        Assert.Equal(CanonicalText.Render(Sample.Good(other)), CanonicalText.Render(Sample.Good(one)));
        Assert.Single(CmConfigReader.Missing(one, FeatureLevel.Fourth));
        Assert.Empty(CmConfigReader.Missing(other, FeatureLevel.Fourth));
    }

    [Fact]
    public void Read_MemberWithoutItsComma_TheErrorComesBeforeItsEffects()
    {
        const string rows = "[CM_IPADDRS]\nweb, 10.0.0.50\n[CM_SERVICES]\nweb nginx\n";

        var found = CmConfigReader.Read(File($"{rows}[CM_GROUPS]\nweb, ip:web, service:web, nodes=all")).Diagnostics;

        Assert.Equal([5, 7, 3], found.Select(d => d.Line));
        Assert.Equal("it gets its nodes from the group on line 7, so correct that first", found[^1].Remedy);
    }

    [Fact]
    public void Read_StartCommandThatSetsAVariable_KeepsItsMeaning()
    {
        var text = File("[CM_APPLICATIONS]\napp, root:root, nodes=all start, stop");

        Assert.Equal("stop", Assert.IsType<ApplicationDefinition>(Sample.Good(text).Resources.Single()).StopProgram);
    }

    [Theory]
    [InlineData("nodes=3 ensure", "nodes=3 ensure")]
    [InlineData("nodes=all check", "nodes=all check")]
    [InlineData("nodes=n1 /opt/ensure", "nodes=n1 /opt/ensure")]
    [InlineData("\"nodes=n1\"", "nodes=n1")]
    public void Read_CommandThatSetsAVariable_KeepsItsMeaning(string written, string command)
    {
        var text = File($"[CM_APPLICATIONS]\napp, root:root, start, stop, {written}", n1: "node_applications = app");

        Assert.Equal(command, Assert.IsType<ApplicationDefinition>(Sample.Good(text).Resources.Single()).EnsureScript);
    }

    [Theory]
    [InlineData("[CM_SERVICES]\nweb, nginx", "node_services")]
    [InlineData("[CM_IPADDRS]\nweb, 10.0.0.50, 24, eth0", "node_floating_ip_addrs")]
    [InlineData("[CM_CRONTABS]\nweb, /etc/drcm/crontabs/web, /etc/cron.d", "node_crontabs")]
    public void Read_ScriptThatSetsAVariable_KeepsItsMeaning(string row, string list)
    {
        var resource = Sample.Good(File($"{row}, nodes=n1 /opt/own.sh", n1: $"{list} = web")).Resources.Single();

        Assert.Equal("nodes=n1 /opt/own.sh", Assert.IsAssignableFrom<ScriptedDefinition>(resource).Script);
    }

    [Fact]
    public void IsAnotherThan_RowOnLoopbackLosesItsInterface_AddressRestarts()
    {
        var named = Sample.Good(File("[CM_IPADDRS]\nweb, 10.0.0.50, 32, lo, nodes=all")).Resources.Single();

        Assert.True(named.IsAnotherThan(Sample.Good(File("[CM_IPADDRS]\nweb, 10.0.0.50, nodes=all")).Resources[0]));
    }

    [Fact]
    public void Render_AddressWithoutInterface_IsStoredAndShownReadably()
    {
        var file = CmConfigReader.Read(File("[CM_IPADDRS]\nweb, 10.0.0.50, nodes=all"));
        var definition = file.Definition!;

        Assert.Equal(Structure.Of(definition), Structure.Of(StoredText.Read(CanonicalText.Render(definition))));
        Assert.Equal(Structure.Of(definition), Structure.Of(Sample.Good(CanonicalText.Render(definition, file.Local))));
        Assert.Single(FeatureTable.Missing(FeatureTable.All, definition, FeatureLevel.Third));
    }

    [Theory]
    [InlineData("10.0.0.50", "eth1 10.0.0.50/25")]
    [InlineData("10.0.0.50/32", "eth1 10.0.0.50/32")]
    [InlineData("10.0.0.200", "eth0 10.0.0.200/16")]
    [InlineData("2001:db8::50", "eth2 2001:db8::50/64")]
    [InlineData("192.0.2.50", null)]
    [InlineData("198.51.100.50", null)]
    public void In_NetworksOfAHost_IsTheSmallestOfAnotherAddress(string address, string? expected)
    {
        HostNetwork[] networks =
        [
            Network("eth0", "10.0.1.1", 16),
            Network("eth1", "10.0.0.1", 25),
            Network("eth2", "2001:db8::1", 64),
            Network("eth3", "192.0.2.50", 24),
            Network("lo", "198.51.100.1", 24),
        ];
        var row = Sample.Good(File($"[CM_IPADDRS]\nweb, {address}, nodes=all")).Resources.Single();

        Assert.Equal(expected, Assert.IsType<IpAddressDefinition>(row).In(networks)?.Summary);

        static HostNetwork Network(string name, string own, int bits) => new(name, IPAddress.Parse(own), bits);
    }

    [Theory]
    [InlineData("10.0.0.50", null)]
    [InlineData("10.0.9.50", "this host has no address in the network of 10.0.9.50")]
    [InlineData("10.0.0.255", "10.0.0.255 is the broadcast address of its network, with the netmask 24")]
    public void Check_AddressWithoutInterface_NamesWhatPreventsItsStart(string address, string? expected)
    {
        var host = FakeHost.Complete().With($"{Scripts}/ipv4addr.sh", 0b111_101_101);
        host.Addresses = [new HostAddress("eth0", "10.0.0.1", 24)];
        var file = CmConfigReader.Read(File($"[CM_IPADDRS]\nweb, {address}, nodes=all"));

        var findings = HostCheck.Check(file, FakeHost.ConfigPath, new NodeId("n1"), host);

        Assert.Equal(expected, findings.SingleOrDefault(f => f.Prevents is not null)?.What);
    }

    [Fact]
    public void IsAnotherThan_RowLosesNetmaskAndInterface_AddressKeepsRunning()
    {
        var named = Sample.Good(File("[CM_IPADDRS]\nweb, 10.0.0.50, 24, eth0, nodes=all")).Resources.Single();
        var auto = Sample.Good(File("[CM_IPADDRS]\nweb, 10.0.0.50, nodes=all")).Resources.Single();

        Assert.Equal((false, true), (named.IsAnotherThan(auto), auto.IsAnotherThan(named)));
    }

    private static int LineOf(string text, string part) =>
        text[..text.IndexOf(part, StringComparison.Ordinal)].Count(c => c == '\n') + 1;

    private static string File(string rows, string n1 = "", string n2 = "", string n3 = "") =>
        $"[CM_SERVER]\n{rows}\n{Sample.Node("w", 4, "witness = 1")}"
        + Sample.Node("n1", 1, n1)
        + Sample.Node("n2", 2, n2)
        + Sample.Node("n3", 3, n3);
}
