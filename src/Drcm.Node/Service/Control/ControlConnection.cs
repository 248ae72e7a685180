using System.Net.Sockets;
using System.Text.Json;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using static Drcm.Node.Service.Control.ControlRoutes;

namespace Drcm.Node.Service.Control;

/// <summary>Handles one request and sends its answer.</summary>
/// <param name="user">The user who asks, as reported by the kernel.</param>
internal sealed class ControlConnection(Socket socket, ControlOptions options, uint user) : IDisposable
{
    /// <summary>First size of the buffer for the request line; it grows up to the limit.</summary>
    private const int BufferBytes = 4096;

    /// <summary>Release of this daemon.</summary>
    public static string Version { get; } = ProductVersion.Text.Split('+')[0];

    public static byte[] Encode(ControlAnswer answer) =>
        [.. JsonSerializer.SerializeToUtf8Bytes(answer, ControlJson.Default.ControlAnswer), (byte)'\n'];

    public void Dispose() => socket.Dispose();

    public async Task ServeAsync(ControlRoutes routes, CancellationToken cancellationToken)
    {
        var (request, rest) = await ReadAsync(cancellationToken);
        try
        {
            if (request is not null)
            {
                var call = new ControlCall(request, user, SendAsync, EndWhenClientLeavesAsync);
                rest = await routes.AnswerAsync(call, cancellationToken);
            }
        }
        catch (Exception e)
            when (e is IOException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            // For example, the log is opened again while this node becomes a voter.
            rest = ControlAnswer.Refused(
                $"the daemon could not finish its answer: {e.Message}",
                "see drcm status, then try again",
                Unavailable
            );
        }
        catch (Exception e) when (e is not (SocketException or IOException or OperationCanceledException))
        {
            // A closed connection would look like a daemon that has ended.
            const string Remedy = "journalctl -u drcm has the error; send it to the developers";
            var failure = ControlAnswer.Refused("by a fault of drcm, the daemon cannot answer", Remedy, Unavailable);
            await SendAsync(failure, cancellationToken);
            throw;
        }

        if (rest is not null)
            await SendAsync(rest, cancellationToken);
        if (rest?.Error is null)
            await SendAsync(ControlAnswer.End, cancellationToken);
    }

    /// <summary>Cancels when the client leaves. A client sends nothing after its request, so anything that can be read
    /// is the end of the connection.</summary>
    private async Task EndWhenClientLeavesAsync(CancellationTokenSource gone)
    {
        try
        {
            await socket.ReceiveAsync(new byte[1], gone.Token);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            return;
        }
        finally
        {
            await gone.CancelAsync();
        }
    }

    private async Task<(ControlRequest? Request, ControlAnswer? Refusal)> ReadAsync(CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(options.RequestTimeout);
        var buffer = new byte[BufferBytes];
        var length = 0;
        while (true)
        {
            if (length == ControlProtocol.RequestBytesMax)
            {
                return (
                    null,
                    ControlAnswer.Refused(
                        $"the request is longer than {ControlProtocol.RequestBytesMax} bytes",
                        "send one JSON object on one line",
                        Usage
                    )
                );
            }
            if (length == buffer.Length)
                Array.Resize(ref buffer, Math.Min(length * 2, ControlProtocol.RequestBytesMax));
            var read = await socket.ReceiveAsync(buffer.AsMemory(length), limit.Token);
            var newline = buffer.AsSpan(length, read).IndexOf((byte)'\n');
            length += newline < 0 ? read : newline;
            if (newline >= 0 || read == 0)
                return Parse(buffer.AsSpan(0, length));
        }
    }

    internal static (ControlRequest? Request, ControlAnswer? Refusal) Parse(ReadOnlySpan<byte> line)
    {
        WireRequest? request;
        try
        {
            request = JsonSerializer.Deserialize(line, ControlJson.Default.WireRequest);
        }
        catch (JsonException)
        {
            request = null;
        }
        if (request is null)
        {
            return (
                null,
                ControlAnswer.Refused(
                    "the request is not a JSON object with protocol and command",
                    "see docs/internals/control-protocol.md",
                    Usage
                )
            );
        }
        if (request.Protocol != ControlProtocol.Version)
        {
            return (
                null,
                ControlAnswer.Refused(
                    $"the request speaks protocol {request.Protocol}, this daemon {ControlProtocol.Version}",
                    $"use the drcm of release {Version}",
                    Refused
                )
            );
        }
        if (request.Last is < 0 or > ControlProtocol.LastEventsMax)
        {
            return (
                null,
                ControlAnswer.Refused(
                    $"'last' must be from 0 to {ControlProtocol.LastEventsMax}",
                    "ask for fewer events, or for all by leaving it out",
                    Usage
                )
            );
        }
        return (RequestCodec.Decode(request), null);
    }

    private async Task SendAsync(ControlAnswer answer, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(options.AnswerTimeout);
        ReadOnlyMemory<byte> rest = Encode(answer);
        while (!rest.IsEmpty)
            rest = rest[await socket.SendAsync(rest, limit.Token)..];
    }
}
