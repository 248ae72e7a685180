using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive.Reports;

namespace Drcm.StateMachine.Nodes;

/// <summary>An interface for floating addresses, as it is at this moment.</summary>
/// <param name="Link">As <see cref="Configuration.Model.IpAddressDefinition.Link"/>.</param>
/// <param name="Fault">Null: it works.</param>
public readonly record struct SeenLink(string Link, LinkFault? Fault);

/// <summary>Separates lasting faults of this node's interfaces from short ones. While a fault is new, no address leaves
/// the interface and none comes to it: when a switch reboots, all nodes lose their links, one a little after the
/// other.</summary>
internal sealed class OwnLinks
{
    /// <summary>How long a fault must last before it counts: longer than a network card needs to negotiate again or to
    /// change its MTU.</summary>
    internal static readonly TimeSpan LostAfter = TimeSpan.FromSeconds(2);

    /// <summary>How long a link that was lost must have worked again before addresses move to it.</summary>
    internal static readonly TimeSpan GoodAfter = TimeSpan.FromSeconds(10);

    /// <summary>Upper bound of that time. Each loss soon after the previous one doubles it, for example with a loose
    /// cable.</summary>
    internal static readonly TimeSpan GoodAfterMax = TimeSpan.FromMinutes(5);

    private readonly SortedDictionary<string, Link> _links = new(StringComparer.Ordinal);
    private ImmutableArray<SeenLink> _seen = [];
    private bool _isGateStuck;

    /// <summary>When <see cref="Reports"/> may change without new input.</summary>
    public TimeSpan NextWake { get; private set; } = TimeSpan.MaxValue;

    /// <summary>Interfaces that do not exist now, so that no address can be added to them.</summary>
    public ImmutableArray<string> Missing { get; private set; } = [];

    /// <summary>Interfaces that do not work, or have not worked for long enough.</summary>
    public ImmutableArray<LinkReport> Reports { get; private set; } = [];

    /// <summary>All links that this node's addresses need now.</summary>
    public void See(TimeSpan now, ImmutableArray<SeenLink> links)
    {
        foreach (var gone in _links.Keys.Where(k => !links.Any(l => l.Link == k)).ToArray())
            _links.Remove(gone);
        _seen = links;
        foreach (var (name, ofLink) in links)
        {
            var fault = ofLink ?? (_isGateStuck ? LinkFault.GateStuck : null);
            if (_links.TryGetValue(name, out var link))
                link.See(now, fault);
            // A link that works when the daemon starts counts as working at once.
            else
                _links.Add(name, new Link(now, fault));
        }
        ImmutableArray<string> missing = [.. links.Where(l => l.Fault == LinkFault.Missing).Select(l => l.Link)];
        if (!missing.AsSpan().SequenceEqual(Missing.AsSpan()))
            Missing = missing;
        Step(now);
    }

    /// <summary>Takes a gate that is stuck as a fault of every link, because clients reach no address.</summary>
    public void SeeGate(TimeSpan now, bool isStuck)
    {
        _isGateStuck = isStuck;
        See(now, _seen);
    }

    /// <summary>The reports that all nodes of that feature level can read.</summary>
    public ImmutableArray<LinkReport> ReportsAt(int level) =>
        level >= FeatureLevel.Fifth ? Reports : Reports.RemoveAll(report => report.Fault == LinkFault.GateStuck);

    public void Step(TimeSpan now)
    {
        NextWake = TimeSpan.MaxValue;
        var reports = ImmutableArray.CreateBuilder<LinkReport>();
        foreach (var (name, link) in _links)
        {
            if (link.At(now) is { } fault)
                reports.Add(new LinkReport(name, fault));
            if (link.ChangesAt > now && link.ChangesAt < NextWake)
                NextWake = link.ChangesAt;
        }
        var bounded = LinkReport.Bounded(reports.DrainToImmutable());
        if (!bounded.AsSpan().SequenceEqual(Reports.AsSpan()))
            Reports = bounded;
    }

    private sealed class Link(TimeSpan now, LinkFault? seen)
    {
        private LinkFault? _seen = seen;
        private TimeSpan _lostAt = now;
        private TimeSpan _trustedAt = now;
        private TimeSpan _goodAfter = GoodAfter;

        /// <summary>End of the waiting time: when the present fault counts, or when the link is trusted
        /// again.</summary>
        public TimeSpan ChangesAt =>
            _seen switch
            {
                null => _trustedAt,
                // The gate has waited before it reports.
                LinkFault.GateStuck => _lostAt,
                _ => _lostAt + LostAfter,
            };

        public LinkFault? At(TimeSpan now) =>
            _seen is { } fault && now >= ChangesAt ? fault
            : now < ChangesAt ? LinkFault.Unsettled
            : null;

        public void See(TimeSpan now, LinkFault? fault)
        {
            if (fault is null && _seen is not null)
                _trustedAt = now + _goodAfter;
            else if (fault is not null && _seen is null)
                Lose(now);
            _seen = fault;
        }

        private void Lose(TimeSpan now)
        {
            var isSoon = now - _trustedAt < _goodAfter * 2 && _trustedAt > _lostAt;
            _goodAfter =
                !isSoon ? GoodAfter
                : _goodAfter * 2 < GoodAfterMax ? _goodAfter * 2
                : GoodAfterMax;
            _lostAt = now;
        }
    }
}
