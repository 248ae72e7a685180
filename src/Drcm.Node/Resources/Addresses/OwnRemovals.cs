using Drcm.Node.Host.Network;

namespace Drcm.Node.Resources.Addresses;

/// <summary>Addresses that this process has removed and whose notification is still to come: a notification does not
/// name the process that removed the address. At most as many entries as there are addresses on the host. Not
/// thread-safe.</summary>
internal sealed class OwnRemovals
{
    private readonly Dictionary<(uint Link, IPAddress Address), int> _counts = [];

    public void Add(InterfaceAddress gone) => _counts[Key(gone)] = _counts.GetValueOrDefault(Key(gone)) + 1;

    /// <summary>True for as many reports of this address as there were removals.</summary>
    public bool Take(InterfaceAddress gone)
    {
        if (!_counts.Remove(Key(gone), out var count))
            return false;
        if (count > 1)
            _counts[Key(gone)] = count - 1;
        return true;
    }

    public void Clear() => _counts.Clear();

    private static (uint Link, IPAddress Address) Key(InterfaceAddress gone) => (gone.Link, gone.Address);
}
