using Drcm.Node.Host.Native;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Roles;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

/// <summary>A server that answers drcm's open sessions, and yet does not serve or obey.</summary>
[Calm]
public sealed class SickPrimaryTests
{
    private static readonly NodeId Primary = new("a");

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Serve_SocketIsRemoved_ServesOnUntilItsNextOrder()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var before = trio[Primary].Database.Server.Running!;

        File.Delete(before.SocketFile);

        await Wait.UntilAsync(
            () => trio[Primary].Problem.Contains($"{before.SocketFile} is gone", StringComparison.Ordinal),
            Test
        );
        Assert.Equal(before, trio[Primary].Database.Server.Running);
        trio.ChangeList(SyncList.Nobody);
        await trio.UntilAsync(Primary, r => r.Role is ReplicaRole.Down or ReplicaRole.Standby);
    }

    /// <summary>Its replicas lose it first. They would leave the list, and then none could take over.</summary>
    [Fact]
    public async Task Report_CrashesAndOneProcessDoesNotEnd_IsStale()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var files = trio[Primary].Database.Files;
        Assert.False(trio[Primary].Report!.IsStale);

        _ = Posix.Kill(Postmaster.Named(files, "background writer").Single(), DatabaseServer.Halt);
        _ = Posix.Kill(Postmaster.Named(files, "checkpointer").Single(), Posix.SigKill);

        await trio.UntilAsync(Primary, r => r is { Role: ReplicaRole.Primary, IsStale: true });
    }

    /// <summary>That is its last act. One answer that looks fresh would empty the list of replicas.</summary>
    [Fact]
    public async Task Report_EndingServerRemovesItsSocket_StaysStale()
    {
        await using var primary = await TestDatabase.MakeAsync();
        await primary.StartPlainAsync();
        var (server, state) = (primary.Server.Running!, new ReplicaStateFile(primary.Beside("copy"), Primary));
        await using var holder = new LocalSession(primary.Files);
        _ = await holder.GetAsync(Test);
        // A smart shutdown refuses new sessions, and waits for this one. After a crash, the file would still say ready.
        var pidFile = Path.Combine(primary.Files.Data, "postmaster.pid");
        var ready = await File.ReadAllTextAsync(pidFile, Test);
        _ = Posix.Kill(server.Id, Posix.SigTerm);
        await Wait.UntilAsync(() => primary.Server.Running is { IsReady: false }, Test);
        await File.WriteAllTextAsync(pidFile, ready, Test);
        await using var watch = new ServerWatch(
            new("shop", primary.Files, state, _ => primary.Address, TimeSpan.Zero, _ => { })
        );
        Assert.True(await IsStaleAsync());

        File.Delete(server.SocketFile);

        Assert.True(await IsStaleAsync());

        async Task<bool> IsStaleAsync()
        {
            ServerAnswer? answer;
            do answer = await watch.AskServerAsync(server, new OrderProgress(default), Test);
            while (watch.IsQueryPending);
            return answer!.IsStale;
        }
    }

    [Fact]
    public async Task Report_HangsWithoutItsSocket_IsHung()
    {
        await using var primary = await TestDatabase.MakeAsync();
        primary.Listen();
        await primary.StartPlainAsync();
        var context = new ReplicaContext(
            "shop",
            primary.Files,
            new ReplicaStateFile(primary.Beside("copy"), Primary),
            _ => primary.Address,
            TimeSpan.FromSeconds(1),
            _ => { }
        )
        {
            HungAfter = () => TimeSpan.FromSeconds(2),
        };
        await using var watch = new ServerWatch(context);
        var server = primary.Server.Running!;
        await Wait.UntilAsync(
            "it answers",
            async end =>
                await watch.AskServerAsync(server, new OrderProgress(default), end) is { Facts.End.Timeline: > 0 },
            Test
        );

        File.Delete(server.SocketFile);
        _ = Posix.Kill(server.Id, DatabaseServer.Halt);

        await Wait.UntilAsync(
            "it counts as hung",
            async end =>
                await watch.AskServerAsync(server, new OrderProgress(default), end) is not null && watch.IsHung,
            Test
        );
    }

    /// <summary>After a promotion, it would leave the list, and commits would wait for no replica.</summary>
    [Fact]
    public async Task Report_StreamingReplicaHasNoSender_IsStalledUnlessThePromotionWasSeen()
    {
        await using var primary = await TestDatabase.MakeAsync();
        await primary.StartPlainAsync();
        var replica = new ReplicaReport("shop", "b", ReplicaRole.Standby, default) { Receipt = StreamState.Streaming };
        var state = new ReplicaStateFile(primary.Beside("copy"), Primary);
        var context = new ReplicaContext("shop", primary.Files, state, _ => primary.Address, TimeSpan.Zero, _ => { })
        {
            ReplicaReports = () => Task.FromResult<ReplicaReport[]>([replica]),
        };
        var running = primary.Server.Running!;

        Assert.Equal("b", await StalledAfterAsync([running]));
        Assert.Equal("", await StalledAfterAsync([running with { IsPrimary = false }, running]));

        async Task<string> StalledAfterAsync(Postmaster[] servers)
        {
            await using var watch = new ServerWatch(context);
            foreach (var server in servers)
            {
                await Wait.UntilAsync(
                    "it answers",
                    async end =>
                        await watch.AskServerAsync(server, new OrderProgress(default), end)
                            is { Facts.End.Timeline: > 0 },
                    Test
                );
            }
            return string.Join(' ', watch.Stalled);
        }
    }

    /// <summary>With <c>commit_delay</c>, a session has the lock for writing WAL nearly all the time.</summary>
    [Fact]
    public async Task Report_WriteOfWalHangs_IsHungUntilItContinues()
    {
        const int severalCommits = 500;
        await using var trio = await DatabaseTrio.StartAsync();
        var database = trio[Primary].Database;
        await using var holder = await database.OpenAsync();
        await using var client = await database.OpenAsync();
        var commits = new[] { holder, client }
            .Select(session =>
                session.AskAsync(
                    "do $$ begin set commit_delay = 100000; set commit_siblings = 0; "
                        + "loop perform pg_logical_emit_message(true, 'test', ''); commit; end loop; end $$",
                    Test
                )
            )
            .ToArray();
        trio.HungAfter = TimeSpan.FromSeconds(2);

        // If the other session commits on, the first has stopped without the lock.
        await Wait.UntilAsync(
            "it counts as hung",
            async _ =>
            {
                DatabaseServer.LetClientsIn(holder.ProcessId);
                await database.UntilAsync(
                    $"select wait_event from pg_stat_activity where pid = {client.ProcessId}",
                    "WALWrite"
                );
                Assert.Equal(0, Posix.Kill(holder.ProcessId, DatabaseServer.Halt));
                var halted = WalText.Position(await database.AskAsync("select pg_current_wal_flush_lsn()"));
                return (
                    await trio.UntilAsync(Primary, r => r.IsHung || r.End.Position > halted + severalCommits)
                ).IsHung;
            },
            Test
        );

        DatabaseServer.LetClientsIn(holder.ProcessId);
        await trio.UntilAsync(Primary, r => !r.IsHung);
        Assert.DoesNotContain(commits, c => c.IsCompleted);
    }

    [Fact]
    public async Task Serve_AlterSystemOverridesTheList_IsReportedInMaintenanceAndUndoneAfterIt()
    {
        const string list = "show synchronous_standby_names";
        await using var trio = await DatabaseTrio.StartAsync();
        var database = trio[Primary].Database;
        var before = await database.AskAsync(list);
        trio[Primary].IsMaintained = true;

        await database.AskAsync("alter system set synchronous_standby_names = ''");
        await database.AskAsync("select pg_reload_conf()");

        await trio.UntilAsync(Primary, r => r.HasAsyncCommits);
        trio[Primary].IsMaintained = false;
        await trio.UntilAsync(Primary, r => !r.HasAsyncCommits);
        Assert.Equal(before, await database.AskAsync(list));
    }

    [Fact]
    public async Task Serve_SettingsHaveATypingErrorWhenTheListChanges_NamesItAndContinuesAfterTheCorrection()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var path = trio[Primary].Database.Files.Settings;
        var text = await File.ReadAllTextAsync(path, Test);
        await File.WriteAllTextAsync(path, $"{text}oops ==\n", Test);

        trio.ChangeList(SyncList.Nobody);

        await trio.UntilAsync(Primary, r =>
            r.Entry == trio.State.ListAt
            && trio[Primary].Problem.StartsWith($"correct {path}:", StringComparison.Ordinal)
        );
        await File.WriteAllTextAsync(path, text, Test);
        await trio.UntilAsync(Primary, r => r.IsInForce);
    }

    /// <summary>drcm also loses its session if an order comes during one of its statements.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task HandOver_SuperuserMayNotLogIn_KeepsServing(bool areSessionsEnded)
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var before = trio[Primary].Database.Server.Running;
        await using var session = await trio[Primary].Database.OpenAsync();
        await session.AskAsync("alter role current_user nologin", Test);
        if (areSessionsEnded)
        {
            const string others = "pg_stat_activity where backend_type = 'client backend' and pid <> pg_backend_pid()";
            await session.AskAsync($"select pg_terminate_backend(pid) from {others}", Test);
        }

        trio.MoveTo(DatabaseTrio.Names[1]);

        var report = await trio.UntilAsync(Primary, r =>
            r.Entry == trio.State.Move!.At
            && trio[Primary].Problem.Contains("LOGIN on the primary", StringComparison.Ordinal)
        );
        Assert.Equal((ReplicaRole.Primary, before), (report.Role, trio[Primary].Database.Server.Running));
    }

    [Fact]
    public async Task Serve_FileOfDrcmIsRemoved_SaysThatChangesAreIgnored()
    {
        await using var trio = await DatabaseTrio.StartAsync();

        File.Delete(trio[Primary].Database.Files.OwnSettings);

        await trio.UntilAsync(Primary, r => r.IgnoresSettings);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public async Task Server_IsToldToStopWhenItsSessionsEnd_Stops(string node)
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var copy = trio[new NodeId(node)];
        copy.IsMaintained = true;

        _ = Posix.Kill(copy.Database.Server.Running!.Id, Posix.SigTerm);

        await trio.UntilAsync(new NodeId(node), r =>
            r.Role == ReplicaRole.Down && copy.Database.Server.Running is null
        );
        Assert.False(File.Exists(Postmaster.FileOf(copy.Database.Files)));
    }

    /// <summary>From PostgreSQL 15 on, each new session needs it.</summary>
    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public async Task Server_SharedMemoryIsRemoved_EndsIfItRefusesSessions(string node)
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var database = trio[new NodeId(node)].Database;
        var before = database.Server.Running!.Id;

        foreach (var file in Directory.GetFiles(Path.Combine(database.Files.Data, "pg_dynshmem")))
            File.Delete(file);

        await Wait.UntilAsync(
            "it has ended, or accepts a session",
            async _ => database.Server.Running?.Id != before || await AcceptsAsync(database),
            Test
        );
        if (database.Files.Version < 15)
            Assert.Equal(before, database.Server.Running?.Id);
    }

    [Fact]
    public async Task Serve_MemoryOfSystemVIsRemoved_EndsIfItRefusesSessions()
    {
        await using var trio = await DatabaseTrio.StartAsync("dynamic_shared_memory_type = sysv");
        var database = trio[Primary].Database;
        var before = database.Server.Running!.Id;
        string[] segments =
        [
            .. from line in await File.ReadAllLinesAsync("/proc/sysvipc/shm", Test)
            let row = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            where row[4] == $"{before}"
            select $"--shmem-id={row[1]}",
        ];

        using var removal = System.Diagnostics.Process.Start("ipcrm", segments);
        await removal.WaitForExitAsync(Test);

        Assert.Equal(0, removal.ExitCode);
        await Wait.UntilAsync(
            "it has ended, or accepts a session",
            async _ => database.Server.Running?.Id != before || await AcceptsAsync(database),
            Test
        );
    }

    [Fact]
    public async Task Serve_NoSessionIsAccepted_StillGetsItsList()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var database = trio[Primary].Database;
        await database.AskAsync("alter role current_user nologin");
        await trio[Primary].StopAsync();
        var before = (await File.ReadAllTextAsync(database.Files.Log, Test)).Length;

        trio.ChangeList(SyncList.Nobody);
        trio.Boot(Primary);

        await Wait.UntilAsync(
            "the server has read it",
            async token =>
                (await File.ReadAllTextAsync(database.Files.Log, token))[before..]
                    .Contains("\"synchronous_standby_names\" changed to \"\"", StringComparison.Ordinal),
            Test
        );
        Assert.False((await trio.UntilAsync(Primary, r => r.Entry == trio.State.ListAt)).IsInForce);
    }

    [Fact]
    public async Task Serve_CheckpointerHangsWhenTheLastStandbyLeaves_SaysThatCommitsWait()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var checkpointer = Postmaster.Named(trio[Primary].Database.Files, "checkpointer").Single();
        _ = Posix.Kill(checkpointer, DatabaseServer.Halt);
        foreach (var replica in DatabaseTrio.Names[1..])
            await trio.CutAsync(replica);

        trio.ChangeList(SyncList.Nobody);

        await trio.UntilAsync(Primary, r =>
            r.Entry == trio.State.ListAt && trio[Primary].Problem.Contains("commits may wait", StringComparison.Ordinal)
        );
        DatabaseServer.LetClientsIn(checkpointer);
        await trio.UntilAsync(Primary, r =>
            r.IsInForce && !trio[Primary].Problem.Contains("commits may wait", StringComparison.Ordinal)
        );
    }

    private static async Task<bool> AcceptsAsync(TestDatabase database)
    {
        try
        {
            await using var session = await database.OpenAsync();
            return true;
        }
        catch (DatabaseException)
        {
            return false;
        }
    }
}
