using Drcm.StateMachine.Configuration.Model.Ocf;
using Xunit;

namespace Drcm.Property.Tests.Configuration.Ocf;

public sealed class OcfMetadataTests
{
    /// <summary>Real agents print a DTD that cannot be downloaded, and warnings before and after the
    /// metadata.</summary>
    public const string Database = """
        warning: no such locale
        <?xml version="1.0"?>
        <!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd">
        <resource-agent name="db" version="1.2">
        <version>1.0</version>
        <longdesc lang="en">
        Manages a database,
        as one instance.

        Needs:
        - a directory
        - an account
        </longdesc>
        <shortdesc lang="en">Manages a database</shortdesc>
        <parameters>
        <parameter name="pgdata" unique="1" required="1">
        <longdesc lang="en">Where the data &amp; the logs are.</longdesc>
        <shortdesc lang="en">data directory</shortdesc>
        <content type="string" default="" />
        </parameter>
        <parameter name="port">
        <shortdesc lang="en">port</shortdesc>
        <content type="integer" default="5432" />
        </parameter>
        </parameters>
        <actions>
        <action name="start" timeout="120s" />
        <action name="stop" timeout="2min" />
        <action name="monitor" depth="0" timeout="30" interval="30" />
        <action name="monitor" depth="10" timeout="45s" interval="30" />
        <action name="meta-data" timeout="soon" />
        </actions>
        </resource-agent>

        """;

    [Fact]
    public void Read_AnAgent_HasParametersTimeoutsAndParagraphs()
    {
        var metadata = OcfMetadata.Read(0, Database);

        Assert.Equal((null, "1.2", "Manages a database"), (metadata.Problem, metadata.Version, metadata.Short));
        Assert.Equal("Manages a database, as one instance.\n\nNeeds:\n- a directory\n- an account", metadata.Long);
        Assert.Equal(
            [
                new OcfParameter(
                    "pgdata",
                    "string",
                    "",
                    IsRequired: true,
                    "data directory",
                    "Where the data & the logs are."
                ),
                new OcfParameter("port", "integer", "5432", IsRequired: false, "port", ""),
            ],
            metadata.Parameters
        );
        Assert.Equal(
            [120, 120, 45, null],
            new[] { "start", "stop", "monitor", "meta-data" }.Select(a => metadata.TimeoutOf(a)?.TotalSeconds)
        );
    }

    [Theory]
    [InlineData(null, Database, "did not print its metadata within 10 s")]
    [InlineData(5, "no such command", "prints no metadata (exit 5)")]
    [InlineData(0, "<resource-agent><a></resource-agent>", "prints damaged metadata")]
    [InlineData(0, "<resource-agent><longdesc>&passwords;</longdesc></resource-agent>", "prints damaged metadata")]
    public void Read_Nothing_SaysWhy(int? exitCode, string output, string problem) =>
        Assert.StartsWith(problem, OcfMetadata.Read(exitCode, output).Problem, StringComparison.Ordinal);

    /// <summary>pgsql and mysql support promotion, but can also run as a single instance without it.</summary>
    [Fact]
    public void NeedsPromotion_AnAgentWithPromote_DependsOnTheAgent()
    {
        var promotable = OcfMetadata.Read(
            0,
            Database.Replace("\"meta-data\"", "\"promote\"", StringComparison.Ordinal)
        );

        Assert.Equal([true, false], new[] { "galera", "pgsql" }.Select(promotable.NeedsPromotion));
        Assert.False(OcfMetadata.Read(0, Database).NeedsPromotion("galera"));
    }
}
