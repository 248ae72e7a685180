using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model.Ocf;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Syntax;
using Xunit;

namespace Drcm.Property.Tests.Configuration.Ocf;

/// <summary>Findings of <c>drcm config check</c> for rows with OCF agents, from what the agents print.</summary>
public sealed class OcfCheckTests
{
    private const string Path = "/usr/lib/ocf/resource.d/heartbeat/pgsql";

    private const string Good = "ocf:heartbeat:pgsql pgdata=/srv/db";

    [Fact]
    public void Check_GoodRow_FindsNothing() => Assert.Empty(Check(Good, Installed()));

    [Fact]
    public void Check_PackageNotInstalled_NamesIt()
    {
        var found = Assert.Single(Check(Good, FakeHost.Complete()));

        Assert.Equal(
            "error: the OCF agent ocf:heartbeat:pgsql of service:db is not installed; the package resource-agents has "
                + "it: install it on every node",
            Words(found)
        );
    }

    [Theory]
    [InlineData(
        "ocf:heartbeat:pqsql pgdata=/srv/db",
        "error: the OCF agent ocf:heartbeat:pqsql of service:db is not installed; did you mean ocf:heartbeat:pgsql?"
    )]
    [InlineData(
        "ocf:heartbeat:pgsql pgdata=/srv/db prot=1",
        "error: ocf:heartbeat:pgsql has no parameter prot; did you mean port?; "
            + "drcm agents show ocf:heartbeat:pgsql describes them"
    )]
    [InlineData(
        "ocf:heartbeat:pgsql",
        "error: ocf:heartbeat:pgsql of service:db needs the parameter pgdata (data directory); "
            + "add pgdata=VALUE behind ocf:heartbeat:pgsql"
    )]
    [InlineData("ocf:heartbeat:pgsql pgdata=/srv/db trace_ra=1 OCF_CHECK_LEVEL=10", "")]
    public void Check_Row_IsComparedWithTheMetadata(string script, string expected) =>
        Assert.Equal(expected, string.Join('\n', Check(script, Installed()).Select(Words)));

    /// <summary>This is only a warning, since the disk may be mounted on another node.</summary>
    [Fact]
    public void Check_ValidateAllFails_IsAWarningInItsWords()
    {
        var host = Installed();
        host.Invalid = OcfExit.WhyNotValid(
            5,
            "Dec 20 INFO: looking\nocf-exit-reason:/srv/db doesn't exist\nDec 20 ERROR: giving up\n"
        );

        Assert.StartsWith(
            "warning: ocf:heartbeat:pgsql of service:db says: not possible on this node: /srv/db doesn't exist; ",
            Words(Assert.Single(Check(Good, host))),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Check_AgentThatNeedsPromotion_IsRefusedForThat()
    {
        var host = FakeHost.Complete().With("/usr/lib/ocf/resource.d/heartbeat/galera", 0b111_101_101);
        host.OcfAgents["/usr/lib/ocf/resource.d/heartbeat/galera"] = OcfMetadataTests.Database.Replace(
            "\"meta-data\"",
            "\"promote\"",
            StringComparison.Ordinal
        );

        Assert.StartsWith(
            "error: ocf:heartbeat:galera does its work only when one of several instances is promoted, "
                + "which drcm does not do",
            Words(Assert.Single(Check("ocf:heartbeat:galera", host))),
            StringComparison.Ordinal
        );
    }

    /// <summary>All nodes calculate takeovers with the stop timeout in cm.cfg, so a longer one that the agent advises
    /// has to be set there.</summary>
    [Theory]
    [InlineData("self_fence = sysrq", "", "service:db, stop_timeout=120")]
    [InlineData("self_fence = sysrq", "service:db, stop_timeout=5", "")]
    [InlineData("", "", "")]
    public void AdvisedStops_LongerThanTheNodesCountOn_AreFound(string server, string options, string row) =>
        Assert.Equal(
            row,
            string.Join('\n', AdvisedStops.Of(Read(Good, server, options).Definition!, Installed()).Select(f => f.Row))
        );

    private static FakeHost Installed()
    {
        var host = FakeHost.Complete().With(Path, 0b111_101_101);
        host.OcfAgents[Path] = OcfMetadataTests.Database;
        return host;
    }

    private static IEnumerable<Diagnostic> Check(string script, FakeHost host) =>
        HostCheck.Check(Read(script), FakeHost.ConfigPath, null, host);

    private static CmConfigFile Read(string script, string server = "", string options = "") =>
        CmConfigReader.Read(Sample.Text(server: server, services: $"db, db, {script}", options: options));

    private static string Words(Diagnostic found) =>
        $"{found.Severity.ToString().ToLowerInvariant()}: {found.What}; {found.Remedy}";
}
