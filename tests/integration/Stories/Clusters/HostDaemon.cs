using System.Runtime.InteropServices;
using Drcm.Cli.Shell.Connection;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Views.Protocol;
using Drcm.TestHosts;

namespace Drcm.Integration.Tests.Stories.Clusters;

/// <summary>The daemon of a host. If it ends although the story has not caused that, the test fails.</summary>
internal sealed class HostDaemon
{
    public const int SigKill = 9;
    private const int SigTerm = 15;
    private const int SigContinue = 18;
    private const int SigStop = 19;

    private HostProcess? _process;
    private DaemonLife? _life;

    public HostDaemon(TestHost host)
    {
        Host = host;
        Control = new ControlClient(Path.Combine(host.RunDirectory, ControlProtocol.SocketName), TestPrograms.Patience);
        host.Dying += (_, _) => _life?.Close();
    }

    public TestHost Host { get; }

    public string Name => Host.Name;

    public bool IsRunning => _process is { IsAlive: true };

    /// <summary>Process id as seen from this machine and not from inside the host; 0: the daemon does not
    /// run.</summary>
    public int ProcessId => IsRunning ? _process!.OuterId : 0;

    /// <summary>Further environment variables of the daemon, as <c>NAME=value</c>.</summary>
    public IReadOnlyList<string> Environment { get; set; } = [];

    /// <summary>As for nice(1), from the next start on. Tests leave it at 0, like all their processes.</summary>
    public int Niceness { get; set; }

    public ControlClient Control { get; }

    /// <summary>Under random faults, any end of the daemon except a crash may be their result. Applies from the next
    /// start on.</summary>
    public bool MayEnd { get; set; }

    /// <summary>Path of the drcmd to start, which may be of another release. A change applies from the next start
    /// on.</summary>
    public string Program { get; set; } = TestPrograms.Daemon;

    /// <summary>The .NET installation of the test process. It has the runtime in shared/NAME/VERSION.</summary>
    public static string DotnetRoot { get; } =
        Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../.."));

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        // A new start must not hide why the one before has ended.
        if (_life?.UncausedEnd is not null)
            TestRecord.Current?.Judge();
        if (_life is { HasCrashed: true })
            throw new InvalidOperationException(_life.Ending);
        if (
            TestRecord.Current is { } record
            && CmConfigReader
                .Read(
                    await File.ReadAllTextAsync(Path.Combine(Host.ConfigurationDirectory, "cm.cfg"), cancellationToken)
                )
                .Definition
                is { } definition
        )
            record.RunsAgainst(definition.Timing.Lease);
        var process = _process = await Host.StartAsync(
            [
                "env",
                "DOTNET_EnableDiagnostics=0",
                $"DOTNET_ROOT={DotnetRoot}",
                .. Environment,
                "nice",
                "-n",
                $"{Niceness}",
                Program,
                "--config",
                "/etc/drcm/cm.cfg",
            ],
            cancellationToken
        );
        _life = new DaemonLife(
            Name,
            () => process.HasExited ? process.ExitCode : null,
            () => process.Output,
            TestRecord.Current
        );
        if (MayEnd)
            _life.ClaimEnd();
    }

    /// <summary>The story is about to do something, other than by the methods here, that ends the daemon.</summary>
    public void ExpectEnd() => _life!.ExpectEnd();

    /// <summary>Sends SIGKILL, and waits for the end of the process.</summary>
    public Task KillAsync(CancellationToken cancellationToken) => EndAsync(SigKill, cancellationToken);

    /// <summary>Sends SIGSTOP, and waits until something else has ended the process.</summary>
    public Task FreezeUntilDeadAsync(CancellationToken cancellationToken)
    {
        ExpectEnd();
        return _process!.FreezeUntilDeadAsync(cancellationToken);
    }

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
        await Host.PowerOffAsync(cancellationToken);
        if (_process is not null)
            await _process.WaitForExitAsync(cancellationToken);
    }

    /// <summary>The last lines of the daemon's log, for the message of a failure.</summary>
    public IEnumerable<string> LastLines(int count)
    {
        var log = Path.Combine(Host.LogDirectory, "drcm.log");
        return File.Exists(log) ? File.ReadLines(log).TakeLast(count) : LastPrinted(count);
    }

    /// <summary>The last lines that the daemon printed. Unlike its log, they contain the message of a crash.</summary>
    public IEnumerable<string> LastPrinted(int count) => (_process?.Output ?? "").Split('\n').TakeLast(count);

    /// <summary>For the message of a failure: whether the daemon runs, or how it ended.</summary>
    public string Standing =>
        _process is null ? "was never started"
        : IsRunning ? "runs"
        : _process.HasExited ? $"ended with status {_process.ExitCode}"
        : "was killed while it was stopped";

    private async Task<int> EndAsync(int signal, CancellationToken cancellationToken)
    {
        if (_process is null)
            throw new InvalidOperationException($"the daemon of {Name} was never started");
        ExpectEnd();
        _process.Kill(signal);
        await _process.WaitForExitAsync(cancellationToken);
        return _process.ExitCode;
    }
}
