using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Notices a missing tablespace, such as one whose disk is not mounted, for the replica's reports.</summary>
internal sealed class TablespaceWatch(DatabaseFiles files)
{
    private long? _missingSince;

    /// <summary>What is missing, with the remedy; null: nothing was at the last check.</summary>
    public string? Problem { get; private set; }

    /// <summary>Checks the tablespaces. On a primary, a missing one causes a failover, so it counts only after the time
    /// that <c>DROP TABLESPACE</c> may take.</summary>
    /// <returns>Whether one is missing.</returns>
    public bool CheckForMissing(bool isPrimary)
    {
        var why = TablespaceLink.WhyLacking(files);
        _missingSince = why is null ? null : _missingSince ?? files.Time.GetTimestamp();
        var mayBeDropping = _missingSince is { } since && files.Time.GetElapsedTime(since) < TablespaceLink.DropTime;
        Problem = isPrimary && mayBeDropping ? null : why;
        return Problem is not null;
    }
}
