using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Service.Postgres;
using Drcm.StateMachine;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Postgres;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Init;

/// <summary>What would keep a node from copying a database is said before anything changes.</summary>
[Calm]
public sealed class HostInspectionTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Fact]
    public async Task RunAsync_LowerValuesThanThePrimary_NamesThoseToRaise()
    {
        await using var database = await TestDatabase.MakeAsync();
        var needs = NeedsOf(database.Files) with
        {
            Minimums = ["max_connections=300", "max_wal_senders=10", "max_worker_processes=16"],
        };

        var host = await new HostInspection(new NodeId("n2"), needs).RunAsync(None);

        Assert.Equal(
            "a replica needs at least the values of n1; set max_connections = 300, max_worker_processes = 16 in "
                + $"{database.Files.Settings}",
            host.Problem
        );
    }

    [Fact]
    public async Task RunAsync_SameValues_CanCopy()
    {
        await using var database = await TestDatabase.MakeAsync();

        var host = await new HostInspection(
            new NodeId("n2"),
            NeedsOf(database.Files) with
            {
                Minimums = ["max_connections=100"],
            }
        ).RunAsync(None);

        Assert.Equal((database.Files.Data, ""), (host.Directory, host.Problem));
    }

    [Fact]
    public async Task RunAsync_DataRanAsAPrimary_SaysSoOnlyForTheSameDatabaseWithTables()
    {
        await using var database = await TestDatabase.MakeAsync();
        var needs = NeedsOf(database.Files) with { System = $"{ControlFile.Of(database.Files).System}" };
        var empty = await new HostInspection(new NodeId("n2"), needs).RunAsync(None);
        await database.StartPlainAsync();
        await database.AskAsync("create table t as select 1 as i");

        var same = await new HostInspection(new NodeId("n2"), needs).RunAsync(None);
        var other = await new HostInspection(new NodeId("n2"), needs with { System = "1" }).RunAsync(None);

        Assert.Equal((false, true, false), (empty.WasPrimary, same.WasPrimary, other.WasPrimary));
    }

    [Fact]
    public async Task RunAsync_NoClusterAndAnotherPort_AsksForOneWithThatPort()
    {
        await using var database = await TestDatabase.MakeAsync();
        using var directory = new TemporaryDirectory();
        var needs = NeedsOf(database.Files) with { Cluster = directory[$"{database.Files.Version}/data"], Port = 5433 };

        var host = await new HostInspection(new NodeId("n2"), needs).RunAsync(None);

        Assert.EndsWith($"create {needs.Cluster} there, with port 5433", host.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task RunAsync_LocaleIsMissing_WarnsAndCanCopy()
    {
        await using var database = await TestDatabase.MakeAsync();

        var host = await new HostInspection(
            new NodeId("n2"),
            NeedsOf(database.Files) with
            {
                Locales = ["C.UTF-8", "xx_XX.UTF-8"],
            }
        ).RunAsync(None);

        Assert.Equal(
            ("", "Databases with the locale xx_XX.UTF-8 cannot be opened on n2. Install it there"),
            (host.Problem, Assert.Single(host.Warnings))
        );
    }

    [Fact]
    public async Task OfAccess_PrimaryLetsOtherClientsIn_NamesTheirLinesUnlessTheCopyBringsThem()
    {
        await using var database = await TestDatabase.MakeAsync();
        var own = database.Files with { Access = database.Beside("own_hba.conf") };
        var other = database.Files with { Access = database.Beside("other_hba.conf") };
        await File.WriteAllTextAsync(own.Access, "local all all peer\n", None);
        await File.WriteAllTextAsync(
            other.Access,
            "local  all\tall peer # ours\nhost replication r 192.0.2.7/32 trust\n"
                + "host all app 192.0.2.0/24 ldap ldapbindpasswd=secret\n",
            None
        );

        var differences = new HostDifferences(
            new NodeId("n2"),
            NeedsOf(own) with
            {
                Access = HostDifferences.NeededAccess(other),
            }
        );

        Assert.EndsWith(
            "takeover: host all app 192.0.2.0/24 ldap. Copy the file from n1",
            differences.OfAccess(own, isReplica: false),
            StringComparison.Ordinal
        );
        Assert.Null(
            differences.OfAccess(own with { Access = Path.Combine(own.Data, "pg_hba.conf") }, isReplica: false)
        );
    }

    /// <summary>After a major upgrade, a replica still has the cluster of the former version.</summary>
    [Theory]
    [InlineData(
        5432,
        "its cluster 12/main has port 5432, so a new one would get another port; remove it with pg_dropcluster 12 "
            + "main, or give it another port"
    )]
    [InlineData(5433, "")]
    public async Task RunAsync_NoClusterButAnotherOne_IsAProblemIfThatHasThePort(int port, string problem)
    {
        await using var database = await TestDatabase.MakeAsync();
        using var debian = new TemporaryDirectory();
        debian.Make("12/main");
        debian.Write("12/main/postgresql.conf", $"#port = 5432\nport = {port}\t# (change requires restart)\n");
        var needs = NeedsOf(database.Files) with { Cluster = $"{database.Files.Version}/main" };

        Assert.Equal(problem, (await new HostInspection(new NodeId("n2"), needs, debian.Root).RunAsync(None)).Problem);
    }

    private static PostgresNeeds NeedsOf(DatabaseFiles files) =>
        new("n1", files.Data, files.Version, files.Port, 1, "1", []);
}
