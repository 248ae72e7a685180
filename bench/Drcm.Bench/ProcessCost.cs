namespace Drcm.Bench;

/// <summary>What a process has cost so far. The threads that have ended are missing.</summary>
/// <param name="Seconds">Processor time, to the nanosecond. /proc/PID/stat counts timer interrupts that hit the
/// process, which is too coarse for one that wakes for a fraction of a millisecond.</param>
/// <param name="WakeUps">How often one of its threads has waited.</param>
internal sealed record ProcessCost(double Seconds, double WakeUps)
{
    private const double NanosecondsPerSecond = 1e9;

    public static ProcessCost Of(int process)
    {
        var threads = Directory.GetDirectories($"/proc/{process}/task");
        return new ProcessCost(
            threads.Sum(t => OrZero(() => SecondsOf(t))),
            threads.Sum(t => OrZero(() => WaitsOf(t)))
        );
    }

    /// <summary>What the processes cost in each second of the next <paramref name="time"/>.</summary>
    public static async Task<ProcessCost[]> EachSecondAsync(IReadOnlyList<int> processes, TimeSpan time)
    {
        var before = processes.Select(Of).ToArray();
        await Task.Delay(time);
        return
        [
            .. processes
                .Select(Of)
                .Zip(before, (now, then) =>
                    new ProcessCost(
                        (now.Seconds - then.Seconds) / time.TotalSeconds,
                        (now.WakeUps - then.WakeUps) / time.TotalSeconds
                    )
                ),
        ];
    }

    /// <param name="field">A field of /proc/PID/smaps_rollup: <c>Rss</c>, <c>Pss</c>, <c>Anonymous</c>.</param>
    public static double MiB(int process, string field) => Field($"/proc/{process}/smaps_rollup", field) / 1024;

    private static double SecondsOf(string thread) =>
        long.Parse(File.ReadAllText($"{thread}/schedstat").Split(' ')[0]) / NanosecondsPerSecond;

    private static double WaitsOf(string thread) => Field($"{thread}/status", "voluntary_ctxt_switches");

    private static double Field(string file, string name) =>
        double.Parse(
            File.ReadLines(file)
                .First(l => l.StartsWith($"{name}:"))
                .Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)[1]
        );

    private static double OrZero(Func<double> ofThread)
    {
        try
        {
            return ofThread();
        }
        catch (IOException)
        {
            return 0;
        }
    }
}
