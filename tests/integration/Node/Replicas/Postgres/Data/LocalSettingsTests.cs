using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Data;

public sealed class LocalSettingsTests
{
    /// <summary>A tuned primary has replicas with the same settings, although nobody has written them there.</summary>
    [Theory]
    [InlineData(false, "of this node")]
    [InlineData(true, "of the primary")]
    public void Restore_DataWasReplaced_KeepsOnlyWhatAnAdministratorHasMade(bool isUntouched, string expected)
    {
        using var directory = new TemporaryDirectory();
        directory.Make("data");
        var settings = directory.Write("data/postgresql.conf", "of this node");
        var files = new DatabaseFiles(directory["data"], settings, "", 0, FileOwner.Of(directory.Root), "");
        if (isUntouched)
            File.WriteAllText(files.Untouched, "");
        var local = new LocalSettings(files, new OwnFolders(directory["record"], files.Owner, _ => { }));

        local.Save();
        Assert.True(local.AreSaved, "an interruption now would go unnoticed");
        File.WriteAllText(settings, "of the primary");
        local.Restore();

        Assert.Equal(expected, File.ReadAllText(settings));
        Assert.False(local.AreSaved);
    }

    /// <summary>Status asks for that move if a rewind fails on a mount point.</summary>
    [Fact]
    public void Restore_DataWereMovedAfterAnInterruption_FindsTheFiles()
    {
        using var directory = new TemporaryDirectory();
        directory.Make("data");
        var files = new DatabaseFiles(
            directory["data"],
            directory.Write("data/server.key", "mine"),
            "",
            0,
            FileOwner.Of(directory.Root),
            ""
        );
        var folders = new OwnFolders(directory["record"], files.Owner, _ => { });
        new LocalSettings(files, folders).Save();
        var moved = new LocalSettings(files with { Data = directory.Make("moved") }, folders);

        Assert.True(moved.AreSaved);
        moved.Restore();

        Assert.Equal("mine", File.ReadAllText(directory["moved/server.key"]));
    }
}
