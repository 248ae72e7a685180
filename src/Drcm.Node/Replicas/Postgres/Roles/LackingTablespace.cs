using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Watches the tablespaces of a copy for its reports.</summary>
internal sealed class LackingTablespace(DatabaseFiles files)
{
    private long? _since;

    /// <summary>What is missing, with the remedy; null: nothing was at the last look.</summary>
    public string? Problem { get; private set; }

    /// <summary>A primary is replaced for that, so a tablespace that it is dropping must not count.</summary>
    /// <returns>Whether one is missing.</returns>
    public bool Look(bool isPrimary)
    {
        var why = TablespaceLink.WhyLacking(files);
        _since = why is null ? null : _since ?? files.Time.GetTimestamp();
        var isNew = _since is { } since && files.Time.GetElapsedTime(since) < TablespaceLink.DropTime;
        Problem = isPrimary && isNew ? null : why;
        return Problem is not null;
    }
}
