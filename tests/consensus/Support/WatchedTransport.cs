using System.IO.Pipelines;
using Drcm.Consensus.Transport;
using Microsoft.AspNetCore.Connections;

namespace Drcm.Consensus.Tests.Support;

/// <summary>The transport of one member, in which a test can drop, delay or change the bytes that the engine
/// sends.</summary>
internal abstract class WatchedTransport(ILogTransport inner)
    : ILogTransport,
        IConnectionFactory,
        IConnectionListenerFactory
{
    public IConnectionListenerFactory Incoming => this;

    public IConnectionFactory Outgoing => this;

    public IPeerChannel Peers => inner.Peers;

    public virtual IPeerRequests Requests => inner.Requests;

    public Action<byte, ReadOnlyMemory<byte>>? ReceivedInternal
    {
        get => inner.ReceivedInternal;
        set => inner.ReceivedInternal = value;
    }

    public Action<string>? Met
    {
        get => inner.Met;
        set => inner.Met = value;
    }

    public Action<string>? Closed
    {
        get => inner.Closed;
        set => inner.Closed = value;
    }

    public string Generation
    {
        get => inner.Generation;
        set => inner.Generation = value;
    }

    public void SetPeers(IReadOnlyDictionary<string, IPEndPoint> peers) => inner.SetPeers(peers);

    public void Listen() => inner.Listen();

    public void StartSending() => inner.StartSending();

    public bool CloseRetired() => inner.CloseRetired();

    public void GiveUp(IPEndPoint member) => inner.GiveUp(member);

    public void Send(string member, byte kind, ReadOnlySpan<byte> frame) => inner.Send(member, kind, frame);

    public async ValueTask<ConnectionContext> ConnectAsync(
        EndPoint endpoint,
        CancellationToken cancellationToken = default
    ) => Watch(await inner.Outgoing.ConnectAsync(endpoint, cancellationToken), endpoint);

    public async ValueTask<IConnectionListener> BindAsync(
        EndPoint endpoint,
        CancellationToken cancellationToken = default
    ) => new Listener(await inner.Incoming.BindAsync(endpoint, cancellationToken), this);

    public ValueTask DisposeAsync() => inner.DisposeAsync();

    protected virtual void Opened(ConnectionContext connection) { }

    /// <param name="remote">The member to which this one has connected; null if the other side opened the
    /// connection.</param>
    protected abstract ValueTask SendAsync(
        Stream target,
        ReadOnlyMemory<byte> bytes,
        EndPoint? remote,
        CancellationToken cancellationToken
    );

    private ConnectionContext Watch(ConnectionContext connection, EndPoint? remote)
    {
        Opened(connection);
        connection.Transport = new Pipes(
            connection.Transport.Input,
            PipeWriter.Create(new Mouth(this, connection.Transport.Output.AsStream(), remote))
        );
        return connection;
    }

    private sealed record Pipes(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    private sealed class Mouth(WatchedTransport owner, Stream target, EndPoint? remote) : MemoryStream
    {
        public override ValueTask WriteAsync(
            ReadOnlyMemory<byte> buffer,
            CancellationToken cancellationToken = default
        ) => owner.SendAsync(target, buffer, remote, cancellationToken);

        public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class Listener(IConnectionListener inner, WatchedTransport owner) : IConnectionListener
    {
        public EndPoint EndPoint => inner.EndPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default) =>
            await inner.AcceptAsync(cancellationToken) is { } connection ? owner.Watch(connection, null) : null;

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default) =>
            inner.UnbindAsync(cancellationToken);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
