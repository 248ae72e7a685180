using Drcm.Node.Host.Network;
using Drcm.StateMachine.Leases.Solo;

namespace Drcm.Node.Peers.Solo;

/// <summary>Combines the answers to one sample.</summary>
/// <param name="routes">Routes to the arbitrators and to the peer's own addresses; null: there is no route.</param>
internal sealed class SampleSum(
    SampleQuestion question,
    IPAddress[] arbitrators,
    Dictionary<IPAddress, FoundRoute?> routes
)
{
    private readonly HashSet<uint> _peerOn = [];
    private readonly uint[] _ways = [.. arbitrators.Select(a => routes[a]?.Link ?? 0).Distinct()];

    public SampleAnswer Answer { get; private set; }

    /// <summary>All answers have arrived.</summary>
    public bool IsComplete => Answer is { ArbitratorAnswered: true, PeerAnswered: true, IsProof: true };

    /// <summary>Counts the answer to an echo request. It came back on the link on which the address is
    /// reached.</summary>
    public void Answered(IPAddress address) => Answered(address, routes[address]?.Link ?? 0);

    public void Answered(IPAddress address, uint link)
    {
        var isPeer = question.Peer.Contains(address);
        if (isPeer && link != 0)
            _peerOn.Add(link);
        Answer = new SampleAnswer(
            Answer.ArbitratorAnswered || arbitrators.Contains(address),
            Answer.PeerAnswered || isPeer || question.Held.Contains(address) || question.Floating.Contains(address),
            // The other node must have answered on the links of all arbitrators, because any of them may be the only
            // working link later.
            _ways.Length > 0
                && _ways.All(_peerOn.Contains)
        );
    }
}
