namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Keeps the reason of a failed promotion for the status. Another replica takes over within seconds, and this
/// one may look healthy as a replica.</summary>
internal sealed class PromotionFailure(TimeProvider time)
{
    /// <summary>How long the status shows the failure. Switchovers avoid the node for the same time.</summary>
    private static readonly TimeSpan ShownFor = TimeSpan.FromMinutes(10);

    private volatile string? _reason;
    private long _at;

    /// <summary>Why the promotion failed; null: none has failed lately, or this node has served as the primary
    /// since.</summary>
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
