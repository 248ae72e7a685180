using System.Collections.Concurrent;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.Node.Replicas.Directories;

/// <summary>Keeps a resource from starting on a directory that has taken the place of this node's copy, as a mount
/// point does after a boot without its disk. That is an empty directory, or one on another file system. The start fails
/// while another node has a copy. Thread-safe.</summary>
/// <remarks>The last writer's copy then counts as out of reach, so the takeover is announced as after a crash. Any
/// other copy is forgotten, and refuses only one assignment: it may be empty on purpose, such as a spool on tmpfs.
/// </remarks>
internal sealed class ReplacedCopies(NodeId self, CopyRecords records, TimeProvider time)
{
    private readonly ConcurrentDictionary<string, (Sight Seen, string Why, long At)> _found = new(
        StringComparer.Ordinal
    );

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
        if (!state.Directories.TryGetValue(files.Name, out var known))
            return null;
        var copies = records.Of(files).ToList();
        var (seen, replaced) = (
            new Sight(slot.Token, string.Join(' ', copies.Select(c => c.Changed))),
            WhyReplaced(copies)
        );
        if (replaced is not null && _found.GetValueOrDefault(files.Name).Seen != seen)
            _found[files.Name] = (seen, replaced, time.GetTimestamp());
        if (!_found.TryGetValue(files.Name, out var found) || found.Seen != seen)
            return null;
        var own = known.On(self);
        // After everything was off, the other nodes probably boot too.
        var waits = own.HasBooted && time.GetElapsedTime(found.At) < files.Wait;
        var isHeld = own.Claim == CopyClaim.Held;
        var refuses =
            isHeld || Others(known).Any(node => waits || state.Nodes.GetValueOrDefault(node)?.Status == NodeStatus.Up);
        var why = $"{found.Why}; mount its disk";
        var gone = new ReportPush(files.Name, slot.Id, slot.Token, self, self, IsComplete: false, why);
        // The log has to remember changes that may exist only on the missing disk.
        if (refuses && (isHeld || known.Writer == self))
        {
            if (!own.IsBehind)
                _ = await report(gone with { Source = PushSource.Missing });
        }
        else if (replaced is not null)
        {
            if (!await report(gone with { Source = PushSource.Replaced }))
                return why;
            copies.ForEach(copy => copy.Forget());
        }
        return refuses ? $"{why}, or create a file in it" : null;
    }

    /// <returns>A clause; null: the copies are where their records say.</returns>
    private static string? WhyReplaced(List<LocalCopy> copies)
    {
        if (copies.TrueForAll(copy => copy.IsEmpty()) && copies.Exists(copy => copy.IsReplaced()))
        {
            return $"{Words.List([.. copies.Select(copy => copy.Directory)])} is missing or empty, "
                + "and is not the directory that had the files";
        }
        // A directory that has left a list keeps its last record.
        var newest = copies.Select(copy => copy.Record.Token).DefaultIfEmpty().Max();
        return copies.Find(copy => copy.Record.Token == newest && copy.IsOnOtherDisk()) is { } moved
            ? $"{moved.Directory} is no longer on the file system at {moved.Record.Disk}, which had the files"
            : null;
    }

    /// <summary>The other nodes that have a copy. A writer is behind only if it does not find its own.</summary>
    private IEnumerable<NodeId> Others(DirectoryState known) =>
        from copy in known.Copies
        where copy.Key != self && copy.Value.Token != LogIndex.None
        where copy.Key != known.Writer || !copy.Value.IsBehind
        select copy.Key;

    /// <summary>A refusal lasts until the assignment ends, or one of the directories changes.</summary>
    private readonly record struct Sight(LogIndex Token, string Changes);
}
