using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Configuration.Syntax;
using Xunit;

namespace Drcm.Property.Tests.Configuration;

/// <summary>Settings and lines of pg_hba.conf in cm.cfg.</summary>
public sealed class ServerRowsTests
{
    private const string Settings = "[CM_POSTGRES_SETTINGS]\n",
        Access = "[CM_POSTGRES_HBA]\n";

    [Theory]
    [InlineData("shop, Work_Mem=64MB  # more", "work_mem = '64MB'")]
    [InlineData("shop, shared_preload_libraries = a, b", "shared_preload_libraries = 'a, b'")]
    [InlineData("shop, search_path = \"$user\", public", "search_path = '\"$user\", public'")]
    [InlineData("shop, archive_command = cp '%p' /a\\b", "archive_command = 'cp ''%p'' /a\\\\b'")]
    [InlineData("shop, log_line_prefix = '%m \\# ''x'' '", "log_line_prefix = '%m # ''x'' '")]
    public void Read_Setting_ReachesTheServerAlsoFromTheLogAndFromConfigShow(string row, string line)
    {
        var file = Read(Settings + row);
        var definition = file.Definition!;

        Assert.Empty(Errors(file));
        Assert.All(
            [
                definition,
                StoredText.Read(CanonicalText.Render(definition)),
                CmConfigReader.Read(CanonicalText.Render(definition, file.Local)).Definition!,
            ],
            d => Assert.Equal(line, PostgresSections.ForServer(Assert.Single(d.ServerLines).Text))
        );
    }

    [Theory]
    [InlineData(Settings + "work_mem = 1MB, 2", "the row does not begin with the nickname of a database")]
    [InlineData(Settings + "shp, work_mem = 1MB", "there is no postgres:shp")]
    [InlineData(Settings + "shop, work_mem =", "work_mem has no value")]
    [InlineData(Settings + "shop, a = 'b' include 'c'", "the quotes of a do not end with its value")]
    [InlineData(Settings + "shop, Hot_Standby = off", "drcm decides hot_standby")]
    [InlineData(Settings + "shop, port = 1", "port differs between hosts, or cannot change under drcm")]
    [InlineData(
        Settings + "shop, synchronous_commit = 'Local'",
        "with synchronous_commit = local, a takeover loses rows"
    )]
    [InlineData(Settings + "shop, fsync = fal", "with fsync = fal, a power cut destroys the data")]
    [InlineData(Settings + "shop, a = 1\nshop, A = 2", "shop has \"a\" twice (line 10)")]
    [InlineData(Access + "shop, include other", "\"include other\" is no whole line of pg_hba.conf")]
    public void Read_RowWouldDoHarmOrIsWrong_IsAnError(string rows, string error) =>
        Assert.Equal(error, Assert.Single(Errors(Read(rows))));

    [Fact]
    public void Between_LinesChange_NamesEachWithoutItsSecret()
    {
        const string ldap = "shop, host all all ::/0 ldap ldapbindpasswd=hush\n",
            local = "shop, local all all peer\n";
        var from = Read($"{Settings}shop, a = 1\nshop, b = 1\n{Access}{local}{ldap}").Definition!;
        var to = Read(
            $"{Settings}shop, a = 2\n{Access}{ldap}{local}{ldap.Replace("::", "::1", StringComparison.Ordinal)}"
        );

        Assert.Equal(
            """
            ~ postgres:shop: a = 1 -> a = 2
            - postgres:shop: b = 1
            + postgres:shop: host all all ::1/0 ldap ldapbindpasswd=***
            ~ postgres:shop: another order in [CM_POSTGRES_HBA]
            """,
            string.Join('\n', DefinitionChanges.Between(from, to.Definition!))
        );
    }

    [Fact]
    public void Missing_ClusterHasAnEarlierRelease_NamesTheSection() =>
        Assert.Equal(
            "[CM_POSTGRES_SETTINGS]",
            Assert
                .Single(
                    FeatureTable.Missing(
                        FeatureTable.All,
                        Read($"{Settings}shop, a = 1").Definition!,
                        FeatureLevel.Third
                    )
                )
                .Name
        );

    private static IEnumerable<string> Errors(CmConfigFile file) =>
        file.Diagnostics.Where(d => d.Severity == Severity.Error).Select(d => d.What);

    private static CmConfigFile Read(string rows) =>
        CmConfigReader.Read(
            $"""
            [CM_SERVER]
            [CM_POSTGRES]
            shop, 17/main
            [CM_NODE]
            nodename = n1
            hostname = n1
            keep_alive_ip = 192.0.2.1
            node_postgres = shop
            {rows}
            """
        );
}
