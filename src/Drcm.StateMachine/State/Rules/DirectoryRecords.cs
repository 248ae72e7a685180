using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State.Rules;

/// <summary>Keeps <see cref="ClusterState.Directories"/>. No event is about them alone: they follow from starts,
/// deaths, boots and the results of pushes.</summary>
internal static class DirectoryRecords
{
    /// <summary>A push may notice a fault so long before a check does. The log's wall clock is good enough here: a step
    /// only decides whether an operator is asked.</summary>
    private static readonly TimeSpan SameFaultWithin = TimeSpan.FromMinutes(2);

    /// <param name="before">The state without the event.</param>
    /// <param name="state">The state with it.</param>
    public static ClusterState After(ClusterState before, ClusterState state, EventContext context, ClusterEvent e)
    {
        var rows = state.Level < FeatureLevel.Sixth ? [] : state.Definition?.Replications ?? [];
        if (rows.IsEmpty && state.Directories.IsEmpty)
            return state;
        var all = state.Directories.Clear();
        foreach (var row in rows)
        {
            var known =
                state.Directories.GetValueOrDefault(row.Name) is { } same && same.Place == PlaceOf(row) ? same : null;
            var next = SlotOf(state, row) is { } slot
                ? new Step(before, state, context, row, slot).After(known, e)
                : known;
            if (next is not null)
                all = all.Add(row.Name, next);
        }
        return state with { Directories = all };
    }

    /// <summary>The slot that the row follows; null: it has none at present.</summary>
    public static SlotState? SlotOf(ClusterState state, ReplicationDefinition row) =>
        state.SlotsOf(row.Follows).FirstOrDefault(slot => !slot.IsRetired);

    private static string PlaceOf(ReplicationDefinition row) => $"{row.Follows} {row.Directory}";

