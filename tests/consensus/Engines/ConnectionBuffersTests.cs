using System.Buffers;
using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using DotNext.Buffers;
using Drcm.Consensus.Tests.Support;
using Drcm.Consensus.Transport;
using Microsoft.AspNetCore.Connections;

namespace Drcm.Consensus.Tests.Engines;

/// <summary>A request that is cancelled while it waits for a connection frees the buffers of the request that uses
/// it.</summary>
public sealed class ConnectionBuffersTests
{
    private const int Bytes = 16 * 1024;

    [Fact]
    public async Task Buffer_FreedByTheEngine_IsGivenToNobodyElse()
    {
        using var limit = new Limit();
        var sending = new TaskCompletionSource<ConnectionContext>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var cluster = new DotNextLogCluster("a", "b")
        {
            Adjust = o => o with { Transport = m => new Tapped(new TcpTransport(m, new(), new()), sending) },
        };
        await Task.WhenAll(cluster.Members.Keys.Select(n => cluster.RestartAsync(n, limit.Token)));
        var connection = await sending.Task.WaitAsync(limit.Token);
        var allocator = connection.Features.Get<MemoryAllocator<byte>>() ?? MemoryAllocator<byte>.Default;

        var buffer = allocator(Bytes);
        Assert.True(MemoryMarshal.TryGetArray<byte>(buffer.Memory, out var freed));
        buffer.Dispose();

        Assert.NotSame(freed.Array, ArrayPool<byte>.Shared.Rent(Bytes));
    }

    /// <summary>Reports the first connection on which the engine sends a request.</summary>
    private sealed class Tapped(ILogTransport inner, TaskCompletionSource<ConnectionContext> sending)
        : WatchedTransport(inner)
    {
        private readonly ConcurrentQueue<ConnectionContext> _connections = new();

        protected override void Opened(ConnectionContext connection) => _connections.Enqueue(connection);

        protected override async ValueTask SendAsync(
            Stream target,
            ReadOnlyMemory<byte> bytes,
            EndPoint? remote,
            CancellationToken cancellationToken
        )
        {
            if (remote is not null)
                sending.TrySetResult(_connections.First(c => remote.Equals(c.RemoteEndPoint)));
            await target.WriteAsync(bytes, cancellationToken);
            await target.FlushAsync(cancellationToken);
        }
    }
}
