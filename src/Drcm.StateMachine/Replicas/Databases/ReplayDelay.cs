namespace Drcm.StateMachine.Replicas.Databases;

/// <summary>How old the data are that queries on a replica see. It compares what the replica has replayed with former
/// ends of the primary's WAL, so that neither an idle primary nor a replica that receives old WAL misleads
/// it.</summary>
public sealed class ReplayDelay
{
    /// <summary>A delay may be too long by this part of it. So a replica that stands still for days needs few
    /// looks.</summary>
    private const double Error = 1.0 / 64;

    /// <summary>Ends of the primary's WAL, the oldest first. Only the first one may be replayed.</summary>
    private readonly List<(TimeSpan At, long End)> _looks = [];

    /// <param name="now">On a clock that never goes back.</param>
    /// <param name="end">End of the primary's WAL, as the replica knows it; null: it receives nothing.</param>
    /// <returns>Null: the replica has not replayed anything that the primary had since the first look.</returns>
    public TimeSpan? At(TimeSpan now, long? end, long replayed)
    {
        if (end is { } known && (known <= replayed || IsLongAfterTheLast(now)))
            _looks.Add((now, known));
        var current = _looks.FindLastIndex(look => look.End <= replayed);
        if (current > 0)
            _looks.RemoveRange(0, current);
        return current < 0 ? null : now - _looks[0].At;
    }

    private bool IsLongAfterTheLast(TimeSpan now) =>
        _looks.Count == 0 || now - _looks[^1].At >= (now - _looks[0].At) * Error;
}
