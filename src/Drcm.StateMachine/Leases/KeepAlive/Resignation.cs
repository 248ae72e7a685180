using Drcm.StateMachine.Configuration.Model;

namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>Decides when a leader resigns because a link has broken, or works again (docs/internals/sites.md).
/// </summary>
internal sealed class Resignation(LeaseView view)
{
    private TimeSpan? _resignedAt;

    /// <summary>When this witness last had to lead for a broken link; null: it has not.</summary>
    private TimeSpan? _neededAt;

    /// <summary>The time between two attempts. Nothing is decided during an election, and the wanted voter may be
    /// unable to win.</summary>
    private TimeSpan Pause => view.Timing.DeadAfter * 20;

    /// <param name="canResign">This node leads, and changes no member of the log at present.</param>
    /// <param name="better">A voter that hears all nodes, if this one does not reach all.</param>
    /// <returns>A sentence; null: the node does not resign now.</returns>
    public string? WhyResign(TimeSpan now, bool canResign, NodeId? better)
    {
        if (better is null)
        {
            _resignedAt = null;
            return view.IsWitness ? WhyHandBack(now, canResign) : null;
        }
        if (!canResign || now - _resignedAt < Pause)
            return null;
        _resignedAt = now;
        return $"{view.Node.Self} resigns as the leader: it does not reach all nodes, and {better} hears them";
    }

    /// <summary>A witness may reach neither fence devices nor the receivers of alerts, so it does not stay.</summary>
    private string? WhyHandBack(TimeSpan now, bool canResign)
    {
        // With sites, it may be elected for a link that drops only TCP. Nobody reports that, so any election counts.
        if (view.BrokenLinks.IsAnyReported(now) || (!canResign && !Topology.Of(view.Definition).Sites.IsEmpty))
            _neededAt = now;
        if (!(now - _neededAt > Pause) || !view.BrokenLinks.AreAllWhole(now))
            return null;
        _neededAt = null;
        return canResign ? $"the witness {view.Node.Self} resigns as the leader: all voters hear each other" : null;
    }
}
