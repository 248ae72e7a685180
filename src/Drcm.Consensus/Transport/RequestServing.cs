using System.Net.Sockets;

namespace Drcm.Consensus.Transport;

/// <summary>Answers the requests of one connection. While a request is being handled, the next one is already awaited.
/// If the connection ends or stays silent in the meantime, the requesting side has given up.</summary>
internal sealed class RequestServing(
    PeerStream stream,
    string from,
    RequestHandlers handlers,
    TransportCounters counters
)
{
    /// <summary>A connection without requests is closed after this time.</summary>
    public static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(60);

    private readonly byte[] _head = new byte[RequestFrame.HeadBytes];

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var gone = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var next = Task.FromResult(true);
        try
        {
            next = ReadHeadAsync(gone);
            while (await next)
            {
                if (!RequestFrame.TryReadHead(_head, out var kind, out var length))
                {
                    counters.CountRejected();
                    break;
                }

                var body = new byte[length];
                using (var deadline = CancellationTokenSource.CreateLinkedTokenSource(gone.Token))
                {
                    deadline.CancelAfter(RequestLimits.AnswerTimeout);
                    await stream.ReadExactlyAsync(body, deadline.Token);
                }

                next = ReadHeadAsync(gone);
                var request = new PeerRequest(from, body) { Address = (stream.RemoteEndPoint as IPEndPoint)?.Address };
                var (status, answer) = await handlers.AnswerAsync(kind, request, gone.Token);
                await stream.WriteAsync(RequestFrame.Write((byte)status, answer.Span), gone.Token);
            }
        }
        catch (Exception e)
            when (e is OperationCanceledException or IOException or SocketException or ObjectDisposedException)
        {
            // The connection was closed or silent, or the log is being stopped.
        }

        stream.Abort();
        await next;
    }

    /// <returns>False if the requesting side is gone.</returns>
    private async Task<bool> ReadHeadAsync(CancellationTokenSource gone)
    {
        try
        {
            using var idle = CancellationTokenSource.CreateLinkedTokenSource(gone.Token);
            idle.CancelAfter(IdleMax);
            await stream.ReadExactlyAsync(_head, idle.Token);
            return true;
        }
        catch (Exception e)
            when (e is OperationCanceledException or IOException or SocketException or ObjectDisposedException)
        {
            await gone.CancelAsync();
            return false;
        }
    }
}
