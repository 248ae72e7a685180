namespace Drcm.Consensus.Transport;

/// <summary>A request was not answered; the message contains the reason.</summary>
/// <param name="mayHaveArrived">False if the request was certainly not handled. True if it may have been.</param>
public sealed class PeerUnreachableException(string message, bool mayHaveArrived, Exception? inner = null) : Exception(message, inner)
{
    public bool MayHaveArrived { get; } = mayHaveArrived;

    /// <summary>True if the node has answered that it has no handler for the request, as an older release does.</summary>
    public bool IsUnknownRequest { get; init; }
}
