using Drcm.Node.Host.Files;
using Drcm.Node.Host.Network;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Spool.Storage;

/// <summary>The interfaces that have, or had since the boot, a name from <c>[CM_IPADDRS]</c>, by the kernel's numbers.
/// An interface that is renamed keeps its number, so drcm, its guard and the next daemon still find a floating address
/// there. Thread-safe.</summary>
/// <remarks>Kept in the run directory, one line <c>number name</c> for each interface. For a row without an
/// interface, the name is its <see cref="IpAddressDefinition.Link"/>.</remarks>
internal sealed class InterfaceRecord
{
    private readonly Lock _lock = new();
    private readonly string _runDir;
    private readonly string _path;
    private readonly SortedDictionary<string, ImmutableArray<uint>> _numbers = new(StringComparer.Ordinal);

    /// <param name="isSameBoot">False: the host has booted since the file was written, so its content is void.</param>
    public InterfaceRecord(string runDir, bool isSameBoot)
    {
        (_runDir, _path) = (runDir, Path.Combine(runDir, "interfaces"));
        if (!isSameBoot || !File.Exists(_path))
            return;
        foreach (var line in File.ReadLines(_path))
        {
            if (
                line.Split(' ') is [var text, var name]
                && uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            )
                _numbers[name] = [.. _numbers.GetValueOrDefault(name, []), number];
        }
    }

    /// <summary>The interfaces of a row, also under other names.</summary>
    public ImmutableArray<uint> Of(IpAddressDefinition ip)
    {
        ImmutableArray<string> names = ip.IsAuto ? [ip.Link] : ip.Devices;
        lock (_lock)
            return [.. names.SelectMany(name => _numbers.GetValueOrDefault(name, []))];
    }

    /// <summary>Records the interfaces that have a name of these rows now. Call before an address starts, and when
    /// interfaces have changed.</summary>
    public void Record(IEnumerable<IpAddressDefinition> rows) =>
        Add(
            // Hundreds of rows name the same interface.
            rows.DistinctBy(ip => ip.Interface)
                .SelectMany(ip => ip.Devices)
                .Distinct(StringComparer.Ordinal)
                .Select(name => (name, NetlinkAddresses.IndexOf(name)))
        );

    /// <summary>Records interfaces on which rows without an interface may have their address.</summary>
    public void Record(IEnumerable<(IpAddressDefinition Row, uint Link)> found) =>
        Add(found.Select(f => (f.Row.Link, f.Link)));

    private void Add(IEnumerable<(string Name, uint Number)> interfaces)
    {
        lock (_lock)
        {
            var isChanged = false;
            foreach (var (name, number) in interfaces)
            {
                var known = _numbers.GetValueOrDefault(name, []);
                if (number == 0 || known.Contains(number))
                    continue;
                _numbers[name] = [.. known.Where(n => NetlinkAddresses.FindName(n) is not null), number];
                isChanged = true;
            }
            if (isChanged)
                Write();
        }
    }

    private void Write()
    {
        var text = new StringBuilder();
        foreach (var (name, numbers) in _numbers)
        {
            foreach (var number in numbers)
                text.Append(CultureInfo.InvariantCulture, $"{number} {name}\n");
        }
        // If this file cannot be written, the run table in the same directory cannot be written either. That stops
        // every start and is reported.
        BestEffort.Do(() => RunFile.Replace(_runDir, _path, text.ToString()));
    }
}
