using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model.Uses;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Requests;

/// <summary>Puts a new definition into force. Resources that it removes are stopped first (O14), and voters change one
/// by one (O11).</summary>
internal static class ConfigureCommand
{
    /// <param name="editedOn">Nodes whose edited cm.cfg contains the definition; none: an operator applied it.</param>
    public static void Run(Plan plan, Configure command, ImmutableArray<NodeId> editedOn = default)
    {
        var state = plan.State;
        command = ChosenRule.For(plan, command, !editedOn.IsDefaultOrEmpty);
        if (WhyNot(state, command, editedOn, out var definition) is { } why)
        {
            plan.Refuse(IsInForce(state, command) ? RefusalCode.Unchanged : RefusalCode.Invalid, why);
            return;
        }
        ImmutableArray<string> changes = state.Definition is { } current
            ? DefinitionChanges.Between(current, definition)
            : [];
        var logged =
            state.Definition is { } old && !old.ServerLines.SequenceEqual(definition.ServerLines)
                ? DefinitionChanges.Between(old, definition, isPublic: true)
                : changes;
        if (command.Upgraded is { } copy)
        {
            var id = ResourceKinds.Database(copy.Database);
            var place = definition.Resources.First(row => row.Id == id).Summary;
            logged = changes = [$"an operator upgraded {id} to {place} on {copy.Node}: the other nodes copy its data"];
        }
        foreach (var sentence in changes)
            plan.Note(sentence);
        if (!EnableFeatures.Allow(plan, definition, command))
            return;
        plan.Emit(
            new ClusterConfigured(command.Definition, command.File)
            {
                On = state.Level < FeatureLevel.Third ? "" : command.On,
                Upgraded = command.Upgraded,
            },
            $"{(state.Definition is null ? "first" : "new")} "
                + "configuration"
                + $"{(editedOn.IsDefaultOrEmpty ? "" : $" from the edited cm.cfg of {Words.List(editedOn)}")}: "
                + $"{definition.Nodes.Length} nodes, {Topology.Of(definition).Slots.Count} resources"
                + VotersToChange(state, Topology.Of(definition))
                + string.Concat(logged.Select(c => $"; {c}"))
        );
        if (state.Definition is { } former)
            FailureCounts.BeginAnew(plan, former);
        if (plan.State.ConfiguredAt == state.ConfiguredAt)
            return;
        EndSolo(plan, definition);
        foreach (var kind in Replication.All)
            kind.AfterConfigure(plan, state);
    }

    private static string? WhyNot(
        ClusterState state,
        Configure command,
        ImmutableArray<NodeId> editedOn,
        out ClusterDefinition definition
    )
    {
        definition = DefinitionText.Read(command.Definition, out var fault)!;
        if (IsInForce(state, command))
            return "this configuration is in force already; if drcm status names a node with another cm.cfg, "
                + "copy the file there and restart drcm";
        if (command.After != LogIndex.None && command.After != state.ConfiguredAt)
            return $"somebody has applied another change meanwhile; drcm config diff {command.After} shows it";
        if (definition is null)
            return $"the configuration cannot be read ({fault}); run 'drcm config check' on it";
        if (!DefinitionPacking.Fit(command.Definition, command.File))
            return "the configuration does not fit one entry of the log; list fewer resources or backups";
        if (AssumedUses.Contradicted(definition) is { } user)
            return $"{user} would never start: it counts as a user of a file system that starts after it; "
                + $"add {user}, with=none to [CM_OPTIONS]";
        if (state.Definition is not { } current)
            return null;
        if (WhyNotWhileSolo(state, definition, isEdit: !editedOn.IsDefaultOrEmpty) is { } solo)
            return solo;
        var isMoving = !editedOn.IsDefaultOrEmpty && !NodePlaces.AreSame(current, definition);
        return (
            isMoving
                ? WhyNotMove(current, definition, editedOn)
                : DefinitionChanges.WhyNotWhileRunning(current, definition, state.Level)
        )
            ?? MaintenanceCommands.WhyNotUnlisted(state, Topology.Of(definition))
            ?? (command.Upgraded is null ? WhyNotForData(state, definition) : null)
            ?? WhyNotUnmount(state, Topology.Of(current), Topology.Of(definition))
            ?? Originals.WhyNotUnlisted(state, definition);
    }

