using System.Buffers.Binary;
using Drcm.Consensus.Transport;
using Drcm.Node.Host.Files;
using Drcm.Node.Peers.Requests;
using Drcm.Node.Service.Control;

namespace Drcm.Node.Service.Support;

/// <summary>Asks for a piece of a node's part of a report.</summary>
/// <param name="Run">Chosen by the program that asks; the same for all pieces.</param>
/// <param name="BytesMax">As for <see cref="PartWriter"/>.</param>
/// <param name="Offset">Packed bytes that have arrived.</param>
internal readonly record struct PieceRequest(long Run, int BytesMax, int Offset)
{
    /// <summary>An answer is <see cref="More"/> or <see cref="Last"/>, then the piece, which is empty while the part is
    /// being made.</summary>
    public const byte More = 0;

    public const byte Last = 1;

    public static PieceRequest Read(ReadOnlySpan<byte> body) =>
        new(
            BinaryPrimitives.ReadInt64LittleEndian(body),
            BinaryPrimitives.ReadInt32LittleEndian(body[8..]),
            BinaryPrimitives.ReadInt32LittleEndian(body[12..])
        );

    public byte[] Write()
    {
        var body = new byte[16];
        BinaryPrimitives.WriteInt64LittleEndian(body, Run);
        BinaryPrimitives.WriteInt32LittleEndian(body.AsSpan(8), BytesMax);
        BinaryPrimitives.WriteInt32LittleEndian(body.AsSpan(12), Offset);
        return body;
    }
}

/// <summary>Gives this node's part of a report to programs that have the auth key, on the log's port. It needs no
/// quorum.</summary>
internal sealed class PartHandler(ReportPlace place, INodeView daemon)
{
    /// <summary>Small enough to delay no keep-alive on a slow link.</summary>
    private const int PieceBytes = 128 * 1024;

    /// <summary>Parts that are being made or fetched. Each needs memory.</summary>
    private const int PartsMax = 2;

    /// <summary>How long a request waits for the part, and the part for the daemon's loop. Well below
    /// <see cref="RequestLimits.AnswerTimeout"/>.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>A part that nobody has fetched is dropped this long after it was made.</summary>
    private static readonly TimeSpan KeptFor = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<long, Task<byte[]>> _parts = [];

    public static void Open(IPeerRequests requests, ReportPlace place, INodeView daemon) =>
        requests.Serve(PeerKind.ReportPiece, new PartHandler(place, daemon).AnswerAsync);

    private async ValueTask<ReadOnlyMemory<byte>> AnswerAsync(PeerRequest asked, CancellationToken cancellationToken)
    {
        var request = PieceRequest.Read(asked.Body.Span);
        var making = PartOfAsync(request);
        await ((Task)making)
            .WaitAsync(Timeout, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!making.IsCompleted)
            return new[] { PieceRequest.More };
        if (making.IsFaulted)
            Drop(request.Run);
        var rest = (await making).AsMemory(request.Offset);
        if (rest.Length > PieceBytes)
            return (byte[])[PieceRequest.More, .. rest.Span[..PieceBytes]];
        Drop(request.Run);
        return (byte[])[PieceRequest.Last, .. rest.Span];
    }

    private Task<byte[]> PartOfAsync(PieceRequest request)
    {
        lock (_lock)
        {
            if (_parts.TryGetValue(request.Run, out var part))
                return part;
            if (request.Offset > 0)
                throw new IOException("its daemon has restarted meanwhile");
            if (_parts.Count >= PartsMax)
                throw new IOException($"{PartsMax} other reports are being made; try again in a minute");
            _parts[request.Run] = part = Task.Run(() => MakeAsync(Math.Min(request.BytesMax, ReportArchive.BytesMax)));
            _ = part.ContinueWith(_ => DropLaterAsync(request.Run), TaskScheduler.Default);
            return part;
        }
    }

    private async Task<byte[]> MakeAsync(int bytesMax)
    {
        var known = new NodeKnowledge(null, null, "");
        using var limit = new CancellationTokenSource(Timeout);
        try
        {
            known = known with { Status = await daemon.StatusAsync(limit.Token) };
            known = known with { State = await daemon.StateAsync(limit.Token) };
        }
        catch (OperationCanceledException)
        {
            known = known with { WhyNot = "status or state: the loop of the daemon does not answer" };
        }
        return await NodePart.MakeAsync(place, known, bytesMax);
    }

    private async Task DropLaterAsync(long run)
    {
        await Task.Delay(KeptFor, CancellationToken.None);
        Drop(run);
        // An idle daemon would keep the large buffers for days.
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
    }

    private void Drop(long run)
    {
        lock (_lock)
            _parts.Remove(run);
    }
}
