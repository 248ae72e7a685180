namespace Drcm.StateMachine.Replicas.Databases;

/// <summary>Measures replication lag as a time: how old the data are that queries on a replica see. It compares the
/// replayed position with earlier samples of the end of the primary's WAL. So neither an idle primary nor a replica
/// that receives old WAL misleads it.</summary>
public sealed class ReplayDelay
{
    /// <summary>The fraction by which the lag may be overestimated. So a replica that stands still for days needs few
    /// samples.</summary>
    private const double RelativeError = 1.0 / 64;

    /// <summary>Ends of the primary's WAL, oldest first. Of the replayed ones, only the newest stays.</summary>
    private readonly List<(TimeSpan At, long End)> _samples = [];

    /// <summary>Records a sample if one is due, and returns the present lag.</summary>
    /// <param name="now">On a clock that never goes back.</param>
    /// <param name="end">End of the primary's WAL, as the replica knows it; null: it receives nothing.</param>
    /// <returns>Null: the replay has not reached the first sample yet.</returns>
    public TimeSpan? At(TimeSpan now, long? end, long replayed)
    {
        if (end is { } known && (known <= replayed || IsSampleDue(now)))
            _samples.Add((now, known));
        var current = _samples.FindLastIndex(sample => sample.End <= replayed);
        if (current > 0)
            _samples.RemoveRange(0, current);
        return current < 0 ? null : now - _samples[0].At;
    }

    private bool IsSampleDue(TimeSpan now) =>
        _samples.Count == 0 || now - _samples[^1].At >= (now - _samples[0].At) * RelativeError;
}
