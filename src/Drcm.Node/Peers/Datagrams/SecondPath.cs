using System.Collections.Concurrent;
using Drcm.StateMachine;

namespace Drcm.Node.Peers.Datagrams;

/// <summary>Why a message is also sent over a second path. It is the first byte there.</summary>
internal enum SecondPathReason : byte
{
    /// <summary>The receiver's datagrams do not arrive at this node.</summary>
    Unheard = 1,

    /// <summary>The receiver has reported that this node's datagrams do not arrive there. A message with this reason
    /// does not make the receiver use the path as well: two healthy nodes would otherwise answer each other
    /// indefinitely.</summary>
    Asked = 2,
}

/// <summary>Decides when to use the log's TCP port as well (O2): if a peer's datagrams do not arrive here, or if the
/// peer uses this path because the datagrams of this node do not arrive there. In a healthy network, each message is
/// sent once. Times are from one monotonic clock. Thread-safe.</summary>
internal sealed class SecondPath
{
    /// <summary>A peer counts as unreachable over UDP after this many keep-alive intervals without a datagram; far
    /// below D.</summary>
    private const int PacesOfSilence = 2;

    /// <summary>How long this node also uses the path after a peer has asked for it, as a multiple of the silence
    /// above. It outlasts short changes there.</summary>
    private const int EchoSilences = 4;

    private readonly ConcurrentDictionary<NodeId, TimeSpan> _datagramAt = new();
    private readonly ConcurrentDictionary<NodeId, TimeSpan> _frameAt = new();
    private readonly ConcurrentDictionary<NodeId, TimeSpan> _routerAt = new();

    /// <summary>When the first message to a peer was sent after its newest datagram.</summary>
    private readonly ConcurrentDictionary<NodeId, TimeSpan> _unansweredSince = new();

    public void DatagramFrom(TimeSpan now, NodeId peer)
    {
        _datagramAt[peer] = now;
        _unansweredSince.TryRemove(peer, out _);
    }

    public void FrameFrom(TimeSpan now, NodeId peer, SecondPathReason reason) => Note(_frameAt, now, peer, reason);

    public void RouterFrom(TimeSpan now, NodeId peer, SecondPathReason reason) => Note(_routerAt, now, peer, reason);

    /// <param name="pace">The interval between keep-alives of the two nodes.</param>
    /// <returns>Null: the datagram is enough.</returns>
    /// <remarks>After a pause of this node, the peer first gets time to answer. Otherwise all nodes of an overloaded
    /// cluster would open connections to all voters, and overload it further.</remarks>
    public SecondPathReason? WhyFrame(TimeSpan now, NodeId peer, TimeSpan pace) =>
        Why(_frameAt, now, peer, pace, hadTime: now - _unansweredSince.GetOrAdd(peer, now) >= pace / 2);

    /// <summary>Why to use <see cref="RouterPath"/> as well, for the same two reasons; null: the datagram is
    /// enough.</summary>
    public SecondPathReason? WhyRouter(TimeSpan now, NodeId peer, TimeSpan pace) =>
        Why(_routerAt, now, peer, pace, hadTime: true);

    private static void Note(
        ConcurrentDictionary<NodeId, TimeSpan> heard,
        TimeSpan now,
        NodeId peer,
        SecondPathReason reason
    )
    {
        if (reason == SecondPathReason.Unheard)
            heard[peer] = now;
    }

    private SecondPathReason? Why(
        ConcurrentDictionary<NodeId, TimeSpan> heard,
        TimeSpan now,
        NodeId peer,
        TimeSpan pace,
        bool hadTime
    )
    {
        var span = pace * PacesOfSilence;
        // Silence counts from the first message to the peer. Otherwise each start would open a connection to each
        // voter.
        if (now - _datagramAt.GetOrAdd(peer, now) > span && hadTime)
            return SecondPathReason.Unheard;
        return Within(heard, peer, now, span * EchoSilences) ? SecondPathReason.Asked : null;
    }

    private static bool Within(
        ConcurrentDictionary<NodeId, TimeSpan> heard,
        NodeId peer,
        TimeSpan now,
        TimeSpan span
    ) => heard.TryGetValue(peer, out var at) && now - at <= span;
}
