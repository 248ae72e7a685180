namespace Drcm.Consensus.Transport;

/// <summary>Requests between nodes and their answers, over the log's TCP port with mutual TLS, separately from Raft and
/// <see cref="IPeerChannel"/>. Thread-safe. Kinds 1 to 15 are reserved for the log.</summary>
public interface IPeerRequests
{
    /// <summary>Sends a request to a node and waits for the answer, at most <see cref="RequestLimits.AnswerTimeout"/>.
    /// A request to this node itself calls the handler directly.</summary>
    /// <param name="request">At most <see cref="RequestLimits.BytesMax"/>.</param>
    /// <exception cref="ArgumentException">The request is too large.</exception>
    /// <exception cref="PeerUnreachableException">There was no answer. The exception contains the reason, and whether
    /// the request may have been handled.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled; the request may have been
    /// handled.</exception>
    ValueTask<ReadOnlyMemory<byte>> AskAsync(
        string member,
        byte kind,
        ReadOnlyMemory<byte> request,
        CancellationToken cancellationToken
    );

    /// <summary>Sets the handler for one kind of request, in place of an earlier one. Its token is cancelled when the
    /// requesting side stops waiting. If the handler throws an exception, the requesting side gets a
    /// <see cref="PeerUnreachableException"/> with the same message.</summary>
    void Serve(byte kind, Func<PeerRequest, CancellationToken, ValueTask<ReadOnlyMemory<byte>>> handler);
}

/// <param name="From">Name that the requesting node gave. It has proven that it belongs to the cluster, but not its
/// name.</param>
public readonly record struct PeerRequest(string From, ReadOnlyMemory<byte> Body)
{
    /// <summary>Where the request came from; null: from this node itself.</summary>
    public IPAddress? Address { get; init; }
}

public static class RequestLimits
{
    /// <summary>Largest request or answer: the largest entry with its additional fields.</summary>
    public const int BytesMax = LogLimits.EntryBytesMax + 64 * 1024;

    /// <summary>Longest wait for an answer, including the time to connect.</summary>
    public static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Number of requests that may run to one node at the same time; further ones wait.</summary>
    internal const int ToOneMemberMax = 8;

    /// <summary>Number of requests that a node answers at the same time; further ones are refused.</summary>
    internal const int HandledMax = 64;
}

/// <summary>A request was not answered; the message contains the reason.</summary>
/// <param name="mayHaveArrived">False if the request was certainly not handled. True if it may have been.</param>
public sealed class PeerUnreachableException(string message, bool mayHaveArrived, Exception? inner = null)
    : Exception(message, inner)
{
    public bool MayHaveArrived { get; } = mayHaveArrived;

    /// <summary>True if the node has answered that it does not know the request, as an older release does.</summary>
    public bool IsUnknownRequest { get; init; }

    /// <summary>True if the node has answered that this one may not ask that (<see cref="RequestDoor"/>).</summary>
    public bool IsRefused { get; init; }
}
