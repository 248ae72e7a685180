using Drcm.Node.Host.Native;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

/// <summary>A daemon restarts while the WAL receiver of b hangs. That replica still takes itself for streaming.
/// </summary>
[Calm]
public sealed class HungReceiverTests
{
    private const int Freeze = 19,
        Thaw = 18;

    private static readonly NodeId A = DatabaseTrio.Names[0],
        B = DatabaseTrio.Names[1],
        C = DatabaseTrio.Names[2];

    /// <summary>Otherwise the replica would join the list again, and commits would wait for it once more.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Report_DaemonOfThePrimaryRestarts_NamesTheStandbyUntilItConfirms(bool isDisconnected)
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var (receiver, copy) = (await HangAsync(trio), trio[B].StateFile.Stored.Name);
        if (isDisconnected)
        {
            var sender = $"from pg_stat_replication where application_name = '{copy}'";
            await trio[A].Database.AskAsync($"select pg_terminate_backend(pid) {sender}");
            await trio[A].Database.UntilAsync($"select count(*) {sender}", "0");
        }
        await trio[A].StopAsync();
        // While a busy server is late with its answer, its report does not show the stream.
        await trio[B].StopAsync(last: await trio.UntilAsync(B, r => r.Receipt == StreamState.Streaming));

        trio.Boot(A);

        await trio.UntilAsync(A, r => r.Stalled.SequenceEqual([copy]));
        _ = Posix.Kill(receiver, Thaw);
        await trio.UntilAsync(A, r => r is { Role: ReplicaRole.Primary, Stalled: [] });
    }

    [Fact]
    public async Task Report_DaemonOfTheStandbyRestarts_DoesNotCallItsDataCurrent()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var receiver = await HangAsync(trio);
        await trio[B].StopAsync();

        trio.Boot(B);

        Assert.Null((await trio.UntilAsync(B, r => r.Role == ReplicaRole.Standby)).DelayMs);
        _ = Posix.Kill(receiver, Thaw);
        await trio.UntilAsync(B, r => r.DelayMs is not null);
    }

    /// <returns>The receiver. Its replica has left the list, and lacks WAL that the primary has reported.</returns>
    private static async Task<int> HangAsync(DatabaseTrio trio)
    {
        var receiver = int.Parse((await trio[B].Database.AskAsync("select pid from pg_stat_wal_receiver"))!);
        _ = Posix.Kill(receiver, Freeze);
        trio.ChangeList(SyncList.Of([trio[C].StateFile.Stored.Name], 1));
        var before = await trio.UntilAsync(A, r => r.Entry == trio.State.ListAt && r.IsInForce);
        await trio[A].Database.AskAsync("create table t as select 1 as i");
        await trio.UntilAsync(A, r => r.End.Position > before.End.Position);
        return receiver;
    }
}
