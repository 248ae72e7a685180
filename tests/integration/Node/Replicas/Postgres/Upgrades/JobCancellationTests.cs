using Drcm.Node.Service.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Upgrades;

public sealed class JobCancellationTests
{
    [Fact]
    public async Task RequestAsync_BeforeThePointOfNoReturn_KeepsTheJobFromIt()
    {
        using var cancellation = new JobCancellation(CancellationToken.None);

        var outcome = cancellation.RequestAsync();

        Assert.Throws<OperationCanceledException>(cancellation.PassPointOfNoReturn);
        Assert.Equal((true, false), (cancellation.Token.IsCancellationRequested, outcome.IsCompleted));
        cancellation.Answer(whyNotUndone: null);
        Assert.Null(await outcome);
    }

    [Fact]
    public async Task RequestAsync_AfterThePointOfNoReturn_InterruptsNothing()
    {
        using var cancellation = new JobCancellation(CancellationToken.None);
        cancellation.PassPointOfNoReturn();

        Assert.Equal(JobCancellation.TooLate, await cancellation.RequestAsync());

        Assert.Equal((false, false), (cancellation.Token.IsCancellationRequested, cancellation.IsRequested));
    }
}
