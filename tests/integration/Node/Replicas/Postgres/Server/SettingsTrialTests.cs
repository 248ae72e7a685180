using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Roles;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Server;

/// <summary>A reload accepts values with which no server starts. They must not keep it down.</summary>
[Calm]
public sealed class SettingsTrialTests
{
    private const string Bad = "shared_preload_libraries = none_such";

    [Theory]
    [InlineData("work_mem = 1MB", "work_mem = 2MB", "1MB", false)]
    [InlineData(Bad, "work_mem = 2MB", "2MB", true)]
    [InlineData(Bad, Bad, "3MB", true)]
    public async Task Start_AcceptedLinesFail_TakesTheNewestThatWork(
        string wanted,
        string loaded,
        string value,
        bool isRefused
    )
    {
        await using var database = await TestDatabase.MakeAsync();
        var memory = new ReplicaStateFile(database.Beside("copy"), new NodeId("a"));
        var context = new ReplicaContext("shop", database.Files, memory, _ => database.Address, TimeSpan.Zero, _ => { })
        {
            WantedSettings = () => Of(wanted),
        };
        // After the clean stop of a replica, pg_ctl 18 reports success for a start that fails.
        new DatabaseSettings(context.Files).Write("", SyncList.Closed);
        await new DatabaseServer(context.Files).StartAsync(TestContext.Current.CancellationToken);
        await new DatabaseServer(context.Files).StopAsync(TestContext.Current.CancellationToken);
        context.Settings.Kept = new KeptSettings(Of(Bad), Of(loaded), Of("work_mem = 3MB"));
        new DatabaseSettings(context.Files, shared: context.Settings).Write("", SyncList.Closed);
        var server = new DatabaseServer(context.Files) { AroundStart = new SettingsTrial(context).StartAsync };

        await server.StartAsync(TestContext.Current.CancellationToken);

        await using var session = await database.OpenAsync();
        Assert.Equal(value, await session.OneAsync("show work_mem", TestContext.Current.CancellationToken));
        Assert.Equal(isRefused, context.Settings.Refused?.Why.Contains("none_such", StringComparison.Ordinal) == true);
        Assert.Equal(context.Settings.Kept, new SettingsFile($"{memory.Path}@settings").Kept);
    }

    [Theory]
    [InlineData("work_mem = 11MB", null)]
    [InlineData("work_mem = 11 MByte", "invalid value for parameter \"work_mem\": \"11 MByte\"")]
    public async Task Run_AlterSystemOverridesTheLine_JudgesItAllTheSame(string line, string? why)
    {
        await using var database = await TestDatabase.MakeAsync();
        var memory = new ReplicaStateFile(database.Beside("copy"), new NodeId("a"));
        var context = new ReplicaContext(
            "shop",
            database.Files,
            memory,
            _ => database.Address,
            TimeSpan.Zero,
            _ => { }
        );
        var test = TestContext.Current.CancellationToken;
        await File.AppendAllTextAsync($"{database.Files.Data}/postgresql.auto.conf", "work_mem = '5MB'\n", test);
        new DatabaseSettings(context.Files, shared: context.Settings).Write("", SyncList.Closed);
        await new DatabaseServer(context.Files).StartAsync(test);
        await using var session = await database.OpenAsync();

        var refused = await new SettingsTrial(context).RunAsync(Of(line), session, test);

        Assert.Equal(why, refused?.Why.Split(';')[0]);
    }

    [Fact]
    public void WhyNoTls_ReloadHasKeptTheFormerCiphers_IsTheLineBefore() =>
        Assert.Equal(
            "TLS: could not set the cipher list (no valid ciphers available)",
            ServerMessages.WhyNoTls([
                "2026-01-02 03:04:05.006 UTC [7] LOG:  could not set the cipher list (no valid ciphers available)",
                "2026-01-02 03:04:05.006 UTC [7] LOG:  SSL configuration was not reloaded",
            ])
        );

    private static SharedSettings Of(string line) => new([line], []);
}
