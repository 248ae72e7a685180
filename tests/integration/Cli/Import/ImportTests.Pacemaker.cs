using Drcm.Cli.Migration.Import.Common;
using Drcm.Cli.Migration.Import.Pacemaker;
using Drcm.StateMachine.Configuration.Reading;
using Xunit;

namespace Drcm.Integration.Tests.Cli.Import;

/// <summary>The import from Pacemaker.</summary>
public sealed partial class ImportTests
{
    [Fact]
    public void Pacemaker_PasswordsInWhatIsLeft_AreNotPrinted()
    {
        var remarks = Remarks(
            PacemakerImport.Of(
                """
                <cib><configuration><nodes><node id="1" uname="n1"/></nodes>
                <resources><bundle id="b"><podman image="db" options="-e DB_PASSWORD=Mark3r"/></bundle></resources>
                <alerts><alert id="a" path="/bin/a">
                <recipient id="r" value="https://u:Mark3r@example.com/"/></alert></alerts>
                </configuration></cib>
                """,
                ""
            )
        );

        Assert.Contains("https://u:***@example.com/", remarks, StringComparison.Ordinal);
        Assert.DoesNotContain("Mark3r", remarks, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Off", "-INFINITY", "false", "-INFINITY")]
    [InlineData("0", "-INFINITY", "false", "-INFINITY")]
    [InlineData("Yes", "-infinity", "true", "-INFINITY")]
    public void Pacemaker_AnotherSpelling_GivesTheSameFile(
        string symmetric,
        string score,
        string usualSymmetric,
        string usualScore
    )
    {
        Assert.Equal(Imported(usualSymmetric, usualScore), Imported(symmetric, score));

        static string Imported(string symmetric, string score) =>
            PacemakerImport
                .Of(
                    Read("pacemaker/cib.xml")
                        .Replace("-INFINITY", score, StringComparison.Ordinal)
                        .Replace(
                            "</cluster_property_set>",
                            $"""<nvpair name="symmetric-cluster" value="{symmetric}"/></cluster_property_set>""",
                            StringComparison.Ordinal
                        ),
                    ""
                )
                .Render("");
    }

    [Fact]
    public void Pacemaker_GivesExactlyThisFileAndTheseRemarks()
    {
        var cluster = PacemakerImport.Of(Read("pacemaker/cib.xml"), "192.0.2.11 h1\n192.0.2.12 h2\n192.0.2.13 h3\n");

        Golden("pacemaker/expected.cfg", cluster.Render("Pacemaker"));
        Golden("pacemaker/expected.txt", Remarks(cluster));
        Assert.False(CmConfigReader.Read(cluster.Render("")).HasErrors);
    }

    /// <summary>Each file is the output of <c>pcs config</c> for the same cluster. It lists the resources in another
    /// order.</summary>
    [Theory]
    [InlineData("pcs-0.10.txt")]
    [InlineData("pcs-0.11.txt")]
    [InlineData("pcs-0.12.txt")]
    public void Pacemaker_OutputOfPcs_GivesTheSameCluster(string file)
    {
        const string hosts = "192.0.2.11 h1\n192.0.2.12 h2\n192.0.2.13 h3\n";
        var (cib, pcs) = (
            PacemakerImport.Of(Read("pacemaker/cib.xml"), hosts),
            PacemakerImport.Of(Read($"pacemaker/{file}"), hosts)
        );

        Assert.Equal(
            cib.Render("").Split('\n').Order(StringComparer.Ordinal),
            pcs.Render("").Split('\n').Order(StringComparer.Ordinal)
        );
        Assert.Equal(
            Remarks(cib).Split('\n').Order(StringComparer.Ordinal),
            Remarks(pcs).Split('\n').Order(StringComparer.Ordinal)
        );
    }

    /// <summary>Constraints and devices as administrators write them: the address is placed with its web server and
    /// starts before it, and a node has two fence devices.</summary>
    [Fact]
    public void Pacemaker_EverythingWithoutACounterpart_IsListed()
    {
        var cluster = PacemakerImport.Of(Read("pacemaker/pcs-rest.txt"), "192.0.2.11 alpha\n192.0.2.12 beta\n");

        Golden("pacemaker/pcs-rest.cfg", cluster.Render("Pacemaker"));
        Golden("pacemaker/pcs-rest-remarks.txt", Remarks(cluster));
        var file = CmConfigReader.Read(cluster.Render(""));
        Assert.False(file.HasErrors);
        Assert.Contains("password=a#b,c \"d\" \\e", file.Definition!.Nodes[0].Fence!.Options);
    }

    /// <summary>A host with two power supplies runs until both outlets are off.</summary>
    [Fact]
    public void Pacemaker_HostWithTwoOutlets_IsFencedAtBoth()
    {
        var file = CmConfigReader.Read(
            ImportSamples.Import(ImportSamples.Read("import/samples/outlets.xml")).Render("")
        );

        Assert.Contains("port=1", file.Definition!.Nodes[0].Fence!.Options);
        Assert.Contains("port=2,3", file.Definition.Nodes[1].Fence!.Options);
    }

    [Fact]
    public void Pacemaker_LocationWithALifetime_IsListedAndDecidesNothing()
    {
        var cluster = ImportSamples.Import(ImportSamples.Read("import/samples/outlets.xml"));

        Assert.Equal("n1", cluster.Resources.Single(r => r.Name == "service:web").Home);
        Assert.Contains(cluster.Left, l => l.StartsWith("rsc_location loc-life ", StringComparison.Ordinal));
    }

    [Fact]
    public void Pacemaker_BanWithALifetime_NamesItsNode()
    {
        var cluster = ImportSamples.Import(ImportSamples.Read("import/samples/outlets.xml"));

        Assert.Contains(cluster.Left, l =>
            l.StartsWith("cli-ban-web ", StringComparison.Ordinal)
            && l.EndsWith("web may run on n1", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void Pacemaker_LocationSetWithAClone_SaysThatTheCloneIsLeftOut()
    {
        var cluster = ImportSamples.Import(ImportSamples.Read("import/samples/outlets.xml"));

        Assert.Equal("n2", cluster.Resources.Single(r => r.Name == "ip:vip").Home);
        Assert.Contains("rsc_location loc-set: counts only for vip, not for dlm-clone", cluster.Left);
    }

    /// <summary>Late releases of pcs sort the members of sets, and print neither nodes nor resources of some
    /// constraints. Everything else is the same as in the CIB.</summary>
    [Theory]
    [InlineData("house-pcs-0.9.txt")]
    [InlineData("house-pcs-0.10.7.txt")]
    [InlineData("house-pcs-0.11.7.txt")]
    [InlineData("house-pcs-0.12.0.txt")]
    public void Pacemaker_RealOutputOfPcs_NamesTheSameRows(string file)
    {
        var cib = ImportSamples.Import(ImportSamples.Read("import/samples/house.xml"));
        var pcs = ImportSamples.Import(ImportSamples.Read($"import/samples/{file}"));

        Assert.Equal(
            cib.Resources.Select(Row).Order(StringComparer.Ordinal),
            pcs.Resources.Select(Row).Order(StringComparer.Ordinal)
        );
        Assert.Equal(
            cib.Groups.Select(g => string.Join(' ', g.Members)),
            pcs.Groups.Select(g => string.Join(' ', g.Members))
        );
        Assert.Equal(
            cib.Nodes.Select(n => string.Join(' ', n.Fence.Order(StringComparer.Ordinal)))
                .Order(StringComparer.Ordinal),
            pcs.Nodes.Select(n => string.Join(' ', n.Fence.Order(StringComparer.Ordinal))).Order(StringComparer.Ordinal)
        );

        static string Row(ImportedResource resource) =>
            $"{resource.Name} {string.Join(' ', resource.Values)} "
            + $"{string.Join(' ', resource.Options.Where(o => !o.Contains("with=")))}";
    }

    /// <summary>pcs cuts <c>pcmk_host_map</c> at the width of the terminal: another number would fence another
    /// outlet.</summary>
    [Theory]
    [InlineData("farm-80-columns.txt")]
    [InlineData("farm-91-columns.txt")]
    public void Pacemaker_WrappedOutputOfPcs_GivesTheSameCluster(string file)
    {
        var wrapped = ImportSamples.Print(ImportSamples.Import(ImportSamples.Read($"import/samples/{file}")));

        Assert.Equal(ImportSamples.Print(ImportSamples.Import(ImportSamples.Read("import/samples/farm.txt"))), wrapped);
        Assert.Contains("port=22", wrapped, StringComparison.Ordinal);
    }

    [Fact]
    public void Pacemaker_OutputCutByATerminal_IsRefused()
    {
        var text = ImportSamples
            .Read("import/samples/farm.txt")["farm.txt"]
            .Replace("storage-02.example.net:22", "storage-02.example.net:2\n2", StringComparison.Ordinal);

        Assert.Contains(
            "it is the rest of a line that was cut",
            Assert.Throws<FormatException>(() => PacemakerImport.Of(text, "")).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Pacemaker_DefaultsAsPcs09PrintsThem_CountAsThoseOf010() =>
        Assert.Equal(
            ImportSamples.Print(ImportSamples.Import(ImportSamples.Read("import/samples/stickiness-pcs-0.10.txt"))),
            ImportSamples.Print(ImportSamples.Import(ImportSamples.Read("import/samples/stickiness-pcs-0.9.txt")))
        );

    [Theory]
    [InlineData("<cib><configuration>", "line 1")]
    [InlineData("<html/>", "not a cluster information base")]
    [InlineData("Cluster Name: web", "neither XML nor the output of pcs config")]
    [InlineData("Cluster Name: web\nPacemaker Nodes:\n", "it lists no nodes")]
    public void Pacemaker_AnotherFile_SaysWhatItIsNot(string text, string expected) =>
        Assert.Contains(
            expected,
            Assert.Throws<FormatException>(() => PacemakerImport.Of(text, "")).Message,
            StringComparison.Ordinal
        );
}
