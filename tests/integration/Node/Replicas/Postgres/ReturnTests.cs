using Drcm.Node.Replicas.Postgres;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Roles;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

[Calm]
public sealed class ReturnTests
{
    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly LogIndex First = new(1);
    private static readonly LogIndex Second = new(2);

    private const string Rows = "select string_agg(i::text, ' ' order by i) from t";

    /// <summary>More than drcm copies if it can rename.</summary>
    private const long DumpBytes = 2 << 20;

    [Fact]
    public async Task Follow_FormerPrimaryWithRowsOfItsOwn_IsRewoundAndKeepsTheirWalAndItsFiles()
    {
        await using var old = await TestDatabase.MakePrimaryAsync();
        await using var next = await old.MakeStandbyAsync();
        var end = await ForkAsync(old, next);
        var memory = MemoryOf(old);
        var name = memory.Stored.Name;
        await next.AskAsync("checkpoint");
        string[] own = ["server.crt", "server.key", "conf.d/host.conf"];
        old.Files.Owner.Do(() =>
        {
            Directory.Move(old.Files.Wal, old.Beside("wal"));
            Directory.CreateSymbolicLink(old.Files.Wal, old.Beside("wal"));
            foreach (var data in (string[])[old.Files.Data, next.Files.Data])
            {
                Directory.CreateDirectory($"{data}/conf.d");
                foreach (var file in own)
                    File.WriteAllText($"{data}/{file}", data);
                File.SetUnixFileMode($"{data}/server.key", UnixFileMode.UserRead);
            }
        });

        await FollowAsync(old, next, memory, end);

        await old.UntilAsync(Rows, "1 3");
        Assert.Equal(name, memory.Stored.Name);
        var folder = Assert.Single(Directory.GetDirectories(Path.GetDirectoryName(old.Files.Data)!, "data.diverged-*"));
        Assert.NotEmpty(Directory.GetFiles(folder));
        Assert.NotNull(Assert.Single(old.Kept(), item => item.Path == folder).Until);
        Assert.All(own, file => Assert.Equal(old.Files.Data, File.ReadAllText($"{old.Files.Data}/{file}")));
        Assert.Equal(UnixFileMode.UserRead, File.GetUnixFileMode($"{old.Files.Data}/server.key"));
        Assert.Equal(old.Beside("wal"), new FileInfo(old.Files.Wal).LinkTarget);
    }

    /// <summary>No client leaves before the copy is back, and <c>pg_rewind</c> would need a session.</summary>
    [Fact]
    public async Task Follow_WaitingCommitsHaveAllSessions_ReturnsWithANewCopy()
    {
        await using var old = await TestDatabase.MakePrimaryAsync();
        await using var next = await old.MakeStandbyAsync();
        var end = await ForkAsync(old, next);
        await next.AskAsync("checkpoint");
        await using var watcher = await next.OpenAsync();
        next.Settings.Write("", SyncList.Closed);
        next.Server.Reload();
        await next.UntilAsync("select current_setting('synchronous_standby_names') <> ''", "t");
        // The checkpointer tells the sessions that there is a list.
        await watcher.AskAsync("checkpoint", None);
        const string Sessions = "select count(*) from pg_stat_activity where backend_type = 'client backend'";
        await Wait.UntilAsync(async () => await watcher.OneAsync(Sessions, None) == "1", None);
        var clients = new List<DatabaseSession>();
        var refused = await Assert.ThrowsAsync<DatabaseException>(async () =>
        {
            while (true)
                clients.Add(await next.OpenAsync());
        });
        Assert.True(refused.IsFull, refused.Message);
        var commit = clients[0].AskAsync("insert into t values (4)", None);

        Assert.Equal(1, await FollowAsync(old, next, MemoryOf(old), end));

        await watcher.AskAsync("select pg_cancel_backend($1::int)", None, $"{clients[0].ProcessId}");
        await commit;
        foreach (var client in clients)
            await client.DisposeAsync();
        // The new copy takes that transaction as running until a checkpoint says otherwise.
        // PostgreSQL 13 also needs a later commit.
        await watcher.AskAsync("select txid_current()", None);
        await watcher.AskAsync("checkpoint", None);
        await old.UntilAsync(Rows, "1 3 4");
    }

    /// <summary>A rewound copy would replay its own segment to the end, and reject the primary's next one.</summary>
    [Fact]
    public async Task Follow_PrimaryLacksOnlyTheSegmentOfTheFork_ReturnsWithANewCopyAndKeepsTheOldOne()
    {
        await using var old = await TestDatabase.MakePrimaryAsync();
        await using var next = await old.MakeStandbyAsync();
        await old.AskAsync("checkpoint");
        var end = await ForkAsync(old, next, endsSegment: true);
        var ofFork = await next.AskAsync("select right(pg_walfile_name(pg_switch_wal()), 16)");
        await next.AskAsync("checkpoint");
        foreach (var segment in Directory.GetFiles(next.Files.Wal, $"*{ofFork}"))
            File.Delete(segment);

        Assert.Equal(1, await FollowAsync(old, next, MemoryOf(old), end));

        await old.UntilAsync(Rows, "1 3");
        Assert.Equal(Assert.Single(old.Siblings(KeptData.Replaced)), Assert.Single(old.Kept()).Path);
    }

