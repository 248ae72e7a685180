using Drcm.Node.Host.Network;
using Drcm.Node.Host.Scripts;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Protection.Gate;

/// <summary>The check whether the kernel gate alone silences all floating addresses of this node. It does not if a
/// script has to undo something, or if an address is gated only on some interfaces.</summary>
internal sealed class GateCoverage(KernelGate gate)
{
    private volatile Addresses _newest = new([], []);
    private Addresses? _checked;
    private bool _areBuiltIn;
    private bool _areWritten;

    /// <summary>Takes the addresses that this node holds or may get. On any thread.</summary>
    /// <param name="rows">Read later, so they must not change.</param>
    public void Follow(IEnumerable<IpAddressDefinition> rows, ImmutableArray<ScopedAddress> gated) =>
        _newest = new Addresses(rows, gated);

    /// <summary>Only on the loop's thread. Costs nothing while the addresses stay the same.</summary>
    public bool IsWhole()
    {
        var addresses = _newest;
        if (!ReferenceEquals(addresses, _checked))
            (_checked, _areBuiltIn, _areWritten) = (addresses, AreBuiltIn(addresses), false);
        _areWritten = _areWritten || (_areBuiltIn && addresses.Gated.All(gate.Covers));
        return _areWritten && (addresses.Gated.IsEmpty || gate.Problem is null);
    }

    private static bool AreBuiltIn(Addresses addresses) =>
        addresses.Gated.All(address => address.Zone.Length == 0)
        && addresses.Rows.All(row => row.Probe == ProbeKind.BuiltIn && !row.Devices.Contains(HostNetwork.Loopback))
        && addresses.Rows.DistinctBy(row => (row.Script, row.IsAuto)).All(BuiltInScript.Is);

    private sealed record Addresses(IEnumerable<IpAddressDefinition> Rows, ImmutableArray<ScopedAddress> Gated);
}