    /// <summary>What one event means for one row.</summary>
    private sealed class Step(
        ClusterState before,
        ClusterState state,
        EventContext context,
        ReplicationDefinition row,
        SlotState slot
    )
    {
        private IEnumerable<NodeId> Candidates =>
            Topology.Of(state.Definition!).Slots[slot.Id].Candidates.Select(c => state.Definition!.Nodes[c].Id);

        public DirectoryState? After(DirectoryState? known, ClusterEvent e)
        {
            var isPush = (e as SyncFinished)?.Name == row.Name || (e as SyncFailed)?.Name == row.Name;
            if (slot.Owner is { } owner && known?.Token != slot.Token && (slot.Phase == SlotPhase.Started || isPush))
                known = Written(known ?? First(owner), owner);
            if (known is null)
                return null;
            known = e switch
            {
                SyncFinished push when isPush => Pushed(known, push),
                SyncFailed push when isPush => known.With(
                    push.To,
                    Failed(known.On(push.To) with { HasBooted = false }, push.Source)
                ),
                SlotRevoked stop when stop.Slot == slot.Id && row.Handover == TimeSpan.Zero => WithoutLastPush(known),
                NodeStarted start => Started(known, start),
                NodeUnfit bad when HostFault.Of(bad.What) is null => Hindered(known, bad.Node, isHindered: true),
                NodeFit good when HostFault.Of(good.What) is null => Hindered(known, good.Node, isHindered: false),
                LinkLost lost => Hindered(known, lost.Node, isHindered: true),
                LinkRestored restored => Hindered(known, restored.Node, isHindered: false),
                MoveRequested move when IsOfUnit(move.Slot) => Wanted(known, move.Target),
                ClusterConfigured => known with
                {
                    Copies = known.Copies.RemoveRange(known.Copies.Keys.Except(Candidates)),
                },
                _ => known,
            };
            if (slot.Phase is not (SlotPhase.Started or SlotPhase.Revoked))
                return known;
            foreach (var (node, copy) in known.Copies)
            {
                if (node != known.Writer && state.Nodes.GetValueOrDefault(node)?.Status != NodeStatus.Up)
                    known = known.With(node, Behind(copy));
            }
            return known;
        }

        /// <summary>After an upgrade, copies count as current until the owner has reported them.</summary>
        private DirectoryState First(NodeId owner) =>
            (before.Level < FeatureLevel.Sixth ? Candidates : []).Aggregate(
                new DirectoryState(row.Name, PlaceOf(row), context.Index, owner, slot.Token),
                (first, node) => first.With(node, new(slot.Token, HasAll: false))
            );

        private DirectoryState Written(DirectoryState known, NodeId owner) =>
            known
                .Copies.Aggregate(known, (all, c) => all.With(c.Key, Passed(c.Value, known.On(owner))))
                .With(owner, new(slot.Token, HasAll: true)) with
            {
                Writer = owner,
                Token = slot.Token,
            };

        /// <summary>A copy after the resource has started on another one.</summary>
        private DirectoryCopy Passed(DirectoryCopy copy, DirectoryCopy started)
        {
            copy = copy with { HasBooted = false, IsAccepted = false, HasMissedLastPush = false, SharesFault = false };
            if (!started.IsOld || !copy.IsNewerThan(started) || copy.Claim == CopyClaim.Held)
                return copy;
            var isChosen = started is { Claim: CopyClaim.Held, IsAccepted: true };
            return Behind(copy) with { Claim = isChosen ? CopyClaim.Overruled : CopyClaim.Held };
        }

        private DirectoryState Pushed(DirectoryState known, SyncFinished push)
        {
            var failed = push.IsLast ? 0 : known.On(push.To).FailedHandovers;
            return known.With(push.To, new(slot.Token, HasAll: push.IsLast) { FailedHandovers = failed });
        }

        /// <summary>Only a failure beside a running resource puts a copy behind. An owner that stops because its link
        /// or its disk has failed cannot push either, and must not keep the resource from the other nodes.</summary>
        private DirectoryCopy Failed(DirectoryCopy copy, PushSource source) =>
            source switch
            {
                PushSource.Empty => copy.Claim != CopyClaim.None
                    ? copy
                    : new(slot.Token, HasAll: false) { IsAccepted = copy.IsAccepted },
                PushSource.Unusable => copy,
                PushSource.Usable when slot.Phase == SlotPhase.Revoked && !copy.IsBehind => copy with
                {
                    HasMissedLastPush = true,
                    FailedHandovers = copy.FailedHandovers + 1,
                },
                PushSource.Usable => Behind(copy),
            };

        /// <summary>With <c>handover=0</c>, a current copy is as good as that of the owner.</summary>
        private static DirectoryState WithoutLastPush(DirectoryState known) =>
            known
                .Copies.Where(c => !c.Value.IsBehind)
                .Aggregate(known, (all, c) => all.With(c.Key, new(known.Token, HasAll: true)));

        /// <summary>A node that has lost its spool has probably lost the directory too.</summary>
        private DirectoryState Started(DirectoryState known, NodeStarted e)
        {
            var (former, node) = (before.Nodes[e.Node], state.Nodes[e.Node]);
            if (!Candidates.Contains(e.Node) || slot.IsPlacedOn(e.Node))
                return known;
            var copy = node.IsReplaced && former.Identity != node.Identity ? DirectoryCopy.None : known.On(e.Node);
            return known.With(e.Node, copy with { HasBooted = copy.HasBooted || former.BootId != node.BootId });
        }

        private DirectoryState Hindered(DirectoryState known, NodeId node, bool isHindered) =>
            known
                .Copies.Where(c => node == known.Writer && c.Value.IsBehind && c.Value.Token == known.Token)
                .Where(c => !isHindered || context.At - c.Value.BehindSince <= SameFaultWithin)
                .Aggregate(known, (all, c) => all.With(c.Key, c.Value with { SharesFault = isHindered }));

        /// <summary>The command is refused unless the operator has accepted an old copy.</summary>
        private DirectoryState Wanted(DirectoryState known, NodeId target)
        {
            var copy = known.On(target);
            var isAccepted = copy.IsBehind || slot.Phase != SlotPhase.Started;
            return known.With(target, copy with { IsAccepted = isAccepted });
        }

        private DirectoryCopy Behind(DirectoryCopy copy) =>
            copy.BehindAt == LogIndex.None ? copy with { BehindAt = context.Index, BehindSince = context.At } : copy;

        private bool IsOfUnit(SlotId id) =>
            Topology.Of(state.Definition!).Slots[slot.Id].Unit.Members.Any(member => member.Id == id);
    }
}
