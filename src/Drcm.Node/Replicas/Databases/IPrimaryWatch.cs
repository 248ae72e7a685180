using Drcm.StateMachine.Leases.Guarding;

namespace Drcm.Node.Replicas.Databases;

/// <summary>Stops the primaries of this node at their <see cref="PrimaryDeadline"/>. Calls return at once.</summary>
internal interface IPrimaryWatch : IAsyncDisposable
{
    /// <param name="end">Null: the node has no lease.</param>
    void LeaseMoved(TimeSpan? end);

    /// <param name="server">The main process of a server.</param>
    /// <param name="needsBacking">See <see cref="PrimaryDeadline.Applies"/>.</param>
    void See(int server, bool needsBacking);
}
