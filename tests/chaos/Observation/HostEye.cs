using Drcm.Node.Host.Clock;
using Drcm.Node.Spool.Storage;
using Drcm.TestHosts;

namespace Drcm.Chaos.Observation;

/// <summary>Observes one host from outside, without a program on that host.</summary>
internal sealed class HostEye : IDisposable
{
    private readonly TestHost _host;
    private readonly Sight[] _sights;
    private readonly AddressReader _reader;
    private readonly GateReader _gate;
    private readonly IPAddress[] _addresses;

    /// <summary>For each sight of an address, its index in <see cref="_addresses"/>.</summary>
    private readonly int[] _placed;

    /// <summary>For each sight: the path of its file, or its lock in the format of <c>/proc/locks</c>.</summary>
    private readonly string[] _places;
    private readonly byte[][] _mounts;
    private readonly string _lease;
    private readonly byte[] _leaseBytes = new byte[LeaseFile.FileBytes];

    /// <summary>Large enough for the table of mounts: a host has about fifty mounts of a hundred characters
    /// each.</summary>
    private readonly byte[] _table = new byte[128 * 1024];

    public HostEye(TestHost host, Sight[] sights)
    {
        _host = host;
        _sights = sights;
        _reader = new AddressReader(host);
        _gate = new GateReader(host);
        _lease = Path.Combine(host.RunDirectory, LeaseFile.Name);
        _addresses = [.. sights.Where(s => s.Kind == SightKind.AddressPlaced).Select(s => IPAddress.Parse(s.Value))];
        _placed = [.. sights.Select(s => Array.FindIndex(_addresses, a => a.ToString() == s.Value))];
        _places =
        [
            .. sights.Select(s =>
                s.Kind switch
                {
                    SightKind.Crontab or SightKind.CrontabFile => Path.Combine(host.CronDirectory, s.Value),
                    SightKind.Program => LockTable.NumberOf(Path.Combine(host.SharedDirectory, s.Value)),
                    _ => s.Value,
                }
            ),
        ];
        _mounts = [.. sights.Select(s => s.Kind == SightKind.Mount ? Encoding.UTF8.GetBytes(s.Value) : [])];
    }

    /// <summary>The newest look could read the mounts. False if the host is off or is just dying: its programs may
    /// outlive the table of mounts by a moment.</summary>
    public bool KnowsMounts { get; private set; }

    /// <summary>Looks at everything. An address counts if it is on an interface; <see cref="AskGate"/> then checks the
    /// gate.</summary>
    public void Look(LockTable locks, bool[] seen)
    {
        var placed = _reader.Look(_addresses);
        var isOn = _host.IsOn;
        var mounts = ReadMounts();
        bool? hasLease = null;
        for (var s = 0; s < _sights.Length; s++)
        {
            seen[s] = _sights[s].Kind switch
            {
                SightKind.Address or SightKind.AddressPlaced => placed[_placed[s]],
                // Files survive a loss of power, but the jobs of a crontab run only while the host is on.
                SightKind.CrontabFile => isOn && File.Exists(_places[s]),
                SightKind.Crontab => isOn && File.Exists(_places[s]) && (hasLease ??= LeaseRest() > TimeSpan.Zero),
                SightKind.Program => locks.IsLocked(_places[s])
                    || (seen[s] && LockTable.IsStillLocked(Path.Combine(_host.SharedDirectory, _sights[s].Value))),
                SightKind.Mount => mounts.IndexOf(_mounts[s]) >= 0,
            };
        }
    }

    /// <summary>Checks the gate for an address. This takes longer than all other checks, so it is used only to decide
    /// whether two hosts hold the address.</summary>
    public void AskGate(int sight, bool[] seen) =>
        seen[sight] = seen[sight] && _gate.Passes(IPAddress.Parse(_sights[sight].Value));

    public void Dispose()
    {
        _reader.Dispose();
        _gate.Dispose();
    }

    private ReadOnlySpan<byte> ReadMounts()
    {
        KnowsMounts = false;
        if (!_mounts.Any(m => m.Length > 0))
            return [];
        try
        {
            using var file = File.OpenHandle(
                Path.Combine(_host.FirstProcess, "mountinfo"),
                FileMode.Open,
                FileAccess.Read,
                FileShare.ReadWrite | FileShare.Delete
            );
            var count = 0;
            // The kernel returns the table in pieces, and accepts only the offset of the next piece.
            for (int read; (read = RandomAccess.Read(file, _table.AsSpan(count), count)) > 0; )
                count += read;
            KnowsMounts = count > 0;
            return _table.AsSpan(0, count);
        }
        catch (IOException)
        {
            return [];
        }
    }

    /// <summary>How long the host's lease is valid. Each boot begins with an empty run directory, and so without this
    /// file.</summary>
    public TimeSpan LeaseRest()
    {
        try
        {
            using var file = File.OpenHandle(
                _lease,
                FileMode.Open,
                FileAccess.Read,
                FileShare.ReadWrite | FileShare.Delete
            );
            return RandomAccess.Read(file, _leaseBytes, 0) == _leaseBytes.Length
                ? new TimeSpan(Math.Max(0, BitConverter.ToInt64(_leaseBytes.AsSpan(^8)))) - MonotonicClock.Now
                : TimeSpan.Zero;
        }
        catch (IOException)
        {
            return TimeSpan.Zero;
        }
    }
}
