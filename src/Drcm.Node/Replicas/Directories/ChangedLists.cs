using System.Collections.Concurrent;
using Drcm.StateMachine.Replicas.Directories;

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
        if (_offered.TryRemove(list, out var offered))
            ChangeAll(list, (directory, record) => offered.ContainsKey(directory) ? record : record.Missing());
    }

    /// <summary>A run was refused, or came before this daemon's start, so nobody knows what it has left out. The
    /// receiver of the next push then checks whether its files have changed.</summary>
    public void MissRun(CopyName list) => ChangeAll(list, (_, record) => record.EndingRun());

    private void ChangeAll(CopyName list, Func<string, CopyRecord, CopyRecord> change) =>
        BestEffort.Do(() =>
        {
            foreach (var (directory, _) in copies.Records.All(list).Where(known => known.Directory.Length > 0))
                copies.Records.Change(new CopyPlace(list, directory), record => change(directory, record));
        });
}
