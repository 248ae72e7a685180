using Drcm.Node.Host.Native;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Server;

public sealed class ServerActivityTests
{
    [Fact]
    public void HasWorked_SlowServer_CountsProcessorTimeAndWaitsForTheDisk()
    {
        var effort = new ServerActivity();
        (char State, long Ticks)[] looks = [('S', 1), ('R', 30), ('S', 60), ('S', 61), ('D', 61), ('S', 62)];

        var worked = looks.Select(l =>
            effort.HasWorked([default(ProcessStat) with { State = l.State, Ticks = l.Ticks }])
        );

        Assert.Equal([false, false, true, false, true, false], worked.ToArray());
    }

    [Fact]
    [Calm]
    public async Task WorkersOf_StandbyReplays_HasItsProcessorTimeAndNoSession()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var replica = await primary.MakeStandbyAsync();
        await using var session = await replica.OpenAsync();
        var startup = int.Parse(
            (await replica.AskAsync("select pid from pg_stat_activity where backend_type = 'startup'"))!
        );

        await primary.AskAsync("insert into t select generate_series(1, 300000)");

        await Wait.UntilAsync(
            () => ServerActivity.WorkersOf(replica.Files).Any(w => w.Id == startup && w.Ticks > 0),
            TestContext.Current.CancellationToken
        );
        Assert.DoesNotContain(ServerActivity.WorkersOf(replica.Files), w => w.Id == session.ProcessId);
    }
}
