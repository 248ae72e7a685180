using System.Diagnostics;
using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Node.Startup;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Hosts;

/// <summary>A test run that is killed leaves processes and files only for a short time. An ordinary run leaves
/// none.</summary>
[Calm]
public sealed class LeftoversTests
{
    /// <summary>Process 1 exists, but did not start in the second clock tick: this run is dead.</summary>
    private static readonly RunName DeadRun = RunName.Of(process: 1, start: 2);

    /// <summary>Environment variable with the path of a file, to which <see cref="Run_ToBeKilled"/> writes the run
    /// directory of its daemon.</summary>
    private const string Ready = "DRCM_TEST_READY";

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Sweep_ProcessesAndDirectoryOfADeadRun_AreGone()
    {
        var directory = Directory.CreateDirectory(Path.Combine(Path.GetTempPath(), $"{DeadRun}"));
        // Every new network of another test sweeps too. So the process gets the name of its run when its child is
        // complete: the sweep would miss one that is just being started.
        const string leave =
            "env -i sleep 600 & until [ $(cat /proc/$!/comm) = sleep ]; do :; done; TMPDIR=$0 exec sleep 600";
        using var left = RunProgram.Start("sh", ["-c", leave, directory.FullName]);
        await Wait.UntilAsync(
            () => left.HasExited || RunName.In(Processes.Environment(left.Id)).Contains(DeadRun),
            Test
        );

        var sweep = await RunProgram.ToEndAsync(Path.Combine(AppContext.BaseDirectory, "Drcm.TestHosts"), [], Test);

        Assert.True(sweep.Exit == 0, sweep.Errors);
        // The child process also holds the pipe, so the output ends only when both processes have ended.
        Assert.Equal("", await left.StandardOutput.ReadToEndAsync(Test));
        await left.WaitForExitAsync(Test);
        Assert.Equal(137, left.ExitCode);
        Assert.False(Directory.Exists(directory.FullName));
    }

    /// <summary>Process 1 is another one in a container. All its processes are visible outside.</summary>
    [Fact]
    public async Task Sweep_RunInAContainer_LivesOn()
    {
        var run = DeadRun with { Namespace = DeadRun.Namespace + 1 };
        using var other = RunProgram.Start("sleep", ["600"], ("TMPDIR", $"/tmp/{run}"));

        var sweep = await RunProgram.ToEndAsync(Path.Combine(AppContext.BaseDirectory, "Drcm.TestHosts"), [], Test);

        Assert.True(sweep.Exit == 0, sweep.Errors);
        Assert.False(other.HasExited);
        other.Kill();
    }

    [Fact]
    public async Task Run_Killed_ItsDaemonAndGuardEndAndItsFilesAreGone()
    {
        using var files = new TemporaryDirectory();
        using var run = RunProgram.Start(
            Environment.ProcessPath!,
            ["-explicit", "only", "-method", $"{typeof(LeftoversTests)}.{nameof(Run_ToBeKilled)}"],
            (Ready, files["ready"]),
            ("DRCM_RESULTS", files.Root)
        );
        await Wait.UntilAsync(() => run.HasExited || File.Exists(files["ready"]), Test);
        if (run.HasExited)
            Assert.Fail(await run.StandardOutput.ReadToEndAsync(Test));
        var directory = await File.ReadAllTextAsync(files["ready"], Test);
        // The daemon starts its guard beside its other work.
        await Wait.UntilAsync(() => ProcessesOf(directory) == 2, Test);

        run.Kill();

        await Wait.UntilAsync(() => ProcessesOf(directory) == 0 && !Directory.Exists(directory), Test);
    }

    /// <summary>Not a test by itself: the test above runs it and kills it.</summary>
    [Fact(Explicit = true)]
    public async Task Run_ToBeKilled()
    {
        using var directory = new StartupDirectory();
        using var daemon = directory.Start();
        await daemon.UntilSaidAsync("drcmd runs as node node-a", Test);
        var ready = Environment.GetEnvironmentVariable(Ready)
            ?? throw new InvalidOperationException($"{Ready} is not set: another test runs this one");
        await File.WriteAllTextAsync(ready + ".part", directory["run"], Test);
        File.Move(ready + ".part", ready);
        await Task.Delay(Timeout.Infinite, Test);
    }

    [Fact]
    public async Task Network_Disposed_LeavesNothing()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        string root;
        await using (var network = await TestNetwork.CreateAsync(1, Test))
        {
            root = network.Root;
            Assert.True(Directory.Exists(root));
        }
        Assert.False(Directory.Exists(root));
        Assert.DoesNotContain(Directory.GetFiles("/run/netns"), f =>
            f.Contains(Path.GetFileName(root), StringComparison.Ordinal)
        );
        Assert.DoesNotContain(await File.ReadAllLinesAsync("/proc/self/mountinfo", Test), l =>
            l.Contains(root, StringComparison.Ordinal)
        );
    }

    /// <summary>Counts the daemon and its guard, which have their run directory as an argument.</summary>
    private static int ProcessesOf(string runDirectory) =>
        Process
            .GetProcesses()
            .Count(p =>
            {
                using (p)
                {
                    try
                    {
                        return File.ReadAllText($"/proc/{p.Id}/cmdline").Split('\0').Contains(runDirectory);
                    }
                    catch (IOException)
                    {
                        return false;
                    }
                }
            });
}
