using System.Diagnostics;
using Drcm.Consensus.Transport;

namespace Drcm.Consensus.Tests.Support;

/// <summary>The link of one member. All its connections together can carry a limited number of bytes per
/// second.</summary>
internal sealed class SlowLink(double bytesPerSecond, IPEndPoint member)
{
    /// <summary>Simulates the buffer of the kernel, which keeps the link busy while a sender waits for a
    /// processor.</summary>
    private static readonly TimeSpan Buffered = TimeSpan.FromMilliseconds(100);

    private readonly IPEndPoint _member = member;
    private readonly Lock _sync = new();
    private readonly long _began = Stopwatch.GetTimestamp();
    private TimeSpan _isBusyUntil;

    public ILogTransport Of(string name, bool isSlow, ILogTransport inner) => new Transport(this, name, isSlow, inner);

    private Task PassAsync(int bytes, CancellationToken cancellationToken)
    {
        TimeSpan wait;
        lock (_sync)
        {
            var now = Stopwatch.GetElapsedTime(_began);
            var from = now - Buffered;
            _isBusyUntil = (_isBusyUntil > from ? _isBusyUntil : from) + TimeSpan.FromSeconds(bytes / bytesPerSecond);
            wait = _isBusyUntil - now;
        }

        return wait > TimeSpan.Zero ? Task.Delay(wait, cancellationToken) : Task.CompletedTask;
    }

    private sealed class Transport(SlowLink link, string name, bool isSlow, ILogTransport inner)
        : WatchedTransport(inner)
    {
        /// <summary>Answers to the slow member also use its link.</summary>
        public override IPeerRequests Requests { get; } =
            isSlow ? new SlowRequests(link, name, inner.Requests) : inner.Requests;

        protected override async ValueTask SendAsync(
            Stream target,
            ReadOnlyMemory<byte> bytes,
            EndPoint? remote,
            CancellationToken cancellationToken
        )
        {
            if (link._member.Equals(remote))
            {
                await link.PassAsync(bytes.Length, cancellationToken);
            }

            await target.WriteAsync(bytes, cancellationToken);
            await target.FlushAsync(cancellationToken);
        }
    }

    private sealed class SlowRequests(SlowLink link, string self, IPeerRequests inner) : IPeerRequests
    {
        public async ValueTask<ReadOnlyMemory<byte>> AskAsync(
            string member,
            byte kind,
            ReadOnlyMemory<byte> request,
            CancellationToken cancellationToken
        )
        {
            var answer = await inner.AskAsync(member, kind, request, cancellationToken);
            if (member != self)
            {
                await link.PassAsync(answer.Length, cancellationToken);
            }

            return answer;
        }

        public void Serve(byte kind, Func<PeerRequest, CancellationToken, ValueTask<ReadOnlyMemory<byte>>> handler) =>
            inner.Serve(kind, handler);
    }
}
