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
        if (state.Level < FeatureLevel.Sixth || state.Definition is null)
            return state;
        var first = FirstOfList(state, e);
        if (state.Definition.Replications.IsEmpty && state.Directories.IsEmpty && first is null)
            return state;
        var all = state.Directories.Clear();
        foreach (var files in ReplicatedFiles.All(state).Append(first).OfType<ReplicatedFiles>())
        {
            if (e is SyncFailed { Source: PushSource.Unlisted } dropped && dropped.Name == files.Name)
                continue;
            var known = state.Directories.GetValueOrDefault(files.Name);
            if (
                new Step(before, state, context, files).After(known?.Place == files.Place ? known : null, e) is { } next
            )
                all = all.SetItem(files.Name, next);
        }
        return state with { Directories = all };
    }

    /// <summary>Lists are not in cm.cfg, so the log learns of one from a push.</summary>
    private static ReplicatedFiles? FirstOfList(ClusterState state, ClusterEvent e)
    {
        var (name, home, from, to) = e switch
        {
            SyncFinished push => (push.Name, push.Slot.Home, push.From, push.To),
            SyncFailed push => (push.Name, push.Slot.Home, push.From, push.To),
            _ => ("", default, default, default),
        };
        return ReplicatedFiles.ListOf(name) is null
            ? null
            : ReplicatedFiles.Of(state, name, new(home, from == home ? to : from));
    }

    /// <summary>What one event means for one row or list.</summary>
    private sealed class Step(ClusterState before, ClusterState state, EventContext context, ReplicatedFiles files)
    {
        private SlotState Slot => files.Slot;

        private IEnumerable<NodeId> Candidates =>
            Topology
                .Of(state.Definition!)
                .Slots[Slot.Id]
                .Candidates.Select(c => state.Definition!.Nodes[c].Id)
                .Where(files.IsFor);

        public DirectoryState? After(DirectoryState? known, ClusterEvent e)
        {
            if (e is SyncFailed { Source: PushSource.Replaced } gone && gone.Name == files.Name)
                return known is null ? null : Without(known, gone.From);
            if (e is SyncFailed { Source: PushSource.Missing } away && away.Name == files.Name)
                return known?.With(away.From, Behind(known.On(away.From)));
            var isPush = (e as SyncFinished)?.Name == files.Name || (e as SyncFailed)?.Name == files.Name;
            var isNewOwner = known?.Token != Slot.Token && (Slot.Phase == SlotPhase.Started || isPush);
            if (Slot.Owner is { } owner && isNewOwner && files.IsFor(owner))
                known = Written(known ?? First(owner), owner);
            if (known is null)
                return null;
            if (known.Token != Slot.Token && MayHaveRunOn(e) is { } unconfirmed && files.IsFor(unconfirmed))
                known = Written(known, unconfirmed);
            known = e switch
            {
                SyncFinished push when isPush => Pushed(known, push),
                SyncFailed push when isPush => known.With(
                    push.To,
                    Failed(known.On(push.To) with { HasBooted = false }, push.Source)
                ),
                SlotRevoked stop when stop.Slot == Slot.Id && files.Handover == TimeSpan.Zero => WithoutLastPush(known),
                NodeStarted start => Started(known, start),
                NodeUnfit bad when HostFault.Of(bad.What) is null => Hindered(known, bad.Node, isHindered: true),
                NodeFit good when HostFault.Of(good.What) is null => Hindered(known, good.Node, isHindered: false),
                LinkLost lost => Hindered(known, lost.Node, isHindered: true),
                LinkRestored restored => Hindered(known, restored.Node, isHindered: false),
                MoveRequested move when files.Members.Contains(move.Slot) && files.IsFor(move.Target) => Wanted(
                    known,
                    move.Target
                ),
                ClusterConfigured => known with
                {
                    Copies = known.Copies.RemoveRange(known.Copies.Keys.Except(Candidates)),
                    Unsent = Candidates.Contains(known.Unsent ?? default) ? known.Unsent : null,
                },
                _ => known,
            };
            if (Slot.Phase is not (SlotPhase.Started or SlotPhase.Revoked))
                return known;
            foreach (var (node, copy) in known.Copies)
            {
                if (node != known.Writer && state.Nodes.GetValueOrDefault(node)?.Status != NodeStatus.Up)
                    known = known.With(node, Behind(copy));
            }
            return known;
        }

        /// <summary>The node that loses the slot with this event, unless it stops after a failed start. It serves
        /// before its start is in the log, and without a quorum that start never gets there.</summary>
        private NodeId? MayHaveRunOn(ClusterEvent e) =>
            !IsHeld(Slot)
            && before.Slots.GetValueOrDefault(Slot.Id) is { Owner: { } owner } held
            && IsHeld(held)
            && !(e is ResourceStopped && files.HasFailedOn(owner, before))
                ? owner
                : null;

        private static bool IsHeld(SlotState slot) => slot.IsPlaced || slot.Phase == SlotPhase.Revoked;

        /// <summary>If the writer has lost its copy, the newest other one takes its place. So a start without those
        /// files is announced like any start on an old copy.</summary>
        private static DirectoryState Without(DirectoryState known, NodeId node)
        {
            known = known.With(node, DirectoryCopy.None with { HasBooted = known.On(node).HasBooted });
            var newest = known.Copies.Keys.Aggregate(node, (a, b) => known.On(b).IsNewerThan(known.On(a)) ? b : a);
            return known.Writer == node ? known with { Writer = newest } : known;
        }

        /// <summary>After an upgrade, copies count as current until the owner has reported them.</summary>
        private DirectoryState First(NodeId owner) =>
            (before.Level < FeatureLevel.Sixth ? Candidates : []).Aggregate(
                new DirectoryState(files.Name, files.Place, context.Index, owner, Slot.Token) { Pair = files.Pair },
                (first, node) => first.With(node, new(Slot.Token, HasAll: false))
            );

        private DirectoryState Written(DirectoryState known, NodeId owner) =>
            known
                .Copies.Aggregate(known, (all, c) => all.With(c.Key, Passed(c.Value, known.On(owner))))
                .With(owner, new(Slot.Token, HasAll: true)) with
            {
                Writer = owner,
                Token = Slot.Token,
                Unsent =
                    known.Writer != owner && !known.IsCompleteOn(owner) ? known.Writer
                    : known.Unsent == owner ? null
                    : known.Unsent,
            };

        /// <summary>A copy after the resource has started on another one.</summary>
        private DirectoryCopy Passed(DirectoryCopy copy, DirectoryCopy started)
        {
            copy = copy with { IsAccepted = false, HasMissedLastPush = false, SharesFault = false };
            // An owner that is gone has not shown itself.
            if (IsHeld(Slot))
                copy = copy with { HasBooted = false };
            var isChosen = started is { Claim: CopyClaim.Held, IsAccepted: true };
            // It was held only for changes of the copy that serves again.
            if (isChosen && copy.Claim == CopyClaim.Held && copy.Token == started.Token && !copy.IsNewerThan(started))
                return copy with { Claim = CopyClaim.None };
            if (!started.IsOld || !copy.IsNewerThan(started) || copy.Claim == CopyClaim.Held)
                return copy;
            return Behind(copy) with { Claim = isChosen ? CopyClaim.Overruled : CopyClaim.Held };
        }

        private DirectoryState Pushed(DirectoryState known, SyncFinished push)
        {
            var failed = push.IsLast ? 0 : known.On(push.To).FailedHandovers;
            return known.With(push.To, new(Slot.Token, HasAll: push.IsLast) { FailedHandovers = failed }) with
            {
                Unsent = known.Unsent == push.To ? null : known.Unsent,
            };
        }

        /// <summary>Only a failure beside a running resource puts a copy behind. An owner that stops because its link
        /// or its disk has failed cannot push either, and must not keep the resource from the other nodes.</summary>
        private DirectoryCopy Failed(DirectoryCopy copy, PushSource source) =>
            source switch
            {
                PushSource.Empty => copy.Claim != CopyClaim.None
                    ? copy
                    : new(Slot.Token, HasAll: false) { IsAccepted = copy.IsAccepted },
                PushSource.Unusable or PushSource.Unlisted or PushSource.Replaced or PushSource.Missing => copy,
                PushSource.Usable when Slot.Phase == SlotPhase.Revoked && !copy.IsBehind => copy with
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
            if (!Candidates.Contains(e.Node) || Slot.IsPlacedOn(e.Node))
                return known;
            var copy = node.IsReplaced && former.Identity != node.Identity ? DirectoryCopy.None : known.On(e.Node);
            var wasOff = former.BootId != node.BootId || former.IsOff;
            return known.With(e.Node, copy with { HasBooted = copy.HasBooted || wasOff });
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
            var isAccepted = copy.IsBehind || Slot.Phase != SlotPhase.Started;
            return known.With(target, copy with { IsAccepted = isAccepted });
        }

        private DirectoryCopy Behind(DirectoryCopy copy) =>
            copy.BehindAt == LogIndex.None ? copy with { BehindAt = context.Index, BehindSince = context.At } : copy;
    }
}
