using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Replicas.Postgres;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Spool.Keys;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Views.Protocol.Joining;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

[Calm]
public sealed class ReplicaContextsTests
{
    private static readonly NodeId Self = new("n1");

    [Fact]
    public async Task FindAsync_OtherNode_HasItsKeepAliveAddressAndAPasswordFromTheKey()
    {
        await using var database = await TestDatabase.MakeAsync();
        using var directory = new TemporaryDirectory();

        var context = await FindAsync(database, directory, 1);

        var address = context.Addresses(new NodeId("n2"));
        Assert.Equal(("192.0.2.2", 5432, "drcm"), (address.Host, address.Port, address.User));
        Assert.Equal(address, (await FindAsync(database, directory, 1)).Addresses(new NodeId("n2")));
        Assert.NotEqual(
            address.Password,
            (await FindAsync(database, directory, 2)).Addresses(new NodeId("n2")).Password
        );
    }

    [Fact]
    public async Task FindAsync_SameNode_RemembersTheNameOfItsCopy()
    {
        await using var database = await TestDatabase.MakeAsync();
        using var directory = new TemporaryDirectory();

        var name = (await FindAsync(database, directory, 1)).StateFile.Stored.Name;

        Assert.Equal(name, (await FindAsync(database, directory, 1)).StateFile.Stored.Name);
    }

    [Fact]
    public async Task Addresses_NodeIsNotConfigured_IsAProblemAndNoCrash()
    {
        await using var database = await TestDatabase.MakeAsync();
        using var directory = new TemporaryDirectory();
        var context = await FindAsync(database, directory, 1);

        Assert.Throws<DatabaseException>(() => context.Addresses(new NodeId("removed")));
    }

    /// <summary>Without its disk, the node would copy all data onto the one below.</summary>
    [Fact]
    public async Task FindAsync_DirectoryHasBecomeEmpty_AsksForTheDisk()
    {
        await using var database = await TestDatabase.MakeAsync();
        using var directory = new TemporaryDirectory();
        var context = await FindAsync(database, directory, 1);
        context.StateFile.StoreWalEnd(context.StateFile.Stored.Name, new WalEnd(1, 5));
        Directory.Delete(database.Files.Data, recursive: true);

        var refused = await Assert.ThrowsAsync<DatabaseException>(() => FindAsync(database, directory, 1));

        Assert.StartsWith(
            $"{database.Files.Data} is empty: mount its disk, or run ",
            refused.Message,
            StringComparison.Ordinal
        );
        Assert.False(Directory.Exists(database.Files.Data));
    }

    /// <summary>The node was off while the database left drcm for a major upgrade.</summary>
    [Fact]
    public async Task FindAsync_ClusterOfDebianIsMissingWhereACopyWas_NamesIt()
    {
        await using var database = await TestDatabase.MakeAsync();
        using var directory = new TemporaryDirectory();
        var context = await FindAsync(database, directory, 1);
        context.StateFile.StoreWalEnd(context.StateFile.Stored.Name, new WalEnd(1, 5));

        var refused = await Assert.ThrowsAsync<DatabaseException>(() => FindAsync(database, directory, 1, "99/main"));

        Assert.StartsWith("the PostgreSQL cluster 99/main does not exist: ", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task FindAsync_JoinHasAskedAboutTheCluster_ItsYesIsForTheDataThatAreThere()
    {
        await using var database = await TestDatabase.MakePrimaryAsync();
        using var directory = new TemporaryDirectory();
        directory.Make("postgres");
        directory.Write(JoinAgreement.FileOf(new ResourceId(ResourceKind.Postgres, "a/b")), $"{database.Files.Data}\n");

        var context = await FindAsync(database, directory, key: 1);

        Assert.NotNull(context.ReplaceConsent.For(ReplaceConsent.Fingerprint(context.Files)!));
        await database.AskAsync("create database later");
        context = await FindAsync(database, directory, key: 1);
        Assert.Null(context.ReplaceConsent.For(ReplaceConsent.Fingerprint(context.Files)!));
    }

    private static Task<ReplicaContext> FindAsync(
        TestDatabase database,
        TemporaryDirectory directory,
        byte key,
        string? cluster = null
    )
    {
        var definition = CmConfigReader
            .Read(
                $"""
                [CM_SERVER]
                [CM_POSTGRES]
                a/b, {cluster ?? database.Files.Data}
                [CM_NODE]
                nodename = n1
                hostname = h1
                keep_alive_ip = 192.0.2.1
                node_postgres = a/b
                [CM_NODE]
                nodename = n2
                hostname = h2
                keep_alive_ip = 192.0.2.2
                node_backup_postgres = n1:a/b
                """
            )
            .Definition!;
        var ring = new KeyRing(new AuthKeyStore(directory["cm.cfg"], [.. Enumerable.Repeat(key, 64)]));
        return new ReplicaContexts(Self, directory.Root, ring, () => definition, _ => { })
        {
            IsCopied = _ => true,
        }.FindAsync(definition.Resources.OfType<PostgresDefinition>().Single(), TestContext.Current.CancellationToken);
    }
}
