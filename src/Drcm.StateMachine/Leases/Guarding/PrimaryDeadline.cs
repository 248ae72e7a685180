using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Leases.Guarding;

/// <summary>When a primary that may have been replaced is stopped (rule 10 of docs/internals/postgres.md). A primary
/// is <em>backed</em> while its node has a lease, and at each moment in which its replicas confirm a commit. Daemon
/// and guard each have one of these for each primary. Allocates nothing.</summary>
public sealed class PrimaryDeadline
{
    /// <summary>Without a lease, the daemon asks the standbys for a confirmation this often.</summary>
    public static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>Enough for a new daemon, a new leader, or a standby that reconnects.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(2);

    private readonly TimeSpan _watch;
    private TimeSpan? _overdueAt;

    /// <param name="watch">Counts from the first look after the grace. So a host that has paused can still get its
    /// lease or a confirmation.</param>
    private PrimaryDeadline(TimeSpan watch) => _watch = watch;

    /// <summary>When <see cref="IsDue"/> has to be called again at the latest.</summary>
    public TimeSpan NextWake { get; private set; }

    /// <summary>3 s after the primary was last backed.</summary>
    public static PrimaryDeadline OfDaemon() => new(TimeSpan.FromSeconds(1));

    /// <summary>Half a second later, so that a daemon that works comes first.</summary>
    public static PrimaryDeadline OfGuard() => new(TimeSpan.FromSeconds(1.5));

    /// <summary>Whether the server of this node needs backing. With an empty list or in maintenance, the log replaces
    /// no primary by itself.</summary>
    public static bool Applies(DatabaseState? database, ReplicaReport own, bool isMaintained) =>
        database is { List.IsNobody: false }
        && !isMaintained
        && own.Role is ReplicaRole.Primary or ReplicaRole.Promoting;

    /// <summary>Until when the lease backs the primaries of the node, after it has moved.</summary>
    /// <param name="before">The result of the last call.</param>
    /// <param name="end">Null or past: the node has no lease, and may just have lost it by a refusal (O8).</param>
    public static TimeSpan LeasedUntil(TimeSpan before, TimeSpan? end, TimeSpan now) =>
        end > now ? end.Value : TimeOrder.Earliest(before, now);

    /// <param name="backedUntil">The end of the lease or the newest confirmation, whichever is later.</param>
    /// <returns>True: the primary has to be stopped.</returns>
    public bool IsDue(TimeSpan now, TimeSpan backedUntil)
    {
        _overdueAt = now < backedUntil + Grace ? null : _overdueAt ?? now;
        NextWake = _overdueAt + _watch ?? backedUntil + Grace;
        return now >= NextWake;
    }

    /// <summary>The next call is about another server.</summary>
    public void Forget() => _overdueAt = null;
}