    /// <summary>A rewind would give the later tablespace the folder that it has on the primary.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Follow_RowsAreInATablespace_IsRewoundUnlessItLacksALaterOne(bool hasLater)
    {
        await using var old = await TestDatabase.MakePrimaryAsync();
        await using var next = await TestDatabase.MakeAsync();
        // Both servers are on this machine, so neither may have the whole place.
        var location = old.Beside("drcm.copy-20260101-000000");
        old.Files.Owner.MakeFolder(location);
        await old.AskAsync($"create tablespace space location '{location}'");
        await old.AskAsync("alter table t set tablespace space");
        var backup = new BaseBackup(SiteOf(next, old, MemoryOf(next)));
        await backup.UseAsync(await backup.CopyAsync(old.Address, _ => { }, None), FormerData.Unused);
        await next.StartAsync(old);
        var end = await ForkAsync(old, next);
        next.Files.Owner.MakeFolder(next.Beside("later"));
        if (hasLater)
            await next.AskAsync($"create tablespace later location '{next.Beside("later")}'");
        await next.AskAsync("checkpoint");
        var memory = MemoryOf(old);
        var name = memory.Stored.Name;

        await FollowAsync(old, next, memory, end);

        await old.UntilAsync(Rows, "1 3");
        Assert.Equal(hasLater, name != memory.Stored.Name);
        Assert.Equal(hasLater, TablespaceLink.In(old.Files.Data).All(link => link.Location != location));
    }

    [Fact]
    public async Task Follow_DataDirectoryIsAMountPoint_IsRewoundAndKeepsItsFiles()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can mount");
        await using var old = await TestDatabase.MakePrimaryAsync();
        await using var next = await old.MakeStandbyAsync();
        var end = await ForkAsync(old, next);
        await using var disk = await old.MountAsync(old.Files.Data, old.Files.Data);
        var dump = WriteDump(old);
        var memory = MemoryOf(old);
        var name = memory.Stored.Name;
        await next.AskAsync("checkpoint");

