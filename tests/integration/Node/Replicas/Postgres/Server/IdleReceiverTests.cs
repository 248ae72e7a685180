using Drcm.Node.Replicas.Postgres.Access;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Server;

public sealed class IdleReceiverTests
{
    private readonly IdleReceiver _receiver = new();

    [Fact]
    public void HasLasted_PrimaryEndsEachConnection_NeverCounts() =>
        Assert.Equal([false, false, false], [Look("71", 10, 10), Look("72", 20, 20), Look("73", 30, 30)]);

    [Fact]
    public void HasLasted_ConnectionStays_CountsAfterHalfASecond() =>
        Assert.Equal([false, false, true], [Look("71", 10, 10), Look("71", 10.4, 10.4), Look("71", 10.5, 10.5)]);

    /// <summary>Both answers may be about the same moment.</summary>
    [Fact]
    public void HasLasted_AnswersAreSlow_TheirTimeDoesNotCount() =>
        Assert.Equal([false, false], [Look("71", 10, 12), Look("71", 12, 14)]);

    private bool Look(string process, double asked, double answered) =>
        _receiver.HasLasted(process, TimeSpan.FromSeconds(asked), TimeSpan.FromSeconds(answered));
}
