using System.Diagnostics;
using Drcm.Integration.Tests.Cli;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Host.Watchdog;
using Drcm.Node.Protection.Guarding;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Leases.Guarding;
using Drcm.TestGuard;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Protection;

/// <summary><c>self_fence</c> of the guard in <see cref="TestGuard"/>: a file replaces the watchdog device, and another
/// one the kernel's trigger. No test may touch the real ones.</summary>
[Calm]
public sealed class SelfFenceTests : IDisposable
{
    private const string Food = "\0";
    private const string Magic = "V";

    /// <summary>Namespaces of every process that is in no container.</summary>
    private static readonly (string Pid, string Net) Machine = ("pid:[4026531836]", "net:[4026531840]");

    private readonly GuardRun _run = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private string Eaten => File.ReadAllText(_run["watchdog"]);

    public void Dispose() => _run.Dispose();

    [Fact]
    public async Task Lease_Holds_WatchdogIsFedAgainAndAgain()
    {
        Ask(SelfFence.Watchdog);
        _run.List(Stubborn(TimeSpan.FromSeconds(1)));
        await _run.StartAsync(Test);
        Assert.Equal(GuardHeader.FenceReady, _run.FenceState);
        _run.Give(new GuardOrder(MonotonicClock.Now + TimeSpan.FromHours(1), IsAcknowledged: false));
        await _run.UntilAsync("it is fed three times", () => Eaten.Length >= 3, Test);
        Assert.DoesNotContain(Magic, Eaten, StringComparison.Ordinal);
        Assert.Contains("resets this host when it is not fed for 5 s", _run.Said, StringComparison.Ordinal);
    }

