using Drcm.Consensus;
using Drcm.Node.Host.Native;
using Drcm.Node.Peers.Datagrams;
using Drcm.StateMachine;

namespace Drcm.Integration.Tests.Node.Loop;

/// <summary>The loop's sockets in virtual time: a wait moves the clock, and every read costs time.</summary>
/// <param name="sent">Receives what the loop sends: the receiver, the message, and whether it is a datagram.</param>
internal sealed class VirtualLink(VirtualTime time, Action<NodeId, byte[], bool> sent) : IDatagramLink, IPeerChannel
{
    /// <summary>A read that finds nothing costs as much, so time also passes for a loop that never waits.</summary>
    private static readonly TimeSpan ReadCost = TimeSpan.FromMicroseconds(50);

    private static readonly byte[] Noise = new byte[64];

    private readonly Queue<byte[]> _arrived = new();

    public PathMonitor Paths { get; } = new();

    public Action<ReadOnlyMemory<byte>>? Received { get; set; }

    /// <summary>A wait returns at this time at the latest, so that the test can go on.</summary>
    public TimeSpan InterruptAt { get; set; }

    /// <summary>Until this time, a stranger's datagram is there whenever the loop reads.</summary>
    public TimeSpan FloodUntil { get; set; }

    private bool HasDatagram => _arrived.Count > 0 || time.Now < FloodUntil;

    public void Arrive(byte[] datagram) => _arrived.Enqueue(datagram);

    public bool Wait(Descriptor descriptor, TimeSpan wait)
    {
        var end = time.Now + TimeSpan.FromMilliseconds((int)wait.TotalMilliseconds);
        time.PassUntil(end < InterruptAt ? end : InterruptAt, () => HasDatagram || IsReadable(descriptor));
        return IsReadable(descriptor);
    }

    public void Receive(int most, Action<ReadOnlyMemory<byte>, NetworkPath?> received)
    {
        for (var i = 0; i < most; i++)
        {
            time.Spend(ReadCost);
            if (!HasDatagram)
                return;
            received(_arrived.TryDequeue(out var datagram) ? datagram : Noise, null);
        }
    }

    public void Send(NodeId to, ReadOnlySpan<byte> datagram) => sent(to, datagram.ToArray(), true);

    /// <summary>The first byte of a frame says why it takes this path.</summary>
    public void Send(string member, ReadOnlyMemory<byte> frame) =>
        sent(new NodeId(member), frame[1..].ToArray(), false);

    public void Reply(ReadOnlySpan<byte> datagram) => throw new NotSupportedException();

    public void SetOwn(IReadOnlyList<IPEndPoint> own) => throw new NotSupportedException();

    public NodeId? NodeAt(IPAddress address) => null;

    public IReadOnlyList<IPEndPoint> EndPointsOf(NodeId peer) => [];

    private static unsafe bool IsReadable(Descriptor descriptor)
    {
        var asked = new Posix.PollFd(descriptor);
        _ = Posix.Poll(&asked, 1, 0);
        return asked.IsReady;
    }
}
