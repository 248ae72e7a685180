using System.Diagnostics;

namespace Drcm.Simulation.Log;

/// <summary>Measures time in which this process had no long pause. The members' timeouts are real time: on a busy
/// machine, a correct cluster may hold elections without end.</summary>
internal sealed class CalmClock
{
    private static readonly TimeSpan Beat = TimeSpan.FromMilliseconds(5);

    /// <summary>A longer gap between two beats ends the calm. About one heartbeat interval of the members.</summary>
    private static readonly TimeSpan BeatMax = TimeSpan.FromMilliseconds(25);

    private static readonly CalmClock One = new();
    private long _calmSince = Stopwatch.GetTimestamp();
    private long _beat = Stopwatch.GetTimestamp();

    private CalmClock() => _ = Task.Run(BeatAsync);

    /// <summary>Time without a pause of the process since <paramref name="start"/> (a <see cref="Stopwatch"/>
    /// timestamp). An overdue beat counts as a pause, because the caller may run first after the process stood
    /// still.</summary>
    public static TimeSpan CalmSince(long start) =>
        Stopwatch.GetElapsedTime(Volatile.Read(ref One._beat)) > BeatMax
            ? TimeSpan.Zero
            : Stopwatch.GetElapsedTime(Math.Max(start, Volatile.Read(ref One._calmSince)));

    private async Task BeatAsync()
    {
        while (true)
        {
            var before = Stopwatch.GetTimestamp();
            await Task.Delay(Beat);
            Volatile.Write(ref _beat, Stopwatch.GetTimestamp());
            if (Stopwatch.GetElapsedTime(before) > BeatMax)
            {
                Volatile.Write(ref _calmSince, Stopwatch.GetTimestamp());
            }
        }
    }
}
