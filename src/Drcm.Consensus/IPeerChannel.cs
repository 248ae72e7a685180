namespace Drcm.Consensus;

/// <summary>Sends small frames between members over the log's TCP port, separately from Raft. Keep-alives and their
/// reports use it as a second path, in case datagrams are lost in one direction (O2). Frames are opaque, and
/// authenticated by their sender. Frames can be lost.</summary>
public interface IPeerChannel
{
    /// <summary>Queues a frame for <paramref name="member"/> and never blocks. If the peer does not read, the oldest
    /// frame is dropped.</summary>
    void Send(string member, ReadOnlyMemory<byte> frame);

    /// <summary>Called for each frame received, on a transport thread; must not block. Set before the log
    /// starts.</summary>
    Action<ReadOnlyMemory<byte>>? Received { get; set; }
}
