using System.Collections.Concurrent;
using Drcm.Node.Replicas.Postgres;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Data;

[Calm]
public sealed class KeptDataTests
{
    /// <summary>Only the stated day counts, and not the age of the folder.</summary>
    [Fact]
    public async Task Serve_TimeOfKeptDataIsOver_DeletesThemAndSaysSo()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        var deleted = new ConcurrentQueue<string>();
        var site = new CopySite("shop", primary.Files, new CopyFile(primary.Beside("copy"), new NodeId("n1")), _ => primary.Address, TimeSpan.FromSeconds(3), _ => { })
        {
            Deleted = deleted.Enqueue,
        };
        var kept = site.Folders.Make($"{primary.Files.Data}.{KeptData.Replaced}1", KeptData.Until);
        var over = site.Folders.Make($"{primary.Files.Data}.{KeptData.Replaced}2", DateTimeOffset.UtcNow.AddMinutes(-1));
        primary.Files.Owner.Store($"{over}/PG_VERSION", "");
        Directory.SetLastWriteTimeUtc(kept, DateTime.UtcNow.AddDays(-30));
        await using var driver = new CopyDriver(site);

        driver.Take(new Serve(new LogIndex(1), SyncList.Nobody));

        await driver.UntilAsync(_ => !deleted.IsEmpty);
        Assert.Equal([over], deleted);
        Assert.Equal([kept], primary.Siblings(KeptData.Replaced));
    }
}
