using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Reconciliation;
using FsCheck;
using FsCheck.Xunit;
using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>When a process ends, the monitor checks the resource at once. Only the monitor decides whether this is a
/// failure.</summary>
public sealed class ProcessEndStories
{
    private static readonly ResourceId Web = new(ResourceKind.Service, "web");

    private readonly PretendedNode _node = new("[CM_SERVICES]\nweb, nginx, /service.sh");

    private int _looks;

    public ProcessEndStories() =>
        _node.Answer = request =>
        {
            if (request.Kind == ActionKind.Monitor)
                _looks++;
            return null;
        };

    private int Failures => Assert.Single(_node.Reports).Failures;

    private RunPhase Phase => Assert.Single(_node.Reports).Phase;

    [Fact]
    public void ItIsGone_OneLookIsEnough()
    {
        Kill();
        _node.Run();
        Assert.Equal(["start nginx", "stop nginx", "start nginx"], _node.Done);
        Assert.Equal((1, 1), (_looks, Failures));
    }

    [Fact]
    public void SystemdHasRestartedIt_TheCrashCountsWithoutAnotherRestart()
    {
        _node.HasCrashed = true;
        _node.EndProcess(Web);
        _node.Run();

        Assert.Equal(["start nginx"], _node.Done);
        Assert.Equal((1, 1), (_looks, Failures));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void MonitorRestartsItSlowly_IsReportedAsStartingMeanwhile(bool hasMonitorBegun)
    {
        if (hasMonitorBegun)
            StepAfter(seconds: 2);
        _node.EndProcess(Web);
        StepAfter(seconds: 0);
        for (var i = 0; i < 5; i++)
            StepAfter(seconds: 0.1);
        Assert.Equal(RunPhase.Started, Phase);

        StepAfter(seconds: 0.5);
        Assert.Equal(RunPhase.Starting, Phase);

        _node.Run();
        Assert.Equal((RunPhase.Started, 0), (Phase, Failures));
        Assert.Equal(["start nginx"], _node.Done);
    }

    [Fact]
    public void MonitorIsSlowAndNoProcessHasEnded_IsReportedAsRunning()
    {
        StepAfter(seconds: 2);
        StepAfter(seconds: 10);

        Assert.Equal((1, RunPhase.Started), (_node.Asked, Phase));
    }

    /// <summary>A monitor may be wrong. Unless a process has just ended, one failed check does not count, only a second
    /// one.</summary>
    [Fact]
    public void ItWasWell_TheNextFailedLookAloneDoesNotCount()
    {
        _node.EndProcess(Web);
        _node.Run();
        _node.Running.Remove("nginx");
        _node.Now += TimeSpan.FromSeconds(2);
        _node.Run();
        Assert.Equal((2, 0), (_looks, Failures));
        _node.Now += TimeSpan.FromSeconds(2);
        _node.Run();
        Assert.Equal((3, 1), (_looks, Failures));
    }

    /// <summary>A successful check right after the end of a process may be wrong: the monitor may have restarted the
    /// service, or not yet noticed its end. So it is repeated soon.</summary>
    [Fact]
    public void ItIsWell_IsLookedAtSoonAgain_ThenAsUsual()
    {
        _node.Now += TimeSpan.FromSeconds(2);
        _node.Run();
        _looks = 0;
        _node.EndProcess(Web);
        for (var second = 0; second < 20; second++)
        {
            _node.Run();
            _node.Now += TimeSpan.FromSeconds(1);
        }
        Assert.Equal(2, _looks);
    }

    [Fact]
    public void ItEndsDuringALook_IsLookedAtOnceMore()
    {
        _node.Now += TimeSpan.FromSeconds(2);
        _node.Step();
        _node.EndProcess(Web);
        _node.Act();
        _node.Running.Remove("nginx");
        _node.Run();
        Assert.Equal((2, 1), (_looks, Failures));
    }

    /// <summary>The end of a process may be reported before the start of its resource has finished.</summary>
    [Fact]
    public void ItEndsDuringItsStart_IsLookedAtAtOnce()
    {
        Kill();
        _node.Step();
        _node.Act();
        _node.Step();
        _node.Act();
        _node.Step();
        _node.EndProcess(Web);
        _node.Act();
        _node.Running.Remove("nginx");
        _node.Run();
        Assert.Equal((2, 2), (_looks, Failures));
    }

    [Fact]
    public void ItEndsAfterEachStart_TheThresholdIsReachedWithoutAPause()
    {
        for (var i = 0; i < 3; i++)
        {
            Kill();
            _node.Run();
        }
        Assert.Equal(3, Failures);
    }

    [Fact]
    public void ItKeepsCrashing_EachCrashIsFoundWithinTwoSeconds()
    {
        for (var crashes = 1; crashes <= 8; crashes++)
        {
            RunAfter(seconds: 13);
            Kill();
            _node.Run();
            RunAfter(seconds: 2);
            Assert.Equal(crashes, Failures);
        }
    }

    /// <summary>A monitor that leaves a process each time must not cause endless checks.</summary>
    [Property]
    public void ProcessesKeepEnding_MonitorIsContent_NoFailureAndFewLooks(PositiveInt[] pauses)
    {
        var node = new PretendedNode("[CM_SERVICES]\nweb, nginx, /service.sh");
        var (began, looks) = (node.Now, 0);
        node.Answer = request =>
        {
            looks += request.Kind == ActionKind.Monitor ? 1 : 0;
            return null;
        };
        foreach (var pause in pauses)
        {
            node.EndProcess(Web);
            node.Run();
            node.Now += TimeSpan.FromMilliseconds(pause.Get * 100);
            node.Run();
        }
        Assert.Equal(["start nginx"], node.Done);
        Assert.Equal(0, Assert.Single(node.Reports).Failures);
        // Five ends of processes with two checks each, the first regular check after the start, and then one check in
        // two seconds.
        Assert.InRange(looks, 0, 11 + (int)((node.Now - began).TotalSeconds / 2));
    }

    private void StepAfter(double seconds)
    {
        _node.Now += TimeSpan.FromSeconds(seconds);
        _node.Step();
    }

    private void RunAfter(double seconds)
    {
        StepAfter(seconds);
        _node.Run();
    }

    private void Kill()
    {
        _node.Running.Remove("nginx");
        _node.EndProcess(Web);
    }
}
