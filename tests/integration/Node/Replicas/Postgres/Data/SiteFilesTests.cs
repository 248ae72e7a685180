using System.Collections.Concurrent;
using System.Diagnostics;
using Drcm.Node.Host.Files;
using Drcm.Node.Host.Native;
using Drcm.Node.Replicas.Postgres;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Roles;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Data;

/// <summary>What an administrator has in and beside the data directory outlasts a new copy.</summary>
[Calm]
public sealed class SiteFilesTests
{
    private static readonly LogIndex Begin = new(1);

    private readonly ConcurrentQueue<string> _notices = [];

    [Fact]
    public async Task Follow_HostWithAPast_LosesNoFolderNoFileAndNotItsWalDisk()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var own = await TestDatabase.MakeAsync();
        var (data, wal) = (own.Files.Data, own.Beside("wal"));
        Directory.Move(own.Files.Wal, wal);
        string[] folders = ["old", "new", "settings", "replaced-20200101-000000"];
        own.Files.Owner.Do(() =>
        {
            Directory.CreateSymbolicLink(own.Files.Wal, wal);
            foreach (var ending in folders)
                Write($"{data}.{ending}/postgresql.auto.conf", "mine");
            foreach (var (database, text) in new[] { (primary, "of the primary"), (own, "mine") })
            {
                Write($"{database.Files.Data}/conf.d/host.conf", text);
                Write($"{database.Files.Data}/server.key", text);
            }
        });
        await File.WriteAllTextAsync($"{data}/of-root", "mine", TestContext.Current.CancellationToken);
        await UseAsync(own);
        foreach (var folder in folders.Select(f => $"{data}.{f}").Append(data))
            Directory.SetLastWriteTimeUtc(folder, DateTime.UtcNow.AddDays(-30));

        var context = await FollowAsync(own, primary);

