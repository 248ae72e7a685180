using Drcm.StateMachine;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Engine;

/// <summary>The engines of two nodes, real or simulated. Each begins with an empty database of its own, which is
/// stopped.</summary>
internal interface IEnginePair : IAsyncDisposable
{
    ReplicaFacts Observe(NodeId node);

    /// <exception cref="ReplicaException">The step has failed.</exception>
    Task DoAsync(NodeId node, Step step);

    /// <summary>A client commits a row on that primary.</summary>
    Task WriteAsync(NodeId node);
}
