using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Wal;

public sealed class DivergedWalTests
{
    private const int SegmentBytes = 16;

    [Fact]
    public void Save_RecycledSegmentsFollow_CopiesOnlyThoseFromTheForkToTheEnd()
    {
        using var directory = new TemporaryDirectory();
        var (context, names) = SiteWith(directory, segments: 5);

        new DivergedWal(context).Save(new WalEnd(2, SegmentBytes + 1), new WalEnd(2, (2 * SegmentBytes) + 1), "shown");

        Assert.Equal(names[1..3], NamesIn(Assert.Single(context.Safety.All).Path));
    }

    [Fact]
    public void Save_MuchWalAndManyRewinds_KeepsAllOfItForItsDays()
    {
        const int segments = 70,
            rewinds = 5;
        using var directory = new TemporaryDirectory();
        var (context, names) = SiteWith(directory, segments);

        for (var fork = 1; fork <= rewinds; fork++)
            new DivergedWal(context).Save(new WalEnd(2, fork), new WalEnd(2, segments * SegmentBytes), "shown");

        Assert.Equal(rewinds, context.Safety.All.Count(item => item.Until is not null));
        Assert.All(context.Safety.All, item => Assert.Equal(names, NamesIn(item.Path)));
    }

    private static string[] NamesIn(string folder) =>
        [.. new DirectoryInfo(folder).GetFiles().Select(f => f.Name).Order(StringComparer.Ordinal)];

    private static (ReplicaContext Site, string[] Names) SiteWith(TemporaryDirectory directory, int segments)
    {
        directory.Make("data/pg_wal");
        string[] names = [.. Enumerable.Range(0, segments).Select(n => $"00000002{n:X16}")];
        foreach (var name in names)
            directory.Write($"data/pg_wal/{name}", new string('x', SegmentBytes));
        var files = new DatabaseFiles(directory["data"], "", "", 0, FileOwner.Of(directory.Root), "");
        var memory = new ReplicaStateFile(directory["copy"], new NodeId("n1"));
        return (new ReplicaContext("shop", files, memory, _ => new("", 0, "", ""), TimeSpan.Zero, _ => { }), names);
    }
}
