using Drcm.Node.Service.Databases;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Databases;

public sealed class ReplicaProgressTests
{
    /// <summary>In each of these reports, the status shows a replica with a delay.</summary>
    [Theory]
    [InlineData(5, StreamState.Streaming, 900, false, false)] // From before the stop.
    [InlineData(8, StreamState.Waiting, 900, false, false)] // Detached for the takeover.
    [InlineData(9, StreamState.Waiting, 900, false, false)]
    [InlineData(9, StreamState.Streaming, 999, true, false)]
    [InlineData(9, StreamState.Streaming, 1000, true, true)]
    public void Report_AroundAStopOfAllServers_CountsOnlyUnderTheNewPrimary(
        long entry,
        StreamState receipt,
        long replayed,
        bool streams,
        bool hasReplayed
    )
    {
        var promotion = new Promotion(new LogIndex(9), new NodeId("n1"), "first", new WalEnd(2, 1000));
        var report = new ReplicaReport("shop", "second", ReplicaRole.Standby, promotion.From)
        {
            Entry = new LogIndex(entry),
            Receipt = receipt,
            Replayed = replayed,
            DelayMs = 0,
        };

        Assert.Equal(streams, ReplicaProgress.Streams(report, promotion));
        Assert.Equal(hasReplayed, ReplicaProgress.HasReplayed(report, promotion));
    }
}
