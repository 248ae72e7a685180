using System.Text.Json;
using Drcm.Consensus.Transport;
using Drcm.Node.Host.Clock;
using Drcm.Node.Peers.Requests;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Building;

namespace Drcm.Node.Service.Control;

/// <summary>Asks the leader for a <see cref="SharedStatus"/>. A node that hears all others asks nobody.</summary>
internal static class LeaderStatus
{
    /// <summary>After this time, the node shows its own status. It is less than the HTTP port waits.</summary>
    private static readonly TimeSpan Timeout = Patience.For(TimeSpan.FromSeconds(1));

    public static async Task<ClusterStatus> AddToAsync(
        ClusterStatus own,
        IPeerRequests requests,
        CancellationToken cancellationToken
    )
    {
        if (SharedStatus.WhomToAsk(own) is not { } leader)
            return own;
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(Timeout);
        try
        {
            var answer = await requests.AskAsync(leader, PeerKind.Status, ReadOnlyMemory<byte>.Empty, timeout.Token);
            var told = JsonSerializer.Deserialize(answer.Span, ControlJson.Default.ClusterStatus);
            return told is null ? own : SharedStatus.Of(own, told);
        }
        catch (Exception e)
            when (e is PeerUnreachableException or JsonException
                || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested)
            )
        {
            return own;
        }
    }
}
