using Microsoft.AspNetCore.Connections;

namespace Drcm.Consensus.Transport;

/// <summary>How a member reaches the others. In simulations, a simulated network replaces the sockets.</summary>
internal interface ILogTransport : IAsyncDisposable
{
    IConnectionListenerFactory Incoming { get; }

    IConnectionFactory Outgoing { get; }

    IPeerChannel Peers { get; }

    IPeerRequests Requests { get; }

    /// <summary>Receives the frames that the log itself exchanges, with their kind. Set before the start.</summary>
    Action<byte, ReadOnlyMemory<byte>>? ReceivedInternal { get; set; }

    /// <summary>Called with the name of each member with which the engine is about to exchange its first bytes on a
    /// connection. If this throws an <see cref="IOException"/>, the connection is not used.</summary>
    Action<string>? Met { get; set; }

    /// <summary>Called with the name of a member when a connection that its engine has opened to this one
    /// ends.</summary>
    Action<string>? Closed { get; set; }

    /// <summary>Generation of the engine's connections; empty for the first one. Connections of other generations are
    /// refused. Change it only while no engine is running.</summary>
    string Generation { get; set; }

    /// <summary>Replaces the nodes to which frames and requests can be sent; initially, these are the members. The list
    /// may contain this node.</summary>
    void SetPeers(IReadOnlyDictionary<string, IPEndPoint> peers);

    /// <summary>Starts to accept connections.</summary>
    /// <exception cref="TransportUnavailableException">The address is not on this host, or in use.</exception>
    void Listen();

    /// <summary>Starts to send frames.</summary>
    void StartSending();

    /// <summary>Closes one outgoing connection of the engine that uses a retired key. The engine's next request to that
    /// member fails, and the one after it opens a new connection.</summary>
    /// <returns>False if there is no such connection.</returns>
    bool CloseRetired();

    /// <summary>Makes the engine stop waiting for a member for a short time. In an election the engine asks all
    /// members, and this one has been silent for a whole election timeout.</summary>
    void GiveUp(IPEndPoint member);

    /// <summary>Queues a frame of the log itself. The frame can be lost.</summary>
    void Send(string member, byte kind, ReadOnlySpan<byte> frame);
}
