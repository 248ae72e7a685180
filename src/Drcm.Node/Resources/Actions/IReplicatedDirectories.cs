using Drcm.StateMachine;
using Drcm.StateMachine.Reconciliation;

namespace Drcm.Node.Resources.Actions;

/// <summary>Directories that are replicated with a resource. They are prepared before its start, and handed over at its
/// stop.</summary>
internal interface IReplicatedDirectories
{
    /// <returns>Why the resource may not start; null: it may.</returns>
    Task<string?> BeforeStartAsync(ActionRequest request, CancellationToken cancellationToken);

    /// <summary>Pushes while the resource still runs. Before an unmount, that includes the last push.</summary>
    Task BeforeStopAsync(ActionRequest request, CancellationToken cancellationToken);

    /// <summary>Makes the last push, if all that may write have stopped. A failure does not fail the stop.</summary>
    /// <returns>As <see cref="ActionResult.Awaited"/>; null: nothing is handed over.</returns>
    Task<ImmutableArray<ResourceId>?> AfterStopAsync(ActionRequest request, CancellationToken cancellationToken);
}
