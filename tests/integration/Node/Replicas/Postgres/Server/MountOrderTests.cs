using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Resources.Actions;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Server;

/// <summary>What systemd is told, so that a shutdown unmounts the disks of a database only after its stop.</summary>
[Calm]
public sealed class MountOrderTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task FollowAsync_WalIsOnADiskOfItsOwn_StartsTheUnitOfThatMountOnce()
    {
        Assert.SkipUnless(
            Environment.IsPrivilegedProcess && Directory.Exists("/lib/systemd"),
            "needs root and systemd"
        );
        await using var database = await TestDatabase.MakeAsync();
        var point = database.Beside("wal-disk ä.1");
        await using var disk = await database.MountAsync(database.Files.Wal, point);
        Directory.CreateSymbolicLink(database.Files.Wal, point);
        List<string> started = [];
        Task Run(ImmutableArray<string> words)
        {
            started.Add(words[^1]);
            return Task.CompletedTask;
        }
        var order = new MountOrder(database.Files, ShutdownOrder.PackagedUnit, Run);

        await new MountOrder(database.Files, "user@1000.service", Run).FollowAsync();
        await order.FollowAsync();
        await order.FollowAsync();

        const string template = "drcm-postgres-disk@.service";
        var escaped = await RunProgram.ToEndAsync("systemd-escape", ["--path", $"--template={template}", point], Test);
        Assert.Single(started, escaped.Output.Trim());
        var unit = await File.ReadAllLinesAsync(
            Path.Combine(RepositoryScripts.Root, "packaging/systemd", template),
            Test
        );
        Assert.Contains("After=%i.mount", unit);
        Assert.Contains("Before=drcm-postgres.service", unit);
    }
}
