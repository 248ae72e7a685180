using Drcm.StateMachine.Reconciliation;

namespace Drcm.Node.Resources.Actions;

/// <summary>Directories that are replicated with a resource. They are prepared before its start, and handed over at its
/// stop.</summary>
internal interface IReplicatedDirectories
{
    /// <returns>Why the resource may not start; null: it may.</returns>
    Task<string?> BeforeStartAsync(ActionRequest request, CancellationToken cancellationToken);

    /// <summary>Pushes the directories one last time while the lease lasts. A failure does not delay the
    /// stop.</summary>
    Task HandOverAsync(ActionRequest request, CancellationToken cancellationToken);
}
