using System.Collections.Concurrent;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Replicas.Directories;

/// <summary>The rows of <c>[CM_REPLICATION]</c> that were added or removed, or that copy other files or to
/// other nodes. While cm.cfg does not replicate a file, people may write or delete it on any node. So no copy counts as
/// a later state of another one any more, and the next push keeps what it replaces.</summary>
internal sealed class ChangedRows(CopyHistory copies)
{
    private readonly ConcurrentDictionary<string, Revision> _unrecorded = new(StringComparer.Ordinal);
    private (string Row, string Copy)[]? _known;
    private string? _knownAt;

    /// <summary>Compares the configuration with the former one. It uses no disk, because the loop calls it.</summary>
    public void Follow(LogIndex index, ClusterDefinition definition)
    {
        (string Row, string Copy)[] now =
        [
            .. from row in definition.Replications
            from node in definition.Nodes
            where node is { IsActive: true, IsWitness: false }
            where node.HomeResources.Contains(row.Follows) || node.Backups.Any(b => b.Resource == row.Follows)
            select (row.Name, $"{node.Id} {row.Follows} {CopyPlace.Of(row)}"),
        ];
        var (before, at) = (_known ?? now, $"{index.Value}");
        var changed = before
            .Except(now)
            .Concat(now.Except(before))
            .Select(c => c.Row)
            .ToHashSet(StringComparer.Ordinal);
        foreach (var row in changed)
            _unrecorded[row] = new Revision(at, null);
        foreach (var row in definition.Replications.Where(r => !changed.Contains(r.Name)))
        {
            var since = _unrecorded.TryGetValue(row.Name, out var earlier) ? earlier.UnchangedSince : _knownAt ?? at;
            _unrecorded[row.Name] = new Revision(at, since);
        }
        (_known, _knownAt) = (now, at);
    }

    /// <summary>Ends the runs of the rows that have changed, or may have while the daemon was down. After a failure,
    /// the next call tries again.</summary>
    public void EndRuns()
    {
        foreach (var entry in _unrecorded)
        {
            var (row, (at, since)) = entry;
            if (BestEffort.Do(() => copies.Revisions.See(new CopyName(row, IsList: false), at, since)))
                _unrecorded.TryRemove(entry);
        }
    }

    private sealed record Revision(string At, string? UnchangedSince);
}
