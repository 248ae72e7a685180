using Drcm.Consensus.Transport;
using Microsoft.AspNetCore.Connections;

namespace Drcm.Consensus.Tests.Support;

/// <summary>The connections of a host that dies after it has sent a given number of bytes to one other member: through
/// the engine, or in answers to requests. From then on, it sends nothing. If only its process was killed, and not the
/// whole host, its connections are closed as well.</summary>
internal sealed class DyingTransport : WatchedTransport
{
    private readonly string _name;
    private readonly Lock _sync = new();
    private readonly List<ConnectionContext> _open = [];
    private LogMember? _watched;
    private TaskCompletionSource<string>? _death;
    private long _bytesLeft;
    private bool _endsConnections;
    private bool _isDead;

    public DyingTransport(string name, ILogTransport inner)
        : base(inner)
    {
        _name = name;
        Requests = new AnsweredRequests(this, inner.Requests);
    }

    public override IPeerRequests Requests { get; }

    /// <summary>Has to be called before anything is sent to <paramref name="member"/>.</summary>
    /// <param name="death">Completed with the name of the host that dies. Of several hosts with the same one, only the
    /// first dies.</param>
    public void DieAfter(long bytes, LogMember member, TaskCompletionSource<string> death, bool endsConnections) =>
        (_bytesLeft, _watched, _death, _endsConnections) = (bytes, member, death, endsConnections);

    protected override void Opened(ConnectionContext connection)
    {
        lock (_sync)
        {
            _open.Add(connection);
        }
    }

    protected override async ValueTask SendAsync(
        Stream target,
        ReadOnlyMemory<byte> bytes,
        EndPoint? remote,
        CancellationToken cancellationToken
    )
    {
        var passed = Pass(_watched?.EndPoint.Equals(remote) == true, bytes.Length);
        await target.WriteAsync(bytes[..passed], cancellationToken);
        await target.FlushAsync(cancellationToken);
        if (passed < bytes.Length)
        {
            EndConnections();
        }
    }

    /// <summary>Returns how many of the next bytes still leave the host.</summary>
    private int Pass(bool isWatched, int bytes)
    {
        lock (_sync)
        {
            if (_isDead)
            {
                return 0;
            }

            if (!isWatched)
            {
                return bytes;
            }

            if (bytes > _bytesLeft && _death!.TrySetResult(_name))
            {
                _isDead = true;
                return (int)_bytesLeft;
            }

            _bytesLeft = Math.Max(0, _bytesLeft - bytes);
            return bytes;
        }
    }

    private void EndConnections()
    {
        lock (_sync)
        {
            if (_endsConnections)
            {
                _open.ForEach(c => c.Abort());
            }
        }
    }

    /// <summary>A dead host answers no request.</summary>
    private sealed class AnsweredRequests(DyingTransport owner, IPeerRequests inner) : IPeerRequests
    {
        public ValueTask<ReadOnlyMemory<byte>> AskAsync(
            string member,
            byte kind,
            ReadOnlyMemory<byte> request,
            CancellationToken cancellationToken
        ) => inner.AskAsync(member, kind, request, cancellationToken);

        public void Serve(byte kind, Func<PeerRequest, CancellationToken, ValueTask<ReadOnlyMemory<byte>>> handler) =>
            inner.Serve(kind, async (request, cancellationToken) =>
            {
                var answer = await handler(request, cancellationToken);
                if (owner.Pass(request.From == owner._watched?.Name, answer.Length) < answer.Length)
                {
                    owner.EndConnections();
                    await Task.Delay(Timeout.Infinite, cancellationToken);
                }

                return answer;
            });
    }
}
