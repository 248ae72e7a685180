namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Keeps the reason of a failed promotion for the status. Another copy continues within seconds, and this one
/// may look well as a replica.</summary>
internal sealed class PromotionFailure(TimeProvider time)
{
    /// <summary>Planned moves avoid the node for the same time.</summary>
    private static readonly TimeSpan ShownFor = TimeSpan.FromMinutes(10);

    private volatile string? _reason;
    private long _at;

    /// <summary>Null: none has failed lately, or the copy has served since.</summary>
    public string? Reason
    {
        get => time.GetElapsedTime(Volatile.Read(ref _at)) < ShownFor ? _reason : null;
        set
        {
            Volatile.Write(ref _at, time.GetTimestamp());
            _reason = value;
        }
    }
}
