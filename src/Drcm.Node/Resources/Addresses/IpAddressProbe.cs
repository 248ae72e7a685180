using Drcm.Node.Host.Network;
using Drcm.Node.Resources.Probes;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Resources.Addresses;

/// <summary>Checks whether a floating address is on an interface of its row. An equal address on another interface
/// belongs to the host.</summary>
internal static class IpAddressProbe
{
    /// <param name="places">The interfaces of the row that have the address.</param>
    internal static ProbeResult Of(IpAddressDefinition resource, IEnumerable<InterfaceAddress> places)
    {
        if (!resource.HasSeveral && !IPAddress.TryParse(resource.Address, out _))
            return new ProbeResult(ProbeState.Unknown, $"{resource.Address} is not an IP address");
        foreach (var here in places)
        {
            return here.IsDuplicate
                ? new ProbeResult(ProbeState.Unknown, $"{here.Address} on {here.Interface} is used by another host too")
                : new ProbeResult(ProbeState.Active, $"{here.Address}/{here.PrefixLength} is on {here.Interface}");
        }
        var place = resource.IsAuto ? "this host" : resource.BareInterface;
        return new ProbeResult(ProbeState.Absent, $"{resource.Address} is not on {place}");
    }
}
