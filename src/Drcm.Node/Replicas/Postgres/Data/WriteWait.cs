namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>Shows other threads how long a write has been waiting for its disk. One write at a time.</summary>
internal sealed class WriteWait(TimeProvider time)
{
    private long _since;

    /// <summary>Zero: no write is under way.</summary>
    public TimeSpan Lasted => Volatile.Read(ref _since) is not 0 and var since ? time.GetElapsedTime(since) : default;

    public T Measure<T>(Func<T> write)
    {
        Volatile.Write(ref _since, time.GetTimestamp());
        try
        {
            return write();
        }
        finally
        {
            Volatile.Write(ref _since, 0);
        }
    }
}
