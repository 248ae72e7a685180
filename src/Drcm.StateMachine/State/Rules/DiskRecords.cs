using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State.Rules;

/// <summary>What events do to the record of a DRBD resource. Only the owner of its file system may call a copy
/// outdated. If the owner is down, an entry about its own copy frees its slot.</summary>
internal static class DiskRecords
{
    /// <summary>The record of the disk that an exclusive file system is on; null: it is on no DRBD resource.</summary>
    /// <param name="identity">As <see cref="SlotState.HeldIdentity"/>.</param>
    public static DiskState? Of(ClusterState state, string identity) =>
        FilesystemDefinition.DiskIn(identity) is { } name
            ? state.Disks.GetValueOrDefault(name) ?? new DiskState(name)
            : null;

    public static Outcome Apply(ClusterState state, DiskGuarded e)
    {
        if (Holding(state, e.Disk, e.Slot, e.Token, out var disk) is { } whyNot)
            return whyNot;
        return disk.GuardedFor == e.Token
            ? $"this is known of {e.Disk}"
            : Put(state, disk with { GuardedFor = e.Token });
    }

    public static Outcome Apply(ClusterState state, DiskUnguarded e)
    {
        if (Holding(state, e.Disk, e.Slot, e.Token, out var disk) is { } whyNot)
            return whyNot;
        return disk.GuardedFor != e.Token
            ? $"this is known of {e.Disk}"
            : Put(state, disk with { GuardedFor = LogIndex.None });
    }

    public static Outcome Apply(ClusterState state, EventContext context, DiskOutdated e)
    {
        if (Holding(state, e.Disk, e.Slot, e.Token, out var disk) is { } whyNot)
            return whyNot;
        var slot = state.Slots[e.Slot];
        var isDown = state.Nodes.GetValueOrDefault(slot.Owner!.Value)?.Status != NodeStatus.Up;
        var outdated = Put(state, disk with { Outdated = disk.Outdated.SetItem(e.Node, context.Index) });
        if (e.Node != slot.Owner)
            return isDown ? $"{slot.Owner} is not up: it calls no copy outdated" : outdated;
        if (!isDown)
            return state.Level >= FeatureLevel.Fourth ? outdated : $"{e.Node} is up: its own copy is the newest";
        return slot.Phase is SlotPhase.Unknown or SlotPhase.Releasing
            ? SlotChanges.Put(outdated, SlotChanges.Freed(slot, context))
            : $"{e.Slot} is {Words.Of(slot.Phase)}; nobody waits for its owner";
    }

    public static Outcome Apply(ClusterState state, DiskCurrent e)
    {
        if (!state.Disks.TryGetValue(e.Disk, out var disk))
            return $"{e.Disk} is no disk of this cluster";
        return disk.Outdated.GetValueOrDefault(e.Node) == e.After && e.After != LogIndex.None
            ? Put(state, disk with { Outdated = disk.Outdated.Remove(e.Node) })
            : $"this is not about the newest loss of {e.Node}";
    }

    /// <summary>When a node of a pair begins to continue alone without having watched, the other node may have written
    /// alone before. It has not if it has neither a current copy nor the file system.</summary>
    /// <param name="first">Index of the first state of the generation.</param>
    public static ImmutableSortedDictionary<string, DiskState> Alone(
        ClusterState state,
        NodeId node,
        bool hasWatched,
        LogIndex first
    ) =>
        hasWatched
            ? state.Disks
            : InDoubt(state, first, (disk, slot, other) =>
                other != node && (!disk.Outdated.ContainsKey(other) || slot?.Owner == other)
            );

    /// <summary>After a recovery, the log may lack any entry.</summary>
    /// <param name="first">Index of the first state of the generation.</param>
    public static ImmutableSortedDictionary<string, DiskState> Recovered(ClusterState state, LogIndex first) =>
        InDoubt(state, first, (_, _, _) => true);

    /// <summary>Calls all copies of a disk outdated if one of its nodes may have written without this log. Earlier
    /// entries stay as they are.</summary>
    private static ImmutableSortedDictionary<string, DiskState> InDoubt(
        ClusterState state,
        LogIndex first,
        Func<DiskState, SlotState?, NodeId, bool> mayHaveWritten
    )
    {
        var disks = state.Disks;
        if (state.Level < FeatureLevel.Fourth || state.Definition is not { } definition)
            return disks;
        foreach (var slot in Topology.Of(definition).Disks)
        {
            NodeId[] nodes = [.. slot.Candidates.Select(c => definition.Nodes[c].Id)];
            if (
                nodes.Length < 2
                || Of(state, slot.Identity) is not { } disk
                || !nodes.Any(n => mayHaveWritten(disk, state.Slots.GetValueOrDefault(slot.Id), n))
            )
                continue;
            var added = nodes.Where(n => !disk.Outdated.ContainsKey(n)).Select(n => KeyValuePair.Create(n, first));
            disks = disks.SetItem(disk.Name, disk with { DoubtAt = first, Outdated = disk.Outdated.SetItems(added) });
        }
        return disks;
    }

    /// <summary>Why the token is not that of the present owner; null: it is.</summary>
    private static string? Holding(ClusterState state, string name, SlotId id, LogIndex token, out DiskState disk)
    {
        disk = new DiskState(name);
        if (!state.Slots.TryGetValue(id, out var slot))
            return $"{id} is not a slot of this cluster";
        if (slot.Token != token || slot.Owner is null)
            return $"token {token} of {id} is not the current one, {slot.Token}";
        if (Of(state, slot.HeldIdentity) is not { } held || held.Name != name)
            return $"{id} is not on {DiskSource.NameOf(name)}";
        disk = held;
        return null;
    }

    private static ClusterState Put(ClusterState state, DiskState disk) =>
        state with
        {
            Disks = state.Disks.SetItem(disk.Name, disk),
        };
}