    /// <summary>The daemon is killed, and a stop script does not end. So the guard no longer feeds the watchdog, which
    /// then resets the host.</summary>
    [Fact]
    public async Task Release_NotSeenByItsLimit_WatchdogIsFedNoMore()
    {
        Ask(SelfFence.Watchdog);
        _run.List(Stubborn(TimeSpan.FromSeconds(1)));
        await _run.StartAsync(Test);
        _run.KillDaemon();
        _run.Give(new GuardOrder(MonotonicClock.Now, IsAcknowledged: false));
        await _run.UntilAsync(
            "the limit has passed",
            () => _run.Said.Contains("service:web is still here after its release budget", StringComparison.Ordinal),
            Test
        );
        var eaten = Eaten;
        var beat = _run.Beat;
        await _run.UntilAsync(
            "it has looked on for longer than it would take to feed",
            () => _run.Beat - beat > TimeSpan.FromSeconds(2).Ticks,
            Test
        );
        Assert.Equal(eaten, Eaten);
        Assert.NotEmpty(eaten);
        Assert.DoesNotContain(Magic, eaten, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Limit_Passed_LeaseAgain_WatchdogIsFedAgain()
    {
        Ask(SelfFence.Watchdog);
        _run.List(Stubborn(TimeSpan.FromMilliseconds(1)));
        await _run.StartAsync(Test);
        _run.Give(new GuardOrder(MonotonicClock.Now, IsAcknowledged: true));
        await _run.UntilAsync(
            "the limit has passed",
            () => _run.Said.Contains("after its release budget", StringComparison.Ordinal),
            Test
        );
        var eaten = Eaten;
        _run.Give(new GuardOrder(MonotonicClock.Now + TimeSpan.FromHours(1), IsAcknowledged: false));
        await _run.UntilAsync("it is fed", () => Eaten.Length > eaten.Length, Test);
    }

    [Fact]
    public async Task Released_InTime_WatchdogIsFedOnAndClosedInOrder()
    {
        Ask(SelfFence.Watchdog);
        _run.List(
            Entry() with
            {
                Script = Plan("/bin/true"),
                Timeout = TimeSpan.FromMinutes(1),
                Limit = TimeSpan.FromMinutes(2),
            }
        );
        await _run.StartAsync(Test);
        _run.Give(new GuardOrder(MonotonicClock.Now, IsAcknowledged: false));
        await _run.UntilAsync("it is released", () => _run.ReleasedCount == 1, Test);
        var eaten = Eaten;
        await _run.UntilAsync("it is fed", () => Eaten.Length > eaten.Length, Test);
        _run.List();
        _run.Leave();
        await _run.UntilAsync("the guard has ended", () => !_run.IsGuardAlive, Test);
        Assert.EndsWith(Magic, Eaten, StringComparison.Ordinal);
    }

    /// <summary>Without a guard, only the watchdog can still reset this host. It does so unless the next guard starts
    /// in time.</summary>
    [Fact]
    public async Task GuardTold_ToEndWithSomethingHeld_WatchdogGoesOn()
    {
        Ask(SelfFence.Watchdog);
        _run.List(Stubborn(TimeSpan.FromMinutes(1)));
        await _run.StartAsync(Test);
        _run.Give(new GuardOrder(MonotonicClock.Now + TimeSpan.FromHours(1), IsAcknowledged: false));
        await _run.UntilAsync("it is fed", () => Eaten.Length > 0, Test);
        using (var term = Process.Start("sh", ["-c", $"kill -TERM {_run.GuardId}"]))
            await term.WaitForExitAsync(Test);
        await _run.UntilAsync("the guard has ended", () => !_run.IsGuardAlive, Test);
        Assert.Equal(string.Concat(Enumerable.Repeat(Food, Eaten.Length)), Eaten);
        Assert.Contains("this host resets unless another guard starts in time", _run.Said, StringComparison.Ordinal);
        await _run.StartAsync(Test);
        var eaten = Eaten;
        await _run.UntilAsync("the next guard feeds it", () => Eaten.Length > eaten.Length, Test);
    }

    [Fact]
    public async Task Device_Missing_IsSaidOnceAndTakenWhenItIsThere()
    {
        Ask(SelfFence.Watchdog);
        File.Delete(_run["watchdog"]);
        await _run.StartAsync(Test);
        Assert.Equal(-2, _run.FenceState);
        var beat = _run.Beat;
        await _run.UntilAsync(
            "it has looked again",
            () => _run.Beat - beat > TimeSpan.FromMilliseconds(500).Ticks,
            Test
        );
        Assert.Equal(2, _run.Said.Split("cannot be carried out").Length);
        await File.WriteAllTextAsync(_run["watchdog"], "", Test);
        await _run.UntilAsync("it is ready", () => _run.FenceState == GuardHeader.FenceReady, Test);
    }

    [Fact]
    public async Task Sysrq_LimitPassed_KernelIsToldToReset()
    {
        Ask(SelfFence.Sysrq);
        var proc = new ProcFolder(_run.RunDir, Machine, Machine);
        _run.List(Stubborn(TimeSpan.FromSeconds(1)));
        await _run.StartAsync(Test);
        Assert.Equal(GuardHeader.FenceReady, _run.FenceState);
        _run.Give(new GuardOrder(MonotonicClock.Now + TimeSpan.FromMilliseconds(300), IsAcknowledged: false));
        await _run.UntilAsync("the kernel is told", () => File.ReadAllText(proc.Trigger).Length > 0, Test);
        Assert.StartsWith("b", await File.ReadAllTextAsync(proc.Trigger, Test), StringComparison.Ordinal);
    }

    /// <summary>From within a container the trigger would reset the whole machine, and everything else on it. In a
    /// container with its own <c>/proc</c>, process 1 is in the same namespaces as the guard.</summary>
    [Theory]
    [InlineData("pid:[4026531836]", "net:[4026531840]", "pid:[4026531836]", "net:[4026531840]", 0)]
    [InlineData("pid:[4026532301]", "net:[4026532303]", "pid:[4026532301]", "net:[4026532303]", 1)]
    [InlineData("pid:[4026531836]", "net:[4026531840]", "pid:[4026531836]", "net:[4026532303]", 1)]
    [InlineData("pid:[4026531836]", "net:[4026531840]", "pid:[4026532301]", "net:[4026531840]", 1)]
    [InlineData(null, null, "pid:[4026531836]", "net:[4026531840]", 1)]
    [InlineData(null, null, null, null, 1)]
    public void Sysrq_Namespaces_MustBeThoseOfTheMachine(
        string? firstPid,
        string? firstNet,
        string? ownPid,
        string? ownNet,
        int error
    )
    {
        var proc = new ProcFolder(_run.RunDir, Pair(firstPid, firstNet), Pair(ownPid, ownNet));
        using var trigger = new SysrqTrigger(ProcFolder.In(_run.RunDir));
        Assert.Equal(error, trigger.Error);
        trigger.Reset();
        Assert.Equal(error == 0 ? "b" : "", File.ReadAllText(proc.Trigger));

        static (string Pid, string Net)? Pair(string? pid, string? net) => pid is null ? null : (pid, net!);
    }

    /// <summary>The shipped guard as the first process of a container. An ordinary file covers the kernel's trigger
    /// there, if this kernel has one.</summary>
    [Fact]
    public async Task Sysrq_GuardInAContainer_IsRefused()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root for namespaces");
        Ask(SelfFence.Sysrq);
        await File.WriteAllTextAsync(_run["trigger"], "", Test);
        const string start = """
            trigger=$1 program=$2 run_dir=$3
            [ ! -e /proc/sysrq-trigger ] || mount --bind "$trigger" /proc/sysrq-trigger
            exec "$program" guard --run-dir "$run_dir"
            """;
        string[] container = ["--pid", "--net", "--fork", "--kill-child", "--mount-proc", "sh", "-ec", start, "sh"];
        using var guard = RunProgram.Start(
            "unshare",
            [.. container, _run["trigger"], TestPrograms.Daemon, _run.RunDir]
        );
        await _run.UntilAsync("the guard has tried", () => _run.FenceState != 0 || guard.HasExited, Test);
        guard.Kill();
        await guard.WaitForExitAsync(Test);
        Assert.Equal(-1, _run.FenceState);
    }

    /// <summary>If the guard is killed, the device closes without the character that stops the watchdog. A driver that
    /// stops it all the same leaves a host running that other nodes assume to be reset.</summary>
    [Fact]
    public async Task Driver_StopsWithItsGuard_IsRefused()
    {
        Ask(SelfFence.Watchdog, "8080 5 0");
        await _run.StartAsync(Test);
        Assert.Equal(-95, _run.FenceState);
        Assert.Contains(
            "its driver stops it when the guard is killed; load the driver with nowayout=1",
            _run.Said,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain(Food, Eaten, StringComparison.Ordinal);
        await File.WriteAllTextAsync(_run["watchdog.driver"], "8080 5 1", Test);
        await _run.UntilAsync("it is ready", () => _run.FenceState == GuardHeader.FenceReady, Test);
    }

    /// <summary>The words of a driver are its options, its timeout and nowayout.</summary>
    [Theory]
    [InlineData("8180 5 0", 0)]
    [InlineData("8180 11 0", 0)]
    [InlineData("8180 60 0", 34)]
    [InlineData("8180 0 0", 34)]
    [InlineData("8080 5 0", 95)]
    [InlineData("8080 5 1", 0)]
    [InlineData(null, 25)]
    public unsafe void Open_Driver_MustResetTheHostInTimeWhateverBecomesOfTheGuard(string? driver, int error)
    {
        File.WriteAllText(_run["other"], "");
        if (driver is not null)
            File.WriteAllText(_run["other.driver"], driver);
        var device = new WatchdogDevice(new WatchdogFile());
        fixed (byte* path = System.Text.Encoding.UTF8.GetBytes(_run["other"] + "\0"))
            Assert.Equal(error, device.Open(path));
        device.Feed(TimeSpan.Zero);
        device.Feed(TimeSpan.FromMilliseconds(1));
        device.Feed(TimeSpan.FromSeconds(1));
        device.Close(isInOrder: true);
        device.Feed(TimeSpan.FromSeconds(9));
        Assert.Equal(error == 0 ? Food + Food + Magic : Magic, File.ReadAllText(_run["other"]));
    }

    private void Ask(SelfFence kind, string driver = "8180 5 0")
    {
        File.WriteAllText(_run["watchdog"], "");
        File.WriteAllText(_run["watchdog.driver"], driver);
        _run.Ask(kind);
    }

    private ReleaseEntry Stubborn(TimeSpan limit)
    {
        var stop = _run.WriteScript("stubborn.sh", "trap '' TERM; exec sleep 60");
        return Entry() with { Script = Plan(stop), Timeout = TimeSpan.FromMinutes(5), Limit = limit };
    }

    private static ReleaseEntry Entry() => new(new ResourceId(ResourceKind.Service, "web"), []);

    private static LaunchPlan Plan(string path) => new(path, ["stop"], ["PATH=/usr/bin:/bin"], "/", null);
}
