using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Service.Scraping;

/// <summary>Decides at each scrape whether this node knows the present state of the cluster. It does with a quorum,
/// and during an election that follows one. Thread-safe.</summary>
internal sealed class ViewCurrency
{
    /// <summary>An election may need several rounds. After these, other nodes may have a leader that this one does
    /// not reach.</summary>
    private const int ElectionRoundsMax = 8;

    private readonly Lock _lock = new();
    private bool _isCurrent;
    private TimeSpan? _leaderlessSince;

    /// <param name="reachesMajority">Keep-alives work between this node and a majority of the voters.</param>
    /// <param name="electionTimeout">See <see cref="TimingDefinition.ElectionTimeout"/>.</param>
    public bool IsCurrent(TimeSpan now, bool hasQuorum, bool reachesMajority, TimeSpan electionTimeout)
    {
        lock (_lock)
        {
            _leaderlessSince = hasQuorum ? null : _leaderlessSince ?? now;
            var isElecting = reachesMajority && now - _leaderlessSince <= electionTimeout * ElectionRoundsMax;
            _isCurrent = hasQuorum || (_isCurrent && isElecting);
            return _isCurrent;
        }
    }
}
