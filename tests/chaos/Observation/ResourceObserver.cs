using Drcm.TestHosts;

namespace Drcm.Chaos.Observation;

/// <summary>Looks at all hosts every few milliseconds, on a thread of its own, with a real-time priority if that is
/// allowed. One sample looks at all hosts within about a millisecond. So two holders in one sample mean two at the same
/// time, unless a resource is released and moves within that millisecond.</summary>
internal sealed class ResourceObserver : IDisposable
{
    /// <summary>Time between two samples if the machine is not busy; see <see cref="LongestGap"/>.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(5);

    private readonly Lock _lock = new();
    private readonly TestNetwork _network;
    private readonly Story _story;
    private readonly MountNeed[] _needs;
    private readonly HostEye[] _eyes;
    private readonly bool[][] _seen;
    private readonly LockTable _locks = new();
    private readonly OverlapCount[] _counts;

    /// <summary>For each need: the hosts that violate it in the newest sample, and the number of samples with a
    /// violation.</summary>
    private readonly (uint Hosts, long Samples)[] _broken;
    private readonly Thread _thread;
    private volatile bool _isStopping;

    public ResourceObserver(TestNetwork network, Story story, ImmutableArray<Sight> sights, params MountNeed[] needs)
    {
        _network = network;
        _story = story;
        _needs = needs;
        Sights = sights;
        _eyes = [.. network.Hosts.Select(h => new HostEye(h, [.. sights]))];
        _seen = [.. network.Hosts.Select(_ => new bool[sights.Length])];
        _counts = [.. sights.Select(_ => new OverlapCount())];
        _broken = new (uint, long)[needs.Length];
        _thread = new Thread(Run) { IsBackground = true, Name = "resource watch" };
        _thread.Start();
    }

    public ImmutableArray<Sight> Sights { get; }

    public long Samples { get; private set; }

    /// <summary>Longest time between two samples: what could have been missed.</summary>
    public TimeSpan LongestGap { get; private set; }

    /// <summary>Samples that came at least 10 ms after the previous one.</summary>
    public long LateSamples { get; private set; }

    public bool IsRealTime { get; private set; }

    public OverlapCount this[Sight sight] => _counts[Sights.IndexOf(sight)];

    /// <summary>Exclusive resources that were on two hosts, and services that ran without their file system.</summary>
    public IReadOnlyList<string> Violations
    {
        get
        {
            lock (_lock)
            {
                return
                [
                    .. Sights
                        .Where(s => s.IsExclusive && this[s].DoubleSamples > 0)
                        .Select(s =>
                            FormattableString.Invariant(
                                $"{s.Words} on two hosts for {this[s].Longest.TotalMilliseconds:0.0} ms"
                            )
                        ),
                    .. _needs
                        .Zip(_broken)
                        .Where(n => n.Second.Samples > 0)
                        .Select(n =>
                            $"{n.First.User.Words} ran without its file system, in {n.Second.Samples} samples"
                        ),
                ];
            }
        }
    }

    /// <summary>Whether each of them is on a host in the newest sample. The log does not show this: a node that has
    /// lost its lease releases its resources, and later restarts those that it still owns.</summary>
    public bool AreHeld(IEnumerable<Sight> sights)
    {
        lock (_lock)
            return Samples > 0 && sights.All(s => this[s].Holders != 0);
    }

    /// <summary>Resources that run on a wrong host in the newest sample.</summary>
    /// <param name="homes">Number of the host on which each sight belongs; the others belong nowhere.</param>
    public IReadOnlyList<string> Strays(IReadOnlyDictionary<Sight, int> homes)
    {
        lock (_lock)
        {
            return
            [
                .. from sight in Sights
                where sight.IsPlain
                from host in _network.Hosts
                where (this[sight].Holders & Bit(host.Number - 1)) != 0 && homes.GetValueOrDefault(sight) != host.Number
                select $"{sight.Words} on {host.Name}",
            ];
        }
    }

    public void BeginStep()
    {
        lock (_lock)
        {
            foreach (var count in _counts)
                count.BeginStep(_network.Now);
        }
    }

