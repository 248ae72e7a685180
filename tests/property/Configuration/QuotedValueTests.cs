using Drcm.Property.Tests.Decisions;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Decisions;
using Xunit;

namespace Drcm.Property.Tests.Configuration;

/// <summary>A comma inside a value: in a quoted value it is text. In an unquoted value it is reported, because it would
/// shift the columns that follow.</summary>
public sealed class QuotedValueTests
{
    private const string Shop = "shop, root:root, \"/opt/shop/run --ports 80,443\", /opt/shop/halt";

    private static readonly ResourceId ShopId = new(ResourceKind.Application, "shop");

    [Theory]
    [InlineData(
        "/opt/shop/run --ports 80,443, /opt/shop/halt",
        "stop_program \"443\" names no program",
        "\"/opt/shop/run --ports 80,443\""
    )]
    [InlineData(
        "/opt/shop/run --ports 80\\,443, /opt/shop/halt",
        "start_program \"/opt/shop/run --ports 80\\\" ends within quotes or after a backslash",
        "\"/opt/shop/run --ports 80\\,443\""
    )]
    [InlineData(
        "/opt/shop/run -x \"a,b\", /opt/shop/halt",
        "start_program \"/opt/shop/run -x \"a\" ends within quotes or after a backslash",
        "\"/opt/shop/run -x \"\"a,b\"\"\""
    )]
    [InlineData(
        "/opt/shop/run, /opt/shop/halt a,-b",
        "ensure_script \"-b\" names no program",
        "\"/opt/shop/halt a,-b\""
    )]
    [InlineData(
        "/opt/shop/run --ports 80,443, /opt/shop/halt, /opt/shop/look",
        "missing or extra values: the row has 6, not 4 or 5",
        "\"/opt/shop/run --ports 80,443\""
    )]
    public void Read_CommaInACommand_IsAnErrorWhoseRemedyCanBePasted(string commands, string what, string quoted)
    {
        var file = CmConfigReader.Read(Sample.Text(applications: $"shop, root:root, {commands}"));

        var finding = Assert.Single(file.Diagnostics);
        Assert.Equal((Severity.Error, 14, what), (finding.Severity, finding.Line, finding.What));
        Assert.EndsWith(
            $"put a value with a comma in double quotes: {quoted}",
            finding.Remedy,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain(file.Definition!.Resources, r => r.Id == ShopId);

        var bare = quoted[1..^1].Replace("\"\"", "\"", StringComparison.Ordinal);
        var mended = CmConfigReader.Read(
            Sample.Text(applications: $"shop, root:root, {commands.Replace(bare, quoted, StringComparison.Ordinal)}")
        );
        Assert.DoesNotContain(mended.Diagnostics, d => d.Severity == Severity.Error);
    }

    [Fact]
    public void Read_CommaInTheOptionsOfAScript_SaysHowToQuote()
    {
        const string start = "share, 192.0.2.20:/srv/web, /mnt/web, ",
            script = "/etc/drcm/resources/nfs.sh --options rw,hard";

        Assert.Equal(
            $"write nickname, source, target, resource_script; put a value with a comma in double quotes: \"{script}\"",
            Sample.Single(Sample.Text(filesystems: start + script)).Remedy
        );
        Assert.Equal(
            script,
            Sample
                .Good(Sample.Text(filesystems: $"{start}\"{script}\"", node2: "node_filesystems = share"))
                .Resources.OfType<FilesystemDefinition>()
                .Last()
                .Script
        );
    }

    [Fact]
    public void Read_BackslashesBeforeQuotes_SaysHowToWriteThem()
    {
        var remedy = Sample
            .Single(Sample.Text(applications: "shop, root:root, \"/opt/run \\\"a, b\\\"\", /opt/stop"))
            .Remedy;

        Assert.Equal("write a double quote inside quotes twice: \"/opt/run \"\"a, b\"\"\"", remedy);
    }

    [Theory]
    [InlineData("\"/opt/run a,b\"", "/opt/run a,b")]
    [InlineData(" \"/opt/run \"\"a, b\"\" # c\" ", "/opt/run \"a, b\" # c")]
    [InlineData("\"/opt/run\"", "/opt/run")]
    [InlineData("\"/opt/my app/run\" -x", "\"/opt/my app/run\" -x")]
    [InlineData("'/opt/my app/run'", "'/opt/my app/run'")]
    [InlineData("\"\"\"/opt/my app/run\"\"\"", "\"/opt/my app/run\"")]
    public void Read_Quotes_AreTakenOffWhereTheyStandAroundAWholeValue(string written, string expected)
    {
        var definition = Sample.Good(
            Sample.Text(applications: $"shop, root:root, {written}, stop", node2: "node_applications = shop")
        );
        var text = CanonicalText.Render(definition);

        Assert.Equal(
            expected,
            definition.Resources.OfType<ApplicationDefinition>().Single(a => a.Id == ShopId).StartProgram
        );
        Assert.Equal(Structure.Of(definition), Structure.Of(StoredText.Read(text)));
        Assert.Equal(Structure.Of(definition), Structure.Of(CmConfigReader.Read(text).Definition));
    }

    [Fact]
    public void Read_QuotedValues_InEverySection()
    {
        var file = CmConfigReader.Read(
            Sample.Text(
                server: "log_dir = \"/var/log/a,b\" # remark",
                options: "\"service:web\", \"start_timeout=7\"",
                node1: "fence = fence_any, \"passwd=a,b#c\", port=1",
                node2: "node_backup_services = \"a:web\"",
                rest: "[CM_ALERTS]\nwebhook, \"url=https://example.com/?for=a,b\", secret_file=/s\n[CM_REPLICATION]\n"
                    + "www, ip:web, \"/srv/a,b\", copy"
            )
        );
        var definition = file.Definition!;

        Assert.Equal("/var/log/a,b", file.Local.LogDir);
        Assert.Equal(
            TimeSpan.FromSeconds(7),
            definition.Resources.Single(r => r.Id.ToString() == "service:web").StartTimeout.Time
        );
        Assert.Equal(["passwd=a,b#c", "port=1"], definition.Nodes[0].Fence!.Options);
        Assert.Equal(
            "service:web@a",
            Assert.Single(definition.Nodes[1].Backups, b => b.Resource.Kind == ResourceKind.Service).ToString()
        );
        Assert.Equal("https://example.com/?for=a,b", Assert.Single(definition.Alerts).Url);
        Assert.Equal(Structure.Of(definition), Structure.Of(StoredText.Read(CanonicalText.Render(definition))));
    }

    [Theory]
    [InlineData("\"a,b\", u:g, start, stop", "the nickname \"a,b\" has a comma, which separates nicknames in lists")]
    [InlineData("x, u:g, start, stop, \"\"", "a value is empty")]
    public void Read_QuotedValueThatCannotBe_IsAnError(string row, string what) =>
        Assert.Equal(what, Sample.Single(Sample.Text(applications: row)).What);

    [Theory]
    [InlineData("fence = fence_any, password='secret'", "password of fence")]
    [InlineData("[CM_ALERTS]\nmail, to='ops@example.com'", "to")]
    public void Read_SingleQuotesThatNoShellReads_Warn(string lines, string name)
    {
        var finding = Sample.Single(Sample.Text(node2: lines));

        Assert.Equal(
            (Severity.Warning, $"the single quotes in {name} are part of its value"),
            (finding.Severity, finding.What)
        );
    }

    /// <summary>The text after the # is lost, for example an option of fence.</summary>
    [Fact]
    public void Read_CommentWithoutABlankBeforeIt_Warns()
    {
        var finding = Sample.Single(Sample.Text(node1: "fence = fence_any, plug=a#b, action=reboot"));

        Assert.Equal((Severity.Warning, 26), (finding.Severity, finding.Column));
        Assert.Equal("write \\# if it belongs to the value, else put a blank before it", finding.Remedy);
    }

    [Fact]
    public void Render_WithSettingsOfTheNode_ShowsQuotesAndReadsBack()
    {
        var file = CmConfigReader.Read(Sample.Text(applications: Shop, node2: "node_applications = shop"));

        var shown = CmConfigReader.Read(CanonicalText.Render(file.Definition!, file.Local));

        Assert.Contains($"\n{Shop}\n", CanonicalText.Render(file.Definition!, file.Local), StringComparison.Ordinal);
        Assert.Empty(shown.Diagnostics);
        Assert.Equal(ConfigDigest.Of(file.Definition!), ConfigDigest.Of(shown.Definition!));
    }

    /// <summary>The first release reads its run table with the reader of cm.cfg, which would read <c>443"</c> as the
    /// stop program of this row.</summary>
    [Fact]
    public void RenderResource_WithAComma_IsRefusedByTheFirstRelease()
    {
        var shop = Application(Shop);
        var quoted = Application("shop, root:root, \"\"\"/opt/my shop/run\"\"\", stop");

        Assert.Equal(shop, StoredText.ReadResource(CanonicalText.RenderResource(shop)));
        Assert.Null(CmConfigReader.Read(CanonicalText.RenderResource(shop)).Definition);
        Assert.Equal(quoted, StoredText.ReadResource(CanonicalText.RenderResource(quoted)));
        Assert.Contains(
            "\nshop, root:root, \"/opt/my shop/run\", stop\n",
            CanonicalText.RenderResource(quoted),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("\"a, b", "a quoted value without its end")]
    [InlineData("\"a\"b", "text after a quoted value")]
    public void ReadResource_DamagedQuotes_AreRefused(string value, string what) =>
        Assert.Contains(
            what,
            Assert
                .Throws<StoredTextException>(() =>
                    StoredText.ReadResource($"{StoredSection.QuotedHead}[CM_SERVICES]\nx, {value}\n")
                )
                .Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void Configure_WithAComma_NeedsTheNewReleaseOnEveryNode()
    {
        var (comma, bare) = (
            Sample.Good(Sample.Text(applications: Shop, node2: "node_applications = shop")),
            Sample.Good(Sample.Text())
        );
        NodeId older = comma.Nodes[1].Id;
        var cluster = new ModelCluster { Leader = comma.Nodes[0].Id };
        cluster.Ask(new Configure(CanonicalText.Render(bare)));
        cluster.Host(comma.Nodes[0].Id).Install(FeatureLevel.Newest);
        cluster.Host(older).Install(FeatureLevel.First);
        cluster.Settle();
        var (text, reports) = (CanonicalText.Render(comma), cluster.View().Reports);

        Assert.Equal(
            $"a quoted comma in cm.cfg needs a newer drcm on {older} (1.0): upgrade drcm there, or take the node out "
                + "of the configuration first",
            Assert.Single(Decider.Decide(cluster.State, new Configure(text) { Reports = reports }).Refusals).Sentence
        );
        Assert.Contains(
            $"needs a newer drcm on {older} (1.0), which leads",
            Assert.Single(Upgrade.WhyNotReadBy(older, cluster.State, new Configure(text), reports)),
            StringComparison.Ordinal
        );
        Assert.Empty(Upgrade.WhyNotReadBy(comma.Nodes[0].Id, cluster.State, new Configure(text), reports));
        Assert.Empty(Upgrade.WhyNotReadBy(older, cluster.State, new Configure(CanonicalText.Render(bare)), reports));
    }

    [Theory]
    [InlineData(
        "/opt/run --options rw,hard, /opt/stop",
        "stop_program of application:shop is hard, and this host has no such program"
    )]
    [InlineData(
        "\"/opt/my shop/run\", /opt/stop",
        "start_program of application:shop runs /opt/my, and /opt/my shop/run is one file"
    )]
    [InlineData("ctl start, ctl stop, /opt/look", null)]
    public void Check_CommandThatIsProbablyQuotedWrongly_Warns(string commands, string? what)
    {
        var file = CmConfigReader.Read(
            Sample.Text(applications: $"shop, root:root, {commands}", node2: "node_applications = shop")
        );

        var findings = HostCheck.Check(
            file,
            "/etc/drcm/cm.cfg",
            new NodeId("b"),
            FakeHost.Complete().With("/opt/my shop/run", 0b111_101_101).With("/opt/run", 0b111_101_101)
        );

        Assert.Equal(
            what is null ? [] : [(Severity.Warning, 14, what)],
            findings.Select(f => (f.Severity, f.Line, f.What))
        );
    }

    private static ApplicationDefinition Application(string row) =>
        Sample
            .Good(Sample.Text(applications: row, node2: "node_applications = shop"))
            .Resources.OfType<ApplicationDefinition>()
            .Single(a => a.Id == ShopId);
}
