using Drcm.Node.Replicas.Databases;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Replicas.Databases.Agent;
using Drcm.StateMachine.Views.Protocol;

namespace Drcm.Node.Service.Postgres;

/// <summary><c>drcm postgres restart</c>: restarts PostgreSQL on this node, for new settings or a new release. Only a
/// replica restarts, because that interrupts nobody who writes.</summary>
internal sealed class RestartHandler(NodeId self, LocalReplicas copies)
{
    /// <param name="name">Nickname of the database.</param>
    /// <returns>When the replica receives all changes again.</returns>
    public async Task<CommandAnswer> RunAsync(string name, CancellationToken cancellationToken)
    {
        var id = new ResourceId(ResourceKind.Postgres, name);
        if (copies.Of(id) is not { } copy)
            return CommandAnswer.Refused(RefusalCode.NotFound, $"{self} has no copy of {id}");
        if (copy.IsPrimary)
        {
            return CommandAnswer.Refused(
                RefusalCode.NotYet,
                $"{self} has the primary of {id}; add --all, which moves it to another node"
            );
        }
        try
        {
            await copy.RestartAsync(cancellationToken);
            return new CommandAnswer(
                CommandOutcome.Committed,
                0,
                [$"PostgreSQL on {self} has restarted, and receives all changes again."]
            );
        }
        catch (ReplicaException e)
        {
            return CommandAnswer.Refused(RefusalCode.CannotRun, e.Message);
        }
    }
}
