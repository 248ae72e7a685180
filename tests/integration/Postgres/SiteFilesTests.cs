using Drcm.Node.Native;
using Drcm.Node.Postgres;
using Drcm.StateMachine;
using Drcm.StateMachine.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Postgres;

/// <summary>What an administrator has in and beside the data directory outlasts a new copy.</summary>
[Calm]
public sealed class SiteFilesTests
{
    private static readonly LogIndex Begin = new(1);

    [Fact]
    public async Task Follow_HostWithAPast_LosesNoFolderNoFileAndNotItsWalDisk()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var own = await TestDatabase.MakeAsync();
        var (data, wal) = (own.Files.Data, own.Beside("wal"));
        Directory.Move(own.Files.Wal, wal);
        string[] folders = ["old", "new", "settings", "replaced-20200101-000000"];
        own.Files.Owner.Do(() =>
        {
            Directory.CreateSymbolicLink(own.Files.Wal, wal);
            foreach (var ending in folders) Write($"{data}.{ending}/postgresql.auto.conf", "mine");
            foreach (var (database, text) in new[] { (primary, "of the primary"), (own, "mine") })
            {
                Write($"{database.Files.Data}/conf.d/host.conf", text);
                Write($"{database.Files.Data}/server.key", text);
            }
        });
        await File.WriteAllTextAsync($"{data}/of-root", "mine", TestContext.Current.CancellationToken);
        foreach (var folder in folders.Select(f => $"{data}.{f}").Append(data)) Directory.SetLastWriteTimeUtc(folder, DateTime.UtcNow.AddDays(-30));

        var site = await FollowAsync(own, primary);

        Assert.All(folders, ending => Assert.Equal("mine", File.ReadAllText($"{data}.{ending}/postgresql.auto.conf")));
        Assert.All((string[])["conf.d/host.conf", "server.key"], name => Assert.Equal("mine", File.ReadAllText($"{data}/{name}")));
        Assert.Equal(Posix.EffectiveUser(), FileFacts.Of($"{data}/of-root")?.User);
        Assert.Equal(wal, FileFacts.RealPath(own.Files.Wal));
        Assert.Equal(2, site.Folders.All.Count(f => f.Until > DateTimeOffset.UtcNow.AddDays(6)));
        var kept = Assert.Single(site.Folders.All, f => f.Path.StartsWith($"{data}.", StringComparison.Ordinal)).Path;
        Assert.Equal("f", await AskKeptAsync(own, kept, "select pg_is_in_recovery()"));
    }

    /// <summary>A new cluster has begun with the wrong data, and this node has the real ones.</summary>
    [Fact]
    public async Task Follow_AnotherDatabaseWithTheSettingsOfDrcm_IsKept()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var former = await TestDatabase.MakePrimaryAsync();
        await former.AskAsync("insert into t values (7)");
        await using var own = await former.MakeStandbyAsync();

        await FollowAsync(own, primary);

        Assert.Equal("7", await AskKeptAsync(own, Assert.Single(own.Siblings(KeptData.Replaced)), "select i from public.t"));
    }

    [Fact]
    public async Task Follow_DiskIsNotMountedAboveAnEmptyCluster_AsksForTheDisk()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var own = await TestDatabase.MakeAsync();
        var site = SiteOf(own, primary);
        site.Memory.Know(site.Memory.Memory.Name, new WalEnd(2, 5));
        await using var driver = new CopyDriver(site);

        driver.Take(FollowOrder());

        await driver.UntilAsync(_ => driver.Problem.Contains("mount its disk", StringComparison.Ordinal));
        Assert.Empty(own.Siblings(BaseBackup.New).Concat(own.Siblings(KeptData.Replaced)));
    }

    [Fact]
    public async Task WriteAccess_FileIsALinkToOneOfRoot_DoesNotShowIt()
    {
        Assert.SkipUnless(Posix.EffectiveUser() == 0, "needs a file of another account");
        await using var database = await TestDatabase.MakeAsync();
        var secret = database.Beside("secret");
        await File.WriteAllTextAsync(secret, "marker", TestContext.Current.CancellationToken);
        File.SetUnixFileMode(secret, UnixFileMode.UserRead);
        File.Delete(database.Files.Access);
        File.CreateSymbolicLink(database.Files.Access, secret);

        Assert.Throws<IOException>(() => new HostAccess(database.Files with { Version = 15 }).Write([]));

        Assert.False(File.Exists(database.Files.OwnAccess));
    }

    private static void Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }

    private static Follow FollowOrder() => new(Begin, new NodeId("n1")) { History = [new Promotion(Begin, new NodeId("n1"), "first", new WalEnd(1, long.MaxValue))] };

    private static CopySite SiteOf(TestDatabase own, TestDatabase primary) => new(
        "shop", own.Files, new CopyFile(own.Beside("copy"), new NodeId("n2")), _ => primary.Address, TimeSpan.FromSeconds(3), TestContext.Current.SendDiagnosticMessage);

    private static async Task<CopySite> FollowAsync(TestDatabase own, TestDatabase primary)
    {
        var site = SiteOf(own, primary);
        await using var driver = new CopyDriver(site);
        driver.Take(FollowOrder());
        await driver.UntilAsync(r => r.Receipt == WalReceipt.Streaming);
        return site;
    }

    /// <summary>Starts the kept data in the place of the present ones.</summary>
    private static async Task<string?> AskKeptAsync(TestDatabase database, string kept, string statement)
    {
        await database.Server.StopAsync(TestContext.Current.CancellationToken);
        await SiblingFolders.SwapAsync(database.Files.Data, kept);
        await database.StartPlainAsync();
        return await database.AskAsync(statement);
    }
}
