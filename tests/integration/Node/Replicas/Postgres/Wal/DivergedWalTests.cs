using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Wal;

public sealed class DivergedWalTests
{
    [Fact]
    public void Save_RecycledSegmentsFollow_CopiesOnlyThoseFromTheForkToTheEnd()
    {
        const int segmentBytes = 16;
        using var directory = new TemporaryDirectory();
        directory.Make("data/pg_wal");
        string[] names = [.. Enumerable.Range(0, 5).Select(n => $"00000002{n:X16}")];
        foreach (var name in names) directory.Write($"data/pg_wal/{name}", new string('x', segmentBytes));
        var files = new DatabaseFiles(directory["data"], "", "", 0, FileOwner.Of(directory.Root), "");
        var folders = new OwnFolders(directory["record"], files.Owner, _ => { });

        new DivergedWal(files, folders).Save(new WalEnd(2, segmentBytes + 1), new WalEnd(2, (2 * segmentBytes) + 1));

        Assert.Equal(names[1..3], new DirectoryInfo(Assert.Single(folders.All).Path).GetFiles().Select(f => f.Name).Order(StringComparer.Ordinal));
    }
}
