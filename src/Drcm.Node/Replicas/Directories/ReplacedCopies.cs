using System.Collections.Concurrent;
using Drcm.Node.Replicas.Directories.Trees;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;

namespace Drcm.Node.Replicas.Directories;

/// <summary>Keeps a resource from starting on a directory that has taken the place of this node's copy. Without the
/// copy's disk, each start fails. On an empty directory, it fails while another node has a copy. Thread-safe.</summary>
/// <remarks>The copy then counts as out of reach, so the takeover is announced as after a crash. An empty one that is
/// not the last writer's is forgotten, and refuses only one assignment: it may be a spool on tmpfs.</remarks>
internal sealed class ReplacedCopies(NodeId self, CopyRecords records, TimeProvider time)
{
    private readonly ConcurrentDictionary<string, (LogIndex Token, long At)> _found = new(StringComparer.Ordinal);

    /// <summary>For each copy without its disk: its record and the ctime of the directory, at the first refusal.
    /// </summary>
    private readonly ConcurrentDictionary<LocalCopy, (CopyRecord Record, long Changed)> _bare = new();

    /// <param name="report">Tells the log; false: that has failed.</param>
    /// <returns>Null: the resource may start.</returns>
    /// <exception cref="IOException">The spool or the directory fails.</exception>
    public async Task<string?> WhyNotStartAsync(
        ClusterState state,
        ReplicatedFiles files,
        Func<ReportPush, Task<bool>> report
    )
    {
        if (files.Slot is not { Phase: SlotPhase.Assigned } slot || slot.Owner != self)
            return null;
        var copies = records.Of(files).ToList();
        var gone = new ReportPush(files.Name, slot.Id, slot.Token, self, self, IsComplete: false, "");
        // A directory that has left a list keeps its last record.
        var newest = copies.Select(copy => copy.Record.Token).DefaultIfEmpty().Max();
        foreach (var copy in copies.Where(copy => copy.Record.Token == newest))
        {
            if (await WhyNoDiskAsync(copy, state.Directories.GetValueOrDefault(files.Name), gone, report) is { } lack)
                return lack;
        }
        if (!state.Directories.TryGetValue(files.Name, out var known) || !copies.TrueForAll(copy => copy.IsEmpty()))
            return null;
        var isReplaced = copies.Exists(copy => copy.IsReplaced());
        if (isReplaced && _found.GetValueOrDefault(files.Name).Token != slot.Token)
            _found[files.Name] = (slot.Token, time.GetTimestamp());
        if (!_found.TryGetValue(files.Name, out var found) || found.Token != slot.Token)
            return null;
        var own = known.On(self);
        // After everything was off, the other nodes probably boot too.
        var waits = own.HasBooted && time.GetElapsedTime(found.At) < files.Wait;
        var isHeld = own.Claim == CopyClaim.Held;
        var refuses =
            isHeld || Others(known).Any(node => waits || state.Nodes.GetValueOrDefault(node)?.Status == NodeStatus.Up);
        var why =
            $"{Words.List([.. copies.Select(copy => copy.Directory)])} is missing or empty, "
            + "and is not the directory that had the files; mount its disk";
        gone = gone with { Detail = why };
        // The log has to remember changes that may exist only on the missing disk.
        if (refuses && (isHeld || known.Writer == self))
        {
            if (!own.IsBehind)
                _ = await report(gone with { Source = PushSource.Missing });
        }
        else if (isReplaced)
        {
            if (!await report(gone with { Source = PushSource.Replaced }))
                return why;
            copies.ForEach(copy => copy.Forget());
        }
        return refuses ? $"{why}, or create a file in it" : null;
    }

    /// <summary>An operator gives the disk up by changing the directory after a refusal. The log then forgets the
    /// copy, so the other copies are held.</summary>
    /// <param name="known">Null: the log knows no copies.</param>
    private async Task<string?> WhyNoDiskAsync(
        LocalCopy copy,
        DirectoryState? known,
        ReportPush gone,
        Func<ReportPush, Task<bool>> report
    )
    {
        if (copy.WhyNoDisk() is not { } why)
            return null;
        var now = (copy.Record, new Tree(copy.Directory).Look("").Changed);
        if (_bare.AddOrUpdate(copy, now, (_, first) => first.Record == now.Record ? first : now) == now)
        {
            if (known?.On(self).IsBehind == false)
                _ = await report(gone with { Detail = why, Source = PushSource.Missing });
            return $"{why}; {LocalCopy.MountOrGiveUp} create a file in {copy.Directory} to serve what is there";
        }
        if (known is not null && !await report(gone with { Detail = why, Source = PushSource.Replaced }))
            return why;
        copy.Forget();
        return null;
    }

    /// <summary>The other nodes that have a copy. A writer is behind only if it does not find its own.</summary>
    private IEnumerable<NodeId> Others(DirectoryState known) =>
        from copy in known.Copies
        where copy.Key != self && copy.Value.Token != LogIndex.None
        where copy.Key != known.Writer || !copy.Value.IsBehind
        select copy.Key;
}
