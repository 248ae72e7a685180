using Drcm.Node.Host.Native;
using Drcm.StateMachine;

namespace Drcm.Node.Peers.Datagrams;

/// <summary>The sockets of the keep-alive, as the node's loop uses them on its own thread. The loop spends all its idle
/// time in <see cref="Wait"/>.</summary>
internal interface IDatagramLink
{
    /// <summary>State of the paths to the other nodes.</summary>
    PathMonitor Paths { get; }

    /// <summary>Waits, in whole milliseconds, until a datagram has arrived or the descriptor is readable. May return
    /// earlier.</summary>
    /// <returns>Whether the descriptor is readable.</returns>
    bool Wait(Descriptor descriptor, TimeSpan wait);

    /// <summary>Reads the datagrams that have arrived.</summary>
    /// <param name="most">Most datagrams from each socket, so that a flood does not keep the caller from its other
    /// work.</param>
    /// <param name="received">Receives each datagram with its path; null: the sender has none of the cluster's
    /// addresses.</param>
    void Receive(int most, Action<ReadOnlyMemory<byte>, NetworkPath?> received);

    /// <summary>Sends over every pair of addresses (T1). The protocol handles lost datagrams.</summary>
    void Send(NodeId to, ReadOnlySpan<byte> datagram);

    /// <summary>Sends to the sender of the datagram that <see cref="Receive"/> is handing over, whether it is in the
    /// configuration or not.</summary>
    void Reply(ReadOnlySpan<byte> datagram);

    /// <summary>Receives at these addresses from now on.</summary>
    /// <exception cref="StartupException">An address cannot be bound.</exception>
    void SetOwn(IReadOnlyList<IPEndPoint> own);

    /// <summary>The other node that has the address; null: none.</summary>
    NodeId? NodeAt(IPAddress address);

    IReadOnlyList<IPEndPoint> EndPointsOf(NodeId peer);
}
