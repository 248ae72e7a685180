using Drcm.Node.Replicas.Directories.Sending;
using Drcm.StateMachine;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Directories;

public sealed class PushResultsTests
{
    /// <summary>That ends the note "cannot replicate" at once.</summary>
    [Fact]
    public void Add_CompletePushAfterAFailedOne_ReportsTheRecoveryOnce()
    {
        var recovered = new List<string>();
        var results = new PushResults { Recovered = recovered.Add };

        foreach (
            var outcome in new[]
            {
                PushOutcome.Complete,
                PushOutcome.Failed,
                PushOutcome.Complete,
                PushOutcome.Complete,
            }
        )
            results.Add("wiki", new NodeId("n2"), new PushResult(outcome, ""), LogIndex.None, isLast: false);

        Assert.Equal(["wiki"], recovered);
    }
}
