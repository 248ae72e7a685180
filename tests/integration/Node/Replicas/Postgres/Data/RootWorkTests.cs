using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Files;
using Drcm.Node.Host.Scripts.Native;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Data;

/// <summary>A link of the database's account leads to a folder of root.</summary>
[Calm]
public sealed class RootWorkTests : IDisposable
{
    private const UnixFileMode ForAll = (UnixFileMode)0b111_101_101;

    private readonly TemporaryDirectory _ofRoot = new();
    private readonly TemporaryDirectory _ofAccount = TestDatabase.NewDirectory();

    public RootWorkTests()
    {
        File.SetUnixFileMode(_ofRoot.Root, ForAll);
        File.SetUnixFileMode(_ofRoot.Make("site"), ForAll);
    }

    private Account Owner => FileOwner.Of(_ofAccount.Root);

    private string Site => _ofRoot["site"];

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _ofRoot.Dispose();
        _ofAccount.Dispose();
    }

    [Fact]
    public async Task Copy_WalLinkLeadsThere_IsRefused()
    {
        RequireRoot();
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var own = await TestDatabase.MakeAsync();
        Directory.Move(own.Files.Wal, own.Beside("away"));
        Link(own.Files.Wal, Site);
        var memory = new ReplicaStateFile(own.Beside("copy"), new NodeId("n2"));
        var context = new ReplicaContext("shop", own.Files, memory, _ => primary.Address, TimeSpan.Zero, _ => { });

        var refusal = await Assert.ThrowsAsync<DatabaseException>(() =>
            new BaseBackup(context).CopyAsync(primary.Address, _ => { }, Test)
        );

        Assert.Contains($"{Site} does not belong to", refusal.Message, StringComparison.Ordinal);
        AssertUntouched();
    }

    /// <summary>The link was put there after the checks before the copy.</summary>
    [Fact]
    public async Task SwapAndMove_LinkAboveLeadsThere_AreRefused()
    {
        RequireRoot();
        var (place, own) = ($"{Link(_ofAccount["disk"], _ofRoot.Root)}/site", _ofAccount["own"]);
        Owner.MakeFolder(own);

        await Assert.ThrowsAsync<IOException>(() => SiblingFolders.SwapAsync(Owner, DataSafety.Covered(place), own));
        Assert.Throws<IOException>(() => SiblingFolders.MoveOwned(Owner, place, _ofAccount["moved"]));
        Assert.Throws<IOException>(() => SiblingFolders.MoveOwned(Owner, own, $"{place}/own"));
        Assert.Throws<IOException>(() => Owner.MakeFolder($"{place}/new"));

        AssertUntouched();
    }

    [Fact]
    public async Task CreateCluster_DataDirectoryIsALinkThere_IsRefused()
    {
        RequireRoot();
        var data = Link(_ofAccount["data"], Site);

        await Assert.ThrowsAsync<DatabaseException>(() => new EmptyCluster(data, 15, data).CreateAsync(Test));

        AssertUntouched();
    }

    [Fact]
    public async Task Swap_FoldersOfTheAccountBehindALinkOfRoot_AreExchanged()
    {
        RequireRoot();
        var disk = Directory.CreateSymbolicLink(_ofRoot["disk"], Site).FullName;
        Owner.MakeFolder($"{disk}/wal");
        Owner.MakeFolder($"{disk}/copy");
        await File.WriteAllTextAsync($"{disk}/copy/new", "", Test);

        await SiblingFolders.SwapAsync(Owner, DataSafety.Covered($"{disk}/wal"), $"{disk}/copy");

        Assert.True(File.Exists($"{Site}/wal/new"));
    }

    private static void RequireRoot() => Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs two accounts");

    private string Link(string path, string target) =>
        Owner.Read(() => Directory.CreateSymbolicLink(path, target).FullName);

    private void AssertUntouched()
    {
        Assert.Equal([Site], Directory.GetFileSystemEntries(_ofRoot.Root, "*", SearchOption.AllDirectories));
        Assert.Equal(0u, FileFacts.Of(Site)?.User);
    }
}
