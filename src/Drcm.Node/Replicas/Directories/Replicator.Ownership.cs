using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;

namespace Drcm.Node.Replicas.Directories;

/// <content>Hooks for the start and the planned stop of a resource that has replicated directories (rows of
/// <c>[CM_REPLICATION]</c> that follow it). Before the start, incoming rsync runs (pushes) end, so that they cannot
/// overwrite new writes. After the stop, a last push gives the next owner the newest files. The fencing token
/// identifies one ownership.</content>
internal sealed partial class Replicator
{
    /// <summary>How long a move waits beyond <c>handover</c>, so that the log can record a push that timed out.
    /// </summary>
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Prepares the start of a resource: ends all incoming pushes of its directories, and records on disk that
    /// this node now writes to them.</summary>
    /// <returns>Why the resource may not start; null: it may.</returns>
    public async Task<string?> BeforeStartAsync(ActionRequest request, CancellationToken cancellationToken)
    {
        if (_receiver is not { Lists.IsEmpty: false } && !_replicatedResources.Contains(request.Resource.Id))
            return null;
        var state = await _readState();
        foreach (var (list, pair) in _receiver!.Lists)
        {
            var slots = ActiveSide.SlotsOfPair(state, pair.Primary, pair.Backup);
            if (slots.Exists(slot => slot.Id.Resource == request.Resource.Id && slot.Phase == SlotPhase.Assigned))
                BestEffort.Do(() => _history.CheckBeforeStart(list));
        }
        foreach (var row in Rows(state, request))
        {
            var name = new CopyName(row.Name, IsList: false);
            try
            {
                if (!await _gates.CloseAsync(PushGates.Receiving(name), null, cancellationToken))
                    return $"a push of {row.Name} to this node does not end";
                _history.Records.NoteMissing(name);
                if (request.Token != LogIndex.None)
                    _history.Writing(name, request.Token);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                return $"this node cannot record that it writes to {row.Directory} from now on: {e.Message}";
            }
            catch (OperationCanceledException)
            {
                return "ended while it waited for a push to this node to end";
            }
        }
        return null;
    }

    /// <summary>Pushes a stopped resource's directories once more before a planned move, while the lease lasts. A
    /// failed push does not hold up the move: if pushes of the next owner would lose changes, they are
    /// refused.</summary>
    public async Task HandOverAsync(ActionRequest request, CancellationToken cancellationToken)
    {
        // A stop with a limit is a release: there is no time for a push, and the right to push ends soon.
        if (request.Limit is not null || (_lists.IsEmpty && !_replicatedResources.Contains(request.Resource.Id)))
            return;
        var state = await _readState();
        foreach (var row in Rows(state, request).Where(r => r.Handover > TimeSpan.Zero))
        {
            var owner = ActiveSide.OfResource(state, row.Follows);
            if (
                owner.Token != request.Token
                || !IsRevoked(state, row.Follows)
                || PushRule.WhyNotPush(owner, _self, LeaseLeft) is not null
            )
                continue;
            // Without this record, the next push to this node sets files aside.
            BestEffort.Do(() => _history.Records.Stopping(CopyPlace.Of(row), owner.Token));
            using var timeout = new CancellationTokenSource(row.Handover + ReportTimeout, _time);
            using var timeLimit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
            await PushToAllAsync(
                state,
                row,
                owner.Token,
                new PushOptions(Limit: row.Handover, IsHandover: true),
                timeLimit.Token
            );
        }
        await HandOverListsAsync(state, request.Resource.Id, cancellationToken);
    }

    private static IEnumerable<ReplicationDefinition> Rows(ClusterState state, ActionRequest request) =>
        (state.Definition?.Replications ?? []).Where(r => r.Follows == request.Resource.Id);

    /// <summary>Whether the cluster log has ordered the resource's owner to stop it and give it up.</summary>
    private static bool IsRevoked(ClusterState state, ResourceId resource) =>
        state.Slots.Values.Any(s => s.Id.Resource == resource && s.Phase == SlotPhase.Revoked);
}
