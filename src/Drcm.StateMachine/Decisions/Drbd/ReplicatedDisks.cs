using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model.Fencing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Replicas;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Drbd;

/// <summary>Decides which copies of a DRBD resource may be used (docs/drbd.md).</summary>
internal static class ReplicatedDisks
{
    /// <summary>The end of the reason of each entry that accepts a loss.</summary>
    public const string LossAccepted = "what it lacks is lost";

    /// <summary>Frees file systems whose owner is down. Its DRBD froze the writes when it lost its peer, and the log
    /// will not let it continue. So no fence device is needed.</summary>
    public static void Run(Plan plan, LeaderView view)
    {
        if (plan.State.Recovery is { } recovery)
            AcceptAfter(plan, recovery);
        foreach (var slot in plan.State.NotAtRest)
        {
            if (
                slot is { Phase: SlotPhase.Started, IsInRepair: true, Owner: { } owner }
                && !Maintenance.Covers(plan.State, slot.Id)
                && DiskRecords.Of(plan.State, slot.HeldIdentity) is { } own
                && own.IsSeenOutdated(owner)
            )
                plan.Emit(new SlotRevoked(slot.Id, slot.Token), NoStart(owner, slot.Id, own.Name));
            if (slot.Phase is not (SlotPhase.Unknown or SlotPhase.Releasing) || slot.IsOccupied)
                continue;
            if (DiskRecords.Of(plan.State, slot.HeldIdentity) is not { } disk || disk.GuardedFor != slot.Token)
                continue;
            if (
                plan.State.Nodes.GetValueOrDefault(slot.Owner!.Value)?.Status != NodeStatus.Down
                || Maintenance.Covers(plan.State, slot.Id)
            )
                continue;
            if (plan.BoardOf(view).SlotOf(slot.Id) is { } topology)
                TakeOver(plan, view, topology, slot, disk.Name);
        }
    }

    /// <summary>The guard comes in the same entry as the slot. If the owner had to report it, and failed before that,
    /// no other node could take over.</summary>
    public static void GuardNewOwners(Plan plan, LeaderView view)
    {
        if (plan.State.Level < FeatureLevel.Fourth)
            return;
        foreach (var topology in Topology.Of(plan.State.Definition!).Disks)
        {
            if (plan.IsFull)
                return;
            var slot = plan.State.Slots.GetValueOrDefault(topology.Id);
            if (slot is not { Phase: SlotPhase.Assigned, Owner: { } owner } || slot.Token != plan.Index)
                continue;
            var disk = FilesystemDefinition.DiskIn(slot.HeldIdentity);
            var heard = CurrentReports.Of(view, plan.State.Nodes[owner]);
            if (heard?.Report.Disks.FirstOrDefault(d => d.Disk == disk) is { IsGuarded: true } copy)
                Run(plan, new ReportDisk(DiskNews.Guarded, copy.Disk, owner, slot.Id, slot.Token));
        }
    }

    /// <summary>What a node knows about each DRBD resource.</summary>
    public static ImmutableArray<DiskOutlook> Outlooks(ClusterState state, LeaderView view)
    {
        if (state.Definition is not { } definition)
            return [];
        var stale = new StaleCopies(state, view);
        return
        [
            .. from slot in Topology.Of(definition).Disks
            let disk = ((FilesystemDefinition)slot.Resource).ReplicatedDisk
            let held = state.Slots.GetValueOrDefault(slot.Id)
            let owner = held?.Owner
            let copies = slot.Candidates.Select(c => CopyOn(definition.Nodes[c].Id, disk, owner, slot))
            let outlook = new DiskOutlook(disk, slot.Id, owner, [.. copies])
            {
                MountedSince = held is { Phase: SlotPhase.Started } ? held.Since : null,
                Heir = DiskLoss.Heir(state, slot),
            }
            select outlook with
            {
                SplitBrain = SplitBrainText.Of(outlook),
            },
        ];

        DiskCopy CopyOn(NodeId node, string disk, NodeId? owner, SlotTopology slot)
        {
            var isUp = state.Nodes.GetValueOrDefault(node)?.Status == NodeStatus.Up;
            var heard = view.Reports.GetValueOrDefault(node);
            var report = heard?.Report.Disks.FirstOrDefault(d => d.Disk == disk);
            var isOutdated = state.Disks.GetValueOrDefault(disk)?.Outdated.ContainsKey(node) == true;
            var whyNot =
                node == owner ? null
                : isUp ? stale.On(node, slot)
                : $"{node} is down";
            return new DiskCopy(node, isUp ? report : null, isOutdated, whyNot)
            {
                IsFrozen = !isUp && isOutdated && heard is { IsFresh: true } && report is { IsPrimary: true },
                LastAlone = !isUp && report is { IsAlone: true } ? report : null,
            };
        }
    }

