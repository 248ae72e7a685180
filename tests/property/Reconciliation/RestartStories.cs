using Drcm.StateMachine.Reconciliation;
using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>A node never runs two copies of a program. If a start, a monitor or a daemon ended in the middle, whatever
/// it may have left is stopped first.</summary>
public sealed class RestartStories
{
    private const string Tick = "[CM_APPLICATIONS]\ntick, root:root, tick, pkill tick, pgrep tick";

    [Fact]
    public void StartFails_HalfDone_IsStoppedBeforeTheNextTry()
    {
        var node = new PretendedNode("[CM_SERVICES]\nother, other, /service.sh")
        {
            Answer = a => a.Kind == ActionKind.Start ? ActionOutcome.TimedOut : null,
        };
        node.Apply(Tick);
        node.Run();
        node.Answer = _ => null;
        node.Now += TimeSpan.FromSeconds(2);
        node.Run();
        Assert.Equal(
            ["start tick fails", "stop tick", "start tick"],
            node.Done.Where(d => d.Contains("tick", StringComparison.Ordinal))
        );
    }

    [Fact]
    public void MonitorFails_ProgramMayHang_IsStoppedBeforeItIsStartedAgain()
    {
        var node = new PretendedNode(Tick) { Answer = a => a.Kind == ActionKind.Monitor ? ActionOutcome.Failed : null };
        for (var i = 0; i < 2; i++)
        {
            node.Now += TimeSpan.FromSeconds(2);
            node.Run();
        }
        Assert.Equal(["start tick", "stop tick", "start tick"], node.Done);
    }

    /// <summary>An address exists only once on a node, however often it is started. A stop before the next start would
    /// only interrupt clients.</summary>
    [Fact]
    public void MonitorFails_OfAnAddress_IsStartedAgainAtOnce()
    {
        var node = new PretendedNode("[CM_IPADDRS]\nx, 192.0.2.9, 24, eth0, /ip.sh");
        node.Running.Clear();
        node.Now += TimeSpan.FromSeconds(2);
        node.Run();
        Assert.Equal(["start 192.0.2.9/24", "start 192.0.2.9/24"], node.Done);
    }

    [Fact]
    public void DaemonKilled_DuringAStart_TheNextOneStopsWhatIsLeftThenStarts()
    {
        var node = new PretendedNode("[CM_SERVICES]\nother, other, /service.sh");
        node.Apply(Tick);
        node.Act();
        node.Step();
        node.Running.Add("tick");
        node.RestartDaemon();
        node.Run();
        Assert.Equal(["stop tick", "start tick"], node.Done.Where(d => d.Contains("tick", StringComparison.Ordinal)));
    }

    /// <summary>A missing script has started nothing. A stop by the same script would only fail too, and prevent a
    /// takeover by another node.</summary>
    [Fact]
    public void StartCannotBegin_NothingIsLeftToStop()
    {
        var node = new PretendedNode("[CM_SERVICES]\nother, other, /service.sh") { IsScriptMissing = true };
        node.Apply("[CM_SERVICES]\nother, other, /service.sh\n" + Tick);
        node.Run();
        Assert.Equal(["start other", "start tick fails"], node.Done);
        Assert.Single(node.Table.Entries);
    }

    /// <summary>Another node may take over at once. If there is none, the start is repeated from time to time, because
    /// somebody may have installed what was missing.</summary>
    [Fact]
    public void StartCannotSucceedHere_ThresholdIsReachedByOneTry()
    {
        var node = new PretendedNode(Tick, isRunning: false) { IsScriptMissing = true };
        node.Run();
        Assert.Equal(3, Assert.Single(node.Reports).Failures);
        node.Now += TimeSpan.FromSeconds(29);
        node.Run();
        Assert.Single(node.Done);
        node.IsScriptMissing = false;
        node.Now += TimeSpan.FromSeconds(1);
        node.Run();
        Assert.Equal(["start tick fails", "start tick"], node.Done);
    }

    /// <summary>With the default threshold, the resource moves to another node after two seconds.</summary>
    [Fact]
    public void StartFails_TriedThreeTimesInTwoSeconds()
    {
        var node = new PretendedNode(Tick, isRunning: false)
        {
            Answer = a => a.Kind == ActionKind.Start ? ActionOutcome.Failed : null,
        };
        for (var second = 1; second <= 3; second++)
        {
            node.Run();
            Assert.Equal(second, Assert.Single(node.Reports).Failures);
            node.Now += TimeSpan.FromSeconds(1);
        }
    }
}
