using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.StateMachine.Replicas.Databases.Agent;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Server;

[Calm]
public sealed class SettingFaultsTests
{
    private const string Own = "192.0.2.1";

    private static readonly CancellationToken None = CancellationToken.None;

    [Fact]
    public async Task FindAsync_AlterSystem_NamesFileAndLine()
    {
        await using var database = await TestDatabase.MakePrimaryAsync();
        await using var session = await database.OpenAsync();
        Assert.Empty(await SettingFaults.FindAsync(session, null, 3, None));

        await session.AskAsync("alter system set synchronous_standby_names = 'mine'", None);
        await DatabaseSettings.ReloadAsync(session, None);
        await database.UntilAsync("show synchronous_standby_names", "mine");

        Assert.Equal(
            new ReplicaProblem(
                ProblemEffects.AsynchronousCommits,
                "run ALTER SYSTEM RESET synchronous_standby_names: postgresql.auto.conf:3 overrides drcm, "
                    + "so a takeover loses rows"
            ),
            Assert.Single(await SettingFaults.FindAsync(session, null, 3, None))
        );
    }

    [Theory]
    [InlineData("work_mem = '5MB' oops", "postgresql.conf:", "ignores all changes")]
    [InlineData("max_wal_senders = 2", "set max_wal_senders = 4 in ", "or no replica connects")]
    [InlineData("fsync = off", "set fsync = on in ", "a power cut destroys the data")]
    [InlineData(
        "listen_addresses = 'localhost, 127.0.0.1'",
        "add 192.0.2.1 to listen_addresses in ",
        "or no replica connects"
    )]
    public async Task FindAsync_LineOfTheAdministrator_NamesItWithARemedy(string line, string place, string remedy)
    {
        await using var database = await TestDatabase.MakeAsync();
        var isBroken = line.Contains("oops", StringComparison.Ordinal);
        if (isBroken)
            await database.StartPlainAsync();
        await File.AppendAllTextAsync(database.Files.Settings, $"{line}\n");
        if (!isBroken)
            await database.StartPlainAsync();
        await using var session = await database.OpenAsync();

        var faults = await SettingFaults.FindAsync(session, Own, 3, None);

        var effect =
            isBroken ? ProblemEffects.IgnoresReloads
            : line.StartsWith("listen_addresses", StringComparison.Ordinal) ? ProblemEffects.RefusesReplicas
            : ProblemEffects.None;
        Assert.Contains(faults, f =>
            f.Text.Contains(place, StringComparison.Ordinal)
            && f.Text.Contains(remedy, StringComparison.Ordinal)
            && f.Effects == effect
        );
    }

    [Fact]
    public async Task FindAsync_NameOfAFileSoundsLikeAnEffect_HasNone()
    {
        await using var database = await TestDatabase.MakeAsync();
        var included = database.Beside("a takeover loses rows");
        await File.WriteAllTextAsync(included, "fsync = off\n");
        await File.AppendAllTextAsync(database.Files.Settings, $"include '{included}'\n");
        await database.StartPlainAsync();
        await using var session = await database.OpenAsync();

        var faults = await SettingFaults.FindAsync(session, null, 3, None);

        Assert.Equal(
            ProblemEffects.None,
            Assert.Single(faults, f => f.Text.Contains(included, StringComparison.Ordinal)).Effects
        );
    }

    [Fact]
    public async Task OfCommitsAsync_FileHasLocal_WarnsAndIsNoReasonToRefuse()
    {
        await using var database = await TestDatabase.MakeAsync();
        await File.AppendAllTextAsync(database.Files.Settings, "synchronous_commit = local\n");
        await database.StartPlainAsync();
        await using var session = await database.OpenAsync();

        Assert.Matches(
            @"^set synchronous_commit = on in .*postgresql\.conf:\d+, or a takeover loses rows$",
            Assert.Single(await SettingFaults.OfCommitsAsync(session, None)).Text
        );
        Assert.Empty(await SettingFaults.FindAsync(session, null, 3, None));
    }

    [Fact]
    public async Task OfCommitsAsync_SubscriptionWithDefaults_IsNamedUntilItsRemedyHasRun()
    {
        await using var database = await TestDatabase.MakeAsync();
        await database.StartPlainAsync();
        await database.AskAsync(
            "create subscription \"Feed\" connection 'host=/nowhere' publication p with (connect = false)"
        );
        await database.AskAsync("alter subscription \"Feed\" enable");
        await using var session = await database.OpenAsync();

        var fault = Assert.Single(await SettingFaults.OfCommitsAsync(session, None)).Text;

        Assert.StartsWith("a takeover loses rows of a subscription; in database postgres", fault);
        await database.AskAsync(fault.Split(", run ")[1]);
        Assert.Empty(await SettingFaults.OfCommitsAsync(session, None));
    }

    [Theory]
    [InlineData("*", "192.0.2.50", true, false)]
    [InlineData("0.0.0.0", "192.0.2.50", true, false)]
    [InlineData("0.0.0.0", "2001:db8::50", true, true)]
    [InlineData("localhost,192.0.2.1", "192.0.2.50", true, true)]
    [InlineData("localhost,192.0.2.1", "192.0.2.50", false, false)]
    [InlineData("localhost,192.0.2.50", "192.0.2.50", false, true)]
    public void WhyNoClients_FloatingAddress_NeedsAllAddresses(
        string setting,
        string address,
        bool isCertain,
        bool isRefused
    ) =>
        Assert.Equal(
            isRefused,
            new ListenAddresses([.. setting.Split(',')], "here").WhyNoClients([new(address, isCertain)]) is not null
        );

