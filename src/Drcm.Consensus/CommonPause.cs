namespace Drcm.Consensus;

/// <summary>Pauses that end at the same moment. Periodic checks wait until the next multiple of their interval since
/// the host's start, so that the process wakes up once for all of them.</summary>
public static class CommonPause
{
    /// <param name="interval">The longest wait; whole milliseconds.</param>
    public static Task EndAsync(TimeSpan interval, CancellationToken cancellationToken)
    {
        var milliseconds = (long)interval.TotalMilliseconds;
        return Task.Delay(
            TimeSpan.FromMilliseconds(milliseconds - (Environment.TickCount64 % milliseconds)),
            cancellationToken
        );
    }
}
