using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Init;

/// <summary>An administrator starts a former replica as a primary, which keeps its timeline, and begins the database
/// with it.</summary>
[Calm]
public sealed class SecondBeginningTests
{
    private static readonly NodeId Former = new("a");

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <param name="isAhead">The other replica has a table that the chosen one has missed.</param>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Follow_NewPrimaryHasWrittenPastTheEndOfAStandby_ThatIsKeptAsideOnlyIfItWasAhead(bool isAhead)
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var (behind, ahead) = (new NodeId("b"), new NodeId("c"));
        var (chosen, other) = isAhead ? (behind, ahead) : (ahead, behind);
        await StopAsync(trio[behind]);
        await trio[Former].Database.AskAsync("create table t as select 1 as i");
        await StopAsync(trio[Former]);
        await StopAsync(trio[ahead]);
        trio.BeginAgain(chosen, timeline: 2);
        var database = trio[chosen].Database;
        File.Delete(database.Files.StandbySignal);
        await database.StartPlainAsync();
        await database.AskAsync("create table u as select generate_series(1, 50000) as i");
        await database.Server.StopAsync(Test);
        trio.Boot(chosen);
        await trio.UntilAsync(chosen, r => r.IsInForce);

        trio.Boot(other);

        await trio.UntilAsync(other, r => r.Receipt == StreamState.Streaming);
        await trio[other].Database.UntilAsync("select count(*) from pg_class where relname = 'u'", "1");
        Assert.Equal(isAhead ? null : "t", await trio[other].Database.AskAsync("select to_regclass('t')::text"));
        Assert.Equal(isAhead ? 1 : 0, trio[other].Database.Siblings(KeptData.Replaced).Length);
    }

    private static async Task StopAsync(DatabaseTrio.TestNode node)
    {
        await node.StopAsync();
        await node.Database.Server.StopAsync(Test);
    }
}
