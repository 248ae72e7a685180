using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Restores;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Backups;

[Calm]
public sealed class PgBackRestProgramTests
{
    private const string Push = "pgbackrest --stanza=shop archive-push %p";

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Push, "pgbackrest")]
    [InlineData($"timeout 600 {Push}", "pgbackrest")]
    [InlineData($"/usr/bin/timeout -k 5 --foreground -s INT 10m nice -n 5 {Push}", "nice -n 5 pgbackrest")]
    [InlineData($"flock -s -w 9 /run/lock/wal /opt/{Push} >>/tmp/log 2>&1", "/opt/pgbackrest")]
    [InlineData($"envdir /etc/pgbackrest {Push}", "envdir /etc/pgbackrest pgbackrest")]
    [InlineData($"A='x; 5%%' B=$(cat /etc/key) {Push}", "A='x; 5%' B=$(cat /etc/key) pgbackrest")]
    [InlineData($". /etc/keys && cp %p /mnt/%f&&{Push}; other --config=x", ". /etc/keys; pgbackrest")]
    [InlineData($"if test -f /etc/on; then {Push}; fi", "pgbackrest")]
    [InlineData($"/bin/true # {Push}", null)]
    [InlineData("/usr/local/bin/archive %p", null)]
    [InlineData("pg_probackup archive-push -B /mnt/pgbackrest --instance shop", null)]
    [InlineData("(disabled)", null)]
    [InlineData("", null)]
    public void OfArchiveCommand_AsSitesWriteIt_KeepsWhatEachCallNeeds(string text, string? program) =>
        Assert.Equal(
            program is null ? null : new PgBackRestCommand(program, "--stanza=shop"),
            PgBackRestCommand.OfArchiveCommand(text)
        );

    [Fact]
    public void OfArchiveCommand_OptionsOfThePush_AreLeftOut() =>
        Assert.Equal(
            new PgBackRestCommand("pgbackrest", "--stanza shop --no-config --repo1-path='/a b'"),
            PgBackRestCommand.OfArchiveCommand(
                "pgbackrest --stanza shop --process-max 2 --no-config archive-push --repo1-path='/a b' %p"
            )
        );

    /// <summary>The stanza is only in the prefix, and the passphrase only in the server's environment.</summary>
    [Fact]
    public async Task RestoreAsync_SiteWithPassphraseLinksAndSpool_ReplaysAllAndLeavesTheServerAlone()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/pgbackrest"), "needs pgbackrest");
        await using var database = await TestDatabase.MakeAsync();
        Assert.SkipWhen(database.Files.Version > 15, "Debian's pgBackRest refuses later versions");
        var files = await StartSiteAsync(database);
        var memory = new ReplicaStateFile(database.Beside("state"), new NodeId("n1"));
        var context = new ReplicaContext("shop", files, memory, _ => database.Address, TimeSpan.Zero, _ => { });
        var program = await PgBackRestProgram.FindAsync(context, Test);
        Assert.NotNull(program);
        _ = await program.RunAsync(["stanza-create"], Wait.Limit, Test);
        _ = await program.RunAsync(["backup"], Wait.Limit, Test);
        _ = await database.AskAsync("create table t as select 7 as i");
        _ = await program.RunAsync(["check"], Wait.Limit, Test);
        var (spooled, folder) = (database.Beside("spool/archive/shop/mark"), database.Beside("restored"));
        files.Owner.Store(spooled, "kept");

        await program.RestoreAsync(folder, [], Wait.Limit, Test);

        Assert.Null(new DirectoryInfo($"{folder}/linked").LinkTarget);
        Assert.Equal("live", files.Owner.TextOf($"{folder}/linked/file"));
        var settings = files.Owner.TextOf($"{folder}/postgresql.auto.conf");
        Assert.DoesNotContain("archive_mode", settings, StringComparison.Ordinal);
        Assert.Equal("7", await ReplayAsync(new RestoredServer(files, folder)));
        Assert.Equal("kept", files.Owner.TextOf(spooled));
        Assert.False(Directory.Exists(database.Beside("spool/archive/shop/in")));

        var watch = new BackupWatch(context);
        watch.Begin((await database.AskAsync("show archive_command"))!, Test);
        await Wait.UntilAsync(() => watch.State is not null, Test);
        Assert.True(watch.State is { Newest: not null, Error: null }, $"{watch.State}");

        // The broken variant: a plain restore aims at the linked folder of the running server.
        string[] plain = ["restore", $"--pg1-path={database.Beside("plain")}"];
        var refusal = await Assert.ThrowsAsync<DatabaseException>(() => program.RunAsync(plain, Wait.Limit, Test));
        Assert.Contains(database.Beside("linked"), refusal.Message, StringComparison.Ordinal);
    }

    private static async Task<string?> ReplayAsync(RestoredServer server)
    {
        try
        {
            _ = await server.OpenAsync(_ => Task.CompletedTask, Test);
            await using var local = new LocalSession(server.Files);
            return await (await local.GetAsync(Test)).OneAsync("select i from public.t", Test);
        }
        finally
        {
            await server.EndAsync();
        }
    }

    private static async Task<DatabaseFiles> StartSiteAsync(TestDatabase database)
    {
        var files = database.Files with { Settings = database.Beside("postgresql.conf") };
        var (owner, root) = (files.Owner, Path.GetDirectoryName(files.Data)!);
        owner.MakeFolder($"{root}/linked");
        owner.Store($"{root}/linked/file", "live");
        owner.Do(() => Directory.CreateSymbolicLink($"{files.Data}/linked", $"{root}/linked"));
        owner.Store($"{root}/environment", "PGBACKREST_REPO1_CIPHER_PASS = 'open sesame'\n");
        owner.Store(
            $"{root}/backrest.conf",
            $"""
            [global]
            repo1-path={root}/repository
            repo1-cipher-type=aes-256-cbc
            repo1-bundle=y
            lock-path={root}/lock
            spool-path={root}/spool
            log-level-file=off
            start-fast=y
            compress-type=lz4
            archive-async=y
            archive-mode=off
            link-all=y
            [shop]
            pg1-path={files.Data}
            pg1-socket-path={root}

            """
        );
        var command = $"PGBACKREST_STANZA='shop' timeout 600 pgbackrest --config={root}/backrest.conf archive-push %p";
        owner.Store(
            files.Settings,
            $"{owner.TextOf(database.Files.Settings)}data_directory = '{files.Data}'\nfsync = off\n"
                + $"hba_file = '{files.Data}/pg_hba.conf'\nident_file = '{files.Data}/pg_ident.conf'\n"
                + $"archive_mode = on\narchive_command = {PostgresSections.Quote(command)}\n"
        );
        _ = await new DatabasePrograms(files).RunAsync(
            "pg_ctl",
            ["start", "-w", "-D", root, "-l", files.Log],
            Wait.Limit,
            Test,
            ofOwner: new ServerEnvironment(files).Variables
        );
        return files;
    }
}
