using Microsoft.AspNetCore.Connections;

namespace Drcm.Consensus.Transport;

/// <summary>Lends a transport to a log. The transport exists longer than the log, so the log neither opens nor closes
/// it.</summary>
internal sealed class BorrowedTransport(ILogTransport owned, Action<IReadOnlyDictionary<string, IPEndPoint>> setMembers)
    : ILogTransport
{
    public IConnectionListenerFactory Incoming => owned.Incoming;

    public IConnectionFactory Outgoing => owned.Outgoing;

    public IPeerChannel Peers => owned.Peers;

    public IPeerRequests Requests => owned.Requests;

    public Action<byte, ReadOnlyMemory<byte>>? ReceivedInternal
    {
        get => owned.ReceivedInternal;
        set => owned.ReceivedInternal = value;
    }

    public Action<string>? Met
    {
        get => owned.Met;
        set => owned.Met = value;
    }

    public Action<string>? Closed
    {
        get => owned.Closed;
        set => owned.Closed = value;
    }

    public string Generation
    {
        get => owned.Generation;
        set => owned.Generation = value;
    }

    public void SetPeers(IReadOnlyDictionary<string, IPEndPoint> peers) => setMembers(peers);

    public void Listen()
    {
        // The owner has done this already.
    }

    public void StartSending()
    {
        // The owner has done this already.
    }

    public bool CloseRetired() => owned.CloseRetired();

    public void GiveUp(IPEndPoint member) => owned.GiveUp(member);

    public void Send(string member, byte kind, ReadOnlySpan<byte> frame) => owned.Send(member, kind, frame);

    public ValueTask DisposeAsync()
    {
        owned.ReceivedInternal = null;
        owned.Met = null;
        owned.Closed = null;
        return ValueTask.CompletedTask;
    }
}
