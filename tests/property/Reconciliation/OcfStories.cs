using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Reconciliation;
using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>If an OCF agent fails to start a resource, the resource is stopped before the next attempt, whatever its
/// kind.</summary>
public sealed class OcfStories
{
    private const string Exclusive =
        "[CM_SERVICES]\ndb, db, ocf:heartbeat:pgsql\n[CM_OPTIONS]\nservice:db, exclusive=yes";

    [Theory]
    [InlineData("ocf:heartbeat:IPaddr2", "start 192.0.2.9/24 fails; stop 192.0.2.9/24; start 192.0.2.9/24")]
    [InlineData("/etc/drcm/ip.sh", "start 192.0.2.9/24 fails; start 192.0.2.9/24")]
    public void StartFails_OfAnAddress_TheAgentStopsItFirst(string script, string done)
    {
        var node = new PretendedNode($"[CM_IPADDRS]\nweb, 192.0.2.9, 24, eth0, {script}", isRunning: false);
        node.Answer = asked => asked.Kind == ActionKind.Start && node.Done.Count == 0 ? ActionOutcome.Failed : null;

        node.Run();
        node.Now += TimeSpan.FromSeconds(2);
        node.Run();

        Assert.Equal(done, string.Join("; ", node.Done));
    }

    [Theory]
    [InlineData(true, 3)]
    [InlineData(false, 1)]
    public void StartFails_ForGood_CountsAsTheWholeThreshold(bool isFinal, int failures)
    {
        var node = new PretendedNode("[CM_SERVICES]\ndb, db, ocf:heartbeat:pgsql", isRunning: false)
        {
            Answer = _ => ActionOutcome.Failed,
            IsFinal = isFinal,
        };

        node.Run();

        Assert.Equal(failures, Assert.Single(node.Reports).Failures);
    }

    /// <summary>The program is missing on this node, so the agent refuses both. Another node can run the
    /// service.</summary>
    [Fact]
    public void StopFails_LikeTheStartBefore_NothingRuns()
    {
        var node = new PretendedNode(Exclusive, isRunning: false)
        {
            Answer = _ => ActionOutcome.Failed,
            IsFinal = true,
        };
        node.Run();
        Assert.Equal(["start db fails", "stop db fails"], node.Done);

        node.Revoke();
        node.Run();

        Assert.Equal(RunPhase.Stopped, Assert.Single(node.Reports).Phase);
    }

    /// <summary>Somebody removed the program while it was running.</summary>
    [Fact]
    public void StopFails_AfterItHasRun_IsUnknown()
    {
        var node = new PretendedNode(Exclusive) { Answer = _ => ActionOutcome.Failed, IsFinal = true };

        node.Revoke();
        node.Run();

        Assert.Equal(RunPhase.Unknown, Assert.Single(node.Reports).Phase);
    }
}