        try
        {
            await FollowAsync(old, next, memory, end);

            await old.UntilAsync(Rows, "1 3");
            Assert.Equal((name, DumpBytes), (memory.Stored.Name, new FileInfo(dump).Length));
            Assert.Empty(old.Siblings("drcm").Concat(Directory.GetDirectories(old.Files.Data, "drcm*")));
        }
        finally
        {
            // Without the disk, nothing finds the server.
            old.Kill();
        }
    }

    [Fact]
    public async Task Follow_DiskIsMountedInTheDataDirectory_LeavesItsFilesAndSaysWhatToDo()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can mount");
        await using var old = await TestDatabase.MakePrimaryAsync();
        await using var next = await old.MakeStandbyAsync();
        var end = await ForkAsync(old, next);
        var dump = WriteDump(old);
        var backups = Path.GetDirectoryName(dump)!;
        await using var disk = await old.MountAsync(backups, backups);
        var memory = MemoryOf(old);
        await next.AskAsync("checkpoint");
        await using var driver = DriverOf(old, next, memory, end);

        await driver.UntilAsync(_ =>
            driver.Problem()?.StartsWith($"{backups} is a mount point", StringComparison.Ordinal) == true
        );

        Assert.True(File.Exists(dump));
        await disk.DisposeAsync();
        await driver.UntilAsync(r => r.Receipt == StreamState.Streaming);
        Assert.Empty(old.Siblings(KeptData.Replaced));
    }

    /// <summary>pg_rewind treats a link on the primary as a folder, and would copy its contents.</summary>
    [Fact]
    public async Task WhyNotSafe_SiteHasALinkToAFolder_NamesIt()
    {
        await using var database = await TestDatabase.MakeAsync();
        var link = Path.Combine(database.Files.Data, "backups");
        Directory.CreateSymbolicLink(link, Directory.CreateDirectory(database.Beside("disk")).FullName);

        Assert.StartsWith(
            $"{link} is a link to a folder",
            PgRewind.WhyNotSafe(database.Files),
            StringComparison.Ordinal
        );
    }

    /// <summary>The history of the database no longer has the place where the primary has left the copy.</summary>
    [Fact]
    public async Task Follow_CopyIsTooOld_GetsNewDataAndANewName()
    {
        await using var old = await TestDatabase.MakePrimaryAsync();
        await using var next = await old.MakeStandbyAsync();
        await ForkAsync(old, next);
        await File.AppendAllTextAsync(old.Files.Settings, "work_mem = '5MB' # of this node\n");
        var memory = MemoryOf(old);
        var name = memory.Stored.Name;

        var copied = await FollowAsync(old, next, memory, new WalEnd(7, 0));

        await old.UntilAsync(Rows, "1 3");
        Assert.NotEqual(name, memory.Stored.Name);
        Assert.Equal("5MB", await old.AskAsync("show work_mem"));
        Assert.Equal(1, copied);
        Assert.Equal(old.Siblings(KeptData.Replaced), old.Kept().Select(item => item.Path));
        Assert.Single(old.Kept());
    }

    [Fact]
    [Full]
    public async Task FallSilent_SomebodyHasRestoredABackup_HasANewName()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        var memory = MemoryOf(primary);
        var name = memory.Stored.Name;
        memory.StoreWalEnd(name, new WalEnd(2, long.MaxValue));
        await using var driver = new PostgresDriver(SiteOf(primary, primary, memory));

        driver.Take(new DetachReplica(Second));

        Assert.NotEqual(name, (await driver.UntilAsync(r => r.IsSilent)).Copy);
    }

    /// <summary>fc604ebd has made such names. PostgreSQL changes them, so commits waited for a replica that never
    /// connected.</summary>
    [Fact]
    public async Task Follow_NameOfTheCopyHasAnUmlaut_ConnectsUnderOneThatPostgresKeeps()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var replica = await primary.MakeStandbyAsync();
        await File.WriteAllTextAsync(replica.Beside("copy"), "zürich_0a1b2c3d 0 0 0 \n", None);
        await using var driver = new PostgresDriver(
            SiteOf(replica, primary, new ReplicaStateFile(replica.Beside("copy"), new NodeId("zürich")))
        );

        driver.Take(
            new Follow(First, new NodeId("next"))
            {
                History = [new Promotion(First, new NodeId("next"), "copy", new WalEnd(1, long.MaxValue))],
            }
        );

        var copy = (await driver.UntilAsync(r => r.Copy.StartsWith("z_rich_", StringComparison.Ordinal))).Copy;
        await primary.UntilAsync(
            $"select state from pg_stat_replication where application_name = '{copy}'",
            "streaming"
        );
        Assert.Empty(replica.Siblings(KeptData.Replaced));
    }

    /// <summary>Row 1 is on both, row 2 only on the old primary, row 3 only on the new one.</summary>
    /// <param name="endsSegment">The old primary switches to the next WAL segment after its row.</param>
    /// <returns>Where the history of the new one begins.</returns>
    private static async Task<WalEnd> ForkAsync(TestDatabase old, TestDatabase next, bool endsSegment = false)
    {
        await old.AskAsync("insert into t values (1)");
        await next.UntilAsync(Rows, "1");
        next.Settings.Write("", SyncList.Closed);
        WalEnd end;
        await using (var session = await next.OpenAsync())
            end = await new ReplicaDetach(next.Files).ReachAsync(next.Server.Running!, session, None);
        await old.AskAsync("insert into t values (2)");
        if (endsSegment)
            await old.AskAsync("select pg_switch_wal()");
        old.Kill();
        await next.PromoteAsync();
        await next.AskAsync("insert into t values (3)");
        return end;
    }

    /// <returns>Copied part of a base backup.</returns>
    private static async Task<double> FollowAsync(
        TestDatabase old,
        TestDatabase next,
        ReplicaStateFile memory,
        WalEnd fork
    )
    {
        await using var driver = DriverOf(old, next, memory, fork);
        await driver.UntilAsync(r => r.Receipt == StreamState.Streaming);
        return driver.Copied;
    }

    private static PostgresDriver DriverOf(TestDatabase old, TestDatabase next, ReplicaStateFile memory, WalEnd fork)
    {
        memory.Change(stored => stored.Promoting(First));
        var driver = new PostgresDriver(SiteOf(old, next, memory));
        driver.Take(
            new Follow(Second, new NodeId("next"))
            {
                History =
                [
                    new Promotion(First, new NodeId("old"), memory.Stored.Name, new WalEnd(1, long.MaxValue)),
                    new Promotion(Second, new NodeId("next"), "copy", fork),
                ],
            }
        );
        return driver;
    }

    private static string WriteDump(TestDatabase database) =>
        database.Files.Owner.Read(() =>
        {
            var path = Path.Combine(Directory.CreateDirectory($"{database.Files.Data}/backups").FullName, "monday");
            File.WriteAllBytes(path, new byte[DumpBytes]);
            return path;
        });

    private static ReplicaStateFile MemoryOf(TestDatabase database) => new(database.Beside("copy"), new NodeId("old"));

    private static ReplicaContext SiteOf(TestDatabase own, TestDatabase other, ReplicaStateFile memory) =>
        new(
            "shop",
            own.Files,
            memory,
            _ => other.Address,
            TimeSpan.FromSeconds(3),
            TestContext.Current.SendDiagnosticMessage
        );
}
