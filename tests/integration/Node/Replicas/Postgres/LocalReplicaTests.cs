using Drcm.Node.Host.Native;
using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events.Databases;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

[Calm]
public sealed class LocalReplicaTests
{
    private static readonly NodeId Self = new("n1");

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <summary>With <c>wal_level = minimal</c>, a server works, but does not start as a replica.</summary>
    /// <param name="isRestarted">The daemon ends before it reads of the withdrawal.</param>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Withdrawal_ServerDoesNotStartUnderDrcm_RunsAsBefore(bool isRestarted)
    {
        await using var database = await TestDatabase.MakeAsync();
        await File.AppendAllTextAsync(database.Files.Settings, "wal_level = minimal\nmax_wal_senders = 0\n", Test);
        await database.StartPlainAsync();
        await database.AskAsync("create table t as select 1 as i");
        await database.AskAsync("alter system set restore_command = 'false'");
        var before = Files(database);
        var context = SiteOf(database) with { MayGiveUp = () => true, BeginTimeout = TimeSpan.Zero };
        await using var copy = Run(context, Begun(context));
        await Wait.UntilAsync(() => copy.Report is { HasGivenUp: true }, Test);
        Assert.Null(database.Server.Running);

        if (isRestarted)
            await copy.DisposeAsync();
        else
            copy.Follow(null, isMaintained: false);
        await using var next = isRestarted ? Run(context, null) : null;

        await Wait.UntilAsync(() => (next ?? copy).Report is { HasGivenUp: false }, Test);
        Assert.Equal("1", await database.AskAsync("insert into t select * from t returning i"));
        Assert.False(database.Server.Running!.IsOwn(database.Files));
        Assert.Equal(before, Files(database));
    }

    [Fact]
    public async Task Withdrawal_FirstPromotionHangsWithoutAnError_RunsAsBefore()
    {
        await using var database = await TestDatabase.MakeAsync();
        await database.StartPlainAsync();
        await database.AskAsync("create table t as select 1 as i");
        using var frozen = new ManualResetEventSlim();
        var context = SiteOf(database) with { MayGiveUp = () => frozen.IsSet, IdleTimeout = TimeSpan.FromSeconds(2) };
        // The first steps of an init, so that the server can be frozen between its start and its promotion.
        new FormerServer(context).Note(database.Server.Running!);
        await database.Server.StopAsync(Test);
        await database.StartAsync();
        var begun = Begun(context);
        await using var copy = Run(context, begun with { TakeoverAt = new LogIndex(2) });
        await Wait.UntilAsync(() => copy.Report is { IsSilent: true }, Test);
        _ = Posix.Kill(Postmaster.Named(database.Files, "startup").Single(), DatabaseServer.Halt);
        frozen.Set();

        copy.Follow(begun, isMaintained: false);

        await Wait.UntilAsync(() => copy.Report is { HasGivenUp: true }, Test);
        Assert.Empty(Postmaster.Processes(database.Files));
        copy.Follow(null, isMaintained: false);
        await Wait.UntilAsync(() => copy.Report is { HasGivenUp: false }, Test);
        Assert.Equal("1", await database.AskAsync("insert into t select * from t returning i"));
        Assert.False(database.Server.Running!.IsOwn(database.Files));
    }

    [Fact]
    public async Task Withdrawal_CheckpointBeforeTheRestartHangs_ServerGoesOnServing()
    {
        await using var database = await TestDatabase.MakeAsync();
        await database.StartPlainAsync();
        await database.UntilAsync("select count(*) from pg_stat_activity where backend_type = 'checkpointer'", "1");
        var server = database.Server.Running!.Id;
        _ = Posix.Kill(Postmaster.Named(database.Files, "checkpointer").Single(), DatabaseServer.Halt);
        var context = SiteOf(database) with { MayGiveUp = () => true, IdleTimeout = TimeSpan.FromSeconds(2) };

        await using var copy = Run(context, Begun(context));

        await Wait.UntilAsync(() => copy.Report is { HasGivenUp: true }, Test);
        copy.Follow(null, isMaintained: false);
        await Wait.UntilAsync(() => copy.Report is { HasGivenUp: false }, Test);
        Assert.Equal((server, "1"), (database.Server.Running!.Id, await database.AskAsync("select 1")));
    }

