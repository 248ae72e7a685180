using Drcm.Chaos.Databases;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary>A real database on a shared disk; tests/chaos moves it more often.</summary>
[Timed]
public sealed class DatabaseStories
{
    [Fact]
    public async Task ThreeMoves_ClientWritesAllTheTime_EveryCommittedRowIsThere()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        Assert.SkipUnless(PostgresProgram.Directory is not null, PostgresProgram.WhyUnavailable);
        var report = await DatabaseRun.RunAsync(
            new DatabaseOptions(Moves: 3, TimeSpan.FromSeconds(2)),
            TestContext.Current.CancellationToken
        );
        TestContext.Current.TestOutputHelper?.WriteLine(report.ToString());
        Assert.True(report.IsGood, report.ToString());
        Assert.NotEqual(0, report.Acknowledged);
    }
}
