using Drcm.StateMachine.Leases.Guarding;

namespace Drcm.Node.Replicas.Databases;

/// <summary>Stops a primary on this node that has neither a lease nor replicas that confirm its commits, so that
/// clients move to the new primary. <see cref="PrimaryDeadline"/> says when. Calls return at once.</summary>
/// <remarks>The lease is the node's time-limited permission to run exclusive resources. It expires when the node loses
/// the quorum. PostgreSQL does not notice that, and would keep its clients.</remarks>
internal interface IPrimaryWatch : IAsyncDisposable
{
    /// <summary>Sets the time at which the node's lease ends.</summary>
    /// <param name="end">Null: the node has no lease.</param>
    void LeaseMoved(TimeSpan? end);

    /// <summary>Records whether the deadline applies to a running server.</summary>
    /// <param name="server">The main process of a server.</param>
    /// <param name="needsBacking">True: the server is a primary that a failover could replace, so it needs a lease or
    /// confirmed commits. False: the watch leaves the server alone.</param>
    void See(int server, bool needsBacking);
}
