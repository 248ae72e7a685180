using System.Diagnostics;

namespace Drcm.TestHosts;

/// <summary>A program that was started in a host.</summary>
public sealed class HostProcess : IAsyncDisposable
{
    /// <summary>Limit for kept output. Later lines are dropped.</summary>
    private const int OutputCharsMax = 4 * 1024 * 1024;

    internal static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    private readonly Process _entrance;
    private readonly StringBuilder _output = new();
    private readonly Lock _lock = new();
    private bool _isDisposed;

    private HostProcess(Process entrance) => _entrance = entrance;

    /// <summary>The program's process id on this machine.</summary>
    public int OuterId { get; private set; }

    /// <summary>The program's process id inside the host.</summary>
    public int InnerId { get; private set; }

    public bool HasExited => _isDisposed || _entrance.HasExited;

    /// <summary>False as soon as the program is dead. If it was stopped before, its exit status arrives only after
    /// nsenter was continued.</summary>
    public bool IsAlive => !HasExited && Processes.StartTime(OuterId) != 0;

    /// <summary>Valid after the program's end; 128 + signal if a signal killed it.</summary>
    public int ExitCode => _entrance.ExitCode;

    /// <summary>stdout and stderr up to now.</summary>
    public string Output
    {
        get
        {
            lock (_lock)
                return _output.ToString();
        }
    }

    /// <summary>Sends a signal to the program itself.</summary>
    public void Kill(int signal)
    {
        if (HasExited)
            return;
        _ = Processes.Kill(OuterId, signal);
        // nsenter stops itself when its child is stopped, and has to be continued as well.
        if (signal is Processes.SigKill or Processes.SigContinue)
            _ = Processes.Kill(_entrance.Id, Processes.SigContinue);
    }

    /// <summary>Stops the program, and waits until something else has killed it.</summary>
    public Task FreezeUntilDeadAsync(CancellationToken cancellationToken)
    {
        Kill(Processes.SigStop);
        return WaitForExitAsync(cancellationToken);
    }

    /// <summary>Continues the nsenter process, which stops when the program is stopped.</summary>
    internal void ContinueEntrance()
    {
        if (!_isDisposed && !HasExited)
            _ = Processes.Kill(_entrance.Id, Processes.SigContinue);
    }

    /// <summary>Waits for the end of the program, whoever ends it.</summary>
    public async Task WaitForExitAsync(CancellationToken cancellationToken)
    {
        var ended = _entrance.WaitForExitAsync(cancellationToken);
        while (!ended.IsCompleted)
        {
            // If the program was stopped before it died, nsenter may stop itself only now, and has to be continued
            // again.
            if (Processes.StartTime(OuterId) == 0)
                ContinueEntrance();
            await Task.WhenAny(ended, Task.Delay(PollInterval, cancellationToken));
        }
        await ended;
    }

    /// <summary>Kills the program if it still runs.</summary>
    public async ValueTask DisposeAsync()
    {
        Kill(Processes.SigKill);
        await WaitForExitAsync(CancellationToken.None);
        _isDisposed = true;
        _entrance.Dispose();
    }

    internal static async Task<HostProcess> StartAsync(string[] argv, CancellationToken cancellationToken)
    {
        var start = new ProcessStartInfo(argv[0])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var word in argv.Skip(1))
            start.ArgumentList.Add(word);
        var process = new HostProcess(Process.Start(start)!);
        process.Read();
        await process.FindAsync(cancellationToken);
        return process;
    }

    private void Read()
    {
        _entrance.StandardInput.Close();
        _entrance.OutputDataReceived += (_, line) => Keep(line.Data);
        _entrance.ErrorDataReceived += (_, line) => Keep(line.Data);
        _entrance.BeginOutputReadLine();
        _entrance.BeginErrorReadLine();
    }

    private void Keep(string? line)
    {
        if (line is null)
            return;
        lock (_lock)
        {
            if (_output.Length + line.Length < OutputCharsMax)
                _output.Append(line).Append('\n');
        }
    }

    /// <summary>Finds the program's own process: nsenter starts it as a child in the pid namespace.</summary>
    private async Task FindAsync(CancellationToken cancellationToken)
    {
        while (!_entrance.HasExited)
        {
            if (Processes.Children(_entrance.Id) is [var child] && Processes.InnerId(child) is > 0 and var inner)
            {
                (OuterId, InnerId) = (child, inner);
                return;
            }
            await Task.Delay(1, cancellationToken);
        }
    }
}
