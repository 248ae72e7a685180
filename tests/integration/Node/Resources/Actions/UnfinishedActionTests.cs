using Drcm.StateMachine.Reconciliation;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Actions;

/// <summary>The scripts of a killed daemon continue. The next daemon finds out which actions they belong to before it
/// starts others for the same resources.</summary>
public sealed class UnfinishedActionTests : IDisposable
{
    /// <summary>Shell text that notes in a file if two runs overlap, and the end of each run.</summary>
    private const string Alone =
        "mkdir here || echo twice >>log; : >began; while [ ! -e go ]; do sleep 0.01; done; rmdir here; echo done >>log";

    private readonly ActionBench _bench = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _bench.Dispose();

    [Fact]
    public async Task Start_FormerStartIsAtWork_IsEndedBeforeTheNextOneBegins()
    {
        // The lock ends with the processes of the start, also if they had no time to tidy up.
        var service = _bench.Service(
            In(
                "exec 9>here; flock -n 9 || echo twice >>log; : >began; while [ ! -e go ]; do sleep 0.01; "
                    + "done; echo done >>log"
            ),
            "exit 0"
        );
        _ = _bench.RunAsync(service, ActionKind.Start);
        await _bench.UntilThereAsync("began");
        _bench.RestartDaemon();
        File.Delete(_bench.Directory["began"]);

        var next = _bench.RunAsync(service, ActionKind.Start);
        await _bench.UntilThereAsync("began");
        _bench.Directory.Write("go", "");

        Assert.Equal(ActionOutcome.Succeeded, (await next).Outcome);
        Assert.Equal("done\n", await File.ReadAllTextAsync(_bench.Directory["log"], Test));
    }

    /// <summary>A monitor may start its resource, so two monitors at once could start it twice.</summary>
    [Fact]
    public async Task Monitor_FormerMonitorIsAtWork_WaitsForItsEnd()
    {
        var service = _bench.Service("exit 0", "exit 0", watch: In(Alone));
        var former = _bench.RunAsync(service, ActionKind.Monitor);
        await _bench.UntilThereAsync("began");
        _bench.RestartDaemon();

        var next = _bench.RunAsync(service, ActionKind.Monitor);
        _bench.Directory.Write("go", "");

        Assert.Equal(ActionOutcome.Succeeded, (await next).Outcome);
        Assert.Equal(ActionOutcome.Succeeded, (await former).Outcome);
        Assert.Equal("done\ndone\n", await File.ReadAllTextAsync(_bench.Directory["log"], Test));
    }

    /// <summary>Otherwise the former stop would end what has just been started.</summary>
    [Fact]
    public async Task Start_FormerStopIsAtWork_WaitsForItsEnd()
    {
        var service = _bench.Service(In("echo started >>log"), In(Alone));
        _ = _bench.RunAsync(service, ActionKind.Stop);
        await _bench.UntilThereAsync("began");
        _bench.RestartDaemon();

        var next = _bench.RunAsync(service, ActionKind.Start);
        _bench.Directory.Write("go", "");

        Assert.Equal(ActionOutcome.Succeeded, (await next).Outcome);
        Assert.Equal("done\nstarted\n", await File.ReadAllTextAsync(_bench.Directory["log"], Test));
    }

    /// <summary>No daemon waits for the result of the former start, so it is ended before the stop script looks for
    /// processes to stop.</summary>
    [Fact]
    public async Task Stop_FormerStartIsAtWork_StartsNothingAfterTheStop()
    {
        var service = _bench.Service(
            In(": >began; while [ ! -e go ]; do sleep 0.01; done; echo started >>log"),
            In(": >go; sleep 0.1; echo stopped >>log")
        );
        _ = _bench.RunAsync(service, ActionKind.Start);
        await _bench.UntilThereAsync("began");
        _bench.RestartDaemon();

        Assert.Equal(ActionOutcome.Succeeded, (await _bench.RunAsync(service, ActionKind.Stop)).Outcome);
        Assert.Equal("stopped\n", await File.ReadAllTextAsync(_bench.Directory["log"], Test));
    }

    private string In(string text) => $"cd {_bench.Directory.Root}; {text}";
}
