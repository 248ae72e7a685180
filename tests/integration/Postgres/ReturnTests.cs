using Drcm.Node.Postgres;
using Drcm.StateMachine;
using Drcm.StateMachine.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Postgres;

[Calm]
public sealed class ReturnTests
{
    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly LogIndex First = new(1);
    private static readonly LogIndex Second = new(2);

    private const string Rows = "select string_agg(i::text, ' ' order by i) from t";

    [Fact]
    public async Task Follow_FormerPrimaryWithRowsOfItsOwn_IsRewoundAndKeepsTheirWal()
    {
        await using var old = await TestDatabase.MakePrimaryAsync();
        await using var next = await old.MakeStandbyAsync();
        var end = await ForkAsync(old, next);
        var memory = MemoryOf(old);
        var name = memory.Memory.Name;
        await next.AskAsync("checkpoint");

        await FollowAsync(old, next, memory, end);

        await old.UntilAsync(Rows, "1 3");
        Assert.Equal(name, memory.Memory.Name);
        var folder = Assert.Single(Directory.GetDirectories(Path.GetDirectoryName(old.Files.Data)!, "data.diverged-*"));
        Assert.NotEmpty(Directory.GetFiles(folder));
    }

    /// <summary>The history of the database no longer has the place where the primary has left the copy.</summary>
    [Fact]
    public async Task Follow_CopyIsTooOld_GetsNewDataAndANewName()
    {
        await using var old = await TestDatabase.MakePrimaryAsync();
        await using var next = await old.MakeStandbyAsync();
        await ForkAsync(old, next);
        await File.AppendAllTextAsync(old.Files.Settings, "work_mem = '5MB' # of this node\n");
        var memory = MemoryOf(old);
        var name = memory.Memory.Name;

        var copied = await FollowAsync(old, next, memory, new WalEnd(7, 0));

        await old.UntilAsync(Rows, "1 3");
        Assert.NotEqual(name, memory.Memory.Name);
        Assert.Equal("5MB", await old.AskAsync("show work_mem"));
        Assert.Equal(1, copied);
        Assert.Single(old.Siblings(KeptData.Replaced));
    }

    [Fact]
    public async Task FallSilent_SomebodyHasRestoredABackup_HasANewName()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        var memory = MemoryOf(primary);
        var name = memory.Memory.Name;
        memory.Know(name, new WalEnd(2, long.MaxValue));
        await using var driver = new CopyDriver(SiteOf(primary, primary, memory));

        driver.Take(new FallSilent(Second));

        Assert.NotEqual(name, (await driver.UntilAsync(r => r.IsSilent)).Copy);
    }

    /// <summary>Row 1 is on both, row 2 only on the old primary, row 3 only on the new one.</summary>
    /// <returns>Where the history of the new one begins.</returns>
    private static async Task<WalEnd> ForkAsync(TestDatabase old, TestDatabase next)
    {
        await old.AskAsync("insert into t values (1)");
        await next.UntilAsync(Rows, "1");
        next.Settings.Write("", SyncList.Closed);
        WalEnd end;
        await using (var session = await next.OpenAsync())
            end = await new StandbySilence(next.Files).ReachAsync(next.Server.Running!, session, None);
        await old.AskAsync("insert into t values (2)");
        old.Kill();
        await next.PromoteAsync();
        await next.AskAsync("insert into t values (3)");
        return end;
    }

    /// <returns>Copied part of a base backup.</returns>
    private static async Task<double> FollowAsync(TestDatabase old, TestDatabase next, CopyFile memory, WalEnd fork)
    {
        memory.Use(First);
        await using var driver = new CopyDriver(SiteOf(old, next, memory));
        driver.Take(new Follow(Second, new NodeId("next"))
        {
            History = [new Promotion(First, new NodeId("old"), memory.Memory.Name, new WalEnd(1, long.MaxValue)), new Promotion(Second, new NodeId("next"), "copy", fork)],
        });
        await driver.UntilAsync(r => r.Receipt == WalReceipt.Streaming);
        return driver.Copied;
    }

    private static CopyFile MemoryOf(TestDatabase database) => new(database.Beside("copy"), new NodeId("old"));

    private static CopySite SiteOf(TestDatabase own, TestDatabase other, CopyFile memory) =>
        new("shop", own.Files, memory, _ => other.Address, TimeSpan.FromSeconds(3), TestContext.Current.SendDiagnosticMessage);
}
