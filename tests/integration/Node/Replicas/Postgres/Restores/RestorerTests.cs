using System.Diagnostics;
using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Restores;
using Drcm.StateMachine;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Restores;

/// <summary>Restores with a real pgBackRest and no daemon. Only the second repository has a backup.</summary>
[Calm]
public sealed class RestorerTests : IAsyncDisposable
{
    private const string Rows = "select string_agg(i::text, ' ' order by i) from public.t";

    private TestDatabase? _shop;
    private ReplicaContext? _context;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private Restorer Subject => new(_context!);

    public async ValueTask DisposeAsync()
    {
        if (_context is not null)
            await Subject.DiscardAsync(Subject.OwnFolder);
        if (_shop is not null)
            await _shop.DisposeAsync();
    }

    [Fact]
    public async Task Open_TimeJustBeforeADrop_HasTheDatabaseAndTheLastCommit()
    {
        var shop = await BeginAsync();
        await shop.AskAsync("create database crm");
        await shop.AskAsync("insert into t values (1)");
        var now = await shop.AskAsync("select ceil(extract(epoch from now()) * 1000)::bigint");
        var time = DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(now!, CultureInfo.InvariantCulture));
        await shop.AskAsync("drop database crm");
        await BackRestAsync("check");
        var (goal, ofFolder) = (new RestoreGoal(time, new(), 1), Goal(new()));
        // A choice by time would have to wait, because pgBackRest knows the end of a backup only to the second.
        await Subject.RestoreAsync(await Subject.ChooseAsync(ofFolder, Test) with { Goal = goal }, Test);

        var skipped = await OpenAsync(Goal(new() { Unchecked = "crm" }));
        await Assert.ThrowsAsync<DatabaseException>(() => AskRestoredAsync("select 1", "crm"));
        var refused = await Assert.ThrowsAsync<DatabaseException>(() => OpenAsync(ofFolder));
        var opened = await OpenAsync(goal);

        Assert.Contains("3 databases have passed the check. Not checked: crm.", skipped.Findings);
        Assert.Matches("database crm is unusable: .*restore only the WAL before 0/", refused.Message);
        Assert.EndsWith("before the drop of the database crm.", opened.Findings[0], StringComparison.Ordinal);
        Assert.Equal("crm", await AskRestoredAsync("select current_database()", "crm"));
        Assert.Equal("1", await AskRestoredAsync(Rows));
        Assert.True(Subject.HasRestored(goal));

