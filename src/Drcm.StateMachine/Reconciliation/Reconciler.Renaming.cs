using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Reconciliation;

/// <content>Slots that the log gives another name, with their owner and token: a file system whose row only gets
/// another nickname, and a slot whose home node is removed.</content>
public partial class Reconciler
{
    /// <summary>A token that was finished under the former home stays finished (O10). Failures count on.</summary>
    private void FollowNewHomes(ClusterState state)
    {
        foreach (var slot in Own(state))
        {
            var records = RecordsOf(slot.Id.Resource);
            if (records.Exists(r => r.Slot == slot.Id && r.Token == slot.Token))
                continue;
            var former = records.Find(r => r.Token == slot.Token && !state.Slots.ContainsKey(r.Slot));
            if (former is null)
                continue;
            records.RemoveAll(r => r.Slot == slot.Id);
            if (_resources.TryGetValue(slot.Id.Resource, out var local) && local.Slot == former.Slot)
                local.Slot = slot.Id;
            former.Slot = slot.Id;
        }
    }

    /// <summary>Finds what runs here under a former nickname, and forgets that name; null: there is nothing.</summary>
    private RunEntry? TakeRenamed(ResourceDefinition row, ClusterState state)
    {
        if (row.Id.Kind != ResourceKind.Filesystem)
            return null;
        foreach (var slot in state.Slots.Values)
        {
            if (
                slot.Id.Resource != row.Id
                || slot.Owner != _self
                || slot.Phase is not (SlotPhase.Assigned or SlotPhase.Started)
            )
                continue;
            if (Former(row, slot.Token) is var (former, entry))
                return entry with { Slot = slot.Id, Definition = former with { Id = row.Id } };
        }
        return null;
    }

    private (ResourceDefinition Definition, RunEntry Entry)? Former(ResourceDefinition row, LogIndex token)
    {
        foreach (var (id, entry) in _adopted)
        {
            if (
                entry.Token != token
                || entry.Definition is not FilesystemDefinition definition
                || definition.IsAnotherThan(row)
            )
                continue;
            _adopted.Remove(id);
            return (definition, entry);
        }
        foreach (var local in Awake)
        {
            if (
                local.Phase != LocalPhase.Running
                || local.Token != token
                || local.Started is not FilesystemDefinition definition
                || definition.IsAnotherThan(row)
            )
                continue;
            _resources.Remove(local.Id);
            _awake = null;
            return (definition, new RunEntry(local.Slot, token, IsSettled: true));
        }
        return null;
    }
}
