using System.Diagnostics;

namespace Drcm.TestHosts;

/// <summary>Measures for how long the machine does not run a process that is ready. It is a process of its own, so
/// it shares the fate of the daemons, and not the garbage collections of the tests.</summary>
public sealed class PauseWatcher : IDisposable
{
    /// <summary>The argument with which this program is the watcher.</summary>
    internal const string Verb = "watch-pauses";

    private static readonly TimeSpan Beat = TimeSpan.FromMilliseconds(10);

    private readonly Process _process;
    private readonly Lock _lock = new();

    /// <summary>Returns when the watcher runs.</summary>
    public PauseWatcher()
    {
        _process = Process.Start(
            new ProcessStartInfo(Path.Combine(AppContext.BaseDirectory, "Drcm.TestHosts"), Verb)
            {
                UseShellExecute = false,
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
            }
        )!;
        _ = Longest();
    }

    internal int ProcessId => _process.Id;

    /// <summary>The longest pause so far, also if it is just ending.</summary>
    public TimeSpan Longest()
    {
        lock (_lock)
        {
            _process.StandardInput.WriteLine();
            var answer = _process.StandardOutput.ReadLine()
                ?? throw new InvalidOperationException("the watcher of pauses has ended");
            return new TimeSpan(long.Parse(answer, CultureInfo.InvariantCulture));
        }
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }

    /// <summary>Answers each line of input with the longest pause, until the input ends.</summary>
    internal static void Run()
    {
        var turn = new Lock();
        var (beat, longest) = (Stopwatch.GetTimestamp(), TimeSpan.Zero);
        new Thread(() =>
        {
            using var timer = new ManualResetEventSlim(initialState: false, spinCount: 0);
            while (!timer.Wait(Beat))
                _ = Measure();
        })
        {
            IsBackground = true,
        }.Start();
        while (Console.ReadLine() is not null)
            Console.WriteLine(Measure().Ticks);

        TimeSpan Measure()
        {
            lock (turn)
            {
                var now = Stopwatch.GetTimestamp();
                if (Stopwatch.GetElapsedTime(beat, now) - Beat is var pause && pause > longest)
                    longest = pause;
                beat = now;
                return longest;
            }
        }
    }
}