        File.Delete(Path.Combine(Subject.OwnFolder, (await shop.AskAsync("select pg_relation_filepath('t')"))!));
        var damaged = await Assert.ThrowsAsync<DatabaseException>(() => OpenAsync(goal));
        Assert.Contains("the file of public.t is missing", damaged.Message, StringComparison.Ordinal);
    }

    [Full]
    [Fact]
    public async Task Restore_FirstRepositoryUnreadable_ReachesEachKindOfTarget()
    {
        var shop = await BeginAsync();
        await shop.AskAsync("insert into t values (1)");
        var xid = await shop.AskAsync("insert into t values (2) returning txid_current()");
        await shop.AskAsync("select pg_create_restore_point($$Ada's 'point'$$)");
        await shop.AskAsync("insert into t values (3)");
        await BackRestAsync("check");
        await File.WriteAllTextAsync(shop.Beside("first/backup/shop/backup.info"), "damaged", Test);
        File.Delete(shop.Beside("first/backup/shop/backup.info.copy"));

        Assert.Equal("1", await RowsAtAsync(new() { Xid = xid }));
        Assert.False(Subject.HasRestored(Goal(new() { Xid = xid })));
        Assert.True(Subject.HasRestored(Goal(new() { Xid = xid, IsInspected = true })));
        Assert.Equal("1 2", await RowsAtAsync(new() { Point = "Ada's 'point'", Repository = "2" }));
        (RestoreOptions Options, string Why)[] wrong =
        [
            (new() { Lsn = "0/1" }, "repository 1 cannot be read; repository 2: the WAL position 0/1 is too early"),
            (new() { Xid = xid, Backup = "none" }, "have no backup 'none'"),
            (new() { Xid = xid, Repository = "1" }, "cannot read its repository"),
        ];
        foreach (var (options, why) in wrong)
        {
            var refused = await Assert.ThrowsAsync<DatabaseException>(() => Subject.ChooseAsync(Goal(options), Test));
            Assert.Contains(why, refused.Message, StringComparison.Ordinal);
        }
    }

    [Full]
    [Fact]
    public async Task Rehearsal_FailsOrItsDaemonDies_LeavesOnlyTheRealRestore()
    {
        var shop = await BeginAsync();
        await shop.AskAsync("insert into t values (1)");
        var lsn = await shop.AskAsync("select pg_current_wal_insert_lsn()");
        await shop.AskAsync("insert into t values (2)");
        await BackRestAsync("check");
        var folders = new OwnFolders(shop.Beside("copy@rehearsal"), shop.Files.Owner, _ => { });
        var left = folders.Make(Subject.Rehearsal.Folder);
        Assert.Equal("1", await RowsAtAsync(new() { Lsn = lsn }));
        Assert.False(Directory.Exists(left));

        var backup = await Subject.Rehearsal.ChooseAsync(Goal(new() { Point = "never set" }), Test);
        var failed = await Assert.ThrowsAsync<DatabaseException>(() =>
            Subject.Rehearsal.RunAsync(backup, _ => Task.CompletedTask, Test)
        );

        Assert.Contains("ends without the target", failed.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(left));
        Assert.Equal("1", await AskRestoredAsync(Rows));
    }

    [Full]
    [Fact]
    public async Task Open_ArchiveHangsAfterTheBackup_FailsAfterItsTimeout()
    {
        var shop = await BeginAsync();
        await shop.AskAsync("insert into t select generate_series(1, 50000)");
        await BackRestAsync("check");
        var (script, hangs, time) = (shop.Beside("slow"), shop.Beside("hangs"), new LastingProblemTests.Seconds());
        var text = $"pgbackrest \"$@\" || case $* in *.history*) exit 1;; *) touch {hangs}; exec sleep 600; esac";
        shop.Files.Owner.Store(script, text);
        var call = $"sh {script} --config={shop.Beside("backrest.conf")} --stanza=shop";
        var restorer = new Restorer(_context! with { BackupCommand = () => call });
        await restorer.RestoreAsync(await restorer.ChooseAsync(Goal(new() { Point = "never set" }), Test), Test);
        var server = new RestoredServer(shop.Files with { Time = time }, Subject.OwnFolder);

        var open = server.OpenAsync(_ => Task.CompletedTask, Test);
        await Wait.UntilAsync(
            "the archive hangs while the server accepts sessions",
            () => open.IsCompleted || (File.Exists(hangs) && Postmaster.Of(server.Files) is { IsReady: true }),
            Test,
            () => File.ReadAllTextAsync(server.Files.Log, Test)
        );
        await Wait.UntilAsync("the replay gives up", HasEndedAfterTenSeconds, Test);

        var failed = await Assert.ThrowsAsync<DatabaseException>(() => open);
        Assert.StartsWith("the archive does not deliver the WAL after 0/", failed.Message, StringComparison.Ordinal);

        bool HasEndedAfterTenSeconds()
        {
            time.Now += 10;
            return open.IsCompleted;
        }
    }

    [Fact]
    public async Task Discard_ProgramOfAKilledDaemonStillRestores_OnlyThatOneIsKilled()
    {
        const int killed = 137;
        var shop = _shop = await TestDatabase.MakeAsync();
        var memory = new ReplicaStateFile(shop.Beside("copy"), new NodeId("n1"));
        _context = new ReplicaContext("shop", shop.Files, memory, _ => shop.Address, TimeSpan.Zero, _ => { });
        using var orphan = await StartAsync(_context.Folders.Make(Subject.OwnFolder));
        using var backup = await StartAsync(shop.Files.Data);

        await Subject.DiscardAsync(Subject.OwnFolder);

        foreach (var process in (Process[])[orphan, backup])
        {
            process.StandardInput.Close();
            await process.WaitForExitAsync(Test);
        }
        Assert.Equal((killed, 0), (orphan.ExitCode, backup.ExitCode));

        static async Task<Process> StartAsync(string folder)
        {
            string[] words = ["-c", "echo; read line; true", "sh", $"--pg1-path={folder}"];
            var start = new ProcessStartInfo("sh", words)
            {
                UseShellExecute = false,
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
            };
            var process = Process.Start(start)!;
            _ = await process.StandardOutput.ReadLineAsync(Test);
            return process;
        }
    }

    private static RestoreGoal Goal(RestoreOptions options) => new(null, options, Timeline: 1);

    private Task<OpenedData> OpenAsync(RestoreGoal goal) =>
        Subject.OpenAsync(Subject.OwnFolder, goal, _ => Task.CompletedTask, Test);

    private async Task<string?> RowsAtAsync(RestoreOptions options)
    {
        await Subject.RestoreAsync(await Subject.ChooseAsync(Goal(options), Test), Test);
        await OpenAsync(Goal(options));
        return await AskRestoredAsync(Rows);
    }

    private async Task<string?> AskRestoredAsync(string statement, string database = "postgres")
    {
        var files = new RestoredServer(_shop!.Files, Subject.OwnFolder).Files;
        await using var session = await DatabaseSession.OpenAsync(Postmaster.Of(files)!, files.Owner, Test, database);
        return await session.OneAsync(statement, Test);
    }

    private async Task BackRestAsync(params string[] arguments) =>
        await (await PgBackRestProgram.FindAsync(_context!, Test))!.RunAsync(arguments, TimeSpan.FromMinutes(5), Test);

    private async Task<TestDatabase> BeginAsync()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/pgbackrest"), "needs pgbackrest");
        var shop = _shop = await TestDatabase.MakeAsync();
        Assert.SkipWhen(shop.Files.Version > 15, "Debian's pgBackRest refuses later versions");
        var repositories = $"""
            [global]
            repo1-path={shop.Beside("first")}
            repo2-path={shop.Beside("second")}
            repo2-bundle=y
            lock-path={shop.Beside("lock")}
            log-level-file=off
            start-fast=y
            compress-type=lz4
            [shop]
            pg1-path={shop.Files.Data}
            pg1-socket-path={Path.GetDirectoryName(shop.Files.Data)}

            """;
        var archive = $"""
            fsync = off
            autovacuum = off
            # A former delayed replica has left this.
            recovery_min_apply_delay = 1h
            archive_mode = on
            archive_command = 'pgbackrest --config={shop.Beside("backrest.conf")} --stanza=shop archive-push %p'

            """;
        shop.Files.Owner.Store(shop.Beside("backrest.conf"), repositories);
        await File.AppendAllTextAsync(shop.Files.Settings, archive, Test);
        await shop.StartPlainAsync();
        var memory = new ReplicaStateFile(shop.Beside("copy"), new NodeId("n1"));
        _context = new ReplicaContext("shop", shop.Files, memory, _ => shop.Address, TimeSpan.Zero, _ => { });
        await shop.AskAsync("create table t (i int)");
        await BackRestAsync("stanza-create");
        await BackRestAsync("--repo=2", "backup");
        // Without this file, the data would count as those of another database.
        shop.Files.Owner.Store(shop.Files.OwnSettings, "");
        return shop;
    }
}
