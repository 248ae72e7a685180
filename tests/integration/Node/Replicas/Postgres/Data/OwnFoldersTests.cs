using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Data;

public sealed class OwnFoldersTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly List<OwnFolder> _deleted = [];

    private OwnFolders Folders => new(_directory["record"], FileOwner.Of(_directory.Root), _deleted.Add);

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Remove_FolderOfDrcm_IsDeletedWithoutWhatItsLinksLeadTo()
    {
        var site = _directory.Make("site");
        _directory.Write("site/file", "");
        var own = Folders.Make(_directory["main kept"], DateTimeOffset.UtcNow);
        Directory.CreateSymbolicLink(Path.Combine(own, "link"), site);
        Directory.CreateDirectory(Path.Combine(own, "base/1"));

        Folders.Remove(_ => true);

        Assert.False(Directory.Exists(own));
        Assert.True(File.Exists(_directory["site/file"]));
        Assert.Equal(own, Assert.Single(_deleted).Path);
    }

    [Fact]
    public void Remove_FormerDataAndAnUnfinishedCopy_TellsOfTheData()
    {
        var former = Folders.Make(_directory[$"main.{KeptData.Replaced}1"]);
        _ = Folders.Make(_directory[$"main.{BaseBackup.New}1"]);

        Folders.Remove(_ => true);

        Assert.Equal(former, Assert.Single(_deleted).Path);
    }

    [Fact]
    public void Remove_RenamedAndAnotherInItsPlace_LeavesBoth()
    {
        var own = Folders.Make(_directory["main.kept"]);
        Directory.Move(own, _directory["mine"]);
        Directory.CreateDirectory(own);

        Folders.Remove(_ => true);

        Assert.True(Directory.Exists(own) && Directory.Exists(_directory["mine"]));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Remove_WalIsElsewhere_StaysIfTheDataWereRenamed(bool isRenamed)
    {
        var (data, wal) = (_directory.Make("main kept"), _directory.Make("wal kept"));
        Folders.Record(data, DateTimeOffset.UtcNow, wal);
        if (isRenamed)
            Directory.Move(data, _directory["mine"]);

        Folders.Remove(_ => true);

        Assert.Equal(isRenamed, Directory.Exists(wal));
        Assert.Equal(isRenamed ? [] : [wal, data], _deleted.Select(f => f.Path).ToArray());
    }

    [Fact]
    public void Remove_PresentDataLinkToAPart_LeavesAllUntilTheyDoNot()
    {
        string[] parts = [_directory.Make("wal kept"), _directory.Make("one kept"), _directory.Make("two kept")];
        Folders.Record(_directory.Make("main kept"), DateTimeOffset.UtcNow, parts);

        new OwnFolders(_directory["record"], FileOwner.Of(_directory.Root), _deleted.Add)
        {
            Linked = () => [parts[2]],
        }.Remove(_ => true);

        Assert.Empty(_deleted);
        Folders.Remove(_ => true);
        Assert.Equal([.. parts, _directory["main kept"]], _deleted.Select(f => f.Path));
    }

    [Fact]
    [Calm]
    public async Task Remove_DiskIsMountedInside_LeavesItsFiles()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can mount");
        var own = Folders.Make(_directory["main kept"]);
        await using var disk = await SmallDisk.MountAsync(
            Path.Combine(own, "base/disk"),
            1,
            TestContext.Current.CancellationToken
        );
        _directory.Write("main kept/base/disk/table", "");

        Folders.Remove(_ => true);

        Assert.True(File.Exists(_directory["main kept/base/disk/table"]));
        Assert.StartsWith(
            $"{own}/base/disk is a mount point",
            BaseBackup.WhyNotExchangeable(new DatabaseFiles(own, "", "", 0, FileOwner.Of(own), "")),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Make_AnotherDiskIsAway_ForgetsOnlyFoldersThatAreGone()
    {
        var disk = _directory.Make("disk");
        var away = Folders.Make(_directory["disk/wal"]);
        Assert.SkipWhen(Folders.All[0].Birth == 0, "needs birth times");
        Directory.Delete(Folders.Make(_directory["gone"]));
        Directory.Move(disk, _directory["unmounted"]);
        Directory.CreateDirectory(disk);

        var later = Folders.Make(_directory["later"]);

        Assert.Equal([away, later], OwnFolders.Read(_directory["record"]).Select(f => f.Path));
    }

    [Fact]
    public void Make_NameIsTaken_LeavesThatFolder()
    {
        var site = _directory.Make("main.kept");

        Assert.NotEqual(site, Folders.Make(site));
        Folders.Remove(_ => true);

        Assert.Equal([site], Directory.GetDirectories(_directory.Root));
    }
}