    /// <summary>A node reports what its DRBD does.</summary>
    public static void Run(Plan plan, ReportDisk command)
    {
        var (disk, node, slot, at) = (command.Disk, command.Node, command.Slot, command.At);
        switch (command.News)
        {
            case DiskNews.Guarded:
                plan.Emit(
                    new DiskGuarded(disk, slot, at),
                    $"DRBD on {node} asks the log before it writes to {disk} alone: "
                        + $"no fence device is needed for {slot}"
                );
                break;
            case DiskNews.Unguarded:
                plan.Emit(
                    new DiskUnguarded(disk, slot, at),
                    $"DRBD on {node} may write to {disk} alone now: a takeover of {slot} waits for fencing; "
                        + "see drcm config check there"
                );
                break;
            case DiskNews.Current when MayBeAnotherHost(plan.State, command):
                plan.Refuse($"{node} does not report that {disk} is connected: the peer may be another host", slot);
                break;
            case DiskNews.Current when plan.State.Disks.GetValueOrDefault(disk)?.OutdatedAfter(at) is { } later:
                plan.Emit(
                    new DiskCurrent(disk, node, at),
                    $"DRBD calls the copy of {disk} on {node} current, so {node} may take over; "
                        + $"if the disk of {later} was replaced, the writes that only {later} had are lost"
                );
                break;
            case DiskNews.Current:
                plan.Emit(new DiskCurrent(disk, node, at), $"{node} has all writes to {disk} again, and may take over");
                break;
            case DiskNews.Lost when command.IsHeard:
                plan.Refuse($"{node} reaches the leader, so it decides itself about its peer", slot);
                break;
            case DiskNews.Lost when Maintenance.Covers(plan.State, slot):
                plan.Refuse($"{slot} stays on {node}: {Maintenance.Why(plan.State, slot)}", slot);
                break;
            case DiskNews.Lost:
                plan.Emit(
                    new SlotRevoked(slot, at),
                    $"neither the leader nor DRBD reaches {node}, so its writes to {disk} wait: "
                        + $"{slot} moves as soon as {node} is declared down"
                );
                break;
            case DiskNews.Behind:
                RecordBehind(plan, command);
                break;
            case DiskNews.Outdated:
                DecideWritingAlone(plan, command);
                break;
        }
    }

    private static void RecordBehind(Plan plan, ReportDisk command)
    {
        var (disk, node, slot, at) = (command.Disk, command.Node, command.Slot, command.At);
        if (
            plan.State.Slots.GetValueOrDefault(slot)?.Owner is { } owner
            && plan.State.Nodes.GetValueOrDefault(owner)?.Status != NodeStatus.Up
        )
        {
            plan.Refuse($"{owner} is not up: it calls no copy outdated", slot);
            return;
        }
        plan.Emit(
            new DiskOutdated(disk, node, slot, at),
            $"the copy of {disk} on {node} misses writes: it is outdated until DRBD has copied them"
        );
        // A start that is tried again could mount this copy when its disk is back.
        if (
            plan.State.Slots.GetValueOrDefault(slot) is { Phase: SlotPhase.Assigned } starting
            && starting.Owner == node
            && !Maintenance.Covers(plan.State, slot)
        )
            plan.Emit(new SlotRevoked(slot, at), NoStart(node, slot, disk));
    }

