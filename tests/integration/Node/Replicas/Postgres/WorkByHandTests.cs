using Drcm.Node.Host.Native;
using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events.Databases;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

/// <summary>An administrator promotes, stops and starts servers that drcm runs.</summary>
[Calm]
public sealed class WorkByHandTests
{
    private const string Rows = "select string_agg(i::text, ' ' order by i) from t";

    private static readonly NodeId A = DatabaseTrio.Names[0];
    private static readonly NodeId B = DatabaseTrio.Names[1];
    private static readonly NodeId C = DatabaseTrio.Names[2];

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <summary>Its timeline gets the same number as that of the next primary.</summary>
    [Fact]
    [Full]
    public async Task Takeover_StandbyWasPromotedByHand_GivesNoAnswerAndIsReplaced()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        await trio[C].StopAsync();
        await trio[C].Database.AskAsync("select pg_promote()");
        await trio[A].Database.AskAsync("create table t as select 1 as i");
        await trio.CutAsync(A);

        var silent = await trio.StopAsync(B);
        trio.Boot(C);
        var stray = await trio.UntilAsync(C, _ =>
            trio[C].Problem.Contains("has left the history", StringComparison.Ordinal)
        );

        Assert.Equal((true, false), (stray.IsStray, stray.IsSilent));
        trio.PromoteTo(B, silent.End, SyncList.Nobody);
        await trio.UntilAsync(C, r => r is { Receipt: StreamState.Streaming, IsStray: false });
        await trio[C].Database.UntilAsync(Rows, "1");
        Assert.Single(trio[C].Database.Siblings(KeptData.Replaced));
        Assert.StartsWith("has run as a primary", Assert.Single(trio[C].SetAside), StringComparison.Ordinal);
    }

    /// <summary>Without a quorum no takeover begins, so the log still names it as the primary.</summary>
    [Fact]
    [Full]
    public async Task Serve_LastPrimaryHasStoppedAndIsPromotedByHand_BecomesAStrayReplica()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        await trio[A].Database.Server.StopAsync(Test);
        await trio.UntilAsync(A, r => r.IsSilent);
        await trio[A].StopAsync();
        await trio[A].Database.AskAsync("select pg_promote()");

        trio.Boot(A);
        var report = await trio.UntilAsync(A, r => r is { IsInForce: true } or { IsStray: true });

        Assert.False(report.IsInForce);
        await trio.UntilAsync(A, r => r.Role == ReplicaRole.Standby);
    }

    /// <summary>No takeover begins, so its order is still to follow the dead primary.</summary>
    [Fact]
    [Full]
    public async Task Follow_StandbyWasPromotedByHandAndThePrimaryIsDead_ReportsACompleteCopy()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        await trio[C].StopAsync();
        await trio[C].Database.AskAsync("select pg_promote()");
        await trio.CutAsync(A);

        trio.Boot(C);
        var stray = await trio.UntilAsync(C, r => r is { IsStray: true, End.Timeline: > 0 } && trio[C].Problem != "");

        Assert.Equal((ReplicaRole.Standby, null), (stray.Role, stray.Copied));
    }

    [Fact]
    public async Task Follow_StandbyHasLostItsWal_AdviceLeadsToANewCopy()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        await trio.CutAsync(C);
        foreach (var segment in Directory.GetFiles(trio[C].Database.Files.Wal, new string('?', 24)))
            File.Delete(segment);

        trio.Boot(C);
        await trio.UntilAsync(C, _ =>
            trio[C].Problem.EndsWith($"remove {trio[C].StateFile.Path} for a new copy", StringComparison.Ordinal)
        );
        File.Delete(trio[C].StateFile.Path);

        await trio.UntilAsync(C, r => r.Receipt == StreamState.Streaming);
        Assert.Single(trio[C].Database.Siblings(KeptData.Replaced));
    }

    [Fact]
    public async Task Follow_CopyHasRunByHandAndNoLongerStarts_IsReplacedAndKept()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        await trio.CutAsync(C);
        File.Delete(trio[C].Database.Files.StandbySignal);
        foreach (var segment in Directory.GetFiles(trio[C].Database.Files.Wal, new string('?', 24)))
            File.Delete(segment);

        trio.Boot(C);

        await trio.UntilAsync(C, r => r.Receipt == StreamState.Streaming);
        Assert.Single(trio[C].Database.Siblings(KeptData.Replaced));
    }

    [Theory]
    [InlineData(50_000, 1)]
    [InlineData(1, 50_000)]
    public async Task Follow_CopyHasRunByHandAndIsAReplicaAgain_IsReplacedAndKept(int ownRows, int rowsOfPrimary)
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var database = trio[C].Database;
        await trio[C].StopAsync();
        await database.Server.StopAsync(Test);
        File.Delete(database.Files.StandbySignal);
        await database.StartPlainAsync();
        await database.AskAsync($"create table own as select generate_series(1, {ownRows}) as i");
        await database.Server.StopAsync(Test);
        await database.Server.StartAsync(Test);
        await database.Server.StopAsync(Test);
        // Only now, because a replica that streams overwrites its own WAL with the primary's.
        await trio[A].Database.AskAsync($"create table later as select generate_series(1, {rowsOfPrimary}) as i");

        trio.Boot(C);

        await trio.UntilAsync(C, r => r.Receipt == StreamState.Streaming);
        Assert.Null(await database.AskAsync("select to_regclass('own')::text"));
        Assert.Single(database.Siblings(KeptData.Replaced));
    }

    [Fact]
    public async Task Follow_DataDirectoryIsRemoved_AdviceLeadsToANewCopy()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        await trio.CutAsync(C);
        Directory.Delete(trio[C].Database.Files.Data, recursive: true);

        trio.Boot(C);
        await trio.UntilAsync(C, _ =>
            trio[C].Problem.EndsWith($"remove {trio[C].StateFile.Path} for a new copy", StringComparison.Ordinal)
        );
        File.Delete(trio[C].StateFile.Path);

        // The copy has the settings of the primary, whose socket is in use on this machine.
        await Wait.UntilAsync(() => File.Exists(trio[C].Database.Files.OwnSettings), Test);
        await trio.CutAsync(C);
        Assert.Equal(ControlFile.Of(trio[A].Database.Files).System, ControlFile.Of(trio[C].Database.Files).System);
    }

    [Fact]
    public async Task Follow_FileWithThePasswordIsRemoved_WritesItAgain()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var path = trio[C].Database.Files.OwnPassword;

        File.Delete(path);

        await Wait.UntilAsync(() => File.Exists(path), Test);
    }

    /// <summary>Such a server stays on the timeline of the primary.</summary>
    [Fact]
    public async Task Follow_StandbyWasStartedAsAPrimary_IsReplacedAndKept()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        await trio[C].StopAsync();
        await trio[C].Database.Server.StopAsync(Test);
        File.Delete(trio[C].Database.Files.StandbySignal);
        await trio[C].Database.StartPlainAsync();
        await trio[C].Database.AskAsync("create table t as select 2 as i");
        await trio[A].Database.AskAsync("create table t as select 1 as i");
        var name = trio[C].StateFile.Stored.Name;

        trio.Boot(C);

        await trio.UntilAsync(C, r => r.Receipt == StreamState.Streaming && r.Copy != name);
        await trio[C].Database.UntilAsync(Rows, "1");
        Assert.Single(trio[C].Database.Siblings(KeptData.Replaced));
    }

    /// <summary>The log has promoted this copy, so it is not stray. A rewind would leave its newest rows only as
    /// WAL.</summary>
    [Fact]
    [Full]
    public async Task Follow_LastPrimaryRanByHandAndTheDaemonRestarts_IsReplacedAndKept()
    {
        await using var trio = await DatabaseTrio.StartAsync("wal_log_hints = on\nwal_keep_size = 1GB\n");
        await trio[A].StopAsync();
        await trio[A].Database.Server.StopAsync(Test);
        File.Delete(trio[A].Database.Files.StandbySignal);
        var silent = await trio.StopAsync(B);
        await trio.UntilAsync(C, r => r.IsSilent && r.Entry == silent.Entry);
        await trio[A].Database.StartPlainAsync();
        await trio[A].Database.AskAsync("create table t as select 2 as i");
        trio.Boot(A);
        await trio.UntilAsync(A, r => r.IsSilent);
        await trio[A].StopAsync();

        trio.PromoteTo(B, silent.End, SyncList.Nobody);
        trio.Boot(A);

        await trio.UntilAsync(A, r => r.Receipt == StreamState.Streaming);
        Assert.Single(trio[A].Database.Siblings(KeptData.Replaced));
    }

    /// <summary>With its former name, the log would take it for the copy that has every row.</summary>
    [Fact]
    [Full]
    public async Task Takeover_BackupWasRestoredOnThePrimary_IsAnotherCopy()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var name = trio[A].StateFile.Stored.Name;
        await trio.CutAsync(A);
        await File.WriteAllTextAsync(trio[A].Database.Files.BackupLabel, "LABEL: nightly\n", Test);

        trio.Boot(A);

        Assert.False((await trio.UntilAsync(A, r => r.Copy != name)).IsSilent);
    }

    [Fact]
    public async Task Discard_HostWasLeftBehindByARecovery_StopsItsPrimary()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        var copies = new LocalReplicas(A, new Incarnation(1));
        copies.Servers[ResourceKind.Postgres] = new PostgresServers((_, _) => throw new InvalidOperationException());

        copies.Discard([
            new PostgresDefinition { Id = new ResourceId(ResourceKind.Postgres, "shop"), Cluster = primary.Files.Data },
        ]);
        await copies.DisposeAsync();

        Assert.Empty(Postmaster.Processes(primary.Files));
    }

    [Fact]
    public async Task Leave_NodeWasRemovedWhileItsDaemonWasDown_StopsItsPrimary()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        var copies = new LocalReplicas(A, new Incarnation(1));
        copies.Servers[ResourceKind.Postgres] = new PostgresServers((_, _) => throw new InvalidOperationException());
        var id = new ResourceId(ResourceKind.Postgres, "shop");

        copies.Leave(new LogIndex(7), [new PostgresDefinition { Id = id, Cluster = primary.Files.Data }]);
        await copies.DisposeAsync();

        Assert.Empty(Postmaster.Processes(primary.Files));
    }

    [Fact]
    public async Task Maintenance_ServerIsStoppedByHand_StaysStoppedUntilItEnds()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        trio[B].IsMaintained = true;

        await trio[B].Database.Server.StopAsync(Test);

        await trio.UntilAsync(B, r =>
            r.Role == ReplicaRole.Down
            && trio[B].Problem.Contains("until the maintenance ends", StringComparison.Ordinal)
        );
        Assert.Null(trio[B].Database.Server.Running);
        trio[B].IsMaintained = false;
        await trio.UntilAsync(B, r => r.Receipt == StreamState.Streaming);
    }

    [Fact]
    public async Task Maintenance_StopOfThePrimaryTakesLong_EndsInOrderAndStaysStopped()
    {
        const int freeze = 19,
            thaw = 18;
        await using var trio = await DatabaseTrio.StartAsync();
        var primary = trio[A].Database;
        var (server, checkpointer) = (
            primary.Server.Running!.Id,
            Postmaster.Named(primary.Files, "checkpointer").Single()
        );
        trio[A].IsMaintained = true;
        _ = Posix.Kill(checkpointer, freeze);

        primary.Server.End();

        await trio.UntilAsync(A, _ =>
            trio[A].Problem.Contains("until the maintenance ends", StringComparison.Ordinal)
            || primary.Server.Running?.Id != server
        );
        Assert.Equal(server, primary.Server.Running?.Id);
        _ = Posix.Kill(checkpointer, thaw);
        await trio.UntilAsync(A, r => r.Role == ReplicaRole.Down && primary.Server.Running is null);
        trio[A].IsMaintained = false;
        await trio.UntilAsync(A, r => r.IsSilent);
    }

    /// <summary>The replica still takes itself for streaming.</summary>
    [Fact]
    public async Task Report_ReceiverOfAStandbyHangs_PrimarySaysSoUntilItConfirms()
    {
        const int freeze = 19,
            thaw = 18;
        await using var trio = await DatabaseTrio.StartAsync();
        var receiver = int.Parse((await trio[B].Database.AskAsync("select pid from pg_stat_wal_receiver"))!);
        var copy = trio[B].StateFile.Stored.Name;
        _ = Posix.Kill(receiver, freeze);
        await trio[A].Database.AskAsync("create table t as select 1 as i");

        await trio.UntilAsync(A, r => r.Late.Contains(copy) && r.Stalled.IsEmpty);
        trio.HungAfter = TimeSpan.FromSeconds(2);

        await trio.UntilAsync(A, r => r.Stalled.SequenceEqual([copy]));
        _ = Posix.Kill(receiver, thaw);
        await trio.UntilAsync(A, r => r is { Role: ReplicaRole.Primary, Stalled: [] });
    }

    [Fact]
    public async Task Report_PrimaryDoesNotAnswer_IsLateBeforeItCountsAsHung()
    {
        const int freeze = 19,
            thaw = 18;
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var driver = new PostgresDriver(
            new ReplicaContext(
                "shop",
                primary.Files,
                new ReplicaStateFile(primary.Beside("copy"), A),
                _ => primary.Address,
                TimeSpan.FromSeconds(1),
                _ => { }
            )
        );
        await driver.UntilAsync(r => r is { Role: ReplicaRole.Primary, End.Timeline: > 0 });
        int[] processes = [.. Postmaster.Processes(primary.Files)];

        foreach (var process in processes)
            _ = Posix.Kill(process, freeze);
        var late = await driver.UntilAsync(r => r.IsLate);

        foreach (var process in processes)
            _ = Posix.Kill(process, thaw);
        Assert.Equal((ReplicaRole.Primary, false), (late.Role, late.IsUnable));
        await driver.UntilAsync(r => !r.IsLate);
    }

    /// <param name="isWhole">False: only the main process hangs, so that open sessions go on.</param>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Report_PrimaryHangs_SaysSoUntilItAnswers(bool isWhole)
    {
        const int freeze = 19,
            thaw = 18;
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var driver = new PostgresDriver(
            new ReplicaContext(
                "shop",
                primary.Files,
                new ReplicaStateFile(primary.Beside("copy"), A),
                _ => primary.Address,
                TimeSpan.FromSeconds(1),
                _ => { }
            )
            {
                HungAfter = () => TimeSpan.FromSeconds(2),
            }
        );
        await driver.UntilAsync(r => r is { Role: ReplicaRole.Primary, End.Timeline: > 0 });
        int[] processes = isWhole ? [.. Postmaster.Processes(primary.Files)] : [primary.Server.Running!.Id];

        foreach (var process in processes)
            _ = Posix.Kill(process, freeze);
        var hung = await driver.UntilAsync(r => r.IsHung);

        Assert.Equal((ReplicaRole.Primary, true), (hung.Role, hung.IsUnable));
        foreach (var process in processes)
            _ = Posix.Kill(process, thaw);
        await driver.UntilAsync(r => !r.IsUnable);
    }
}
