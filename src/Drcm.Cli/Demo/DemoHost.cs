using System.Diagnostics;

namespace Drcm.Cli.Demo;

/// <summary>One simulated host: a daemon, the processes that it starts, and the mark files of the resources that run
/// there.</summary>
internal sealed class DemoHost(NodeId node, DemoDirectory directory, string daemon)
{
    /// <summary>Lines of the daemon's output that are kept for the message of a failure.</summary>
    private const int LinesMax = 200;

    private static readonly TimeSpan LastWordsTimeout = TimeSpan.FromSeconds(1);

    private readonly Queue<string> _printed = new();
    private Process? _process;

    public NodeId Node => node;

    public bool IsOn { get; private set; }

    /// <summary>The daemon ended although its host was not killed.</summary>
    public bool HasFailed => IsOn && _process is { HasExited: true };

    public ControlClient Control { get; } = new($"{directory.Node(node)}/run/{ControlProtocol.SocketName}");

    /// <summary>Boots the host, each time with a new boot ID. The daemon has its own session, so that Ctrl-C in the
    /// terminal does not reach it.</summary>
    public void Start()
    {
        var home = directory.Node(node);
        string[] words =
        [
            daemon,
            "--config",
            directory.Config,
            "--node",
            node.Value,
            "--run-dir",
            $"{home}/run",
            "--log-dir",
            $"{home}/log",
            "--spool-dir",
            $"{home}/spool",
        ];
        var start = new ProcessStartInfo("setsid", words)
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            RedirectStandardInput = true,
            WorkingDirectory = "/",
        };
        start.Environment["DRCM_BOOT_ID"] = Guid.NewGuid().ToString();
        start.Environment["DRCM_HOME"] = $"{home}/home";
        start.Environment["DRCM_DEMO"] = directory.Path;
        start.Environment["DRCM_NODE"] = node.Value;
        start.Environment["DOTNET_TieredPGO"] = "0";
        start.Environment.Remove("NOTIFY_SOCKET");
        _process = Process.Start(start) ?? throw new DemoFailure("setsid cannot be started; install util-linux");
        _process.OutputDataReceived += (_, line) => Keep(line.Data);
        _process.ErrorDataReceived += (_, line) => Keep(line.Data);
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        IsOn = true;
    }

    /// <summary>Ends the whole host at once: kills the daemon first, then everything that it started, and then deletes
    /// the mark files.</summary>
    /// <returns>The moment of the SIGKILL (<see cref="Stopwatch.GetTimestamp"/>).</returns>
    public long Kill()
    {
        var killed = Stopwatch.GetTimestamp();
        IsOn = false;
        _process?.Kill();
        DemoProcesses.KillAll(directory.Path, node.Value);
        foreach (var mark in Directory.GetFiles(directory.Marks(node)))
            File.Delete(mark);
        foreach (var left in Directory.GetFiles(directory.Node(node), "*.pid"))
            File.Delete(left);
        foreach (var left in Directory.GetFiles($"{directory.Node(node)}/run"))
            File.Delete(left);
        return killed;
    }

    /// <summary>From now on, the end of the daemon is not a failure: the demo is over.</summary>
    public void Forget()
    {
        IsOn = false;
        _process?.Dispose();
    }

    /// <summary>Waits after the end of the daemon until all its output has arrived.</summary>
    public async Task LastWordsAsync(CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(LastWordsTimeout);
        try
        {
            if (_process is not null)
                await _process.WaitForExitAsync(limit.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // A process that the daemon has left behind holds the pipe open. All output has been read.
        }
    }

    /// <summary>The last lines of the daemon's log or, if there are none, of its output.</summary>
    public IReadOnlyList<string> LastLines(int count)
    {
        var logged = directory.LastLogLines(node, count);
        if (logged.Count > 0)
            return logged;
        lock (_printed)
            return [.. _printed.TakeLast(count)];
    }

    private void Keep(string? line)
    {
        if (line is null)
            return;
        lock (_printed)
        {
            if (_printed.Count == LinesMax)
                _printed.Dequeue();
            _printed.Enqueue(line);
        }
    }
}
