using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Drcm.Node.Host.Clock;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Node.Host.Network;

/// <summary>The client of a daemon's control socket, in both programs. Each request has its own connection.</summary>
/// <param name="unreachable">Explains why the socket cannot be opened.</param>
/// <param name="patience">Replaces <see cref="Patience.Factor"/>.</param>
internal sealed class DaemonSocket(string path, Func<Exception, ControlException> unreachable, int? patience = null)
{
    private const byte LineEnd = (byte)'\n';

    /// <summary>Sends a request whose answer is one line, and takes a part of that.</summary>
    /// <exception cref="ControlException">The daemon is unreachable, or refused the request.</exception>
    public async Task<T> OneAsync<T>(
        ControlRequest request,
        Func<ControlAnswer, T?> part,
        CancellationToken cancellationToken
    )
        where T : class
    {
        await foreach (var answer in AskAsync(request, cancellationToken))
            return part(answer) ?? throw Unreadable();
        throw Unreadable();
    }

    /// <summary>The lines of the answer, without the last one, which only marks its end.</summary>
    /// <exception cref="ControlException">The daemon is unreachable, or refused the request.</exception>
    public async IAsyncEnumerable<ControlAnswer> AskAsync(
        ControlRequest request,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        // Before connecting: the daemon waits only seconds for the request, and a busy host may need them for this.
        byte[] line = [.. JsonSerializer.SerializeToUtf8Bytes(request, ControlJson.Default.ControlRequest), LineEnd];
        using var socket = await ConnectAsync(cancellationToken);
        await using var stream = new NetworkStream(socket);
        try
        {
            await stream.WriteAsync(line, cancellationToken);
        }
        catch (IOException)
        {
            // The daemon closed the connection before it read the request. The reason can still be read.
        }
        var reader = PipeReader.Create(stream);
        var timeout = ControlProtocol.TimeoutFor(request) * (patience ?? Patience.Factor);
        while (await NextAsync(reader, timeout, cancellationToken) is { } answer)
        {
            if (answer.Done == true)
                yield break;
            if (answer.Error is { } error)
                throw new ControlException(error, answer.Remedy ?? "", answer.Code ?? ExitCodes.Failed);
            yield return answer;
        }
        throw new ControlException(
            $"the daemon at {path} closed the connection",
            "check whether it is still running, then try again",
            ExitCodes.Unavailable
        );
    }

    public ControlException Unreadable() =>
        new(
            $"the daemon at {path} gave an answer that this drcm cannot read",
            "use drcm and drcmd of the same release",
            ExitCodes.Failed
        );

    private async Task<Socket> ConnectAsync(CancellationToken cancellationToken)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken);
            return socket;
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            socket.Dispose();
            throw unreachable(e);
        }
    }

    /// <returns>Null: the connection has ended.</returns>
    private async Task<ControlAnswer?> NextAsync(
        PipeReader reader,
        TimeSpan? timeout,
        CancellationToken cancellationToken
    )
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        if (timeout is { } bound)
            limit.CancelAfter(bound);
        try
        {
            while (true)
            {
                var read = await reader.ReadAsync(limit.Token);
                var arrived = read.Buffer;
                if (arrived.PositionOf(LineEnd) is { } end)
                {
                    var answer = Parse(arrived.Slice(0, end));
                    reader.AdvanceTo(arrived.GetPosition(1, end));
                    return answer;
                }
                if (arrived.Length > ControlProtocol.AnswerBytesMax)
                    throw Unreadable();
                if (read.IsCompleted)
                    return null;
                reader.AdvanceTo(arrived.Start, arrived.End);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new ControlException(
                $"the daemon at {path} does not answer",
                "see its log, drcm.log in log_dir",
                ExitCodes.Unavailable
            );
        }
        catch (JsonException)
        {
            throw Unreadable();
        }
        catch (IOException)
        {
            return null;
        }
    }

    private ControlAnswer Parse(ReadOnlySequence<byte> line)
    {
        var reader = new Utf8JsonReader(line);
        return JsonSerializer.Deserialize(ref reader, ControlJson.Default.ControlAnswer) ?? throw Unreadable();
    }
}
