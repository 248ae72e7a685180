namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Counts the crashes of a replica, so that the status shows a crash loop. The server is back within a second,
/// so no other problem lasts long enough to be shown.</summary>
/// <param name="log">Path of the server's log.</param>
internal sealed class ReplicaCrashes(TimeProvider time, string log)
{
    /// <summary>The number of crashes that counts as a problem. A resource leaves its node after as many
    /// failures.</summary>
    public const int CountMin = 3;

    /// <summary>Crashes are forgotten after this time without a new one, like the failures of a resource.</summary>
    public static readonly TimeSpan KeptFor = TimeSpan.FromMinutes(10);

    private int _count;
    private long _at;

    /// <summary>The text for the status; null: the replica does not crash repeatedly.</summary>
    public string? Problem =>
        Recent < CountMin ? null : $"PostgreSQL keeps ending unexpectedly, and drcm restarts it; see {log}";

    private int Recent => time.GetElapsedTime(_at) < KeptFor ? _count : 0;

    public void Count() => (_count, _at) = (Math.Min(Recent + 1, CountMin), time.GetTimestamp());
}
