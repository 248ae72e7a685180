using System.Diagnostics;

namespace Drcm.Cli.Changing.Drills;

/// <summary>One <c>--probe</c>: runs a shell command again and again, and measures how long it fails.</summary>
internal sealed class ClientProbe(string command)
{
    /// <summary>Time between two runs. It limits how exact the measured times are.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>A run that takes longer is killed, and has failed.</summary>
    private static readonly TimeSpan RunMax = TimeSpan.FromSeconds(10);

    /// <summary>How long the error output may stay open after a run: a background process may have inherited
    /// it.</summary>
    private static readonly TimeSpan OutputMax = TimeSpan.FromMilliseconds(200);

    /// <summary>How much of the end of the error output is kept.</summary>
    private const int CharsMax = 200;

    private readonly Lock _lock = new();
    private ProbeLine _line = new(command, IsGood: true, 0, 0, 0, "");
    private long? _failingSince;
    private long _lastRunBegan;

    public string Command => command;

    public string LastFailure
    {
        get
        {
            lock (_lock)
                return _line.LastFailure;
        }
    }

    /// <summary>True if the newest run that has ended began after this time stamp, and has succeeded.</summary>
    public bool IsGoodAfter(long timestamp)
    {
        lock (_lock)
            return _line.IsGood && _lastRunBegan >= timestamp;
    }

    /// <summary>True if the newest run that has ended began after this time stamp, and has failed.</summary>
    public bool HasFailedAfter(long timestamp)
    {
        lock (_lock)
            return !_line.IsGood && _lastRunBegan >= timestamp;
    }

    /// <summary>What the probe has seen since the last call.</summary>
    public ProbeLine Take()
    {
        lock (_lock)
        {
            var now = Stopwatch.GetTimestamp();
            var line = _line with { FailedMs = Math.Round(_line.FailedMs + FailingMs(now)) };
            _line = new ProbeLine(command, line.IsGood, 0, 0, 0, "");
            if (_failingSince is not null)
                _failingSince = now;
            return line;
        }
    }

    /// <summary>Ends without an exception when it is cancelled.</summary>
    public async Task RepeatAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                var began = Stopwatch.GetTimestamp();
                Count(began, await RunAsync(cancellationToken));
                await Task.Delay(Pause, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The drill is over.
        }
    }

    /// <returns>Why the run failed; null: it succeeded.</returns>
    public async Task<string?> RunAsync(CancellationToken cancellationToken)
    {
        using var run = new Process
        {
            StartInfo = new ProcessStartInfo("/bin/sh", ["-c", $"exec >/dev/null </dev/null; {command}"])
            {
                UseShellExecute = false,
                RedirectStandardError = true,
            },
        };
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(RunMax);
        try
        {
            run.Start();
            using var stream = run.StandardError;
            var errors = EndOfAsync(stream, limit.Token);
            await run.WaitForExitAsync(limit.Token);
            limit.CancelAfter(OutputMax);
            var said = await errors;
            return run.ExitCode == 0 ? null : $"exit code {run.ExitCode}{(said.Length > 0 ? $": {said}" : "")}";
        }
        catch (OperationCanceledException)
        {
            run.Kill(entireProcessTree: true);
            cancellationToken.ThrowIfCancellationRequested();
            return $"no result within {Words.Span(RunMax)}";
        }
        catch (System.ComponentModel.Win32Exception e)
        {
            return e.Message;
        }
    }

    /// <summary>The last line, without control characters.</summary>
    private static async Task<string> EndOfAsync(StreamReader stream, CancellationToken cancellationToken)
    {
        var (end, buffer) = ("", new char[16 * CharsMax]);
        try
        {
            while (await stream.ReadAsync(buffer, cancellationToken) is > 0 and var count)
            {
                end = string.Concat(end, buffer.AsSpan(0, count));
                end = end[Math.Max(0, end.Length - CharsMax)..];
            }
        }
        catch (Exception e) when (e is OperationCanceledException or IOException or ObjectDisposedException)
        {
            // The message shows the output that was read before the error.
        }
        return string.Concat(end.Trim().Split('\n', '\r')[^1].Where(c => !char.IsControl(c)));
    }

    private void Count(long began, string? failure)
    {
        lock (_lock)
        {
            (_line, _lastRunBegan) = (_line with { IsGood = failure is null, Runs = _line.Runs + 1 }, began);
            if (failure is null)
            {
                _line = _line with { FailedMs = _line.FailedMs + FailingMs(Stopwatch.GetTimestamp()) };
                _failingSince = null;
                return;
            }
            _line = _line with { Failures = _line.Failures + 1, LastFailure = failure };
            _failingSince ??= began;
        }
    }

    private double FailingMs(long now) =>
        _failingSince is { } since ? Stopwatch.GetElapsedTime(since, now).TotalMilliseconds : 0;
}
