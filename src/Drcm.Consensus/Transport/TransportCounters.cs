namespace Drcm.Consensus.Transport;

/// <summary>Counts events on the log's TCP port since the start. The counters only grow. Thread-safe.</summary>
public sealed class TransportCounters
{
    private long _acceptedConnections;
    private long _rejectedConnections;
    private long _failedConnects;
    private long _framesDropped;

    /// <summary>Incoming connections that opened with a valid preamble.</summary>
    public long AcceptedConnections => Interlocked.Read(ref _acceptedConnections);

    /// <summary>Incoming connections closed because of a wrong, missing or late preamble, or a limit.</summary>
    public long RejectedConnections => Interlocked.Read(ref _rejectedConnections);

    /// <summary>Outgoing connections that could not be opened, including those that were not tried because the peer is
    /// silent.</summary>
    public long FailedConnects => Interlocked.Read(ref _failedConnects);

    /// <summary>Frames that were dropped because the queue was full, or lost with their connection.</summary>
    public long FramesDropped => Interlocked.Read(ref _framesDropped);

    internal void CountAccepted() => Interlocked.Increment(ref _acceptedConnections);

    internal void CountRejected() => Interlocked.Increment(ref _rejectedConnections);

    internal void CountFailedConnect() => Interlocked.Increment(ref _failedConnects);

    internal void CountFrameDropped() => Interlocked.Increment(ref _framesDropped);
}
