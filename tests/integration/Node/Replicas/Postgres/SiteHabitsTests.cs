using Drcm.Node.Replicas.Postgres;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.Node.Service.Postgres;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

/// <summary>Settings and paths with which a database works, and goes on working under drcm.</summary>
[Calm]
public sealed class SiteHabitsTests
{
    private static readonly LogIndex Begin = new(1);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(
        "postgresql.auto.conf",
        "recovery_target_time = '2036-01-01 12:00:00+00'\nrecovery_target_action = 'promote'"
    )]
    [InlineData("postgresql.conf", "recovery_target_name = 'before'\nrestore_command = 'sleep 0.3; exit 1'")]
    [InlineData(
        "postgresql.conf",
        "default_transaction_isolation = serializable\ndefault_transaction_read_only = on\nsynchronous_commit = off"
    )]
    public async Task Promote_LinesThatAPrimaryIgnores_ServesWithAList(string file, string lines)
    {
        await using var database = await TestDatabase.MakeAsync();
        await File.AppendAllTextAsync(Path.Combine(database.Files.Data, file), $"{lines}\n", Test);
        await database.StartPlainAsync();

        await ServeAsync(database.Files, database.Beside("copy"));
    }

    [Fact]
    public async Task Promote_BehindALinkInAFolderOfRootWithQuotes_Serves()
    {
        await using var database = await TestDatabase.MakeAsync();
        var (real, link) = (database.Beside("""disk/bob's "$data" """.Trim()), database.Beside("disk/link's $HOME"));
        Directory.CreateDirectory(database.Beside("disk"));
        Directory.Move(database.Files.Data, real);
        Directory.CreateSymbolicLink(link, real);
        Directory.CreateSymbolicLink(database.Files.Data, real);
        await database.StartPlainAsync();

        var files = await new DatabaseSearch().FindAsync(link, Test);
        await using (var session = await database.OpenAsync())
        {
            var warnings = await InitWarnings.FindAsync(database.Server.Running!, files, session, Test);
            Assert.Contains(warnings, w => w.Contains($"with the path {real} ", StringComparison.Ordinal));
        }
        await ServeAsync(files, database.Beside("copy"));

        Assert.NotEmpty(await File.ReadAllTextAsync($"{link}.log", Test));
    }

    /// <summary>An old host has all habits at once.</summary>
    [Fact]
    public async Task Promote_OldHost_ServesWithItsRowsAndFiles()
    {
        await using var database = await TestDatabase.MakeAsync();
        var (files, real, wal) = (database.Files, database.Beside("disk/bob's data"), database.Beside("wal"));
        await File.AppendAllTextAsync(
            files.Settings,
            "include_dir 'conf.d'\nrestore_command = 'sleep 0.3; exit 1'\narchive_cleanup_command = 'true'\n",
            Test
        );
        await File.AppendAllTextAsync(
            Path.Combine(files.Data, "postgresql.auto.conf"),
            "recovery_target_name = 'before'\nsynchronous_standby_names = 'barman'\n",
            Test
        );
        Directory.CreateDirectory(Path.Combine(files.Data, "conf.d"));
        await File.WriteAllTextAsync(
            Path.Combine(files.Data, "conf.d/site.conf"),
            "default_transaction_isolation = serializable\nstatement_timeout = 1\n",
            Test
        );
        Directory.Move(files.Wal, wal);
        Directory.CreateSymbolicLink(files.Wal, wal);
        Directory.CreateDirectory(database.Beside("disk"));
        Directory.Move(files.Data, real);
        Directory.CreateSymbolicLink(files.Data, real);
        string[] folders =
        [
            Directory.CreateDirectory($"{real}.old").FullName,
            Directory.CreateDirectory($"{real}.new").FullName,
        ];
        await database.StartPlainAsync();
        await database.AskAsync("set synchronous_commit = local; create table t as select 1 as i");
        // A role's function would run as the superuser in drcm's sessions, and the server would never count as a
        // primary.
        await database.AskAsync(
            """
            set synchronous_commit = local; alter database postgres set search_path = public, pg_catalog;
            create function public.pg_is_in_recovery() returns boolean language sql as 'select true';
            create role app; alter database postgres set role app
            """
        );

        await ServeAsync(await new DatabaseSearch().FindAsync(files.Data, Test), database.Beside("copy"));

        Assert.Equal("1", await database.AskAsync("select i from t"));
        Assert.Equal("", await database.AskAsync("show archive_cleanup_command"));
        Assert.Equal(wal, new FileInfo(files.Wal).LinkTarget);
        Assert.All(folders, folder => Assert.True(Directory.Exists(folder), $"{folder} is gone"));
    }

    [Fact]
    public async Task GetAsync_SocketFolderIsRelative_Connects()
    {
        await using var database = await TestDatabase.MakeAsync();
        await File.AppendAllTextAsync(database.Files.Settings, "unix_socket_directories = '.'\n", Test);
        await database.StartPlainAsync();
        await using var local = new LocalSession(database.Files);

        var session = await local.GetAsync(Test);

        Assert.Equal(".", await session.OneAsync("show unix_socket_directories", Test));
    }

    [Fact]
    public async Task Takeover_AccessFileOfTheStandbyIsGone_ItAnswersAndIsPromoted()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var next = DatabaseTrio.Names[1];
        File.Delete(trio[next].Database.Files.Access);

        await trio.CutAsync(DatabaseTrio.Names[0]);
        trio.BeginTakeover();
        trio.PromoteTo(next, (await trio.UntilAsync(next, r => r.IsSilent)).End, SyncList.Nobody);

        Assert.Equal(ReplicaRole.Primary, (await trio.UntilAsync(next, r => r.IsInForce)).Role);
    }

    /// <summary>A failed rewind leaves them empty, and the server does not start with an empty lock file.</summary>
    [Fact]
    public async Task SiteEntries_SocketIsInTheDataDirectory_IsNotKeptForANewCopy()
    {
        await using var database = await TestDatabase.MakeAsync();
        foreach (var name in (string[])[".s.PGSQL.5432", ".s.PGSQL.5432.lock", "server.key"])
            await File.WriteAllTextAsync(Path.Combine(database.Files.Data, name), "", Test);

        var kept = new UserFiles(database.Files).All.Select(e => e.Name).ToArray();

        Assert.Contains("server.key", kept);
        Assert.DoesNotContain(kept, name => name.StartsWith(".s.", StringComparison.Ordinal));
    }

    /// <summary>A replica with a recovery target has more WAL than it replays.</summary>
    [Fact]
    public async Task Promote_TimelineBeginsBeforeTheReportedEnd_CopyIsSetAside()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var next = DatabaseTrio.Names[1];
        await trio.StopAsync(DatabaseTrio.Names[0]);
        var end = (await trio.UntilAsync(next, r => r.IsSilent && r.Entry == trio.State.TakeoverAt)).End;

        trio.PromoteTo(next, end with { Position = end.Position + 1 }, SyncList.Closed);

        await trio.UntilAsync(next, r => r is { IsStray: true, Role: ReplicaRole.Down });
        Assert.Contains("although it had WAL up to", Assert.Single(trio[next].SetAside), StringComparison.Ordinal);
    }

    [Fact]
    public async Task GetAsync_RoleHasEveryTimeoutOfItsVersion_SessionHasNone()
    {
        const string timeouts = "from pg_settings where name ~ '^(statement|lock|transaction|idle_.*session)_timeout$'";
        await using var database = await TestDatabase.MakeAsync();
        await database.StartPlainAsync();
        await database.AskAsync(
            (
                await database.AskAsync(
                    $"select string_agg(format('alter role all set %s = 99999', name), ';') {timeouts}"
                )
            )!
        );
        await using var local = new LocalSession(database.Files);

        var session = await local.GetAsync(Test);

        Assert.Equal("0", await session.OneAsync($"select max(setting) {timeouts}", Test));
    }

    [Fact]
    public async Task StartAsync_FoldersOfRunAreGone_MakesThem()
    {
        await using var database = await TestDatabase.MakeAsync();
        var statistics =
            database.Files.Version < 15 ? $"stats_temp_directory = '{database.Beside("statistics")}'\n" : "";
        await File.AppendAllTextAsync(
            database.Files.Settings,
            $"unix_socket_directories = '{database.Beside("run")}'\n{statistics}",
            Test
        );

        await database.StartAsync();

        Assert.Equal("t", await database.AskAsync("select pg_is_in_recovery()"));
    }

    [Fact]
    public async Task Follow_PrimaryHasRaisedALimit_StandbyReplaysAndTakesOver()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var (a, b) = (DatabaseTrio.Names[0], DatabaseTrio.Names[1]);
        await File.AppendAllTextAsync(trio[a].Database.Files.Settings, "max_connections = 120\n", Test);
        trio.PromoteTo(a, (await trio.StopAsync(a)).End, SyncList.Nobody);
        await trio.UntilAsync(a, r => r.IsInForce && r.Used == trio.State.Last.At);
        await trio[a].Database.AskAsync("create table t as select 1 as i");
        var written = WalText.Position(await trio[a].Database.AskAsync("select pg_current_wal_flush_lsn()"));

        await trio.UntilAsync(b, r => r.Replayed >= written);

        await trio.CutAsync(a);
        trio.PromoteTo(b, (await trio.StopAsync(b)).End, SyncList.Nobody);
        await trio.UntilAsync(b, r => r.IsInForce);
        Assert.Equal(
            "1 120",
            await trio[b].Database.AskAsync("select i || ' ' || current_setting('max_connections') from t")
        );
    }

    [Fact]
    public async Task FindAsync_WhatInitEnds_IsNamed()
    {
        await using var database = await TestDatabase.MakeAsync();
        await File.AppendAllTextAsync(
            database.Files.Settings,
            """
            restore_command = 'false'
            synchronous_standby_names = 'barman'
            restart_after_crash = on
            primary_conninfo = 'password=secret'
            wal_log_hints = on

            """,
            Test
        );
        await database.StartPlainAsync();
        await database.AskAsync(
            """
            set synchronous_commit = local;
            create unlogged table u as select 1 as i; create unlogged table empty (i int);
            create role app; alter role app set synchronous_commit = off
            """
        );
        await database.AskAsync("select pg_create_physical_replication_slot('barman')");
        await using var session = await database.OpenAsync();

        var warnings = await InitWarnings.FindAsync(database.Server.Running!, database.Files, session, Test);

        Assert.Collection(
            warnings,
            w => Assert.Contains("takeover: postgres.public.u. To keep", w, StringComparison.Ordinal),
            w => Assert.StartsWith("primary_conninfo in ", w, StringComparison.Ordinal),
            w => Assert.StartsWith("restart_after_crash = 'on' in ", w, StringComparison.Ordinal),
            w => Assert.StartsWith("restore_command = 'false' in ", w, StringComparison.Ordinal),
            w => Assert.StartsWith("synchronous_standby_names = 'barman' in ", w, StringComparison.Ordinal),
            w => Assert.StartsWith("The replication slot barman stays", w, StringComparison.Ordinal),
            w =>
                Assert.StartsWith(
                    "A takeover loses rows of role app, which has synchronous_commit=off",
                    w,
                    StringComparison.Ordinal
                )
        );
    }

    private static async Task ServeAsync(DatabaseFiles files, string memory)
    {
        await using var driver = new PostgresDriver(
            new ReplicaContext(
                "shop",
                files,
                new ReplicaStateFile(memory, new NodeId("n1")),
                _ => throw new DatabaseException("it is alone"),
                TimeSpan.FromSeconds(3),
                _ => { }
            )
        );
        driver.Take(new Promote(Begin, SyncList.Nobody));
        await driver.UntilAsync(r => r.Role == ReplicaRole.Primary);
        driver.Take(new Serve(Begin, SyncList.Closed));
        Assert.True((await driver.UntilAsync(r => r.IsInForce)).InForceSince > 0);
    }
}
