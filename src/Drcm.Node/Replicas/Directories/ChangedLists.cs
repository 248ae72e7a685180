using System.Collections.Concurrent;

namespace Drcm.Node.Replicas.Directories;

/// <summary>The directories that a run of their list has left out. They are treated like <see cref="ChangedRows"/>: the
/// next push keeps what it replaces. A list is a script, so it can name other directories without an edit.</summary>
internal sealed class ChangedLists(CopyHistory copies)
{
    private readonly ConcurrentDictionary<CopyName, ConcurrentDictionary<string, bool>> _offered = new();

    /// <summary>Begins a run. It also ends the one before, because a run that fails does not report its end.</summary>
    public void BeginRun(CopyName list)
    {
        EndRun(list);
        _offered[list] = new(StringComparer.Ordinal);
    }

    public void Offer(CopyName list, string directory) => _offered.GetValueOrDefault(list)?.TryAdd(directory, true);

    public void EndRun(CopyName list)
    {
        if (!_offered.TryRemove(list, out var offered))
            return;
        BestEffort.Do(() =>
        {
            foreach (var (directory, _) in copies.Records.All(list))
            {
                if (directory.Length > 0 && !offered.ContainsKey(directory))
                    copies.Records.Change(new CopyPlace(list, directory), record => record.Missing());
            }
        });
    }
}
