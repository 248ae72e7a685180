using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Directories;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.StateMachine.Views.Status;

/// <summary>The copies of replicated directories in status, alerts and metrics.</summary>
internal sealed class DirectoryStatus : ReplicaStatus
{
    private static readonly ReplicaGauge Current = new(
        "drcm_directory_copy_current",
        "",
        "1: the node is the owner of a replicated directory, or gets its pushes."
    );

    private static readonly ReplicaGauge Age = new(
        "drcm_directory_copy_age",
        "s",
        "Age of the node's copy of a replicated directory: what a takeover would lose."
    );

    public override ImmutableArray<ReplicaGauge> Gauges { get; } = [Current, Age];

    public override IEnumerable<ReplicaReading> Readings(ClusterStatus status, ClusterState state, LeaderView view)
    {
        foreach (var copy in status.DirectoryCopies)
        {
            ImmutableArray<(string, string)> labels = [("replication", copy.Name), ("node", copy.Node)];
            yield return new(Current, !copy.IsBehind, labels);
            if (copy.Through is { } through && copy.Node != copy.Writer)
                yield return new(Age, Math.Max(0, (status.At - through).TotalSeconds), labels);
        }
    }

    public override ClusterStatus WithLines(ClusterStatus status, ClusterState state, LeaderView view) =>
        status with
        {
            DirectoryCopies = state.Definition is null ? [] : [.. Lines(state, new OldCopies(state, view))],
        };

    internal override IEnumerable<Finding> Findings(ClusterStatus status) => DirectoryFindings.Of(status);

    /// <summary>A list has no direction while its resources are stopped in part, or on both nodes.</summary>
    private static string? WhyNotPushed(ClusterState state, ReplicatedFiles files) =>
        files is { Row: null, Slot.Phase: SlotPhase.Started }
        && files.Members.All(id =>
            state.Slots.GetValueOrDefault(id) is { Phase: SlotPhase.Started } or { Stop: not null }
        )
        && files.OwnerIn(state) is { Node: null } side
            ? side.WhyNobody
            : null;

    private static IEnumerable<DirectoryCopyLine> Lines(ClusterState state, OldCopies copies) =>
        from pair in copies.All
        let known = pair.Known
        let slot = pair.Row.Slot
        from candidate in Topology.Of(state.Definition!).Slots[slot.Id].Candidates
        let node = state.Definition!.Nodes[candidate]
        where node is { IsActive: true, IsWitness: false } && pair.Row.IsFor(node.Id)
        let copy = known.On(node.Id)
        let isWriter = node.Id == known.Writer
        let report = copies.ReportOf(known, node.Id) is { } own
        && (isWriter ? known.Unsent is not null : own.Token >= copy.Token)
            ? own
            : null
        select new DirectoryCopyLine(
            known.Name,
            $"{slot.Id}",
            node.Id.Value,
            known.Writer.Value,
            copy.IsBehind,
            copy.IsBehind && copy.Token != LogIndex.None ? copy.BehindSince : null,
            copy.IsFailbackFutile && node.Id == slot.Id.Home,
            slot.Phase == SlotPhase.Free
                && !known.IsCompleteOn(node.Id)
                && copies.WaitLeft(pair.Row, known, node.Id) > TimeSpan.Zero,
            copy.Claim == CopyClaim.Held,
            report?.Through,
            isWriter && report?.IsInterrupted == true,
            isWriter ? known.Unsent?.Value : null,
            copy.FailedHandovers > 0,
            isWriter ? WhyNotPushed(state, pair.Row) : null
        );
}