    /// <summary>Refuses other voters while one node of two is alone, except the removal of the dead one.</summary>
    private static string? WhyNotWhileSolo(ClusterState state, ClusterDefinition next, bool isEdit)
    {
        var voters = Topology.Of(state.Definition!).WantedVoters;
        if (state.Pair is not { IsSolo: true } pair || Topology.Of(next).WantedVoters.SetEquals(voters))
            return null;
        var isRemoval = !isEdit && Pairs.IsOnlyVoter(state, next) && voters.Remove(pair.Generation.Owner).All(IsGone);
        return isRemoval
            ? null
            : $"{pair.Generation.Owner} is alone: the voters cannot change until the other node is back (or a new "
                + "machine with the same nodename); apply the file then"
                + (
                    state.Level < FeatureLevel.Fifth
                        ? ""
                        : ". If that node is lost for good, use drcm node remove first"
                );

        bool IsGone(NodeId node) =>
            state.Nodes.GetValueOrDefault(node)?.Status == NodeStatus.Down && !next.Nodes.Any(n => n.Id == node);
    }

    private static void EndSolo(Plan plan, ClusterDefinition definition)
    {
        if (plan.State.Pair is not { IsSolo: true } pair || !Pairs.IsOnlyVoter(plan.State, definition))
            return;
        var node = pair.Generation.Owner;
        plan.Note($"{node} no longer checks for the other host: keep that one off, or disable drcm there");
        plan.Emit(new QuorumSoloLeft(node), $"an operator removed the other node: {node} is the only voter");
    }

    private static bool IsInForce(ClusterState state, Configure command) =>
        state.Definition is not null
        && state.DefinitionText == command.Definition
        && state.ConfigurationFile == command.File;

    private static string? WhyNotForData(ClusterState state, ClusterDefinition next) =>
        Replication.All.Select(kind => kind.WhyNotConfigure(state, next)).FirstOrDefault(why => why is not null);

    /// <summary>Refuses to remove a file system that a remaining resource uses, unless the file says that this resource
    /// does without it.</summary>
    private static string? WhyNotUnmount(ClusterState state, Topology from, Topology to)
    {
        foreach (var slot in state.Slots.Values)
        {
            if (
                slot.Id.Resource.Kind != ResourceKind.Filesystem
                || slot.Phase == SlotPhase.Free
                || to.Slots.ContainsKey(slot.Id)
                || LeavingDisks.HeirOf(from, to, slot.Id) is not null
            )
                continue;
            ImmutableArray<ResourceId> users =
            [
                .. LeavingDisks
                    .UsersOf(from, to, slot.Id)
                    .Select(u => u.Resource)
                    .Where(u => to.Resources[u].With.Length == 0),
            ];
            if (users.IsEmpty)
                continue;
            var rows = users
                .Select(u =>
                    $"{u}, with={(to.Uses.TryGetValue(u, out var left) ? string.Join(' ', left) : FilesystemUses.None)}"
                )
                .ToArray();
            return $"{Words.List(users)} still {(users.Length == 1 ? "uses" : "use")} {slot.Id.Resource}, "
                + "which is not in the file; "
                + $"write down what {(users.Length == 1 ? "it uses" : "they use")} from now on, in [CM_OPTIONS]: "
                + $"{Words.List(rows)}. Then {(users.Length == 1 ? "it stops" : "they stop")} before "
                + $"{slot.Id.Resource} is unmounted";
        }
        return null;
    }

    /// <summary>Refuses new ports and addresses until all nodes have read them, because all nodes change at the same
    /// time. Also refuses an address that another node has now.</summary>
    private static string? WhyNotMove(ClusterDefinition from, ClusterDefinition to, ImmutableArray<NodeId> readers)
    {
        if (NodePlaces.Exchanged(from, to) is { } node)
            return $"cm.cfg gives {node.Id} an address that another node has now; use two steps";
        var missing = from.Nodes.Concat(to.Nodes).Select(n => n.Id).Distinct().Except(readers).ToImmutableArray();
        return missing.IsEmpty
            ? null
            : $"udpport, tcpport and keep_alive_ip stay as they are until {Words.List(missing)} "
                + $"{(missing.Length == 1 ? "has" : "have")} read the edited cm.cfg, too";
    }

    /// <summary>Tells the operator that the voters change step by step (O11); empty: they stay the same.</summary>
    private static string VotersToChange(ClusterState state, Topology next)
    {
        if (state.Voters.IsEmpty || next.WantedVoters.SetEquals(state.Voters))
            return "";
        return $"; the voters change one by one from {Words.List([.. state.Voters])} to "
            + $"{Words.List([.. next.WantedVoters])}";
    }
}
