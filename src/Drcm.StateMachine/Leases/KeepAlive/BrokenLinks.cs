using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>Reads from the voters' expiries which links between living nodes are broken.</summary>
/// <remarks>The rules are in docs/internals/sites.md.</remarks>
internal sealed class BrokenLinks(LeaseView view)
{
    /// <summary>A node that is still up so long after this voter has expired it; null: there is none.</summary>
    public NodeId? UnheardFor(TimeSpan now, TimeSpan time)
    {
        foreach (var peer in view.Peers.Values)
        {
            if (Misses(peer) && IsUp(peer.Id) && !(now - peer.ExpiredAt < time))
                return peer.Id;
        }
        return null;
    }

    /// <summary>A voter that hears all living nodes, while this one does not, or a witness that may reach a site that
    /// gets no entries; null: there is none.</summary>
    /// <remarks>Voters expire a dead host up to D/3 apart. Its failover must not wait for an election.</remarks>
    public NodeId? BetterLeader(TimeSpan now) =>
        UnheardFor(now, view.Timing.DeadAfter / 2) is null
            ? WitnessForSiteBehind(now)
            : view.VotingPeers.FirstOrDefault(voter => voter is not null && CouldLeadAll(now, voter))?.Id;

    /// <summary>Whether broken links and dead hosts together leave a node too few voters for a lease. The voters that
    /// have expired it may still be too few to declare it dead.</summary>
    public bool LacksMajority(TimeSpan now, NodeId node)
    {
        if (Topology.Of(view.Definition).Sites.IsEmpty)
            return false;
        var (unreached, dead) = (0, 0);
        foreach (var voter in view.VotingPeers)
        {
            if (voter is null || voter.Id == node || voter.Id == view.Node.Self)
                continue;
            if (!view.IsFresh(now, voter))
                dead += IsUp(voter.Id) ? 0 : 1;
            else if (voter.Expiries.Any(expiry => expiry.Node == node && !expiry.IsHeard))
                unreached++;
        }
        return unreached > 0 && (unreached + dead) * 2 >= view.Voters.Count;
    }

    /// <summary>Whether another voter misses a node that this one hears.</summary>
    public bool IsAnyReported(TimeSpan now) =>
        view.VotingPeers.Any(voter =>
            voter is { Expiries.IsEmpty: false }
            && view.IsFresh(now, voter)
            && voter.Expiries.Any(expiry =>
                !expiry.IsHeard
                && IsUp(expiry.Node)
                && view.Peers.TryGetValue(expiry.Node, out var peer)
                && view.IsFresh(now, peer)
            )
        );

    /// <summary>Whether all living nodes of another site have sent keep-alives for so long without applying the entries
    /// that they lack. A firewall that drops only TCP causes that.</summary>
    private bool IsSiteBehind(TimeSpan now, TimeSpan time)
    {
        var sites = Topology.Of(view.Definition).Sites;
        return !sites.IsEmpty
            && view.Peers.Keys.Any(node =>
                IsBehind(node)
                && IsUp(node)
                && !sites.AreTogether(node, view.Node.Self)
                && sites.Of(node) is { } site
                && sites.NodesAt(site).Where(IsUp).All(IsBehind)
            );

        bool IsBehind(NodeId node) =>
            view.Peers.TryGetValue(node, out var peer)
            && peer.HeardAt - peer.BehindSince > time
            && view.IsFresh(now, peer)
            && peer.Report is { Trouble: "" };
    }

    /// <summary>Whether each other voter is well, and hears all living nodes.</summary>
    public bool AreAllWhole(TimeSpan now) =>
        view.VotingPeers.All(voter => voter is not null && (voter.Id == view.Node.Self || CouldLeadAll(now, voter)));

    /// <summary>A witness that should lead before O7 stops a site. The wait of D/2 leaves time for the
    /// election.</summary>
    private NodeId? WitnessForSiteBehind(TimeSpan now)
    {
        var time = view.Timing.DeadAfter / 2;
        return !view.IsWitness && IsSiteBehind(now, time) ? view.VotingPeers.FirstOrDefault(CouldHelp)?.Id : null;

        bool CouldHelp(Peer? voter) =>
            voter is { IsWitness: true } && !(now - voter.BehindSince > time) && CouldLeadAll(now, voter);
    }

    private bool CouldLeadAll(TimeSpan now, Peer voter) =>
        voter.Id != view.Node.Self
        && IsUp(voter.Id)
        && !Misses(voter)
        && view.IsFresh(now, voter)
        && voter.Report is { Trouble: "", IsLeaving: false }
        && !voter.Expiries.Any(expiry => !expiry.IsHeard && IsUp(expiry.Node));

    private bool Misses(Peer peer) => !peer.WasHeardInExpiry && view.Promises.Of(peer.Id).ExpiredInRound is not null;

    private bool IsUp(NodeId node) => view.State.Nodes.GetValueOrDefault(node)?.Status == NodeStatus.Up;
}
