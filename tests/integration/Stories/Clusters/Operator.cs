using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Integration.Tests.Stories.Clusters;

/// <summary>For chaos and benchmarks, whose hosts die much more often than three times an hour. Stories have no
/// operator unless they play one.</summary>
internal static class Operator
{
    /// <summary>Asks for the status, and ends a wait for failback in it with <c>node activate</c>.</summary>
    /// <returns>Null: the daemon does not answer.</returns>
    public static async Task<ClusterStatus?> AttendAsync(HostDaemon daemon, CancellationToken cancellationToken)
    {
        var status = await ClusterOfHosts.TryStatusAsync(daemon, cancellationToken);
        var waiting = status?.Nodes.FirstOrDefault(n =>
            n is { DelaysFailback: true, Status: NodeStatus.Up, Standby: StandbyKind.None }
        );
        if (waiting is null || !status!.Cluster.HasQuorum)
            return status;
        try
        {
            var request = new NodeActivateRequest(waiting.Name);
            _ = await daemon.Control.CommandAsync(request, cancellationToken);
        }
        catch (ControlException)
        {
            // The next look repeats it.
        }
        return status;
    }
}
