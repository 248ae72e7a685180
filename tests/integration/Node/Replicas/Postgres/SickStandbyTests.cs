using Drcm.Node.Host.Native;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Roles;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

/// <summary>A takeover needs the answer of each replica that may have confirmed a row, also of one that looks well and
/// is not.</summary>
[Calm]
public sealed class SickStandbyTests
{
    /// <summary>SIGQUIT: the server ends without a checkpoint.</summary>
    private const int Quit = 3;

    private static readonly NodeId Primary = new("a");
    private static readonly NodeId Sick = new("b");

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <summary>It would go on writing into its open file, and fail when it is promoted.</summary>
    [Fact]
    public async Task Follow_SomebodyRemovesTheWal_TheReplicaNoLongerCounts()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var (sick, well) = (DatabaseTrio.Names[1], DatabaseTrio.Names[2]);
        var running = trio[well].Database.Server.Running!.Id;

        foreach (var file in Directory.GetFiles(trio[sick].Database.Files.Wal))
            File.Delete(file);

        await trio.UntilAsync(sick, r => r is { Role: ReplicaRole.Down, Receipt: StreamState.Lost });
        Assert.Equal(running, trio[well].Database.Server.Running?.Id);

        var takeover = trio.BeginTakeover();
        Assert.False((await trio.UntilAsync(sick, r => r.FailsToStart && r.Entry == takeover)).IsSilent);
    }

    /// <summary>As when the key is rotated, or a network fails, while the replica cannot connect.</summary>
    [Fact]
    public async Task Follow_AddressChangesWhileNothingArrives_ConnectsToTheNewOne()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var replica = DatabaseTrio.Names[1];
        trio.Misleads = address => address with { User = "nobody" };
        await trio.UntilAsync(replica, _ => trio[replica].Problem.Contains("nobody", StringComparison.Ordinal));

        trio.Misleads = address => address;

        Assert.Equal(
            ReplicaRole.Standby,
            (await trio.UntilAsync(replica, r => r.Receipt == StreamState.Streaming)).Role
        );
    }

    [Fact]
    public async Task Takeover_ReplayHangs_IsNamedBeforeAndAnswersAfterARestart()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        trio.HungAfter = TimeSpan.FromSeconds(2);
        await FreezeReplayAsync(trio[Sick].Database);

        await Wait.UntilAsync(
            "the replica says so",
            async _ =>
            {
                await trio[Primary].Database.AskAsync("select pg_logical_emit_message(true, 'test', '')");
                return trio[Sick].SettingsProblem.Contains("replay stands still", StringComparison.Ordinal);
            },
            Test
        );

        await TakeOverAsync(trio);
    }

    [Fact]
    public async Task Promote_ReplayHangs_FailsAndAnswersInTheNextTakeover()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        await trio.CutAsync(Primary);
        var silent = await trio.StopAsync(Sick);
        await FreezeReplayAsync(trio[Sick].Database);
        trio.HungAfter = TimeSpan.FromSeconds(2);

        trio.PromoteTo(Sick, silent.End, SyncList.Nobody);
        await trio.UntilAsync(Sick, r =>
            r.Used == trio.State.Last.At && r.Role is ReplicaRole.Down or ReplicaRole.Standby
        );

        var again = await trio.StopAsync(Sick);
        Assert.Equal((silent.Copy, silent.End), (again.Copy, again.End));
    }

    [Fact]
    public async Task Follow_SocketIsRemoved_RestartsAndCanTakeOver()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var before = trio[Sick].Database.Server.Running!;

        File.Delete(before.SocketFile);

        await Wait.UntilAsync(
            () => trio[Sick].Database.Server.Running is { IsReady: true } now && now.Id != before.Id,
            Test
        );
        await TakeOverAsync(trio);
    }

    [Fact]
    public async Task Follow_ServerEndsAgainAndAgain_IsAFaultUnlessItWasPlanned()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var node = trio[Sick];

        for (var i = 0; i < ReplicaCrashes.CountMin; i++)
            await RestartedAsync(_ => node.StopForRestart());
        Assert.Null(node.Faults);

        await Wait.UntilAsync(
            "the crashes are a fault",
            async limit =>
            {
                limit.ThrowIfCancellationRequested();
                await RestartedAsync(server => Posix.Kill(server, Quit));
                return node.Faults?.Contains("keeps ending unexpectedly", StringComparison.Ordinal) == true;
            },
            Test
        );

        async Task RestartedAsync(Action<int> end)
        {
            var before = node.Database.Server.Running!.Id;
            end(before);
            await Wait.UntilAsync(() => node.Database.Server.Running is { IsReady: true } up && up.Id != before, Test);
            await node.Database.UntilAsync("select status from pg_stat_wal_receiver", "streaming");
        }
    }

    /// <summary>From PostgreSQL 15 on, each new session needs it.</summary>
    [Fact]
    public async Task Takeover_SharedMemoryIsRemoved_AnswersAndServes()
    {
        await using var trio = await DatabaseTrio.StartAsync();

        foreach (var file in Directory.GetFiles(Path.Combine(trio[Sick].Database.Files.Data, "pg_dynshmem")))
            File.Delete(file);

        await TakeOverAsync(trio);
    }

    [Theory]
    [InlineData("alter role current_user {0}login", "no", "", "LOGIN on the primary")]
    [InlineData(
        "update pg_database set datallowconn = {0} where datname = 'postgres'",
        "false",
        "true",
        "ALLOW_CONNECTIONS true on the primary"
    )]
    public async Task Report_NewSessionsOfDrcmWouldBeRefused_SaysThatItCannotTakeOver(
        string statement,
        string closed,
        string open,
        string remedy
    )
    {
        await using var trio = await DatabaseTrio.StartAsync();
        await using var session = await trio[Primary].Database.OpenAsync();

        await session.AskAsync(statement.Replace("{0}", closed, StringComparison.Ordinal), Test);

        await trio.UntilAsync(Sick, r =>
            r.IgnoresSettings && trio[Sick].Problem.Contains(remedy, StringComparison.Ordinal)
        );
        await session.AskAsync(statement.Replace("{0}", open, StringComparison.Ordinal), Test);
        await trio.UntilAsync(Sick, r => !r.IgnoresSettings);
    }

    /// <summary>As without an inode. It could not take over, so it has to leave the list.</summary>
    [Fact]
    public async Task Report_SettingsCannotBeStored_SaysSoUntilTheyCan()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var obstacle = $"{trio[Sick].Database.Files.OwnSettings}.drcm-tmp";
        await Wait.UntilAsync(
            "it is in the way",
            _ => Task.FromResult(Drcm.Node.BestEffort.Do(() => Directory.CreateDirectory(obstacle))),
            Test
        );

        await trio.UntilAsync(Sick, r =>
            r.IgnoresSettings && trio[Sick].Problem.Contains("inodes", StringComparison.Ordinal)
        );
        Directory.Delete(obstacle);

        Assert.Equal(StreamState.Streaming, (await trio.UntilAsync(Sick, r => !r.IgnoresSettings)).Receipt);
    }

    /// <summary>Its disk has filled up just before, so that the takeover needs its answer.</summary>
    [Fact]
    public async Task FallSilent_NoFileCanBeMade_Answers()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var obstacle = $"{trio[Sick].Database.Files.OwnSettings}.drcm-tmp";
        await Wait.UntilAsync(
            "it is in the way",
            _ => Task.FromResult(Drcm.Node.BestEffort.Do(() => Directory.CreateDirectory(obstacle))),
            Test
        );
        await trio.CutAsync(Primary);

        await trio.StopAsync(Sick);

        Assert.Equal("", await trio[Sick].Database.AskAsync("show primary_conninfo"));
    }

    [Fact]
    public async Task Takeover_AlterSystemNamesThePrimary_AnswersAndServes()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var replica = trio[Sick].Database;

        await replica.AskAsync(
            $"alter system set primary_conninfo = $${await replica.AskAsync("show primary_conninfo")}$$"
        );
        await replica.AskAsync("select pg_reload_conf()");

        await TakeOverAsync(trio);
    }

    [Fact]
    public async Task Takeover_ReadersHaveAllSessions_AcceptsWriters()
    {
        await using var trio = await DatabaseTrio.StartAsync("max_connections = 12\n");
        var readers = new List<DatabaseSession>();
        var refused = await Assert.ThrowsAsync<DatabaseException>(async () =>
        {
            while (true)
            {
                readers.Add(await trio[Sick].Database.OpenAsync());
                _ = await readers[^1].AskAsync("set application_name = reader", Test);
            }
        });
        Assert.True(refused.IsFull, refused.Message);

        await TakeOverAsync(trio);

        foreach (var reader in readers)
            await reader.DisposeAsync();
    }

    [Fact]
    public async Task Follow_StandbyHasMissedThatItsSuperuserMayLogInAgain_AdviceLeadsToANewCopy()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        await using var session = await trio[Primary].Database.OpenAsync();
        await session.AskAsync("alter role current_user nologin", Test);
        await trio.UntilAsync(Sick, r => r.IgnoresSettings);
        await trio.CutAsync(Sick);
        await session.AskAsync("alter role current_user login", Test);

        trio.Boot(Sick);
        await trio.UntilAsync(Sick, _ =>
            trio[Sick]
                .Problem.EndsWith($"then remove {trio[Sick].StateFile.Path} for a new copy", StringComparison.Ordinal)
        );
        File.Delete(trio[Sick].StateFile.Path);

        await trio.UntilAsync(Sick, r => r.Receipt == StreamState.Streaming);
    }

    private static async Task FreezeReplayAsync(TestDatabase replica) =>
        _ = Posix.Kill(
            int.Parse((await replica.AskAsync("select pid from pg_stat_activity where backend_type = 'startup'"))!),
            DatabaseServer.Halt
        );

    /// <summary>The sick replica has a new row when the primary fails, and then serves it.</summary>
    private static async Task TakeOverAsync(DatabaseTrio trio)
    {
        await trio[Primary].Database.AskAsync("create table t as select 1 as i");
        var written = await trio[Primary].Database.AskAsync("select pg_current_wal_flush_lsn()");
        await trio.UntilAsync(Sick, r => r.End.Position >= WalText.Position(written));
        await trio.CutAsync(Primary);

        trio.PromoteTo(Sick, (await trio.StopAsync(Sick)).End, SyncList.Nobody);

        await trio.UntilAsync(Sick, r => r.IsInForce);
        Assert.Equal("1", await trio[Sick].Database.AskAsync("select i from t"));
    }
}
