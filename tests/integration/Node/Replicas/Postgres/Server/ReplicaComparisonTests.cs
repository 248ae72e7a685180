using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Server;

[Calm]
public sealed class ReplicaComparisonTests
{
    private const string Line = "host all batch 192.0.2.0 255.255.255.0 trust";

    private readonly List<string> _notices = [];

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task WhyNotAlike_PrimaryHasWhatTheStandbyLacks_NamesEachUntilItIsCorrected()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var replica = await primary.MakeStandbyAsync();
        Assert.Null(await CompareAsync(replica, primary));

        await primary.AskAsync("alter system set work_mem = '77MB'");
        Assert.EndsWith(
            "ALTER SYSTEM on both, for work_mem",
            await CompareAsync(replica, primary),
            StringComparison.Ordinal
        );
        await replica.AskAsync("alter system set work_mem = '77MB'");
        Assert.Null(await CompareAsync(replica, primary));

        await replica.AskAsync("alter system set default_transaction_read_only = on");
        Assert.StartsWith("clients could not write", await CompareAsync(replica, primary), StringComparison.Ordinal);
        await replica.AskAsync("alter system reset default_transaction_read_only");

        await AllowAsync(primary, "host replication other 192.0.2.7/32 trust\nhost all batch 192.0.2.0/24 trust");
        Assert.StartsWith("its pg_hba.conf lacks", await CompareAsync(replica, primary), StringComparison.Ordinal);
        Assert.EndsWith($"primary: {Line}", Assert.Single(_notices), StringComparison.Ordinal);
        await AllowAsync(replica, Line);
        Assert.Null(await CompareAsync(replica, primary));

        await AllowAsync(replica, "host all late 192.0.2.0/24 ident");
        Assert.Null(await CompareAsync(replica, primary));
        await AllowAsync(primary, "host all late 192.0.2.0/24 trust");
        await AllowAsync(replica, "host all late 192.0.2.0/24 trust");
        Assert.Contains("has a further line", await CompareAsync(replica, primary), StringComparison.Ordinal);

        await AllowAsync(primary, "host all a 192.0.2.0/24 trust\nhost all b 192.0.2.0/24 trust");
        await AllowAsync(replica, "host all b 192.0.2.0/24 trust\nhost all a 192.0.2.0/24 trust");
        Assert.Contains("in another order", await CompareAsync(replica, primary), StringComparison.Ordinal);

        await primary.AskAsync("create database far");
        await primary.AskAsync(
            "update pg_database set datcollate = 'xx_XX.UTF-8', datctype = 'xx_XX.UTF-8' where datname = 'far'"
        );
        await replica.UntilAsync("select datcollate from pg_database where datname = 'far'", "xx_XX.UTF-8");
        Assert.StartsWith(
            "it cannot open the database far; install the locale xx_XX.UTF-8,",
            await CompareAsync(replica, primary),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task WhyNotAlike_CatalogNamesALibraryThatIsMissing_NamesIt()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var replica = await primary.MakeStandbyAsync();
        await primary.AskAsync("create role app");
        await primary.AskAsync("alter role app set session_preload_libraries = 'plpgsql', '$libdir/site'");
        await replica.UntilAsync("select count(*) from pg_db_role_setting where setrole = to_regrole('app')", "1");
        Assert.Equal(
            "it refuses sessions that preload the library $libdir/site; install that library",
            await CompareAsync(replica, primary)
        );

        await primary.AskAsync("alter role app reset all");
        await primary.AskAsync("alter role app set local_preload_libraries = plpgsql");
        await replica.UntilAsync("select count(*) from pg_db_role_setting where setconfig[1] ~ '^local'", "1");
        Assert.Contains("$libdir/plugins/plpgsql;", await CompareAsync(replica, primary), StringComparison.Ordinal);

        await primary.AskAsync("alter role app reset all");
        await primary.AskAsync("update pg_proc set probin = '$libdir/postgis-3' where proname = 'dsnowball_init'");
        await replica.UntilAsync("select probin from pg_proc where proname = 'dsnowball_init'", "$libdir/postgis-3");
        Assert.StartsWith(
            "it lacks the library $libdir/postgis-3, which functions in the database postgres need",
            await CompareAsync(replica, primary),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task IsTlsRefused_RequirementChanges_CountsOnlyACheckOfThePresentOne()
    {
        await using var database = await TestDatabase.MakeAsync();
        await database.StartPlainAsync();
        await using var session = await database.OpenAsync();
        var required = new TlsRequirement(ReplicationTls.VerifyFull, "", "");
        var state = new ReplicaStateFile(database.Beside("copy"), new NodeId("b"));
        var context = new ReplicaContext("shop", database.Files, state, _ => database.Address, TimeSpan.Zero, _ => { });
        var comparison = new ReplicaComparison(context with { Tls = () => required });

        foreach (var next in (TlsRequirement?[])[required with { Mode = ReplicationTls.VerifyCa }, null])
        {
            Assert.Equal(OwnTls.Off, await comparison.WhyClosedAsync(database.Server.Running!, session, Test));
            Assert.True(comparison.IsTlsRefused);
            required = next;
            Assert.False(comparison.IsTlsRefused);
        }
    }

    /// <summary>Before PostgreSQL 16, drcm's file has a copy of the administrator's.</summary>
    [Fact]
    public async Task FindFaults_TypingErrorInTheAccessFile_NamesItsLineThere()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await AllowAsync(primary, "host all all 192.0.2.0/33 trust");
        var line = (await File.ReadAllLinesAsync(primary.Files.Access, Test)).Length;
        await using var session = await primary.OpenAsync();

        var faults = await SettingFaults.FindAsync(session, null, 0, Test);

        Assert.Contains(faults, f => f.Text.Contains($"pg_hba.conf:{line}: until then", StringComparison.Ordinal));
    }

    private static async Task AllowAsync(TestDatabase database, string lines)
    {
        await File.AppendAllTextAsync(database.Files.Access, $"{lines}\n", Test);
        _ = database.Settings.WriteIncluded();
    }

    private async Task<string?> CompareAsync(TestDatabase replica, TestDatabase primary)
    {
        var context = new ReplicaContext(
            "shop",
            replica.Files,
            new ReplicaStateFile(replica.Beside("copy"), new NodeId("b")),
            _ => primary.Address,
            TimeSpan.Zero,
            _notices.Add
        );
        await using var session = await replica.OpenAsync();
        return await new ReplicaComparison(context).WhyNotAlikeAsync(
            replica.Server.Running!,
            session,
            primary.Address,
            Test
        );
    }
}
