using System.Diagnostics;
using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Node.Startup;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Hosts;

/// <summary>A story is green only if it is good: mishaps that are planted here must not pass.</summary>
public sealed class TestRecordTests : IDisposable
{
    private const int Aborted = 134;

    /// <summary>So short that any pause at all excuses what a pause can excuse.</summary>
    private static readonly TimeSpan TinyLease = TimeSpan.FromMilliseconds(40);

    private readonly TestRecord _record = new(isQuick: true, isTimed: true);
    private int? _exitCode;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _record.Dispose();

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(DaemonLife.Killed)]
    public void Judge_DaemonEndsOnACalmMachine_FailsUnlessTheStoryHasCausedIt(int exitCode)
    {
        Daemon().ExpectEnd();
        _exitCode = exitCode;
        _record.Judge();

        // Too late: it has ended already.
        Daemon().ExpectEnd();

        Assert.Equal($"the daemon of n1 ended by itself, with status {exitCode}:\nlast words", Verdict());
    }

    [Fact]
    public async Task Judge_DaemonCrashes_NeitherAnExpectedEndNorAPauseExcusesIt()
    {
        Daemon().ClaimEnd();
        await PauseAsync();
        _exitCode = Aborted;

        Assert.StartsWith("the daemon of n1 ended by itself, with status 134", Verdict(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Judge_DaemonKilledAfterAPauseOfTheMachine_IsNotJudgedButASecondOwnerStillFails()
    {
        _ = Daemon();
        await PauseAsync();
        _exitCode = DaemonLife.Killed;

        Assert.StartsWith($"{TestRecord.NotJudgedPrefix}the machine paused for ", Verdict(), StringComparison.Ordinal);

        _record.Violate("two owners");
        Assert.Equal("two owners", Verdict());
    }

    [Fact]
    public void Judge_ObserverHadALongGap_IsNotJudged()
    {
        _record.Doubt(Observation.Doubt(Observation.GapMax));
        _record.Judge();

        _record.Doubt(Observation.Doubt(Observation.GapMax * 2));

        Assert.StartsWith(
            $"{TestRecord.NotJudgedPrefix}the observer did not look for 1000 ms",
            Verdict(),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Harness_TestHasNoTier_RefusesHostsAndShortLeases()
    {
        using var quick = new TestRecord(isQuick: true, isTimed: false);

        Assert.Throws<InvalidOperationException>(quick.NeedsHosts);
        Assert.Throws<InvalidOperationException>(() => quick.RunsAgainst(TimeSpan.FromSeconds(2)));
    }

    /// <summary>The story below checks nothing. Its harness alone has to fail it.</summary>
    [Fact]
    public async Task Run_RealDaemonCrashesUnnoticed_FailsAndKeepsItsLog()
    {
        using var results = new TemporaryDirectory();

        var run = await RunProgram.ToEndAsync(
            Environment.ProcessPath!,
            ["-explicit", "only", "-method", $"{typeof(TestRecordTests)}.{nameof(Story_WithAPlantedCrash)}"],
            Test,
            ("DRCM_RESULTS", results.Root)
        );

        Assert.True(run.Exit == 1, run.Output);
        Assert.Matches(
            @"\Afailed\t.*PlantedCrash\tthe daemon of node-a ended by itself, with status 137",
            await File.ReadAllTextAsync(Directory.GetFiles(results.Root).Single(), Test)
        );
        Assert.Contains(
            "node.started",
            await File.ReadAllTextAsync(
                Directory.GetFiles(results.Root, "*.out", SearchOption.AllDirectories).Single(),
                Test
            ),
            StringComparison.Ordinal
        );
    }

    /// <summary>Not a test: the run of <see cref="Run_RealDaemonCrashesUnnoticed_FailsAndKeepsItsLog"/>.</summary>
    [Full]
    [Fact(Explicit = true)]
    public async Task Story_WithAPlantedCrash()
    {
        using var directory = new StartupDirectory();
        using var daemon = directory.Start();
        await daemon.UntilSaidAsync("node.started", Test);
        await daemon.SignalAsync("KILL", Test);
        await Wait.UntilAsync(() => TestRecord.Current!.HasLostADaemon, Test);
    }

    private DaemonLife Daemon() => new("n1", () => _exitCode, () => "last words", _record);

    /// <summary>Not by <c>Assert.Throws</c>, which lets the exception of a skip pass.</summary>
    private string Verdict()
    {
        try
        {
            _record.Judge();
            return "good";
        }
        catch (InvalidOperationException e)
        {
            return e.Message;
        }
    }

    /// <summary>Stops the watcher for longer than a lease, as a busy machine would.</summary>
    private async Task PauseAsync()
    {
        _record.RunsAgainst(TinyLease);
        var watcher = _record.WatcherId!.Value;
        Assert.Equal(0, Processes.Kill(watcher, Processes.SigStop));
        await Wait.UntilAsync(
            () =>
                Directory
                    .GetDirectories($"/proc/{watcher}/task")
                    .All(t => File.ReadAllText($"{t}/stat").Contains(") T ", StringComparison.Ordinal)),
            Test
        );
        var stopped = Stopwatch.GetTimestamp();
        await Wait.UntilAsync(() => Stopwatch.GetElapsedTime(stopped) > TinyLease, Test);
        Assert.Equal(0, Processes.Kill(watcher, Processes.SigContinue));
    }
}
