using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.State;

/// <summary>What holds in every state, whatever the log contains. A violation is a fault of drcm. Each method returns
/// one clause for each violation.</summary>
public static class Invariants
{
    public static IEnumerable<string> OfWhole(ClusterState state) => OfChange(ClusterState.Empty, state);

    /// <summary>Looks only at the parts that differ between the two states.</summary>
    public static IEnumerable<string> OfChange(ClusterState before, ClusterState after)
    {
        List<string> found = [];
        var slots = after.Table.KnownChangesSince(before.Table);
        foreach (var id in slots ?? after.Slots.Keys)
        {
            var slot = after.Slots.GetValueOrDefault(id);
            CheckSlot(after, before.Slots.GetValueOrDefault(id), slot, found);
            // The table of holders names only the newest one.
            foreach (var part in IdentityParts.Of(slot?.HeldIdentity ?? ""))
            {
                if (
                    before.Holders.TryGetValue(part, out var former)
                    && former != id
                    && IdentityParts.Has(after.Slots.GetValueOrDefault(former)?.HeldIdentity, part)
                )
                    found.Add($"{id} holds the same as {former}");
            }
        }
        if (slots is null)
            CheckHolders(after, after.Holders.Keys, found);
        if (!ReferenceEquals(before.Nodes, after.Nodes))
        {
            foreach (var node in after.Nodes.Values)
                CheckNode(after, node, found);
        }
        CheckVoters(after, found);
        if (!ReferenceEquals(before.Databases, after.Databases))
        {
            foreach (var database in after.Databases.Values)
                CheckDatabase(after, database, found);
        }
        return found;
    }

    private static void CheckSlot(ClusterState state, SlotState? before, SlotState? slot, List<string> found)
    {
        if (before is { HeldIdentity.Length: > 0 })
            CheckHolders(state, IdentityParts.Of(before.HeldIdentity), found);
        if (slot is null)
            return;
        var isFree = slot.Phase == SlotPhase.Free;
        var isHolder = slot.HeldIdentity.Length > 0;
        Check(isFree == slot.Owner is null, "has an owner that does not fit its phase");
        Check(!isFree || !isHolder, "is free, and still holds something");
        Check(!isFree || !slot.IsRetired, "is free and retired, and still there");
        Check(!isFree || slot.ReleaseBudget == TimeSpan.Zero, "is free, and has a release budget");
        Check(isFree || slot.Token != LogIndex.None, "has an owner, but no token");
        Check(slot.Token <= state.Version, "has a token from the future");
        Check(before is null || slot.Token >= before.Token, "has a lower token than before");
        Check(slot.Owner is not { } owner || state.Nodes.ContainsKey(owner), "is owned by a node that does not exist");
        foreach (var part in IdentityParts.Of(slot.HeldIdentity))
            Check(state.Holders.GetValueOrDefault(part) == slot.Id, "is not the only holder");
        Check(slot.Failures.IsEmpty || slot.Failures.Values.All(f => f > 0), "has a count of failures below one");
        Check(
            slot.Phase != SlotPhase.Releasing || (isHolder && slot.ReleaseBudget > TimeSpan.Zero),
            "is being released without a budget, or without being exclusive"
        );

        void Check(bool holds, string otherwise)
        {
            if (!holds)
                found.Add($"{slot.Id} {otherwise}");
        }
    }

    private static void CheckHolders(ClusterState state, IEnumerable<string> identities, List<string> found)
    {
        foreach (var identity in identities)
        {
            if (!state.Holders.TryGetValue(identity, out var holder))
                continue;
            if (!IdentityParts.Has(state.Slots.GetValueOrDefault(holder)?.HeldIdentity, identity))
                found.Add($"{holder} counts as the holder of something that it does not hold");
        }
    }

    private static void CheckNode(ClusterState state, NodeState node, List<string> found)
    {
        var isUp = node.Status == NodeStatus.Up;
        Check(!isUp || node.OriginalSince is null, "is up, and runs the DataReel Cluster Manager");
        Check(node.Round >= node.Epoch && node.Round >= node.DownAt, "is in a round before its start or death");
        Check(!isUp || node.DownAt <= node.Epoch, "is up, and has died since its start");
        Check(node.Status != NodeStatus.Down || node.DownAt >= node.Epoch, "is down, and has come up since its death");
        Check(node.Round <= state.Version && node.StartedAt <= state.Version, "has an entry from the future");

        void Check(bool holds, string otherwise)
        {
            if (!holds)
                found.Add($"{node.Id} {otherwise}");
        }
    }

    private static void CheckVoters(ClusterState state, List<string> found)
    {
        if (state.Voters.IsEmpty != state.Definition is null)
            found.Add("nobody votes");
        if (state.TimingAt > state.Version)
            found.Add("the times are from the future");
        if (state.VotersAt > state.Version)
            found.Add("the voters are from the future");
        foreach (var voter in state.Voters)
        {
            if (!state.Nodes.ContainsKey(voter))
                found.Add($"{voter} votes, and is no node");
        }
    }

    private static void CheckDatabase(ClusterState state, DatabaseState database, List<string> found)
    {
        var promotions = database.Promotions;
        Check(!promotions.IsEmpty, "has never had a primary");
        Check(promotions.Zip(promotions.Skip(1)).All(p => p.First.At <= p.Second.At), "has promotions out of order");
        Check(database.ListAt <= state.Version, "has a list from the future");
        Check(IsSound(database.List), "waits for more replicas than its list has");
        Check(IsSound(database.Successors), "needs more successors than it has");

        static bool IsSound(SyncList list) => list.Needed >= 0 && list.Needed <= list.Copies.Count;

        void Check(bool holds, string otherwise)
        {
            if (!holds)
                found.Add($"{database.FullName} {otherwise}");
        }
    }
}
