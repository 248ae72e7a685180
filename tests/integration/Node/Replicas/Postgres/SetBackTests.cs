using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

/// <summary>Rule 11 with real servers: the data of the primary are set back to a snapshot, and its spool is not.
/// </summary>
[Calm]
public sealed class SetBackTests
{
    private const string Insert = "insert into t values (1)";

    private static readonly NodeId A = DatabaseTrio.Names[0];
    private static readonly NodeId B = DatabaseTrio.Names[1];
    private static readonly NodeId C = DatabaseTrio.Names[2];

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    [Full]
    public async Task Takeover_PrimaryWasSetBackToAfterItsCheckpoint_IsAnotherCopy()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var (primary, name) = (trio[A].Database, trio[A].StateFile.Stored.Name);
        await SnapshotAsync(primary);
        var end = WalText.Position(await primary.AskAsync("select pg_current_wal_insert_lsn()"));
        await Wait.UntilAsync(
            "the spool has a row that the snapshot lacks",
            async _ => await primary.AskAsync(Insert) is null && trio[A].StateFile.Stored.DurableWalEnd.Position > end,
            Test
        );
        await trio.CutAsync(A);
        SetBack(primary);

        trio.Boot(A);

        Assert.NotEqual(name, (await trio.StopAsync(A)).Copy);
    }

    /// <summary>The daemon of the primary has not seen the last row. WAL that is switched ends with a page.</summary>
    [Theory]
    [InlineData("select 1")]
    [InlineData("select pg_switch_wal()")]
    public async Task Follow_PrimaryHasContinuedWithoutRowsOfTheStandby_KeepsItsData(string last)
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var primary = trio[A].Database;
        await trio.CutAsync(C);
        await trio[A].StopAsync();
        await SnapshotAsync(primary);
        await primary.AskAsync(Insert);
        await primary.AskAsync(last);
        var flushed = await primary.AskAsync("select pg_current_wal_flush_lsn()");
        await trio[B].Database.UntilAsync($"select pg_last_wal_receive_lsn() >= '{flushed}'", "t");
        await trio.CutAsync(B);
        await trio.CutAsync(A);
        SetBack(primary);
        await ContinueAsync(trio);

        trio.Boot(B);
        trio.Boot(C);

        foreach (var node in (NodeId[])[B, C])
            await UntilFollowingAsync(trio, node);
        Assert.Contains("was set back", Assert.Single(trio[B].SetAside), StringComparison.Ordinal);
        Assert.Single(trio[B].Database.Siblings("replaced-"));
        Assert.Empty(trio[C].SetAside);
    }

    /// <summary>The replicas mostly have the first pages of a record that the primary drops.</summary>
    [Fact]
    public async Task Takeover_PrimaryCrashesWithinALargeRecord_LooksLikeNoSetBack()
    {
        const int recordBytes = 16 << 20;
        await using var trio = await DatabaseTrio.StartAsync();
        var (name, began) = (trio[A].StateFile.Stored.Name, trio[A].Report!.End.Position);
        var writing = trio[A]
            .Database.AskAsync(
                $"select pg_logical_emit_message(true, 'test', repeat('x', {recordBytes})) from generate_series(1, 12)"
            );
        await trio.UntilAsync(B, r => r.End.Position > began + recordBytes);
        await trio.CutAsync(A);
        await ((Task)writing).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext
        );

        await ContinueAsync(trio);

        foreach (var node in (NodeId[])[B, C])
            await UntilFollowingAsync(trio, node);
        Assert.Equal(name, trio[A].StateFile.Stored.Name);
        Assert.All(DatabaseTrio.Names, node => Assert.Empty(trio[node].SetAside));
    }

    /// <summary>The former primary boots, and is promoted on its own answer.</summary>
    private static async Task ContinueAsync(DatabaseTrio trio)
    {
        var takeover = trio.BeginTakeover();
        trio.Boot(A);
        var answer = await trio.UntilAsync(A, r => r.IsSilent && r.Entry == takeover);
        trio.PromoteTo(A, answer.End, SyncList.Nobody);
        await trio.UntilAsync(A, r => r.IsInForce);
    }

    private static Task<ReplicaReport> UntilFollowingAsync(DatabaseTrio trio, NodeId node) =>
        trio.UntilAsync(node, r => r.Entry == trio.State.Last.At && r.Receipt == StreamState.Streaming);

    /// <summary>Nothing is written meanwhile, so the copy is what a snapshot of the disk would have.</summary>
    private static async Task SnapshotAsync(TestDatabase primary)
    {
        await primary.AskAsync("create table t (i int)");
        await primary.AskAsync("checkpoint");
        _ = await DatabasePrograms.RunHereAsync(
            ["cp", "-a", primary.Files.Data, primary.Beside("snapshot")],
            TimeSpan.FromMinutes(2),
            Test
        );
    }

    private static void SetBack(TestDatabase primary)
    {
        Directory.Move(primary.Files.Data, primary.Beside("newer"));
        Directory.Move(primary.Beside("snapshot"), primary.Files.Data);
    }
}