        Assert.All(folders, ending => Assert.Equal("mine", File.ReadAllText($"{data}.{ending}/postgresql.auto.conf")));
        Assert.All((string[])["conf.d/host.conf", "server.key"], name =>
            Assert.Equal("mine", File.ReadAllText($"{data}/{name}"))
        );
        Assert.Equal(Posix.EffectiveUser(), FileFacts.Of($"{data}/of-root")?.User);
        Assert.Equal(wal, FileFacts.RealPath(own.Files.Wal));
        var kept = Assert.Single(context.Safety.All);
        var notice = $"stay in {kept.Path} (with {kept.Parts[0].Path}) until you remove them";
        Assert.Contains(_notices, n => n.Contains(notice, StringComparison.Ordinal));
        Directory.Move(kept.Path, own.Beside("mine"));
        Assert.Null(await context.RemoveKeptAsync());
        Assert.Equal("f", await AskKeptAsync(own, own.Beside("mine"), "select pg_is_in_recovery()"));
    }

    [Fact]
    public async Task Follow_FolderOfRootCannotBeMoved_NeverDeletesTheFormerData()
    {
        Assert.SkipUnless(Posix.EffectiveUser() == 0, "needs a folder of another account");
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var own = await TestDatabase.MakeAsync();
        Write($"{own.Files.Data}/of-root/dumps/monday", "mine");
        FileOwner.Give($"{own.Files.Data}/of-root/dumps", own.Files.Owner);

        (await FollowAsync(own, primary)).Folders.Remove(_ => true);

        Assert.True(File.Exists($"{Assert.Single(own.Siblings(KeptData.Replaced))}/of-root/dumps/monday"));
        Assert.Contains("they contain of-root", Assert.Single(own.Kept()).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Follow_RewindHasOutlivedItsDaemon_IsKilledBeforeTheNewCopy()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var own = await TestDatabase.MakeAsync();
        string[] words = ["-c", "read line", "pg_rewind", $"--target-pgdata={own.Files.Data}"];
        var start = new ProcessStartInfo("sh", words) { RedirectStandardInput = true, UseShellExecute = false };
        using var orphan = Process.Start(start)!;

        _ = await FollowAsync(own, primary);

        orphan.StandardInput.Close();
        await orphan.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.Equal(128 + Posix.SigKill, orphan.ExitCode);
    }

    /// <summary>The next boot would cover the new WAL with the old one.</summary>
    [Fact]
    public async Task Beside_WalDiskIsNotMountedOverItsFolder_RefusesANewCopy()
    {
        await using var own = await TestDatabase.MakeAsync();
        var (wal, table) = (own.Beside("wal"), own.Beside("fstab"));
        Directory.Move(own.Files.Wal, wal);
        Directory.CreateSymbolicLink(own.Files.Wal, wal);
        await File.WriteAllTextAsync(
            table,
            $"/dev/sdb1 {wal} ext4 nofail 0 2\n",
            TestContext.Current.CancellationToken
        );

        var refusal = Assert.Throws<DatabaseException>(() => WalDisk.Of(own.Files)!.Beside("copy", table));

        Assert.EndsWith("is not mounted; mount it", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Follow_GroupMayReadTheData_MayReadAllButThePassword()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var own = await TestDatabase.MakeAsync();
        File.SetUnixFileMode(own.Files.Data, (UnixFileMode)0b111_101_000);
        await File.AppendAllTextAsync(
            $"{own.Files.Data}/postgresql.auto.conf",
            "restore_command = 'false'\n",
            TestContext.Current.CancellationToken
        );

        await FollowAsync(own, primary);

        string[] paths =
        [
            own.Files.Data,
            own.Files.OwnSettings,
            own.Files.OwnAccess,
            own.Files.StandbySignal,
            $"{own.Files.Data}/postgresql.auto.conf",
            own.Files.OwnPassword,
        ];
        Assert.Equal(
            [own.Files.OwnPassword],
            paths.Where(p => !File.GetUnixFileMode(p).HasFlag(UnixFileMode.GroupRead))
        );
    }

    [Fact]
    public async Task Follow_WalIsAtAMountPoint_DeletesOnlyTheFormerWalWithTheFormerData()
    {
        Assert.SkipUnless(Posix.EffectiveUser() == 0, "only root can mount");
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var own = await TestDatabase.MakeAsync();
        var wal = own.Beside("wal");
        await using var disk = await own.MountAsync(own.Files.Wal, wal);
        Directory.CreateSymbolicLink(own.Files.Wal, wal);
        own.Files.Owner.Do(() => Write($"{wal}/dumps/monday", "mine"));
        Assert.False(PgRewind.IsChosen(own.Files));
        await UseAsync(own);

        var context = await FollowAsync(own, primary);

        var kept = Assert.Single(context.Safety.All);
        Assert.NotEmpty(Directory.GetFiles($"{kept.Path}/pg_wal", "0*"));
        Assert.Null(await context.RemoveKeptAsync());
        Assert.Equal(
            [$"{wal}/dumps", FileFacts.RealPath(own.Files.Wal)],
            Directory.GetFileSystemEntries(wal).Order(StringComparer.Ordinal)
        );
    }

    [Fact]
    public async Task Remove_ServerRunsOnKeptData_WaitsForItsEnd()
    {
        await using var kept = await TestDatabase.MakeAsync();
        var context = SiteOf(kept, kept);
        context.Safety.SetAside(context.Subject, kept.Files.Data, "a test");
        await kept.StartPlainAsync();

        Assert.StartsWith("PostgreSQL runs on", await context.RemoveKeptAsync(), StringComparison.Ordinal);

        Assert.Equal("1", await kept.AskAsync("select 1"));
        await kept.Server.StopAsync(TestContext.Current.CancellationToken);
        Assert.Null(await context.RemoveKeptAsync());
        Assert.False(Directory.Exists(kept.Files.Data));
    }

    /// <summary>A new cluster has begun with the wrong data, and this node has the real ones.</summary>
    [Fact]
    public async Task Follow_AnotherDatabaseWithTheSettingsOfDrcm_IsKept()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var former = await TestDatabase.MakePrimaryAsync();
        await former.AskAsync("insert into t values (7)");
        await using var own = await former.MakeStandbyAsync();

        await FollowAsync(own, primary);

        Assert.Equal(
            "7",
            await AskKeptAsync(own, Assert.Single(own.Siblings(KeptData.Replaced)), "select i from public.t")
        );
    }

    [Fact]
    public async Task Follow_DiskIsNotMountedAboveAnEmptyCluster_AsksForTheDisk()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var own = await TestDatabase.MakeAsync();
        var context = SiteOf(own, primary);
        context.StateFile.StoreWalEnd(context.StateFile.Stored.Name, new WalEnd(2, 5));
        await using var driver = new PostgresDriver(context);

        driver.Take(FollowOrder());

        await driver.UntilAsync(_ => driver.Problem()?.Contains("mount its disk", StringComparison.Ordinal) == true);
        Assert.Empty(own.Siblings(BaseBackup.New).Concat(own.Siblings(KeptData.Replaced)));
    }

    [Fact]
    public async Task WriteAccess_FileIsALinkToOneOfRoot_DoesNotShowIt()
    {
        Assert.SkipUnless(Posix.EffectiveUser() == 0, "needs a file of another account");
        await using var database = await TestDatabase.MakeAsync();
        var secret = database.Beside("secret");
        await File.WriteAllTextAsync(secret, "marker", TestContext.Current.CancellationToken);
        File.SetUnixFileMode(secret, UnixFileMode.UserRead);
        File.Delete(database.Files.Access);
        File.CreateSymbolicLink(database.Files.Access, secret);

        Assert.Throws<IOException>(() => new HostAccess(database.Files with { Version = 15 }).Write([], []));

        Assert.False(File.Exists(database.Files.OwnAccess));
    }

    [Fact]
    public async Task IsChosen_DirectoryOfATablespaceHasOtherFiles_NoRewindUntilTheyAreMoved()
    {
        await using var database = await TestDatabase.MakePrimaryAsync();
        var place = database.Beside("space");
        database.Files.Owner.MakeFolder(place);
        await database.AskAsync($"create tablespace space location '{place}'");
        Write($"{place}/dumps/monday", "mine");

        Assert.False(PgRewind.IsChosen(database.Files));

        Directory.Move($"{place}/dumps", database.Beside("dumps"));
        Assert.True(PgRewind.IsChosen(database.Files));
    }

    /// <summary>Makes it a site's database.</summary>
    private static async Task UseAsync(TestDatabase database)
    {
        await database.StartPlainAsync();
        await database.AskAsync("create table mine (i int)");
        await database.Server.StopAsync(TestContext.Current.CancellationToken);
    }

    private static void Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }

    private static Follow FollowOrder() =>
        new(Begin, new NodeId("n1"))
        {
            History = [new Promotion(Begin, new NodeId("n1"), "first", new WalEnd(1, long.MaxValue))],
        };

    private ReplicaContext SiteOf(TestDatabase own, TestDatabase primary) =>
        new(
            "shop",
            own.Files,
            new ReplicaStateFile(own.Beside("copy"), new NodeId("n2")),
            _ => primary.Address,
            TimeSpan.FromSeconds(3),
            _notices.Enqueue
        );

    private async Task<ReplicaContext> FollowAsync(TestDatabase own, TestDatabase primary)
    {
        var context = SiteOf(own, primary).Agreed();
        await using var driver = new PostgresDriver(context);
        driver.Take(FollowOrder());
        await driver.UntilAsync(r => r.Receipt == StreamState.Streaming);
        return context;
    }

    /// <summary>Starts the kept data in the place of the present ones.</summary>
    private static async Task<string?> AskKeptAsync(TestDatabase database, string kept, string statement)
    {
        await database.Server.StopAsync(TestContext.Current.CancellationToken);
        await SiblingFolders.SwapAsync(database.Files.Owner, DataSafety.Covered(database.Files.Data), kept);
        await database.StartPlainAsync();
        return await database.AskAsync(statement);
    }
}
