using System.Runtime.InteropServices;
using Drcm.Cli.Connection;
using Drcm.StateMachine.Control;
using Drcm.TestHosts;

namespace Drcm.Integration.Tests.Stories.Clusters;

internal sealed class HostDaemon(TestHost host)
{
    public const int SigKill = 9;
    private const int SigTerm = 15;
    private const int SigContinue = 18;
    private const int SigStop = 19;

    private HostProcess? _process;

    public TestHost Host => host;

    public string Name => host.Name;

    public bool IsRunning => _process is { IsAlive: true };

    /// <summary>Process id as seen from this machine and not from inside the host; 0: the daemon does not run.</summary>
    public int ProcessId => IsRunning ? _process!.OuterId : 0;

    /// <summary>Further environment variables of the daemon, as <c>NAME=value</c>.</summary>
    public IReadOnlyList<string> Environment { get; set; } = [];

    /// <summary>As for nice(1), from the next start on.</summary>
    public int Niceness { get; set; } = -10;

    public ControlClient Control { get; } = new(Path.Combine(host.RunDirectory, ControlProtocol.SocketName));

    /// <summary>Path of the drcmd to start, which may be of another release. A change applies from the next start on.</summary>
    public string Program { get; set; } = TestPrograms.Daemon;

    /// <summary>The .NET installation of the test process. It has the runtime in shared/NAME/VERSION.</summary>
    public static string DotnetRoot { get; } = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../.."));

    /// <summary>Starts the daemon with a higher priority, so that its node does not look dead while a build runs beside the tests.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        _process = await host.StartAsync(
            ["env", "DOTNET_EnableDiagnostics=0", $"DOTNET_ROOT={DotnetRoot}", .. Environment, "nice", "-n", $"{Niceness}", Program, "--config", "/etc/drcm/cm.cfg"],
            cancellationToken);
    }

    /// <summary>Sends SIGKILL, and waits for the end of the process.</summary>
    public Task KillAsync(CancellationToken cancellationToken) => EndAsync(SigKill, cancellationToken);

    /// <summary>Sends SIGSTOP, and waits until something else has ended the process.</summary>
    public Task FreezeUntilDeadAsync(CancellationToken cancellationToken) => _process!.FreezeUntilDeadAsync(cancellationToken);

    /// <summary>Sends SIGTERM for a planned shutdown, and waits for the end of the process.</summary>
    /// <returns>The exit status of the daemon.</returns>
    public Task<int> TerminateAsync(CancellationToken cancellationToken) => EndAsync(SigTerm, cancellationToken);

    /// <summary>Stops the process (SIGSTOP). The kernel keeps its sockets, timers and addresses.</summary>
    public void Freeze() => _process!.Kill(SigStop);

    /// <summary>Sends a signal, and does not wait for its effect.</summary>
    public void Signal(int signal) => _process!.Kill(signal);

    /// <summary>Waits for the end of the killed daemon, then starts a new one.</summary>
    public async Task RestartAsync(CancellationToken cancellationToken)
    {
        Thaw();
        await _process!.WaitForExitAsync(cancellationToken);
        await StartAsync(cancellationToken);
    }

    public void Thaw() => _process!.Kill(SigContinue);

    public async Task PowerOffAsync(CancellationToken cancellationToken)
    {
        await host.PowerOffAsync(cancellationToken);
        if (_process is not null) await _process.WaitForExitAsync(cancellationToken);
    }

    /// <summary>The last lines of the daemon's log, for the message of a failure.</summary>
    public IEnumerable<string> LastLines(int count)
    {
        var log = Path.Combine(host.LogDirectory, "drcm.log");
        return File.Exists(log) ? File.ReadLines(log).TakeLast(count) : LastPrinted(count);
    }

    /// <summary>The last lines that the daemon printed. Unlike its log, they contain the message of a crash.</summary>
    public IEnumerable<string> LastPrinted(int count) => (_process?.Output ?? "").Split('\n').TakeLast(count);

    /// <summary>For the message of a failure: whether the daemon runs, or how it ended.</summary>
    public string Standing => _process is null ? "was never started" : IsRunning ? "runs" : _process.HasExited ? $"ended with status {_process.ExitCode}" : "was killed while it was stopped";

    private async Task<int> EndAsync(int signal, CancellationToken cancellationToken)
    {
        if (_process is null) throw new InvalidOperationException($"the daemon of {Name} was never started");
        _process.Kill(signal);
        await _process.WaitForExitAsync(cancellationToken);
        return _process.ExitCode;
    }
}
