using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Server;

[Calm]
public sealed class DatabaseSettingsTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Fact]
    public async Task Write_EachSettingAfterTheSitesFile_CannotBeOverriddenByAlterSystem()
    {
        await using var database = await TestDatabase.MakeAsync();

        database.Settings.Write("", SyncList.Closed);

        var lines = await File.ReadAllLinesAsync(database.Files.OwnSettings, TestContext.Current.CancellationToken);
        var names = lines
            .Where(l => l.Length > 0)
            .Select(l => l.Split(' ')[0])
            .Reverse()
            .TakeWhile(name => name != "include_if_exists")
            .ToArray();
        Assert.NotEmpty(names);
        Assert.All(names, name => Assert.Contains(name, OverridingSettings.Names));
    }

    [Fact]
    public async Task Write_FileWithQuotes_ReachesTheServer()
    {
        await using var database = await TestDatabase.MakePrimaryAsync();
        var login = new PrimaryAddress("10.0.0.1", 5432, "drcm", "secret").ConnInfo("copy", @"/it's \ a file");
        database.Settings.Write(login, SyncList.Closed);
        await using var session = await database.OpenAsync();
        await DatabaseSettings.ReloadAsync(session, None);

        await database.UntilAsync("select setting from pg_settings where name = 'primary_conninfo'", login);
    }

    /// <summary>Another manager of replicas has left the setting. PostgreSQL 16 no longer has it.</summary>
    [Theory]
    [InlineData("postgresql.conf")]
    [InlineData("postgresql.auto.conf")]
    public async Task Write_SiteHasATriggerFile_NoFilePromotes(string name)
    {
        await using var database = await TestDatabase.MakeAsync();
        if (database.Files.Version < 16)
            await File.AppendAllTextAsync(
                Path.Combine(database.Files.Data, name),
                "promote_trigger_file = 'trigger'\n",
                None
            );

        await database.StartAsync();

        Assert.Equal(
            "0",
            await database.AskAsync(
                "select count(*) from pg_settings where name = 'promote_trigger_file' and setting <> ''"
            )
        );
    }
}