    [Theory]
    [InlineData("postgresql.conf.bak", "mine")]
    [InlineData("conf.d/site.bak", "")]
    public async Task Find_FileOfRootInTheDataDirectory_IsNamed(string name, string text)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root");
        await using var database = await TestDatabase.MakeAsync();
        var path = Path.Combine(database.Files.Data, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        await File.WriteAllTextAsync(path, text, None);
        Assert.Empty(UnreadableFiles.Find(database.Files));

        File.SetUnixFileMode(path, UnixFileMode.UserRead);

        Assert.Contains($"read {path}, or move it away", Assert.Single(UnreadableFiles.Find(database.Files)));
    }

    [Fact]
    public async Task Find_FolderThatItsOwnerMayNotWrite_IsNamed()
    {
        await using var database = await TestDatabase.MakeAsync();
        var folder = Path.Combine(database.Files.Data, "certificates");
        database.Files.Owner.Do(() => File.WriteAllText($"{Directory.CreateDirectory(folder).FullName}/key", "mine"));
        File.SetUnixFileMode(folder, UnixFileMode.UserRead | UnixFileMode.UserExecute);

        var found = UnreadableFiles.Find(database.Files);
        File.SetUnixFileMode(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);

        Assert.Contains($"write to {folder}, or move it away", Assert.Single(found));
        Assert.Empty(UnreadableFiles.Find(database.Files));
    }

    [Fact]
    public async Task WhyNoLog_RotationHasLeftItToOthers_IsNamedBeforeAStartFails()
    {
        await using var database = await TestDatabase.MakePrimaryAsync();
        var folders = new ServerFolders(database.Files);
        File.SetUnixFileMode(database.Files.Log, UnixFileMode.UserWrite);
        Assert.Null(folders.WhyNoLog());

        File.SetUnixFileMode(database.Files.Log, UnixFileMode.UserRead);

        Assert.Contains($"write to {database.Files.Log}", folders.WhyNoLog());
        await database.Server.StopAtOnceAsync();
        var failed = await Assert.ThrowsAsync<DatabaseException>(() => database.Server.StartAsync(None));
        Assert.Equal(folders.WhyNoLog(), failed.Message);
    }

    [Fact]
    public async Task OfPortAsync_FileHasAnotherPort_NamesTheStepsBeforeARestart()
    {
        await using var database = await TestDatabase.MakePrimaryAsync();
        await using var session = await database.OpenAsync();
        var port = database.Address.Port;
        Assert.Null(await SettingFaults.OfPortAsync(session, "shop", port, None));

        await File.AppendAllTextAsync(database.Files.Settings, $"port = {port + 1}\n", None);

        var fault = await SettingFaults.OfPortAsync(session, "shop", port, None);
        Assert.Contains("drcm resource stop postgres:shop", fault);
    }

    /// <summary>drcm starts each server as a replica, and a replica needs at least the values of its WAL.</summary>
    [Fact]
    public async Task FindAsync_FewerConnectionsAfterTheNextStart_SaysThatItWouldFail()
    {
        await using var database = await TestDatabase.MakePrimaryAsync();
        await File.AppendAllTextAsync(database.Files.Settings, "max_connections = 200\nmax_connections = 40\n");
        await using var session = await database.OpenAsync();

        var fault = Assert.Single(await SettingFaults.FindAsync(session, null, 3, None)).Text;

        Assert.StartsWith("set max_connections to at least 100 in ", fault, StringComparison.Ordinal);
    }

    [Fact]
    public async Task FindAsync_TablespaceInTheDataDirectory_SaysWhereItsTablesBelong()
    {
        await using var database = await TestDatabase.MakePrimaryAsync();
        var place = Path.Combine(database.Files.Data, "fast");
        Directory.CreateDirectory(place);
        FileOwner.Give(place, database.Files.Owner);
        await database.AskAsync($"create tablespace fast location '{place}'");
        await using var session = await database.OpenAsync();

        var fault = Assert.Single(await SettingFaults.FindAsync(session, null, 3, None)).Text;

        Assert.StartsWith($"move the tables in {place} to another", fault, StringComparison.Ordinal);
    }

    /// <summary>Up to PostgreSQL 15, drcm reads that file. Later versions include it.</summary>
    [Fact]
    public async Task FindAsync_UnreadablePgHba_IsNamedByWhoeverReadsIt()
    {
        await using var database = await TestDatabase.MakePrimaryAsync();
        await using var session = await database.OpenAsync();
        File.SetUnixFileMode(database.Files.Access, UnixFileMode.None);

        var refusal = Record.Exception(() => database.Settings.WriteIncluded())?.Message;

        Assert.Contains(
            database.Files.Access,
            refusal ?? Assert.Single(await SettingFaults.FindAsync(session, null, 3, None)).Text
        );
    }

    [Fact]
    public async Task FindAsync_BrokenLineInPgHba_IsFound()
    {
        await using var database = await TestDatabase.MakePrimaryAsync();
        await File.AppendAllTextAsync(database.Files.Access, "host all all everywhere trust oops\n");
        database.Settings.WriteIncluded();
        await using var session = await database.OpenAsync();

        var fault = Assert.Single(await SettingFaults.FindAsync(session, null, 3, None)).Text;

        Assert.Contains("hba.conf:", fault, StringComparison.Ordinal);
        Assert.StartsWith("correct ", fault, StringComparison.Ordinal);
    }
}
