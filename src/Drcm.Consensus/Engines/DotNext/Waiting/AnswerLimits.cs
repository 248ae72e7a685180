using System.Collections.Concurrent;
using DotNext.Buffers;
using Drcm.Consensus.Transport;
using Microsoft.AspNetCore.Connections;

namespace Drcm.Consensus.Engines.DotNext.Waiting;

/// <summary>Applies the limit for an answer to the engine's connections, because the engine's own limit cannot be
/// extended. A member gets more time while it waits for its disk, if there is no majority without it.</summary>
internal sealed class AnswerLimits(ILogTransport transport, DiskWaits disks, EngineMembers members)
    : IConnectionFactory,
        IConnectionListenerFactory
{
    private readonly ConcurrentDictionary<LimitedPipe, EndPoint> _outgoing = new();

    public async ValueTask<ConnectionContext> ConnectAsync(
        EndPoint endpoint,
        CancellationToken cancellationToken = default
    )
    {
        var connection = await transport.Outgoing.ConnectAsync(endpoint, cancellationToken);
        // A cancelled request frees the connection's buffers while another one still uses them, so they have no pool.
        connection.Features.Set<MemoryAllocator<byte>>(static length => new(new byte[length]));
        var pipe = LimitedPipe.Asking(connection, disks.AnswerMax, () => MoreTimeFor(endpoint));
        _outgoing[pipe] = endpoint;
        connection.ConnectionClosed.Register(() => _outgoing.TryRemove(pipe, out _));
        return connection;
    }

    public async ValueTask<IConnectionListener> BindAsync(
        EndPoint endpoint,
        CancellationToken cancellationToken = default
    ) => new Listener(await transport.Incoming.BindAsync(endpoint, cancellationToken), disks.AnswerMax);

    /// <returns>Null: none.</returns>
    private TimeSpan? MoreTimeFor(EndPoint member)
    {
        var list = members.InForce.List;
        var answered = _outgoing.Count(c => c.Key.IsAnswered && list.Find(c.Value) is not null);
        if (!disks.IsFlushing(member) || answered + 1 > list.Count / 2)
            return null;
        disks.TellAwaitingMajority();
        return disks.Interval;
    }

    private sealed class Listener(IConnectionListener inner, TimeSpan limit) : IConnectionListener
    {
        public EndPoint EndPoint => inner.EndPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            var connection = await inner.AcceptAsync(cancellationToken);
            if (connection is not null)
                LimitedPipe.Answering(connection, limit);
            return connection;
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default) =>
            inner.UnbindAsync(cancellationToken);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
