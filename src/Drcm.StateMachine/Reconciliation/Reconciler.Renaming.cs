using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Reconciliation;

/// <content>File systems whose rows only get another nickname. The log then gives the slot, with its owner and token, to the new name.</content>
public partial class Reconciler
{
    /// <summary>Finds what runs here under a former nickname, and forgets that name; null: there is nothing.</summary>
    private RunEntry? TakeRenamed(ResourceDefinition row, ClusterState state)
    {
        if (row.Id.Kind != ResourceKind.Filesystem) return null;
        foreach (var slot in state.Slots.Values)
        {
            if (slot.Id.Resource != row.Id || slot.Owner != _self || slot.Phase is not (SlotPhase.Assigned or SlotPhase.Started)) continue;
            if (Former(row, slot.Token) is var (former, entry)) return entry with { Slot = slot.Id, Definition = former with { Id = row.Id } };
        }
        return null;
    }

    private (ResourceDefinition Definition, RunEntry Entry)? Former(ResourceDefinition row, LogIndex token)
    {
        foreach (var (id, entry) in _adopted)
        {
            if (entry.Token != token || entry.Definition is not FilesystemDefinition definition || definition.IsAnotherThan(row)) continue;
            _adopted.Remove(id);
            return (definition, entry);
        }
        foreach (var local in Awake)
        {
            if (local.Phase != LocalPhase.Running || local.Token != token || local.Started is not FilesystemDefinition definition || definition.IsAnotherThan(row)) continue;
            _resources.Remove(local.Id);
            _awake = null;
            return (definition, new RunEntry(local.Slot, token, IsSettled: true));
        }
        return null;
    }
}
