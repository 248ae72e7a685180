using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Configuration.Syntax;
using Xunit;

namespace Drcm.Property.Tests.Configuration;

/// <summary>Files as people type them, paste them, or save them on other systems.</summary>
public sealed class HandTypedTests
{
    private const string File = """
        [CM_SERVER]
        [CM_SERVICES]
        web, nginx, /etc/drcm/service.sh
        db, postgresql, /etc/drcm/service.sh
        [CM_OPTIONS]
        service: web, stop_timeout=7
        [CM_NODE]
        nodename = a
        hostname = a.example.com
        keep_alive_ip = 192.0.2.1
        node_services = web, db
        """;

    [Fact]
    public void Read_BlankAfterTheKind_IsThatResource()
    {
        var read = CmConfigReader.Read(File);
        Assert.Empty(read.Diagnostics);
        Assert.Equal(
            new TimeLimit(TimeSpan.FromSeconds(7)),
            read.Definition!.Resources.Single(r => r.Id.Nickname == "web").StopTimeout
        );
    }

    [Theory]
    [InlineData("\r\n")]
    [InlineData("\r")]
    public void Read_LineEndsOfOtherSystems_MeansTheSame(string end) =>
        Assert.Equal(
            CmConfigReader.Read(File).Definition?.Resources,
            CmConfigReader.Read(File.Replace("\n", end, StringComparison.Ordinal)).Definition?.Resources
        );

    [Theory]
    [InlineData("on", true)]
    [InlineData("Off", false)]
    public void Read_OnAndOff_AreFlags(string word, bool isOn) =>
        Assert.Equal(
            isOn,
            CmConfigReader
                .Read(File.Replace("[CM_SERVER]", $"[CM_SERVER]\ncron_guard = {word}", StringComparison.Ordinal))
                .Local.GuardsCrontabs
        );

    [Theory]
    [InlineData("failback = manual", "failback = Manual")]
    [InlineData("failback = delay=30", "failback = DELAY=30")]
    [InlineData("self_fence = watchdog\nwatchdog = /dev/watchdog1", "self_fence = Watchdog\nwatchdog = /dev/watchdog1")]
    [InlineData(
        "[CM_OPTIONS]\nservice:web, foreign=stop, with=none",
        "[CM_OPTIONS]\nservice:web, foreign=STOP, with=None"
    )]
    [InlineData("arbitration_ip = none", "arbitration_ip = None")]
    [InlineData(
        "[CM_ALERTS]\nmail, to=a@example.com, severity=critical",
        "[CM_ALERTS]\nmail, to=a@example.com, severity=Critical"
    )]
    public void Read_WordInCapitals_MeansTheSame(string small, string capital)
    {
        var expected = CmConfigReader.Read(
            File.Replace("[CM_SERVER]", $"[CM_SERVER]\n{small}", StringComparison.Ordinal)
        );
        var read = CmConfigReader.Read(
            File.Replace("[CM_SERVER]", $"[CM_SERVER]\n{capital}", StringComparison.Ordinal)
        );
        Assert.NotEqual(
            CanonicalText.Render(CmConfigReader.Read(File).Definition!),
            CanonicalText.Render(expected.Definition!)
        );
        Assert.Equal(CanonicalText.Render(expected.Definition!), CanonicalText.Render(read.Definition!));
        Assert.Equal(expected.Diagnostics.Select(d => d.What), read.Diagnostics.Select(d => d.What));
    }

    [Theory]
    [InlineData("nginx", "ng\uFFFDnx", 8, "this character is not UTF-8")]
    [InlineData("web, nginx", "web,\u00A0nginx", 5, "this blank does not separate words (U+00A0)")]
    [InlineData("nginx", "nginx\u200B", 11, "there is an invisible character (U+200B)")]
    [InlineData("service.sh\ndb", "service.sh \u2013type x\ndb", 34, "this dash begins no option (U+2013)")]
    [InlineData("nginx", "\u201Cnginx\u201D", 6, "a typographic quote does not quote (U+201C)")]
    [InlineData("nginx", "ngin\uFF58", 10, "this is a full-width character (U+FF58)")]
    [InlineData("nginx", "ng\u0456nx", 8, "this letter is not Latin, as the one beside it is (U+0456)")]
    public void Read_CharacterThatLooksLikeAnother_IsNamedWithItsPlace(string from, string to, int column, string what)
    {
        var found = Assert.Single(CmConfigReader.Read(File.Replace(from, to, StringComparison.Ordinal)).Diagnostics);
        Assert.Equal((3, column, what), (found.Line, found.Column, found.What));
    }

