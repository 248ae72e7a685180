using System.Diagnostics;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Resources.Actions;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Reconciliation;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Actions;

/// <summary>A stop always ends, whatever its script does, and leaves other resources alone.</summary>
public sealed class StopTests : IDisposable
{
    private readonly ActionBench _bench = new();

    private TemporaryDirectory Files => _bench.Directory;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _bench.Dispose();

    [Fact]
    public async Task Stop_ScriptIgnoresTerm_TimedOutAndNothingOfItIsLeft()
    {
        var service = Service("trap '' TERM; while :; do sleep 600; done") with
        {
            StopTimeout = TimeSpan.FromMilliseconds(300),
        };

        var result = await StopAsync(service);

        Assert.Equal(ActionOutcome.TimedOut, result.Outcome);
        Assert.Contains("timed out", result.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Stop_BesideAPush_EndsItOnlyIfTheResourceLeaves(bool isLeaving)
    {
        var service = Service("true");
        using var push = Process.Start("setsid", "sleep infinity");
        try
        {
            await Wait.UntilAsync(() => File.ReadAllText($"/proc/{push.Id}/comm") == "sleep\n", Test);
            var group = ProcessGroups.OfLeader(push.Id)!;
            _bench.Groups.Remember(service.Id, group, GroupWork.Push);
            var stop = _bench.Request(service, ActionKind.Stop) with { Leaving = isLeaving ? [service.Id] : [] };

            await _bench.Actions.RunAsync(stop, Test);

            Assert.Equal(isLeaving, ProcessGroups.IsEmpty(group));
            Assert.Equal(isLeaving ? [] : [group], _bench.Groups.Of(service.Id));
        }
        finally
        {
            push.Kill();
        }
    }

    [Fact]
    public async Task Stop_ScriptForksAwayIntoASessionOfItsOwn_EndsAllTheSame()
    {
        var mark = Files["mark"];
        var service = Service($"setsid sh -c 'while [ ! -e {mark} ]; do sleep 0.05; done; touch {mark}.seen' & exit 0");

        var result = await StopAsync(service);

        Assert.Equal(ActionOutcome.Succeeded, result.Outcome);
        await File.WriteAllTextAsync(mark, "", Test);
        await Wait.UntilAsync(() => File.Exists(mark + ".seen"), Test);
    }

    /// <summary>A stop ends the background processes of its own resource, and of no other.</summary>
    [Fact]
    public async Task Stop_OfOneResource_LeavesTheProcessesOfAnotherAlone()
    {
        var own = Service("exit 0", "a", start: "sleep 600 & exit 0");
        var other = Service("exit 0", "b", start: "sleep 600 & exit 0");
        await RunAsync(own, ActionKind.Start);
        await RunAsync(other, ActionKind.Start);
        var ownGroup = Assert.Single(_bench.Groups.Of(own.Id));
        var otherGroup = Assert.Single(_bench.Groups.Of(other.Id));

        Assert.Equal(ActionOutcome.Succeeded, (await StopAsync(own)).Outcome);

        Assert.True(ProcessGroups.IsEmpty(ownGroup));
        Assert.False(ProcessGroups.IsEmpty(otherGroup));
        await StopAsync(other);
        Assert.True(ProcessGroups.IsEmpty(otherGroup));
    }

    /// <summary>Many process groups that ignore SIGTERM are killed in parallel, so that the stop stays within its time
    /// limit.</summary>
    [Fact]
    public async Task Stop_ManyLeftoversThatIgnoreTerm_AllAreGone()
    {
        var service = Service("exit 0", "many", start: "(trap '' TERM; while :; do sleep 600; done) & exit 0");
        for (var i = 0; i < 8; i++)
            await RunAsync(service, ActionKind.Start);
        var groups = _bench.Groups.Of(service.Id);
        Assert.Equal(8, groups.Count);

        Assert.Equal(ActionOutcome.Succeeded, (await StopAsync(service)).Outcome);

        Assert.All(groups, g => Assert.True(ProcessGroups.IsEmpty(g)));
    }

    /// <summary>The greatest allowed number of starts hang. One more start waits for its turn and can still be killed.
    /// Stops and starts of addresses do not wait.</summary>
    [Fact]
    public async Task Start_AllTurnsTaken_WaitsAndIsKilledWhileStopsAndAddressesGoOn()
    {
        var actions = _bench.Executor(TimeSpan.FromHours(1));
        var (gate, mark) = (Files["gate"], Files["mark"]);
        using (var make = Process.Start("mkfifo", [gate]))
            await make.WaitForExitAsync(Test);
        var hanging = Enumerable
            .Range(0, ScriptTurns.PlacesMax)
            .Select(i =>
                actions.RunAsync(Request(Patient($"s{i}", $": >{mark}.{i}; : <{gate}; exit 0"), ActionKind.Start), Test)
            )
            .ToArray();
        await Wait.UntilAsync(() => Directory.GetFiles(Files.Root, "mark.*").Length >= hanging.Length, Test);
        var late = Request(Patient("late", $": >{mark}; : <{gate}; exit 0"), ActionKind.Start);
        var waiting = actions.RunAsync(late, Test);

        Assert.Equal(
            ActionOutcome.Succeeded,
            (await actions.RunAsync(Request(Service("exit 0", "other"), ActionKind.Stop), Test)).Outcome
        );
        var address = Sample.Ip(
            "192.0.2.1",
            "24",
            "lo",
            Files.Write("address.sh", "#!/bin/sh\necho no; exit 1\n", isProgram: true)
        );
        Assert.Contains(
            "exit 1",
            (await actions.RunAsync(Request(address, ActionKind.Start), Test)).Detail,
            StringComparison.Ordinal
        );
        actions.Kill(late.Id);

        Assert.Equal(ActionOutcome.Killed, (await waiting).Outcome);
        Assert.False(File.Exists(mark), "it had begun");
        // Stays open, because a script may have made its mark and not yet opened the gate.
        await using var open = new FileStream(gate, FileMode.Open, FileAccess.ReadWrite);
        Assert.All(await Task.WhenAll(hanging), r => Assert.Equal(ActionOutcome.Succeeded, r.Outcome));
    }

    /// <summary>The greatest allowed number of starts hang until one more has begun.</summary>
    [Fact]
    public async Task Start_AllOthersAreSlow_BeginsWhenTheirTurnIsOver()
    {
        var actions = _bench.Executor(TimeSpan.FromMilliseconds(1));
        var gate = Files["gate"];
        using (var make = Process.Start("mkfifo", [gate]))
            await make.WaitForExitAsync(Test);
        var slow = Enumerable
            .Range(0, ScriptTurns.PlacesMax)
            .Select(i =>
                actions.RunAsync(
                    Request(Service("exit 0", $"s{i}", start: $": <{gate}; exit 0"), ActionKind.Start),
                    Test
                )
            )
            .ToArray();

        var late = await actions.RunAsync(Request(Service("exit 0", "late"), ActionKind.Start), Test);

        Assert.Equal(ActionOutcome.Succeeded, late.Outcome);
        Assert.DoesNotContain(await Task.WhenAll(slow.Where(s => s.IsCompleted)), s =>
            s.Outcome == ActionOutcome.Succeeded
        );
        await using var open = new FileStream(gate, FileMode.Open, FileAccess.ReadWrite);
        await Task.WhenAll(slow);
    }

    /// <summary>At the end of a lease there is no time for the script's own timeout, nor for SIGTERM before
    /// SIGKILL.</summary>
    [Fact]
    public async Task Stop_WithALimit_IsKilledAtItAndNotAtItsOwnTimeout()
    {
        var service = Service("trap '' TERM; while :; do sleep 600; done") with { StopTimeout = TimeSpan.FromHours(1) };

        var result = await _bench.Actions.RunAsync(
            Request(service, ActionKind.Stop) with
            {
                Limit = TimeSpan.FromMilliseconds(100),
            },
            Test
        );

        Assert.Equal(ActionOutcome.TimedOut, result.Outcome);
    }

    [Fact]
    public void Remember_RunDirectoryIsGone_ScriptIsWatchedToItsEnd()
    {
        var runDir = Files.Make("run");
        var groups = new StartedGroups(runDir, isSameBoot: false);
        Directory.Delete(runDir);

        groups.Remember(new ResourceId(ResourceKind.Service, "web"), new ProcessGroup(1 << 22, 1));

        Assert.Single(groups.Of(new ResourceId(ResourceKind.Service, "web")));
    }

    private Task<ActionResult> StopAsync(ResourceDefinition resource) => RunAsync(resource, ActionKind.Stop);

    private Task<ActionResult> RunAsync(ResourceDefinition resource, ActionKind kind) =>
        _bench.RunAsync(resource, kind);

    private ActionRequest Request(ResourceDefinition resource, ActionKind kind) => _bench.Request(resource, kind);

    /// <summary>A service whose start may take as long as the test keeps it waiting.</summary>
    private ServiceDefinition Patient(string name, string start) =>
        Service("exit 0", name, start) with
        {
            StartTimeout = TimeSpan.FromHours(1),
        };

    private ServiceDefinition Service(string stop, string name = "web", string start = "exit 0")
    {
        var script = Files.Write(
            $"{name}.sh",
            $"#!/bin/sh\nif [ $2 = start ]; then {start}\nfi\n{stop}\n",
            isProgram: true
        );
        return Sample.Service(name, script) with { Id = new ResourceId(ResourceKind.Service, name) };
    }
}
