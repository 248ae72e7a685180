using Drcm.Node.Host.Network;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.Node.Resources.Connections;

/// <summary>The rules for whose connections are listed and ended.</summary>
internal static class ConnectionRules
{
    /// <summary>The row of an address whose connections drcm ends; null for every other resource.</summary>
    public static IpAddressDefinition? RowOf(ClusterState state, ResourceId id) =>
        id.Kind == ResourceKind.Ip
        && state is { Level: >= FeatureLevel.Fifth, Definition: { } definition }
        && Topology.Of(definition).Resources.GetValueOrDefault(id) is IpAddressDefinition { ResetsConnections: true } ip
            ? ip
            : null;

    /// <summary>The other nodes that are up and listed for an address.</summary>
    public static IEnumerable<NodeState> Backups(ClusterState state, ResourceId id, NodeId self)
    {
        if (state.Definition is not { } definition)
            return [];
        var topology = Topology.Of(definition);
        return state.Nodes.Values.Where(node =>
            node.Id != self
            && node.Status == NodeStatus.Up
            && topology.SlotsOf(id).Any(slot => topology.Slots[slot].Lists(definition, node.Id))
        );
    }

    /// <summary>Whether an address moves together with a database.</summary>
    public static bool IsOfDatabase(ClusterState state, ResourceId id) =>
        state.Definition is { } definition
        && Topology.Of(definition).Databases.Any(slot => slot.Unit.Members.Any(member => member.Id.Resource == id));

    /// <summary>Whether an address is stopped in order to run on another node. After any other stop it may start here
    /// again, and its connections then continue.</summary>
    /// <param name="hasBackup">Another node is ready for the address.</param>
    public static bool IsMove(Cause cause, bool hasBackup) =>
        cause.Target is { } target
            ? target != cause.Owner
            : hasBackup
                && cause.Code
                    is CauseCode.Shutdown
                        or CauseCode.Unlisted
                        or CauseCode.Inactive
                        or CauseCode.Witness
                        or CauseCode.Primary;

    /// <summary>Whether a list is of no more use, because another node has started the address since.</summary>
    public static bool IsOutdated(ClusterState state, ConnectionList list, NodeId self) =>
        state.Version >= list.Token
        && (
            RowOf(state, list.Row) is null
            || Topology
                .Of(state.Definition!)
                .SlotsOf(list.Row)
                .Select(id => state.Slots.GetValueOrDefault(id))
                .Any(slot => slot is { Phase: SlotPhase.Started } && slot.Owner != self && slot.Token > list.Token)
        );

    public static IEnumerable<IPAddress> AddressesOf(IpAddressDefinition ip) =>
        ip.HeldAddresses.Select(text => IPAddress.TryParse(text, out var one) ? one : null).OfType<IPAddress>();

    /// <summary>Where the host has the address of a row. Null if it lacks the address, or also has it as its own: the
    /// connections then outlive the floating address.</summary>
    /// <param name="isOf">Whether an address of the host is on an interface of the row.</param>
    public static InterfaceAddress? PlaceOf(
        IpAddressDefinition ip,
        ILookup<IPAddress, InterfaceAddress> host,
        Func<IpAddressDefinition, InterfaceAddress, bool> isOf
    )
    {
        var places = AddressesOf(ip).SelectMany(address => host[address]).ToLookup(place => isOf(ip, place));
        return places.Contains(true) && (ip.IsLinkLocal || !places.Contains(false)) ? places[true].First() : null;
    }
}