    /// <summary>The hosts that ran the resource in the newest sample, or "nobody".</summary>
    public string Owner(Sight sight)
    {
        lock (_lock)
            return string.Join(
                " and ",
                _network
                    .Hosts.Where((_, h) => (this[sight].Holders & Bit(h)) != 0)
                    .Select(h => $"host {h.Number}")
                    .DefaultIfEmpty("nobody")
            );
    }

    /// <summary>Longest time since <see cref="BeginStep"/> in which no host ran the resource.</summary>
    public TimeSpan Ownerless(Sight sight)
    {
        lock (_lock)
            return Sights.Contains(sight) ? this[sight].LongestNone : TimeSpan.Zero;
    }

    public void Dispose()
    {
        _isStopping = true;
        _thread.Join();
        foreach (var eye in _eyes)
            eye.Dispose();
        _locks.Dispose();
        if (Violations.Count > 0 || TestHosts.Observation.Doubt(LongestGap) is not { } doubt)
            return;
        if (TestRecord.Current is not { } record)
            throw new InvalidOperationException($"not judged: {doubt}");
        record.Doubt(doubt);
    }

    private void Run()
    {
        IsRealTime = TestHosts.Observation.TryRealTime();
        var last = _network.Now;
        while (true)
        {
            var now = _network.Now;
            if (now - last > LongestGap)
                LongestGap = now - last;
            if (_isStopping)
                return;
            if (now - last > 2 * Interval)
                LateSamples++;
            last = now;
            lock (_lock)
                Sample(now);
            var rest = now + Interval - _network.Now;
            if (rest > TimeSpan.Zero)
                Thread.Sleep(rest);
        }
    }

    private void Sample(TimeSpan now)
    {
        Samples++;
        _locks.Read();
        for (var h = 0; h < _eyes.Length; h++)
            _eyes[h].Look(_locks, _seen[h]);
        for (var n = 0; n < _needs.Length; n++)
            CheckMounts(now, n);
        for (var s = 0; s < Sights.Length; s++)
        {
            if (Sights[s].Kind == SightKind.Address && HoldersOf(s) is var placed && (placed & (placed - 1)) != 0)
            {
                for (var h = 0; h < _eyes.Length; h++)
                    _eyes[h].AskGate(s, _seen[h]);
            }
            var holders = HoldersOf(s);
            if (!_counts[s].Add(now, holders))
                continue;
            _story.Tell(
                now,
                $"{Sights[s].Words}: "
                    + $"{Names(holders)}"
                    + $"{(Sights[s].IsExclusive && (holders & (holders - 1)) != 0 ? "  OVERLAP" : "")}"
            );
        }
    }

    /// <summary>The locks are read before the mounts, so a service that stops in between may seem to run without its
    /// file system. A second check rules that out.</summary>
    private void CheckMounts(TimeSpan now, int need)
    {
        var breaking = 0u;
        for (var h = 0; h < _eyes.Length; h++)
        {
            if (!IsWithoutMount(_needs[need], h))
                continue;
            _locks.Read();
            _eyes[h].Look(_locks, _seen[h]);
            if (IsWithoutMount(_needs[need], h))
                breaking |= Bit(h);
        }
        if (breaking != _broken[need].Hosts)
            _story.Tell(
                now,
                $"{_needs[need].User.Words} without its file system: "
                    + $"{Names(breaking)}{(breaking != 0 ? "  ORDER" : "")}"
            );
        _broken[need] = (breaking, _broken[need].Samples + (breaking != 0 ? 1 : 0));
    }

    private bool IsWithoutMount(MountNeed need, int host) =>
        _seen[host][Sights.IndexOf(need.User)]
        && _eyes[host].KnowsMounts
        && !need.Mounts.Any(m => _seen[host][Sights.IndexOf(m)]);

    private uint HoldersOf(int sight)
    {
        var holders = 0u;
        for (var h = 0; h < _seen.Length; h++)
            holders |= _seen[h][sight] ? Bit(h) : 0;
        return holders;
    }

    private static uint Bit(int host) => 1u << host;

    private string Names(uint holders) =>
        holders == 0
            ? "nowhere"
            : string.Join('+', _network.Hosts.Where((_, h) => (holders & Bit(h)) != 0).Select(h => h.Name));
}