    [Fact]
    public void Read_NamesWithoutCommas_ShowsHow()
    {
        var found = CmConfigReader.Read(File.Replace("web, db", "web db", StringComparison.Ordinal)).Diagnostics;
        Assert.Contains(found, d => d.Remedy == "separate names by commas: web, db");
    }

    [Fact]
    public void Read_MoreNodesThanAClusterTakes_IsRefused()
    {
        var nodes = string.Concat(
            Enumerable
                .Range(1, 129)
                .Select(n => $"[CM_NODE]\nnodename = n{n}\nhostname = n{n}\nkeep_alive_ip = 192.0.2.{n}\n")
        );
        var read = CmConfigReader.Read($"[CM_SERVER]\n{nodes}");
        Assert.Null(read.Definition);
        Assert.Contains(read.Diagnostics, d => d.What == "129 nodes are more than 128");
    }

    [Fact]
    public void Read_SecretThatShowHasHidden_IsRefused()
    {
        var read = CmConfigReader.Read(
            File.Replace(
                "node_services",
                "fence = fence_ipmilan, password=***\nnode_services",
                StringComparison.Ordinal
            )
        );
        Assert.Contains(read.Diagnostics, d => d.What.StartsWith("password of fence is ***", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("a.example.com", "a.example.com", "a")]
    [InlineData("a.example.com", "a", "a")]
    [InlineData("a", "a.example.com", "a")]
    [InlineData("a.example.com", "a.example.org", null)]
    public void NodeOf_HostWithOrWithoutItsDomain_IsFoundIfOneFits(string hostname, string host, string? node) =>
        Assert.Equal(
            node,
            CmConfigReader
                .Read(File.Replace("a.example.com", hostname, StringComparison.Ordinal))
                .Definition!.NodeOf(host)
                ?.Id.Value
        );

    [Fact]
    public void Check_NamesThatTheHostLacks_AreWarnedOf()
    {
        var text = File.Replace(
                "/etc/drcm/service.sh\ndb",
                "/etc/drcm/resources/service.sh\ndb",
                StringComparison.Ordinal
            )
            .Replace(
                "[CM_OPTIONS]",
                "[CM_APPLICATIONS]\nshop, ghost:ghost, /opt/shop/run, pkill shop\n[CM_OPTIONS]",
                StringComparison.Ordinal
            )
            .Replace("node_services", "node_applications = shop\nnode_services", StringComparison.Ordinal);
        var host = FakeHost.Complete().WithText("/etc/passwd", "root:x:0:0::/root:/bin/sh\n");
        host.Units["nginx"] = "LoadState=not-found\n";
        var found = HostCheck
            .Check(CmConfigReader.Read(text), FakeHost.ConfigPath, node: null, host)
            .Select(d => d.What)
            .ToArray();
        Assert.Contains("this host has no unit nginx", found);
        Assert.Contains("this host has no user ghost", found);
        Assert.Contains("this host has no /opt/shop/run, which starts application:shop", found);
    }

    /// <param name="bytes">One character for each byte.</param>
    [Theory]
    [InlineData("# Gr\u00FC\u00DFe, 5 \u0080\r\na = 1\n", "# Grüße, 5 €\r\na = 1\n")]
    [InlineData("a = \u00C3\u00A4 # \u00FC\n# \u00C3\u00B6", "a = ä # ü\n# ö")]
    [InlineData("a = \"x # \u00FC\", b\\#\u00FC # \u00FC #", "a = \"x # \uFFFD\", b\\#\uFFFD # ü #")]
    [InlineData("# \u00FC\ra = \u00FC\r", "# ü\ra = \uFFFD\r")]
    [InlineData("\u00EF\u00BB\u00BF# \u00FC", "# ü")]
    [InlineData("\u00FF\u00FE#\0\u00FC\0", "#ü")]
    public void Text_NotUtf8_KeepsCommentsAndMarksValues(string bytes, string text) =>
        Assert.Equal(text, CmEncoding.Text(Encoding.Latin1.GetBytes(bytes)));
}
