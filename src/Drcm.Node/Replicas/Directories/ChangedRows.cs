using System.Collections.Concurrent;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Replicas.Directories;

/// <summary>The rows of <c>[CM_REPLICATION]</c> that were added or removed, or that copy other files or to
/// other nodes. While cm.cfg does not replicate a file, people may write or delete it on any node. So no copy counts as
/// a later state of another one any more, and the next push keeps what it replaces.</summary>
internal sealed class ChangedRows(CopyHistory copies)
{
    private readonly ConcurrentDictionary<string, bool> _changed = new(StringComparer.Ordinal);
    private (string Row, string Copy)[]? _known;

    /// <summary>Compares the configuration with the former one. It uses no disk, because the loop calls it.</summary>
    public void Follow(ClusterDefinition definition)
    {
        (string Row, string Copy)[] now =
        [
            .. from row in definition.Replications
            from node in definition.Nodes
            where node is { IsActive: true, IsWitness: false }
            where node.HomeResources.Contains(row.Follows) || node.Backups.Any(b => b.Resource == row.Follows)
            select (row.Name, $"{node.Id} {row.Follows} {CopyPlace.Of(row)}"),
        ];
        var before = _known ?? now;
        foreach (var (name, _) in before.Except(now).Concat(now.Except(before)))
            _changed[name] = true;
        _known = now;
    }

    /// <summary>Records that the runs of these rows have ended. After a failure, the next call tries again.</summary>
    public void EndRuns()
    {
        foreach (var (row, _) in _changed)
        {
            if (BestEffort.Do(() => EndRun(new CopyName(row, IsList: false))))
                _changed.TryRemove(row, out _);
        }
    }

    private void EndRun(CopyName name)
    {
        foreach (var (directory, _) in copies.Records.All(name))
            copies.Records.Change(new CopyPlace(name, directory), record => record.Missing());
    }
}