    /// <summary>Decides whether the owner may write without its peer, whose copy is then outdated.</summary>
    private static void DecideWritingAlone(Plan plan, ReportDisk command)
    {
        var (disk, node, slot, at) = (command.Disk, command.Node, command.Slot, command.At);
        if (
            plan.State.Slots.GetValueOrDefault(slot)?.Owner is { } owner
            && plan.State.Disks.GetValueOrDefault(disk)?.Outdated.ContainsKey(owner) == true
        )
        {
            plan.Refuse(
                $"the copy of {disk} on {owner} may lack writes, so {owner} does not continue without {node}",
                slot
            );
            return;
        }
        if (
            plan.State.Slots.TryGetValue(slot, out var held)
            && DiskRecords.Of(plan.State, held.HeldIdentity) is { } known
            && StaleCopies.IsUnwatched(plan.State, known, command.HasWatched)
        )
        {
            plan.Refuse(
                $"{held.Owner} has not watched {node} all the time, which may have written to {disk} alone",
                slot
            );
            return;
        }
        plan.Emit(
            new DiskOutdated(disk, node, slot, at),
            $"{slot} continues without {node}, whose copy of {disk} is outdated from now on"
        );
    }

    /// <summary>A node takes its only peer for the other node of cm.cfg, because DRBD 8.4 does not name it.</summary>
    private static bool MayBeAnotherHost(ClusterState state, ReportDisk report) =>
        report.IsUnconnected
        && state.Slots.GetValueOrDefault(report.Slot)?.Owner != report.Node
        && Topology.Of(state.Definition!).SlotOf(report.Slot) is { Candidates.Length: 2 };

    private static string NoStart(NodeId node, SlotId slot, string disk) =>
        $"{node} does not start {slot} with an outdated copy of {disk}";

    /// <summary>A recovery that leaves one copy accepts the loss for it. A copy that the log had called outdated before
    /// stays so.</summary>
    private static void AcceptAfter(Plan plan, RecoveryState recovery)
    {
        var (state, definition) = (plan.State, plan.State.Definition!);
        foreach (var slot in Topology.Of(definition).Disks)
        {
            if (DiskRecords.Of(state, slot.Identity) is not { Outdated.IsEmpty: false } disk)
                continue;
            // Lost nodes went down with the first state. One that has returned since is no survivor.
            if (
                slot.Candidates.Select(c => definition.Nodes[c].Id).Except(RecoveryState.StillLost(state)).ToArray()
                    is not [var left]
                || !disk.IsInDoubt(left)
                || state.Nodes.GetValueOrDefault(left)?.DownAt == disk.DoubtAt
            )
                continue;
            plan.Emit(
                new DiskCurrent(disk.Name, left, disk.DoubtAt),
                $"the recovery by {recovery.By} has left only the copy of {disk.Name} on {left}, which may not have "
                    + $"the newest writes: {LossAccepted}"
            );
        }
    }

    private static void TakeOver(Plan plan, LeaderView view, SlotTopology topology, SlotState slot, string disk)
    {
        var (board, owner) = (plan.BoardOf(view), slot.Owner!.Value);
        var next = topology
            .Candidates.Where(c => board.Id(c) != owner && board.CanTakeAll(c, topology.Unit, isReady: false))
            .Select(c => (NodeId?)board.Id(c))
            .FirstOrDefault();
        if (next is null)
        {
            var heir = DiskLoss.Heir(plan.State, topology) is { } older
                ? $" (if {owner} is lost for good: {StaleCopies.AcceptLoss(disk, older.Value)})"
                : "";
            plan.Refuse(
                $"{slot.Id} waits for {owner}, which has the newest copy of {disk}: no other node can take over{heir}",
                slot.Id
            );
            return;
        }
        plan.Emit(
            new DiskOutdated(disk, owner, slot.Id, slot.Token),
            $"{owner} is down, and {next} may use its copy of {disk}: the copy on {owner} is outdated from now on, "
                + $"and {slot.Id} may start elsewhere"
        );
        foreach (var user in StorageCut.UsersOf(plan.State.Definition!, [slot.Id.Resource]))
        {
            var unknown = plan.State.SlotsOf(user).Where(s => s.Phase == SlotPhase.Unknown && s.Owner == owner);
            foreach (var stuck in unknown.ToArray())
                plan.Emit(
                    new SlotCutOff(stuck.Id, stuck.Token, "DRBD"),
                    $"{owner} cannot write to {disk} any more: {stuck.Id}, which uses it, may start elsewhere"
                );
        }
    }
}
