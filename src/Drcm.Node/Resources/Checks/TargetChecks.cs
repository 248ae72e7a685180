using Drcm.Consensus.Transport;
using Drcm.Node.Host.Clock;
using Drcm.Node.Peers.Requests;
using Drcm.StateMachine;
using Drcm.StateMachine.State;

namespace Drcm.Node.Resources.Checks;

/// <summary>Has all nodes check their hosts before a planned move, because the last periodic check may be minutes old.
/// The findings take their usual way into the log, where the leader reads them.</summary>
internal sealed class TargetChecks(NodeId self, IPeerRequests peers, ReadinessMonitor monitor, Func<ClusterState> state)
{
    /// <summary>After this time, the move is decided by what is known.</summary>
    private static readonly TimeSpan Limit = Patience.For(TimeSpan.FromSeconds(4));

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    public void Open() => peers.Serve(PeerKind.TargetCheck, async (_, cancellationToken) =>
        {
            await CheckAsync(cancellationToken);
            return ReadOnlyMemory<byte>.Empty;
        });

    public Task AskAllAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(
            from node in state().Definition?.Nodes ?? []
            where !node.IsWitness && state().Nodes.GetValueOrDefault(node.Id)?.Status == NodeStatus.Up
            select node.Id == self ? CheckAsync(cancellationToken) : AskAsync(node.Id, cancellationToken)
        );

    /// <summary>Leaves out a node that does not answer, or is of a release without this question.</summary>
    private Task AskAsync(NodeId node, CancellationToken cancellationToken) =>
        WithinLimitAsync(
            limited => peers.AskAsync(node.Value, PeerKind.TargetCheck, default, limited).AsTask(),
            cancellationToken
        );

    private Task CheckAsync(CancellationToken cancellationToken) =>
        WithinLimitAsync(
            async limited =>
            {
                // A slow check goes on, so that its findings are there for the next command.
                var found = await monitor.CheckResourcesAsync(CancellationToken.None).WaitAsync(limited);
                while (!IsLogged(found))
                    await Task.Delay(PollInterval, limited);
            },
            cancellationToken
        );

    /// <summary>A node does not report what runs there.</summary>
    private bool IsLogged(ImmutableArray<string> found)
    {
        var now = state();
        var own = now.Slots.Values.Where(slot => slot.Owner == self).Select(slot => $"{slot.Id.Resource}").ToList();
        var logged = now.Nodes.GetValueOrDefault(self)?.Unfit.Keys.Where(ReadinessMonitor.IsOfResource) ?? [];
        return logged.Except(own).ToHashSet().SetEquals(found.Except(own));
    }

    private static async Task WithinLimitAsync(Func<CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limited.CancelAfter(Limit);
        try
        {
            await work(limited.Token);
        }
        catch (Exception e) when (e is PeerUnreachableException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
        }
    }
}
