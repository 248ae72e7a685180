using Drcm.StateMachine.Leases.KeepAlive.Reports;

namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>The losses between this node and the others, for its report.</summary>
internal sealed class PacketLosses(LeaseView view)
{
    /// <summary>The time that is judged. It has at least <see cref="WindowPaces"/> keep-alives.</summary>
    private static readonly TimeSpan WindowLeast = TimeSpan.FromSeconds(30);

    private const int WindowPaces = 60;

    /// <summary>A report goes into each message, and is judged again only after this time.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private ImmutableArray<LossReport> _reports = [];
    private TimeSpan _due = TimeSpan.MinValue;

    /// <summary>Empty below feature level 6, so that an old bad cable does not change the health during an upgrade.
    /// </summary>
    public ImmutableArray<LossReport> At(TimeSpan now)
    {
        if (view.State.Level < FeatureLevel.Sixth)
            return [];
        if (now < _due)
            return _reports;
        _due = now + Interval;
        var window = TimeOrder.Latest(WindowLeast, view.CalmPace * WindowPaces);
        return _reports = [
            .. view
                .Peers.Values.Select(peer => peer.Link.Loss.Judge(now, window, peer.Id))
                .OfType<LossReport>()
                .OrderByDescending(loss => loss.Percent)
                .Take(LossReport.CountMax),
        ];
    }
}
