using Drcm.StateMachine.Configuration.Model.Uses;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Forecasts;

/// <summary>Groups whose address leaves only after their service has stopped. A server closes its port at once and then
/// finishes its requests, so new clients are refused for as long as its stop may take.</summary>
public static class LateAddresses
{
    /// <summary>The running services that stop before an address of their group.</summary>
    public static IEnumerable<(NodeId Owner, ServiceDefinition Service)> Services(ClusterState state) =>
        from slot in state.Slots.Values
        where slot is { Phase: SlotPhase.Started, Id.Resource.Kind: ResourceKind.Service }
        let topology = Topology.Of(state.Definition!).SlotOf(slot.Id)
        where topology is not null && AddressOf(state, topology) is not null
        select (slot.Owner!.Value, (ServiceDefinition)topology.Resource);

    /// <summary>Marks the outages that a stop at its limit has made longer, and names the quicker order.</summary>
    internal static ForecastResult Explained(ForecastResult result, ClusterState state, RunTimes times)
    {
        var slow = (
            from step in result.Steps
            where step.Kind == StepKind.Stop && times.AtLimit.Contains(step.Slot.Resource)
            select Topology.Of(state.Definition!).SlotOf(step.Slot)
        )
            .OfType<SlotTopology>()
            .Distinct()
            .ToArray();
        var delayed = slow.SelectMany(service => service.Unit.Members).Select(member => member.Id).ToHashSet();
        return result with
        {
            Outages = [.. result.Outages.Select(outage => outage with { IsLongest = delayed.Contains(outage.Slot) })],
            Notes = [.. result.Notes, .. slow.Select(service => Advice(state, service, times))],
        };
    }

    private static string Advice(ClusterState state, SlotTopology service, RunTimes times) =>
        $"{service.Id.Resource} may take {Words.Seconds(times.Stops[service.Id.Resource])} to finish its requests, "
        + $"and {AddressOf(state, service)} leads new clients to it meanwhile. If it listens on all addresses, "
        + $"{service.Group!.Name} moves faster with {service.Id.Resource} before {AddressOf(state, service)} in "
        + "[CM_GROUPS]";

    private static ResourceId? AddressOf(ClusterState state, SlotTopology service) =>
        service
            .Group?.Members.Intersect(StartOrder.AllBefore(Topology.Of(state.Definition!).After, service.Id.Resource))
            .Where(member => member.Kind == ResourceKind.Ip)
            .Select(member => (ResourceId?)member)
            .FirstOrDefault();
}