    /// <summary>Otherwise the host would kill it, and the next start would be one after a crash.</summary>
    [Fact]
    public async Task ShutDownAsync_ServerRuns_StopsInOrder()
    {
        const int shutDown = 1;
        await using var database = await TestDatabase.MakeAsync();
        var context = SiteOf(database);
        await using var copy = Run(context, Begun(context));
        await Wait.UntilAsync(() => copy.Report is { IsInForce: true }, Test);

        await copy.ShutDownAsync(Test);

        Assert.Empty(Postmaster.Processes(database.Files));
        Assert.Equal(shutDown, ControlFile.Of(database.Files).State);
    }

    [Fact]
    public async Task UntilStopIsCompleteAsync_LimitIsLowered_TheNextStartDoesNotRaiseIt()
    {
        await using var database = await TestDatabase.MakeAsync();
        var context = SiteOf(database);
        var state = Begun(context);
        await using var copy = Run(context, state);
        await Wait.UntilAsync(() => copy.Report is { IsInForce: true }, Test);
        await File.AppendAllTextAsync(database.Files.Settings, "max_connections = 40\n", Test);
        await Wait.UntilAsync(() => copy.Settings.HasLowerLimit, Test);

        copy.Follow(state with { IsStopped = true }, isMaintained: false);
        await copy.UntilStopIsCompleteAsync(Test);

        copy.Follow(state with { TakeoverAt = new LogIndex(2) }, isMaintained: false);
        await Wait.UntilAsync(() => copy.Report is { IsSilent: true }, Test);
        Assert.Equal("40", await database.AskAsync("show max_connections"));
    }

    [Fact]
    public async Task Unfit_LimitIsTooLowAndOrdersFollow_StaysUntilItIsCorrected()
    {
        await using var database = await TestDatabase.MakeAsync();
        var context = SiteOf(database);
        var state = Begun(context);
        await using var copy = Run(context, state);
        await Wait.UntilAsync(() => copy.Report is { IsInForce: true }, Test);
        var settings = await File.ReadAllTextAsync(database.Files.Settings, Test);
        await File.AppendAllTextAsync(database.Files.Settings, "max_connections = 40\n", Test);
        await Wait.UntilAsync(() => copy.Unfit.Any(), Test);
        var hasEnded = false;

        // A takeover restarts the server, with the higher value.
        copy.Follow(state with { TakeoverAt = new LogIndex(2) }, isMaintained: false);
        await Wait.UntilAsync(() => (hasEnded |= !copy.Unfit.Any()) || copy.Report is { IsSilent: true }, Test);

        Assert.False(hasEnded);
        await File.WriteAllTextAsync(database.Files.Settings, settings, Test);
        await Wait.UntilAsync(() => !copy.Unfit.Any(), Test);
    }

    /// <summary>The start of the primary's resource would fail for it, and three failures move the group.</summary>
    [Fact]
    public async Task Problem_ServerWasStoppedInMaintenance_EndsWithTheMaintenance()
    {
        await using var database = await TestDatabase.MakeAsync();
        var context = SiteOf(database);
        var state = Begun(context);
        await using var copy = Run(context, state);
        await Wait.UntilAsync(() => copy.Report is { IsInForce: true }, Test);
        copy.Follow(state, isMaintained: true);
        await copy.NextPoll;
        await copy.NextPoll;
        await database.Server.StopAsync(Test);
        await Wait.UntilAsync(() => copy.Problem?.Contains("maintenance", StringComparison.Ordinal) == true, Test);
        string? outdated = null;

        copy.Follow(state, isMaintained: false);

        await Wait.UntilAsync(() => (outdated = copy.Problem) is not null || copy.Report is { IsSilent: true }, Test);
        Assert.DoesNotContain("maintenance", outdated ?? "", StringComparison.Ordinal);
    }

