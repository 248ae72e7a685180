using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Server;

[Calm]
public sealed class ServerEnvironmentTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task StartAsync_DebianHasVariables_TheServerGetsThem()
    {
        await using var database = await TestDatabase.MakeAsync();
        var files = AsOnDebian(database);
        files.Owner.Store(database.Beside("more"), "REGION eu-west-1 # included\n");
        files.Owner.Store(
            database.Beside("environment"),
            """
            # A comment
            SECRET = 'it''s \'$(a)\' # "b"'
            PATH = '/opt/bin:/usr/bin:/bin'
            PGDATA = '/elsewhere'
            no.name = 1
            include 'more'
            export WRONG=secret
            """
        );
        var notices = new List<string>();
        new DatabaseSettings(files).Write("", SyncList.Closed);

        await new DatabaseServer(files, notices.Add).StartAsync(Test);

        var variables = (await File.ReadAllTextAsync($"/proc/{database.Server.Running!.Id}/environ", Test)).Split('\0');
        Assert.Equal(
            ["PATH=/opt/bin:/usr/bin:/bin", "REGION=eu-west-1", "SECRET=it's '$(a)' # \"b\""],
            variables
                .Where(v => v.Split('=')[0] is "PATH" or "REGION" or "SECRET" or "DRCM_CARRIED_0")
                .Order(StringComparer.Ordinal)
        );
        Assert.Equal(
            $"PostgreSQL starts without {database.Beside("environment")}:7; write NAME = 'value' there",
            Assert.Single(notices)
        );
    }

    [Fact]
    public async Task Ending_VariableOfTheUnitAndOptionsOfPgCtl_AreNamedWithoutValues()
    {
        await using var database = await TestDatabase.MakeAsync();
        var files = AsOnDebian(database);
        files.Owner.Store(database.Beside("environment"), "KEPT = secret\n");
        files.Owner.Store(database.Beside("pg_ctl.conf"), "pg_ctl_options = '-c --timeout=5'\n");
        _ = await new DatabasePrograms(files).RunAsync(
            "pg_ctl",
            ["start", "-w", "-D", files.Data, "-l", files.Log],
            TimeSpan.FromMinutes(2),
            Test,
            environment: ["KEPT=secret", "OF_UNIT=secret"]
        );

        Assert.Equal(
            [
                "PostgreSQL loses the environment variables OF_UNIT. "
                    + $"To keep one, put it into {database.Beside("environment")} on each node",
                $"pg_ctl_options (-c, --timeout) in {database.Beside("pg_ctl.conf")} has no effect from then on, "
                    + "because drcm starts PostgreSQL",
            ],
            new ServerEnvironment(files).WarningsOfLostSettings(database.Server.Running!)
        );
    }

    /// <summary>The settings are outside of the data directory.</summary>
    private static DatabaseFiles AsOnDebian(TestDatabase database)
    {
        var files = database.Files with { Settings = database.Beside("postgresql.conf") };
        files.Owner.Store(
            files.Settings,
            $"{File.ReadAllText(database.Files.Settings)}data_directory = '{files.Data}'\n"
                + $"ident_file = '{files.Data}/pg_ident.conf'\n"
        );
        return files;
    }
}
