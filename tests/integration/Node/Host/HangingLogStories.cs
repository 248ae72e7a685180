using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.StateMachine.State;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Host;

/// <summary>A daemon goes on while nothing takes its log: a snapshot has frozen the disk, or the journal
/// hangs.</summary>
[Calm]
public sealed class HangingLogStories : IDisposable
{
    private const int DiskMebibytes = 16;

    /// <summary>More than a pipe and the daemon's queue hold together.</summary>
    private const int ManyLines = 12_000;

    private readonly LoopbackCluster _cluster = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private string LogDirectory => Path.Combine(Path.GetDirectoryName(_cluster.ConfigOf(1))!, "log");

    private string Log => Path.Combine(LogDirectory, "drcm.log");

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task LogDirectory_IsFrozen_ResourcesStopAndStartAndTheLinesFollow()
    {
        Assert.SkipUnless(
            Environment.IsPrivilegedProcess && FailingDisk.IsPossible,
            "needs root, loop devices and mkfs.ext4"
        );
        var text = _cluster.Text([1]);
        _cluster.Prepare(1, text);
        await using var disk = await FailingDisk.MountAsync(LogDirectory, DiskMebibytes, Test);
        _cluster.Start(1, text);
        await _cluster.UntilAtHomeAsync(1, [1], Test);

        await disk.FreezeAsync();
        try
        {
            await StopAndStartAsync();
        }
        finally
        {
            await disk.ThawAsync();
        }

        await _cluster.UntilAsync(
            1,
            "the logs have the stop",
            _ =>
                Has(Log, "stopped application:app1")
                && Has(Path.Combine(LogDirectory, "application_resource.log"), "application:app1 stop"),
            Test
        );
    }

    [Fact]
    public async Task Console_IsNotRead_ResourcesStopAndStart()
    {
        using var files = new TemporaryDirectory();
        var script = $"""
            #!/bin/sh
            mkfifo {files["journal"]}
            exec {TestPrograms.Daemon} "$@" 1<>{files["journal"]}

            """;
        // Each reload warns of every unknown key.
        var mistakes = string.Concat(Enumerable.Range(1, 100).Select(n => $"colour{n} = red\n"));
        _cluster.Start(1, _cluster.Text([1], _ => mistakes), files.Write("drcmd", script, isProgram: true));
        await _cluster.UntilAtHomeAsync(1, [1], Test);
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(Test);
        timeout.CancelAfter(TimeSpan.FromMinutes(2));

        while ((await File.ReadAllLinesAsync(Log, Test)).Length < ManyLines)
            await _cluster.SignalAsync(1, "HUP", timeout.Token);

        await StopAndStartAsync();
    }

    private static bool Has(string file, string words) =>
        File.ReadAllText(file).Contains(words, StringComparison.Ordinal);

    private async Task StopAndStartAsync()
    {
        var stopped = await _cluster.RunAsync(1, ["resource", "stop", "app1"], Test);
        Assert.True(stopped.Exit == 0, stopped.Errors);
        await _cluster.UntilAsync(1, "app1 has stopped", s => s.Slots.Single().Phase == SlotPhase.Free, Test);
        Assert.Equal("", _cluster.RunnerOf("app1"));

        Assert.Equal(0, (await _cluster.RunAsync(1, ["resource", "start", "app1"], Test)).Exit);
        await _cluster.UntilAtHomeAsync(1, [1], Test);
    }
}
