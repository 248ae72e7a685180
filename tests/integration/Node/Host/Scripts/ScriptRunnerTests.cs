using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts;
using Drcm.StateMachine.Configuration.Model;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Host.Scripts;

public sealed class ScriptRunnerTests : IDisposable
{
    private static readonly ScriptRunnerOptions Quick = new() { Grace = TimeSpan.FromMilliseconds(200) };

    private readonly TemporaryDirectory _directory = new();
    private readonly ScriptRunner _runner = new(Quick);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <summary>File by which a script says that it has set its traps.</summary>
    private string Ready => _directory["ready"];

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task RunAsync_ScriptThatExits_CodeAndBothStreamsInOrder()
    {
        var result = await _runner.RunAsync(Sample.Shell("echo one; echo two >&2; echo three; exit 4"), Test);
        Assert.Equal(4, result.ExitCode);
        Assert.Equal("one\ntwo\nthree\n", result.Output);
        Assert.False(result.Killed);
        Assert.EndsWith("three", result.Summary, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(@"\033[3mpassword\033[0m\033[2m=\033[0m%s\n\033[0m\n", "password=***")]
    [InlineData(@"pass\000word=%s\r\n", "password=***")]
    [InlineData(@"\033]0;%s\007a\033]8;;x\033\\b\033(B\033[?25l\033[38:5:1m\302\2331mc\033c\b\177\td", "abc\td")]
    public async Task RunAsync_ControlCharacters_AreRemovedBeforePasswordsAreHidden(string format, string expected)
    {
        var file = _directory.Write("format", format);

        var result = await _runner.RunAsync(Sample.Shell($"printf \"$(cat {file})\" hush; exit 1"), Test);

        Assert.EndsWith($"s: {expected}", result.Summary, StringComparison.Ordinal);
        Assert.DoesNotContain(result.Output, c => char.IsControl(c) && c is not ('\n' or '\t'));
    }

    [Fact]
    public async Task RunAsync_HostileArgument_ArrivesAsOneWord()
    {
        var call = Sample.Shell("") with { Words = ["/bin/echo", "a b", "$(id)", "'; rm x", "*"] };
        Assert.Equal("a b $(id) '; rm x *\n", (await _runner.RunAsync(call, Test)).Output);
    }

    [Fact]
    public async Task RunAsync_AnyScript_EnvironmentIsExactlyTheDocumentedOne()
    {
        var result = await _runner.RunAsync(Sample.Shell("") with { Words = ["/usr/bin/env"] }, Test);
        var names = result
            .Output.TrimEnd()
            .Split('\n')
            .Select(line => line.Split('=')[0])
            .Order(StringComparer.Ordinal);
        Assert.Equal(
            [
                "DRCM_ACTION",
                "DRCM_NODE",
                "DRCM_REASON",
                "DRCM_RESOURCE",
                "DRCM_TOKEN",
                "HOME",
                "LANG",
                "LOGNAME",
                "PATH",
                "SHELL",
                "USER",
            ],
            names
        );
        Assert.Contains("DRCM_TOKEN=7\n", result.Output, StringComparison.Ordinal);
        Assert.Contains("DRCM_RESOURCE=service:web\n", result.Output, StringComparison.Ordinal);
        Assert.Contains("DRCM_REASON=home node is healthy\n", result.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--password", "two Mark3r")]
    [InlineData("-v", "--password=two Mark3r")]
    [InlineData("mysql", "-ptwo Mark3r")]
    [InlineData("curl -b", "a=one; b=Mark3r")]
    public async Task RunAsync_ProgramPrintsAPasswordWithABlank_ShowsNoPartOfIt(string first, string second)
    {
        var call = Sample.Shell("") with { Words = ["echo", .. first.Split(' '), second] };

        var result = await _runner.RunAsync(call, Test);

        Assert.EndsWith("***", result.Summary, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ScriptAction.Watch, 190, true, "the disk is nearly full")]
    [InlineData(ScriptAction.Start, 190, true, "the disk is nearly full")]
    [InlineData(ScriptAction.Stop, 190, false, null)]
    [InlineData(ScriptAction.Watch, 191, false, null)]
    [InlineData(ScriptAction.Watch, 0, true, null)]
    public async Task RunAsync_AgentCallsTheResourceDegraded_ItRunsAllTheSame(
        ScriptAction action,
        int code,
        bool succeeds,
        string? degraded
    )
    {
        var agent = Sample.Shell($"echo 'ocf-exit-reason:the disk is nearly full'; exit {code}") with
        {
            IsOcf = true,
            Action = action,
        };

        var result = await _runner.RunAsync(agent, Test);

        Assert.Equal((succeeds, degraded), (result.Succeeded, result.Degraded?.ToString()));
    }

    /// <summary>O17: a script that acquires a resource does nothing before the guard knows its process group.</summary>
    [Fact]
    public async Task RunAsync_Acquirer_BeginsOnlyWhenItIsKnownAndInTheDocumentedEnvironment()
    {
        var marker = _directory["begun"];
        var wasHeld = false;
        var call = Sample.Shell($"touch {marker}; env") with
        {
            IsAcquirer = true,
            OnStarted = group =>
            {
                SpinWait.SpinUntil(() => ProcessStat.Of(group.Id) is { State: 'S' });
                wasHeld = !File.Exists(marker);
            },
        };
        var result = await _runner.RunAsync(call, Test);
        Assert.True(wasHeld && File.Exists(marker));
        Assert.DoesNotContain(
            "SHLVL",
            result.Output.Replace("SHLVL=0", "", StringComparison.Ordinal),
            StringComparison.Ordinal
        );
    }

    /// <summary>The systemd unit exempts the daemon from the kernel's out-of-memory killer, but not the scripts that it
    /// starts.</summary>
    [Fact]
    public async Task RunAsync_HeldScript_IsNotExemptAsTheDaemonIs()
    {
        const string exemption = "/proc/self/oom_score_adj";
        var before = await File.ReadAllTextAsync(exemption, Test);
        await File.WriteAllTextAsync(exemption, "1", Test);
        try
        {
            Assert.Equal(
                "0\n",
                (await _runner.RunAsync(Sample.Shell($"cat {exemption}") with { IsHeld = true }, Test)).Output
            );
        }
        finally
        {
            await File.WriteAllTextAsync(exemption, before, Test);
        }
    }

    /// <summary>If the daemon dies before it lets the script begin, its end of the pipe closes, and the script
    /// ends.</summary>
    [Fact]
    public void RunAsync_AcquirerThatNobodyLetsGo_EndsWithoutHavingBegun()
    {
        var marker = _directory["begun"];
        var call = Sample.Shell($"touch {marker}") with
        {
            IsAcquirer = true,
            OnStarted = _ => throw new InvalidOperationException("as if killed"),
        };
        using var run = new ScriptRun(call, Quick);
        Assert.Throws<InvalidOperationException>(() => run.Execute(Test));
        run.Dispose();
        Assert.False(File.Exists(marker));
    }

    [Fact]
    public async Task RunAsync_AcquirerThatCannotBeExecuted_SaysSo()
    {
        var path = _directory.Write("start.sh", "#!/bin/sh\n");
        var result = await _runner.RunAsync(Sample.Shell("") with { Words = [path], IsAcquirer = true }, Test);
        Assert.Null(result.ExitCode);
        Assert.Contains(path, result.Summary, StringComparison.Ordinal);
    }

    [Fact]
    public async Task RunAsync_CancelledAcquirerThatIgnoresTerm_IsKilledAtOnce()
    {
        using var cancel = CancellationTokenSource.CreateLinkedTokenSource(Test);
        var patient = new ScriptRunner(new ScriptRunnerOptions { Grace = TimeSpan.FromHours(1) });
        var call = Sample.Shell("trap '' TERM; sleep 600; sleep 600", TimeSpan.FromHours(1)) with
        {
            IsAcquirer = true,
            OnStarted = _ => cancel.CancelAfter(50),
        };
        var result = await patient.RunAsync(call, cancel.Token);
        Assert.Equal(137, result.ExitCode);
    }

    [Fact]
    public async Task RunAsync_ChattyScript_LastPartIsKept()
    {
        var result = await _runner.RunAsync(Sample.Shell("seq 1 100000; echo the end"), Test);
        Assert.True(result.Succeeded);
        Assert.Equal(ScriptOutput.BytesMax, result.Output.Length);
        Assert.EndsWith("100000\nthe end\n", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task RunAsync_HungScriptWithGrandchildrenThatIgnoreTerm_WholeGroupIsKilled()
    {
        ProcessGroup? group = null;
        var call = OverWhenReady(
            $"trap '' TERM; echo up; (trap '' TERM; sleep 600 & : >{Ready}; sleep 600) & sleep 600; sleep 600",
            g => group = g
        );
        var result = await _runner.RunAsync(call, Test);
        Assert.True(result.TimedOut);
        Assert.True(result.Killed);
        Assert.True(result.IsGroupEmptyAfterKill);
        Assert.Equal("up\n", result.Output);
        Assert.True(ProcessGroups.IsEmpty(group!));
        Assert.DoesNotContain(ProcessStat.All(), p => p.Group == group!.Id && p.IsAlive);
    }

    [Fact]
    public async Task RunAsync_ScriptThatHandlesTerm_EndsWithinTheGrace()
    {
        var call = OverWhenReady(
            "trap 'echo bye; exit 9' TERM; sleep 600 & until [ $(cat /proc/$!/comm) = sleep ]; do :; "
                + $"done; : >{Ready}; wait"
        );
        var result = await new ScriptRunner(new ScriptRunnerOptions { Grace = TimeSpan.FromSeconds(30) }).RunAsync(
            call,
            Test
        );
        Assert.True(result.TimedOut);
        Assert.Equal(9, result.ExitCode);
        Assert.Equal("bye\n", result.Output);
        Assert.True(result.Elapsed < TimeSpan.FromSeconds(30));
    }

    [Fact]
    public async Task RunAsync_Cancelled_GroupIsEmptyWhenTheTaskEnds()
    {
        using var stop = new CancellationTokenSource();
        ProcessGroup? group = null;
        var call = Sample.Shell("sleep 600 & sleep 600") with
        {
            OnStarted = g =>
            {
                group = g;
                stop.Cancel();
            },
        };
        var result = await _runner.RunAsync(call, stop.Token);
        Assert.True(result.Killed);
        Assert.False(result.TimedOut);
        Assert.True(ProcessGroups.IsEmpty(group!));
    }

    [Fact]
    public async Task RunAsync_BackgroundProgramKeepsTheOutput_RunEndsAndTheProgramLivesOn()
    {
        ProcessGroup? group = null;
        var mark = _directory["mark"];
        // The result has only the end of the output, so both write the same. The loop also ends with the folder of a
        // test that has failed.
        var text =
            $"(while [ -d {_directory.Root} ] && [ ! -e {mark} ]; do echo chatter; done; "
            + $"touch {mark}.seen) & echo chatter";
        var result = await _runner.RunAsync(Sample.Shell(text) with { OnStarted = g => group = g }, Test);
        Assert.True(result.Succeeded);
        Assert.Contains("chatter", result.Output, StringComparison.Ordinal);
        Assert.False(ProcessGroups.IsEmpty(group!));
        await File.WriteAllTextAsync(mark, "", Test);
        await Wait.UntilAsync(() => File.Exists(mark + ".seen"), Test);
        Assert.True(await ProcessGroups.KillAndWaitEmptyAsync(group!, TimeSpan.Zero, TimeSpan.FromSeconds(10), Test));
    }

    /// <summary>The background program ends at the first write that fails, like many programs in C or Python. It writes
    /// more than a pipe can hold. This process must not be the reader, because the daemon may have ended.</summary>
    [Fact]
    public async Task RunAsync_BackgroundProgramWritesOn_NothingStopsItAndTheDaemonIsNotItsReader()
    {
        ProcessGroup? group = null;
        var (go, done) = (_directory["go"], _directory["done"]);
        var text =
            $"(set -e; while [ ! -e {go} ]; do test -d {_directory.Root}; sleep 0.01; done; head -c 1000000 /dev/zero; "
            + $"echo $? >{done}.new; mv {done}.new {done}; exec sleep 600) &";
        await _runner.RunAsync(Sample.Shell(text) with { OnStarted = g => group = g }, Test);
        try
        {
            var pipe = File.ResolveLinkTarget(
                $"/proc/{ProcessStat.All().First(p => p.Group == group!.Id && p.IsAlive).Id}/fd/1",
                returnFinalTarget: false
            )!.Name;
            Assert.StartsWith("pipe:", pipe, StringComparison.Ordinal);
            Assert.DoesNotContain(Directory.EnumerateFiles("/proc/self/fd"), f => new FileInfo(f).LinkTarget == pipe);
            await File.WriteAllTextAsync(go, "", Test);
            await Wait.UntilAsync(() => File.Exists(done), Test);
            Assert.Equal("0\n", await File.ReadAllTextAsync(done, Test));
        }
        finally
        {
            Assert.True(
                await ProcessGroups.KillAndWaitEmptyAsync(group!, TimeSpan.Zero, TimeSpan.FromSeconds(10), Test)
            );
        }
    }

    [Fact]
    public async Task RunAsync_ManyHungScripts_OthersAreNotDelayed()
    {
        using var stop = new CancellationTokenSource();
        var hung = Enumerable
            .Range(0, 30)
            .Select(_ => _runner.RunAsync(Sample.Shell("sleep 600"), stop.Token))
            .ToArray();
        var quick = await _runner.RunAsync(Sample.Shell("exit 0"), Test);
        Assert.True(quick.Succeeded);
        Assert.DoesNotContain(hung, t => t.IsCompleted);
        await stop.CancelAsync();
        Assert.All(await Task.WhenAll(hung), r => Assert.True(r.Killed));
    }

    [Fact]
    public async Task RunAsync_MissingScript_RemedyInsteadOfAProcess()
    {
        var result = await _runner.RunAsync(Sample.Shell("") with { Words = [_directory["absent.sh"]] }, Test);
        Assert.False(result.HasStarted);
        Assert.Null(result.ExitCode);
        Assert.Contains("install it or correct the row of service:web", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task RunAsync_ScriptNotExecutable_RemedyNamesTheMode()
    {
        var script = _directory.Write("plain.sh", "#!/bin/sh\nexit 0\n");
        var result = await _runner.RunAsync(Sample.Shell("") with { Words = [script] }, Test);
        Assert.False(result.HasStarted);
        Assert.Contains("chmod 755", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task RunAsync_ScriptWithoutInterpreterLine_RunsInTheShellAsItAlwaysDid()
    {
        var script = _directory.Write("old.sh", "echo $1; exit 5\n", isProgram: true);
        var result = await _runner.RunAsync(Sample.Shell("") with { Words = [script, "start"] }, Test);
        Assert.Equal(5, result.ExitCode);
        Assert.Equal("start\n", result.Output);
    }

    [Fact]
    public async Task RunAsync_DyingOfASignal_ShellsExitCode() =>
        Assert.Equal(137, (await _runner.RunAsync(Sample.Shell("kill -9 $$"), Test)).ExitCode);

    /// <summary>A call whose time is over as soon as the script is ready, however long that takes on a busy
    /// machine.</summary>
    private ScriptCall OverWhenReady(string text, Action<ProcessGroup>? onStarted = null) =>
        Sample.Shell(text, TimeSpan.FromMilliseconds(1)) with
        {
            OnStarted = group =>
            {
                onStarted?.Invoke(group);
                SpinWait.SpinUntil(() => File.Exists(Ready), TimeSpan.FromMinutes(1));
            },
        };
}
