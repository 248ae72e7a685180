using System.Collections.Concurrent;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.Node.Replicas.Directories;

/// <summary>Keeps a resource from starting on an empty directory that has taken the place of this node's copy, as a
/// mount point does after a boot without its disk. The log forgets that copy, and the start fails while another node
/// has one. Thread-safe.</summary>
/// <remarks>Only one assignment is refused, because the directory may be empty on purpose, such as a spool on tmpfs.
/// </remarks>
internal sealed class ReplacedCopies(NodeId self, CopyRecords records, TimeProvider time)
{
    private readonly ConcurrentDictionary<string, (LogIndex Token, long At)> _found = new(StringComparer.Ordinal);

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
        if (!state.Directories.TryGetValue(files.Name, out var known) || !copies.TrueForAll(copy => copy.IsEmpty()))
            return null;
        var why =
            $"{Words.List([.. copies.Select(copy => copy.Directory)])} is missing or empty, "
            + "and is not the directory that had the files; mount its disk";
        if (copies.Exists(copy => copy.IsReplaced()))
        {
            // The log has to remember changes that exist only on the missing disk.
            if (known.On(self).Claim == CopyClaim.Held)
                return why;
            var gone = new ReportPush(files.Name, slot.Id, slot.Token, self, self, IsComplete: false, why);
            if (!await report(gone with { Source = PushSource.Replaced }))
                return why;
            _found[files.Name] = (slot.Token, time.GetTimestamp());
            copies.ForEach(copy => copy.Forget());
        }
        if (!_found.TryGetValue(files.Name, out var found) || found.Token != slot.Token)
            return null;
        // After everything was off, the other nodes probably boot too.
        var waits = known.On(self).HasBooted && time.GetElapsedTime(found.At) < files.Wait;
        return known.Copies.Any(other =>
            other.Key != self
            && other.Value.Token != LogIndex.None
            && (waits || state.Nodes.GetValueOrDefault(other.Key)?.Status == NodeStatus.Up)
        )
            ? $"{why}, or create a file in it"
            : null;
    }
}
