using Drcm.TestHosts;

namespace Drcm.Chaos.Faults;

/// <summary>One step of a run: faults that are injected at one moment and healed together.</summary>
/// <param name="Hold">Time from the last fault until the faults are healed.</param>
/// <param name="HasMajority">The hosts without a fault are a majority.</param>
internal sealed record FaultStep(int Number, Fault[] Faults, TimeSpan Hold, bool HasMajority)
{
    /// <summary>Name of this kind of step in the report.</summary>
    public string Kind =>
        !HasMajority ? "no majority"
        : Faults.Length > 1 ? "two at once"
        : Fault.Words(Faults[0].Kind);

    public override string ToString() =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{string.Join(" and ", (object[])Faults)}, for {Hold.TotalMilliseconds:0} "
                + $"ms{(HasMajority ? "" : ", no majority")}"
        );
}

/// <summary>Chooses steps from a seed alone. Every kind of fault occurs once, in random order, before any kind is
/// repeated.</summary>
/// <param name="hosts">3 or 5.</param>
/// <param name="deadAfter">D: a fault lasts from a part of D to a few times D.</param>
internal sealed class FaultSchedule(int seed, int hosts, TimeSpan deadAfter)
{
    private const double PairShare = 0.3;
    private const double MinorityShare = 0.12;
    private const double OwnerShare = 0.7;
    private const double HoldLeast = 0.2;
    private const double HoldMost = 2.5;

#pragma warning disable CA5394 // The schedule must be repeatable, not secret.
    private readonly Random _random = new(seed);
    private readonly Queue<FaultKind> _kinds = new();
    private int _number;

    public FaultStep Next()
    {
        var hold = deadAfter * (HoldLeast + (_random.NextDouble() * (HoldMost - HoldLeast)));
        var losesMajority = _random.NextDouble() < MinorityShare;
        var first = Choose(OwnerOrAny());
        Fault[] faults =
            losesMajority ? Majority(first)
            : _random.NextDouble() < PairShare ? Pair(first)
            : [first];
        return new FaultStep(++_number, faults, hold, !losesMajority);
    }

    /// <summary>Most faults hit hosts that own resources. The home nodes are node1 to node3; node1 and node2 are chosen
    /// most often.</summary>
    private int OwnerOrAny() => _random.NextDouble() < OwnerShare ? _random.Next(1, 3) : _random.Next(1, hosts + 1);

    private Fault Choose(int host)
    {
        if (_kinds.Count == 0)
        {
            var kinds = Enum.GetValues<FaultKind>();
            _random.Shuffle(kinds);
            foreach (var kind in kinds)
                _kinds.Enqueue(kind);
        }
        return Make(_kinds.Dequeue(), host);
    }

    private Fault Make(FaultKind kind, int host)
    {
        int[] others = [.. Enumerable.Range(1, hosts).Where(n => n != host)];
        _random.Shuffle(others);
        int[] peers = kind switch
        {
            FaultKind.CutToSome => others[.._random.Next(1, others.Length)],
            FaultKind.CutOneWay => others[..(_random.Next(2) == 0 ? 1 : others.Length)],
            _ => [],
        };
        return new Fault(
            kind,
            host,
            [.. peers.Order()],
            kind is FaultKind.KillDaemon or FaultKind.KillBoth && _random.Next(2) == 0,
            _random.Next(2) == 0 ? LinkDirection.FromHost : LinkDirection.ToHost
        );
    }

    /// <summary>Adds a second fault: on another host if a majority remains, else on the same host.</summary>
    private Fault[] Pair(Fault first)
    {
        var host = hosts > 3 ? OwnerOrAny() : first.Host;
        var second = Choose(host);
        if (second.Kind == first.Kind && second.Host == first.Host)
            return [first];
        // A host without power cannot have another fault, so the loss of power comes last.
        return second.Kind == FaultKind.HostGone || first.Kind != FaultKind.HostGone || second.Host != first.Host
            ? [first, second]
            : [second, first];
    }

    /// <summary>Switches off or freezes so many hosts that no majority is left.</summary>
    private Fault[] Majority(Fault first)
    {
        int[] victims = [.. Enumerable.Range(1, hosts)];
        _random.Shuffle(victims);
        FaultKind[] kinds = [FaultKind.StopDaemon, FaultKind.StopBoth, FaultKind.HostGone, FaultKind.KillDaemon];
        return
        [
            .. victims
                .Where(v => v != first.Host)
                .Take(hosts / 2)
                .Prepend(first.Host)
                .Select(v => Make(kinds[_random.Next(kinds.Length)], v) with { IsRestarted = false }),
        ];
    }
#pragma warning restore CA5394
}
