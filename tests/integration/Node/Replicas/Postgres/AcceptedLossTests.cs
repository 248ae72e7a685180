using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

[Calm]
public sealed class AcceptedLossTests
{
    private const string Rows = "select string_agg(i::text, ' ' order by i) from t";

    /// <summary>The last primary and its successor have each begun a timeline with the same number, so that pg_rewind
    /// would see no difference.</summary>
    /// <summary>These reports decide which copy loses the fewest rows.</summary>
    [Fact]
    public async Task Report_PrimaryIsLostBeforeARestartpoint_HasTheTimelineThatWasReceived()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var (a, b) = (DatabaseTrio.Names[0], DatabaseTrio.Names[1]);
        trio.PromoteTo(a, (await trio.StopAsync(a)).End, SyncList.Nobody);
        var primary = await trio.UntilAsync(a, r =>
            r is { Role: ReplicaRole.Primary, IsInForce: true } && r.Entry == trio.State.ListAt
        );
        await trio[a].Database.AskAsync("create table t as select 1 as i");
        await trio[b].Database.UntilAsync("select count(*) from pg_class where relname = 't'", "1");

        await trio.CutAsync(a);
        var replica = await trio.UntilAsync(b, r => r is { Receipt: StreamState.Lost, Role: ReplicaRole.Standby });

        Assert.Equal(primary.End.Timeline, replica.End.Timeline);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Follow_RowsWereGivenUp_LostPrimaryIsReplacedAndKeepsThem(int promotions)
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var (a, b, c) = (DatabaseTrio.Names[0], DatabaseTrio.Names[1], DatabaseTrio.Names[2]);
        await trio[a].Database.AskAsync("create table t (i int)");
        await trio[a].Database.AskAsync("insert into t values (1)");
        await trio[b].Database.UntilAsync(Rows, "1");
        await trio.CutAsync(b);
        await trio.CutAsync(c);
        // After two, the history of the next primary is the beginning of this one.
        for (var count = 0; count < promotions; count++)
        {
            trio.PromoteTo(a, (await trio.StopAsync(a)).End, SyncList.Nobody);
            await trio.UntilAsync(a, r => r.Role == ReplicaRole.Primary && r.Entry == trio.State.ListAt && r.IsInForce);
        }
        await trio[a].Database.AskAsync("insert into t values (2)");
        await trio.CutAsync(a);

        var takeover = trio.BeginTakeover();
        trio.Boot(b);
        var silent = await trio.UntilAsync(b, r => r.IsSilent && r.Entry == takeover);
        trio.PromoteTo(b, silent.End, SyncList.Nobody, isLoss: true);
        await trio.UntilAsync(b, r => r.Role == ReplicaRole.Primary);
        await trio[b].Database.AskAsync("insert into t values (3)");
        trio.Boot(a);
        trio.Boot(c);
        await trio.UntilAsync(a, r => r.Receipt == StreamState.Streaming);
        await trio.UntilAsync(c, r => r.Receipt == StreamState.Streaming);

        await trio[a].Database.UntilAsync(Rows, "1 3");
        await trio[c].Database.UntilAsync(Rows, "1 3");
        Assert.Single(trio[a].Database.Siblings(KeptData.Replaced));
        Assert.Null(Assert.Single(trio[a].Database.Kept()).Until);
    }
}
