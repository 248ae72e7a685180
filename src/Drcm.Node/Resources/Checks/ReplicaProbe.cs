using Drcm.Node.Resources.Probes;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Nodes;

namespace Drcm.Node.Resources.Checks;

/// <summary>Clients can read from this node's copy of a replicated database: it is a replica, and not too far
/// behind.</summary>
/// <param name="of">As <c>shop 5</c>.</param>
internal sealed class ReplicaProbe(string of, Func<string, ReplicaReport?> copyOf) : Probe
{
    public override ValueTask<CheckResult> CheckAsync(CancellationToken cancellationToken)
    {
        var (database, limit) = CheckTarget.Standby(of)!.Value;
        var id = ResourceKinds.Database(database);
        return new(
            copyOf(database) switch
            {
                null => new CheckResult($"this node has no copy of {id}"),
                { Role: ReplicaRole.Primary or ReplicaRole.Promoting } => new CheckResult($"{id} is the primary here"),
                { Role: ReplicaRole.Down } => new CheckResult($"{id} does not run here"),
                { DelayMs: null } => new CheckResult($"it is not known how old the data of {id} are"),
                { DelayMs: var delay } when delay > limit.TotalMilliseconds => new CheckResult(
                    $"{id} is more than {limit.TotalSeconds:0} s behind"
                ),
                _ => CheckResult.Good,
            }
        );
    }
}
