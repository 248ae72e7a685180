using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Replicas.Directories;

/// <summary>The node that writes to a replicated directory now, and so may copy (push) it to others with rsync. Sender
/// and receiver both derive it from the cluster log, so that a passive node cannot overwrite the active one. A fencing
/// token identifies one ownership, so there is one direction for each token. A slot is a resource with its home node;
/// it is revoked while its owner has to stop it.</summary>
/// <param name="Node">Null: no node, for the reason in <paramref name="WhyNobody"/>.</param>
/// <param name="Token">Token under which the node writes.</param>
/// <param name="WhyNobody">One sentence.</param>
public sealed record ActiveSide(NodeId? Node, LogIndex Token, string WhyNobody)
{
    /// <summary>The owner of a resource, from its start on until its stop is confirmed.</summary>
    public static ActiveSide OfResource(ClusterState state, ResourceId resource)
    {
        ArgumentNullException.ThrowIfNull(state);
        var slots = state.Slots.Values.Where(s => s.Id.Resource == resource && !s.IsRetired).Take(2).ToList();
        if (slots is not [var slot])
            return Nobody(
                slots.Count == 0
                    ? $"{resource} is not a resource of this cluster"
                    : $"{resource} has more than one home"
            );
        return slot is { Phase: SlotPhase.Started or SlotPhase.Revoked, Owner: { } owner }
            ? new ActiveSide(owner, slot.Token, "")
            : Nobody($"nobody runs {slot.Id} now ({Phase(slot)})");
    }

    /// <summary>Of two nodes, the one that runs all exclusive slots that are at home on the primary and backed up by
    /// the other node. While each node runs some of them, only a last push has a direction.</summary>
    public static ActiveSide OfPair(ClusterState state, NodeId primary, NodeId backup)
    {
        ArgumentNullException.ThrowIfNull(state);
        if (state.Definition is null)
            return Nobody("the cluster is not configured yet");
        var slots = ReplicatedFiles.SlotsOfPair(state, primary, backup);
        if (slots.Count == 0)
            return Nobody(
                $"{backup} backs up no address, crontab or exclusive resource of {primary}: nothing says which of the "
                    + $"two serves; add one to node_backup_* of {backup}"
            );
        var first = slots[0];
        // The others may have been moved one by one. The log counts the first one's owner as the writer.
        if (
            state.Level >= FeatureLevel.Sixth
            && first.Phase == SlotPhase.Revoked
            && (first.Owner == primary || first.Owner == backup)
        )
            return new ActiveSide(first.Owner, slots.Max(s => s.Token), "");
        if (slots.Find(s => s.Phase is not (SlotPhase.Started or SlotPhase.Revoked)) is { } other)
            return Nobody($"nobody runs {other.Id} now ({Phase(other)})");
        if (slots.Find(s => s.Owner != first.Owner) is { } elsewhere)
            return Nobody($"{first.Id} is on {first.Owner}, {elsewhere.Id} on {elsewhere.Owner}: move them together");
        return first.Owner == primary || first.Owner == backup
            ? new ActiveSide(first.Owner, slots.Max(s => s.Token), "")
            : Nobody($"{first.Owner} runs them, neither {primary} nor {backup}");
    }

    private static ActiveSide Nobody(string why) => new(null, LogIndex.None, why);

    private static string Phase(SlotState slot) => slot.Phase.ToString().ToLowerInvariant();
}

public static class ActiveSides
{
    /// <summary>The node that may push the row or list now.</summary>
    public static ActiveSide OwnerIn(this ReplicatedFiles files, ClusterState state) =>
        files.Pair is var (primary, backup)
            ? ActiveSide.OfPair(state, primary, backup)
            : ActiveSide.OfResource(state, files.Slot.Id.Resource);
}
