using Drcm.Cli.Changing.Joining;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Views.Protocol.Joining;
using Xunit;

namespace Drcm.Property.Tests.Configuration.Joining;

/// <summary>The parts of a join that need no daemon.</summary>
public sealed class JoiningTests
{
    private static readonly NewNode First = new(null, "a.example.com", "10.0.0.1", IsWitness: false);

    private static readonly string Site =
        First.FirstFile()
        + """
            node_groups = shop
            node_crontabs = jobs
            fence = /etc/drcm/fence_own, ip=10.0.1.1
            [CM_IPADDRS]
            shop, 10.0.0.50, 24, eth0, /etc/drcm/resources/ipv4addr.sh --password-file /etc/drcm/secret
            [CM_POSTGRES]
            shop, 17/main
            [CM_GROUPS]
            shop, postgres:shop, ip:shop
            [CM_CRONTABS]
            jobs, /etc/drcm/crontabs/jobs, /etc/cron.d, /opt/crontab.sh
            [CM_CHECKS]
            alive, /etc/drcm/alive.sh
            [CM_REPLICATION]
            www, cron:jobs, /srv/www, copy
            """;

    [Theory]
    [InlineData("\n", "")]
    [InlineData("\n", "# no end of line")]
    [InlineData("\r\n", "")]
    public void AddTo_AnyFile_KeepsItsTextAndGetsTheNode(string lineEnd, string rest)
    {
        var file = First.FirstFile().ReplaceLineEndings(lineEnd) + rest;

        var next = new NewNode("w", "b", "fd00::2", IsWitness: true).AddTo(file);

        Assert.StartsWith(file, next, StringComparison.Ordinal);
        Assert.Equal(next.ReplaceLineEndings(lineEnd), next);
        Assert.Equal(
            [("a", false), ("w", true)],
            CmConfigReader.Read(next).Definition!.Nodes.Select(n => (n.Id.Value, n.IsWitness))
        );
    }

    [Theory]
    [InlineData("n1\nfence = x", "a", "10.0.0.1")]
    [InlineData("n1", "a # b", "10.0.0.1")]
    [InlineData("", "a", "10.0.0.1")]
    [InlineData("n1", "a", "10.0.0.1, 10.0.0.2")]
    public void WhyNot_ValueWouldWriteMoreThanItself_IsRefused(string name, string hostname, string address) =>
        Assert.NotNull(new NewNode(name, hostname, address, IsWitness: false).WhyNot());

    [Fact]
    public void Token_WrittenAndRead_HasItsSecretAndKnowsOnlyItsKey()
    {
        var secret = Enumerable.Repeat((byte)0xfb, InvitationToken.PartBytes).ToArray();
        var text = new InvitationToken(secret, InvitationToken.PinOf("key"u8)).Text;

        var read = InvitationToken.Read(text)!;

        Assert.Equal(secret, read.Secret.ToArray());
        Assert.True(read.IsOf("key"u8));
        Assert.False(read.IsOf("other"u8));
        Assert.All([text[1..], $"{text}A", $"B{text[1..]}", $"{text[..^1]}!", $"{text[..^4]}    "], wrong =>
            Assert.Null(InvitationToken.Read(wrong))
        );
    }

    [Fact]
    public void Named_NodeAndWitness_AreTheProgramsAndTemplatesThatEachNeeds()
    {
        var definition = CmConfigReader.Read(Site).Definition!;

        Assert.Equal(
            ["alive.sh", "crontabs/jobs", "fence_own", "resources/ipv4addr.sh"],
            TravellingFiles.Named(definition, "/etc/drcm", isWitness: false).Select(p => p["/etc/drcm/".Length..])
        );
        Assert.Equal("/etc/drcm/fence_own", Assert.Single(TravellingFiles.Named(definition, "/etc/drcm", true)));
    }

    [Theory]
    [InlineData("/etc/drcm/.auth/authkey")]
    [InlineData("/etc/drcm/other/.auth/authkey")]
    [InlineData("/etc/drcm/resources/../../shadow")]
    [InlineData("/etc/drcm-other/x.sh")]
    [InlineData("/etc/drcm/cm.cfg")]
    [InlineData("/etc/drcm/resources/")]
    public void WhyNot_PathIsNoScriptBelowTheDirectory_IsRefused(string path) =>
        Assert.NotNull(TravellingFiles.WhyNot(path, "/etc/drcm", UnixFileMode.UserRead));

    [Fact]
    public void ReplacedData_NodeWithADatabase_IsAlwaysAskedAndOthersAreNot()
    {
        var definition = CmConfigReader.Read(new NewNode(null, "b", "10.0.0.2", false).AddTo(Site)).Definition!;

        var place = Assert.Single(ReplacedData.Of(definition, definition.Nodes[0], new FakeHost()));

        Assert.StartsWith("any data in 17/main, by a copy of postgres:shop", place, StringComparison.Ordinal);
        Assert.Empty(ReplacedData.Of(definition, definition.Nodes[1], new FakeHost()));
    }

    [Theory]
    [InlineData("web, 10.0.0.50", "eth0", true)]
    [InlineData("web, 10.0.0.50", "lo", false)]
    [InlineData("web, 10.0.0.50", "eth1", false)]
    [InlineData("web, 10.0.0.50, 24, eth0", "eth0", true)]
    [InlineData("web, 10.0.0.50, 24, eth0", "lo", false)]
    public void ReplacedData_HostHasAFloatingAddress_IsAskedIfTheNodeWouldRemoveIt(string row, string on, bool isAsked)
    {
        var definition = CmConfigReader
            .Read(
                $"""
                [CM_SERVER]
                [CM_IPADDRS]
                {row}, nodes=a
                [CM_NODE]
                nodename = a
                hostname = a
                keep_alive_ip = 10.0.0.1
                """
            )
            .Definition!;
        var host = new FakeHost { Addresses = [new("eth0", "10.0.0.1", 24), new(on, "10.0.0.50", 24)] };

        Assert.Equal(isAsked, ReplacedData.Of(definition, definition.Nodes[0], host).Any());
    }

    [Fact]
    public void OnlyAddress_LoopbackLinkLocalAndIpv6BesideOne_IsThatOne()
    {
        string[] all = ["127.0.0.1", "::1", "fe80::1", "fd00::1", "10.0.0.1"];
        var host = new FakeHost { Addresses = [.. all.Select(address => new HostAddress("eth0", address, 24))] };

        Assert.Equal("10.0.0.1", InitCommand.OnlyAddress(host));
    }
}
