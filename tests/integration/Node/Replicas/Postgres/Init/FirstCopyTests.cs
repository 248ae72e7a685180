using Drcm.Node.Replicas.Postgres;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Init;

/// <summary>A database begins with the PostgreSQL that a node has, and the others copy it over the network.</summary>
[Calm]
public sealed class FirstCopyTests : IAsyncDisposable
{
    private const string Rows = "select string_agg(i::text, ' ' order by i) from t";

    private static readonly LogIndex Begin = new(1);
    private static readonly NodeId First = new("n1");
    private static readonly NodeId Second = new("n2");

    private readonly List<PostgresDriver> _drivers = [];
    private readonly List<string> _notices = [];
    private readonly Dictionary<NodeId, TestDatabase> _databases = [];
    private string _password = "first";

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        foreach (var driver in _drivers)
            await driver.DisposeAsync();
        foreach (var database in _databases.Values)
            await database.DisposeAsync();
    }

    [Fact]
    public async Task Promote_ServerOfTheDistribution_HasItsRowsAndLetsOtherNodesIn()
    {
        var first = await BeginAsync();

        Assert.Equal("1", await first.AskAsync(Rows));
        Assert.True(first.Server.Running!.IsOwn(first.Files), "it does not read the settings of drcm");
    }

    [Fact]
    public async Task Follow_EmptyCluster_IsReplacedByACopy()
    {
        await BeginAsync();
        var second = await MakeAsync(Second);
        await File.AppendAllTextAsync(
            second.Files.Settings,
            $"archive_mode = on\narchive_command = 'touch {second.Beside("archived")}'\n",
            Test
        );
        await second.StartPlainAsync();
        // Autovacuum does that in its first minutes. Long statistics take numbers as objects do.
        await second.AskAsync("analyze");

        await FollowAsync();

        await second.UntilAsync(Rows, "1");
        Assert.False(File.Exists(second.Beside("archived")), "WAL of the empty cluster is in the archive");
        await Wait.UntilAsync(() => second.Siblings(KeptData.Replaced).Length == 0, Test);
        Assert.Empty(second.Kept());
    }

    [Theory]
    [InlineData("create role mine")]
    [InlineData("create view mine as select 1")]
    [InlineData("select lo_from_bytea(7, 'mine'), lo_create(0)")]
    public async Task Follow_ClusterWithAnObjectThatHasNoFile_IsSetAside(string statement)
    {
        await BeginAsync();
        var second = await MakeAsync(Second);
        await second.StartPlainAsync();
        await second.AskAsync(statement);

        await FollowAsync();

        Assert.Null(Assert.Single(second.Kept()).Until);
    }

    [Fact]
    public async Task Follow_DatabaseOfUsersAfterAYes_IsSetAsideWithoutATimer()
    {
        await BeginAsync();
        var second = await MakeAsync(Second);
        await second.StartPlainAsync();
        await second.AskAsync("create table mine (i int)");
        SiteOf(Second).Agreed();

        await FollowAsync();

        await second.UntilAsync(Rows, "1");
        var kept = Assert.Single(
            Directory.GetDirectories(Path.GetDirectoryName(second.Files.Data)!, "data.replaced-*")
        );
        Assert.True(StoredData.HasUserData(second.Files with { Data = kept }), "the table is not there");
        var item = Assert.Single(second.Kept());
        Assert.Equal(("postgres:shop", kept, null), (item.Subject, item.Path, item.Until));
        Assert.Contains("another database, and operator test has agreed", item.Reason, StringComparison.Ordinal);
    }

    /// <summary>repmgr, pg_auto_failover and <c>pg_basebackup -R</c> write where PostgreSQL prefers it to drcm's
    /// settings.</summary>
    [Fact]
    public async Task Follow_StandbyOfAnotherManager_IsNotCopiedAgain()
    {
        var first = await MakeAsync(First);
        // This replica receives nothing, and is compared by its last segment.
        await File.AppendAllTextAsync(first.Files.Settings, "wal_keep_size = '128MB'\n", Test);
        await first.StartPlainAsync();
        await first.AskAsync("create table t (i int)");
        var second = await first.CopyAsync();
        _databases[Second] = second;
        second.Listen();
        await File.WriteAllTextAsync(second.Files.StandbySignal, "", Test);
        await File.AppendAllTextAsync(AutomaticSettings(second), "primary_conninfo = 'host=127.0.0.1 port=1'\n", Test);
        await File.AppendAllTextAsync(second.Files.Settings, "primary_slot_name = 'of_the_manager'\n", Test);
        await second.StartPlainAsync();
        var name = SiteOf(Second).StateFile.Stored.Name;
        await PromoteAsync();

        var report = await FollowAsync();

        Assert.Equal(name, report.Copy);
        Assert.Contains(_notices, n =>
            n.EndsWith("because drcm decides it: primary_conninfo", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task Promote_FormerManagerLetCommitsWaitForItsStandbys_TheyWaitForThoseOfDrcm()
    {
        var first = await MakeAsync(First);
        await File.AppendAllTextAsync(
            AutomaticSettings(first),
            "synchronous_standby_names = 'ANY 1 (of_the_manager)'\n",
            Test
        );
        await first.StartPlainAsync();

        await PromoteAsync();

        await first.UntilAsync("show synchronous_standby_names", "");
        Assert.Equal("1", await first.AskAsync("create table t (i int); insert into t values (1) returning i"));
    }

    [Fact]
    public async Task Follow_PrimaryHasRemovedTheWal_GetsNewData()
    {
        var first = await BeginAsync();
        await MakeAsync(Second);
        var driver = NewDriver(Second);
        driver.Take(FirstNode());
        var name = (await driver.UntilAsync(r => r.Receipt == StreamState.Streaming)).Copy;
        _drivers.Remove(driver);
        await driver.DisposeAsync();
        _databases[Second].Kill();
        await File.AppendAllTextAsync(
            first.Files.Settings,
            "max_wal_size = '32MB'\nmin_wal_size = '32MB'\nwal_keep_size = 0\n",
            Test
        );
        await first.AskAsync("select pg_reload_conf()");
        for (var i = 0; i < 4; i++)
            await first.AskAsync("insert into t values (2); select pg_switch_wal(); checkpoint");

        var report = await FollowAsync();

        Assert.NotEqual(name, report.Copy);
        await _databases[Second].UntilAsync(Rows, "1 2 2 2 2");
    }

    [Fact]
    public async Task Follow_KeyHasChanged_ConnectsWithTheNewPassword()
    {
        var first = await BeginAsync();
        var second = await MakeAsync(Second);
        await FollowAsync();

        _password = "second";
        await Wait.UntilAsync(
            () => File.ReadAllText(second.Files.OwnPassword).Contains(_password, StringComparison.Ordinal),
            Test
        );
        await first.UntilAsync(
            "select (rolpassword = $$"
                + NodeRole.VerifierOf(_password)
                + "$$)::text from pg_authid where rolname = 'drcm'",
            "true"
        );
        await first.AskAsync("select pg_terminate_backend(pid) from pg_stat_replication");

        await first.UntilAsync("select state from pg_stat_replication", "streaming");
        Assert.DoesNotContain("password", await second.AskAsync("show primary_conninfo"), StringComparison.Ordinal);
        Assert.DoesNotContain(
            "password=",
            await File.ReadAllTextAsync(second.Files.Log, Test),
            StringComparison.Ordinal
        );
    }

    private static string AutomaticSettings(TestDatabase database) =>
        Path.Combine(database.Files.Data, "postgresql.auto.conf");

    private static Follow FirstNode() =>
        new(Begin, First) { History = [new Promotion(Begin, First, "first", new WalEnd(1, long.MaxValue))] };

    /// <summary>The first node has one row, and its server runs as the distribution has started it.</summary>
    private async Task<TestDatabase> BeginAsync()
    {
        var first = await MakeAsync(First);
        await first.StartPlainAsync();
        await first.AskAsync("create table t (i int); insert into t values (1)");
        await PromoteAsync();
        return first;
    }

    /// <summary>A cluster whose administrator lets nobody in over the network.</summary>
    private async Task<TestDatabase> MakeAsync(NodeId node)
    {
        var database = await TestDatabase.MakeAsync();
        _databases[node] = database;
        database.Listen();
        await File.WriteAllTextAsync(
            database.Files.Access,
            "local all,replication all peer\nhost all all all reject\nhost replication all all reject\n",
            Test
        );
        return database;
    }

    private async Task PromoteAsync()
    {
        var driver = NewDriver(First);
        driver.Take(new Promote(Begin, SyncList.Nobody));
        await driver.UntilAsync(r => r is { Role: ReplicaRole.Primary, Used: var used } && used == Begin);
        driver.Take(new Serve(Begin, SyncList.Nobody));
    }

    private async Task<ReplicaReport> FollowAsync()
    {
        var driver = NewDriver(Second);
        driver.Take(FirstNode());
        return await driver.UntilAsync(r => r.Receipt == StreamState.Streaming);
    }

    private PostgresDriver NewDriver(NodeId node)
    {
        var driver = new PostgresDriver(SiteOf(node));
        _drivers.Add(driver);
        return driver;
    }

    private ReplicaContext SiteOf(NodeId node) =>
        new(
            "shop",
            _databases[node].Files,
            new ReplicaStateFile(_databases[node].Beside("copy"), node),
            other => new PrimaryAddress(
                _databases[other].Host,
                _databases[other].Files.Port,
                PrimaryAddress.Role,
                _password
            ),
            TimeSpan.FromSeconds(3),
            _notices.Add
        )
        {
            Self = node,
            Nodes = () => [.. _databases.Values.Select(d => d.Host), "127.0.0.1"],
        };
}