    /// <summary>Otherwise a new copy would take the place of the link.</summary>
    [Fact]
    public async Task Follow_MaintenanceEndsAndTheServerRunsBehindANewLink_LooksForTheDataAgain()
    {
        await using var database = await TestDatabase.MakeAsync();
        await database.StartPlainAsync();
        var context = SiteOf(database);
        var moved = context with { Files = context.Files with { Data = database.Beside("moved") } };
        var searches = 0;
        await using var copy = new LocalReplica(
            Self,
            new PostgresDefinition { Id = new ResourceId(ResourceKind.Postgres, "shop"), Cluster = context.Files.Data },
            null,
            isMaintained: true,
            Finding(() => Interlocked.Increment(ref searches) == 1 ? context : moved),
            () => { },
            _ => { },
            NoCommands()
        );
        await Wait.UntilAsync(() => copy.Report is not null, Test);
        Directory.Move(context.Files.Data, database.Beside("moved"));
        Directory.CreateSymbolicLink(context.Files.Data, database.Beside("moved"));

        copy.Follow(null, isMaintained: false);

        await Wait.UntilAsync(() => Volatile.Read(ref searches) == 2, Test);
    }

    /// <summary><c>init</c> may have asked for another port.</summary>
    [Fact]
    public async Task Follow_DatabaseBegins_ReadsTheSettingsAgainBeforeItsFirstOrder()
    {
        await using var database = await TestDatabase.MakeAsync();
        var context = SiteOf(database);
        var early = context with { Files = context.Files with { Programs = "/missing" } };
        var searches = 0;
        await using var copy = new LocalReplica(
            Self,
            new PostgresDefinition { Id = new ResourceId(ResourceKind.Postgres, "shop"), Cluster = context.Files.Data },
            null,
            isMaintained: false,
            Finding(() => Interlocked.Increment(ref searches) == 1 ? early : context),
            () => { },
            _ => { },
            NoCommands()
        );
        await Wait.UntilAsync(() => copy.Report is not null, Test);

        copy.Follow(Begun(context), isMaintained: false);

        await Wait.UntilAsync(() => copy.Report is { IsInForce: true }, Test);
        Assert.Equal(2, Volatile.Read(ref searches));
    }

    private static ReplicaContext SiteOf(TestDatabase database) =>
        new(
            "shop",
            database.Files,
            new ReplicaStateFile(database.Beside("copy"), Self),
            _ => database.Address,
            TimeSpan.FromSeconds(3),
            _ => { }
        )
        {
            Self = Self,
        };

    private static DatabaseState Begun(ReplicaContext context) =>
        new("shop")
        {
            Promotions = [new(new LogIndex(1), Self, context.StateFile.Stored.Name, new WalEnd(1, long.MaxValue))],
            ListAt = new LogIndex(1),
        };

    private static SwitchoverHooks NoCommands() => new(Self, TimeProvider.System, _ => { });

    private static PostgresServers Finding(Func<ReplicaContext> context) => new((_, _) => Task.FromResult(context()));

    private static LocalReplica Run(ReplicaContext context, DatabaseState? state) =>
        new(
            Self,
            new PostgresDefinition { Id = new ResourceId(ResourceKind.Postgres, "shop"), Cluster = context.Files.Data },
            state,
            isMaintained: false,
            Finding(() => context),
            () => { },
            _ => { },
            NoCommands()
        );

    private static string Files(TestDatabase database) =>
        $"{string.Join(' ', Directory.GetFiles(database.Files.Data).Order(StringComparer.Ordinal))}\n"
        + $"{File.ReadAllText(Path.Combine(database.Files.Data, "postgresql.auto.conf"))}";
}
