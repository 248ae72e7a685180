using System.Buffers;
using Drcm.Node.Host.Files;
using Drcm.Node.Host.Network;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Resources.Addresses;

/// <summary>Keeps the <see cref="SourceRoutes"/> of this host, whoever removes their address: the daemon, a script,
/// another program, or the kernel at the end of a lifetime. Thread-safe.</summary>
/// <remarks>A lifetime ends only while no daemon runs. So the routes are also in the run directory, one line of
/// hexadecimal digits for each.</remarks>
internal sealed class RouteKeeper
{
    private const string Name = "routes";

    private readonly Lock _lock = new();
    private readonly string? _runDir;
    private SourceRoutes _saved;
    private SourceRoutes _next;
    private HashSet<uint> _floating = [];
    private string _stored = "";

    /// <param name="runDir">Null: nothing is stored.</param>
    /// <param name="isSameBoot">False: the host has booted since the file was written, so its content is void.</param>
    public RouteKeeper(string? runDir = null, bool isSameBoot = false)
    {
        (_runDir, _saved, _next) = (runDir, new(IsFloating), new(IsFloating));
        if (runDir is null)
            return;
        _stored = BestEffort.Read(() => File.ReadAllText(Path.Combine(runDir, Name)), "");
        foreach (var line in isSameBoot ? _stored.Split('\n') : [])
        {
            var route = new byte[line.Length / 2];
            if (Convert.FromHexString(line, route, out _, out _) == OperationStatus.Done)
                _saved.Add(route);
        }
        Store();
    }

    /// <summary>Saves the routes that send from these rows. Call when routes have changed, and before a
    /// removal.</summary>
    public void Save(IEnumerable<IpAddressDefinition> rows) =>
        Save(rows.SelectMany(ip => ip.HeldAddresses).Select(t => IPAddress.TryParse(t, out var a) ? a : IPAddress.Any));

    /// <inheritdoc cref="Save(IEnumerable{IpAddressDefinition})"/>
    public void Save(IEnumerable<IPAddress> floating)
    {
        lock (_lock)
        {
            _floating = [.. floating.Select(NumberOf).Where(number => number != 0)];
            if (_floating.Count == 0 && _saved.Count == 0)
                return;
            // In this order, a route whose address leaves meanwhile is restored now, or saved for the next call.
            var isWhole = _next.Save();
            if (!_saved.Restore() || !isWhole)
                return;
            (_saved, _next) = (_next, _saved);
            Store();
        }
    }

    /// <summary>Restores the routes of all addresses that have left the host.</summary>
    public void Restore() => Save(Array.Empty<IPAddress>());

    /// <summary>Does the same, and costs nothing if no route has sent from this address.</summary>
    public void RestoreAfter(IPAddress removed)
    {
        lock (_lock)
        {
            if (_saved.SendsFrom(NumberOf(removed)))
                Restore();
        }
    }

    private static uint NumberOf(IPAddress address) => SourceRoutes.NumberOf(address.GetAddressBytes());

    private bool IsFloating(uint source) => _floating.Contains(source) || _saved.SendsFrom(source);

    private void Store()
    {
        var text = string.Concat(Enumerable.Range(0, _saved.Count).Select(i => $"{Convert.ToHexString(_saved[i])}\n"));
        if (_runDir is not { } runDir || text == _stored)
            return;
        if (BestEffort.Do(() => RunFile.Replace(runDir, Path.Combine(runDir, Name), text)))
            _stored = text;
    }
}
