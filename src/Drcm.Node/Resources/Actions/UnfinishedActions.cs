using Drcm.Node.Host.Scripts;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine.Reconciliation;

namespace Drcm.Node.Resources.Actions;

/// <summary>Makes sure that an earlier action on a resource has ended before the next one begins. A daemon that was
/// killed leaves its scripts running.</summary>
internal sealed class UnfinishedActions(StartedGroups groups)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan DeathLimit = TimeSpan.FromSeconds(2);

    /// <summary>An earlier stop may end by itself within its time limit, and so may an earlier monitor if the next
    /// action is a monitor. Everything else is killed, because its result is no longer needed.</summary>
    /// <returns>Why the next action may not begin; null: it may.</returns>
    public async Task<string?> EndAsync(ActionRequest next, CancellationToken cancellationToken)
    {
        foreach (var unfinished in groups.AtWork(next.Resource.Id))
        {
            var timeout = (unfinished.Work, next) switch
            {
                (_, { Limit: not null }) => TimeSpan.Zero,
                (GroupWork.Stop, _) => next.Resource.StopTimeout.Time,
                (GroupWork.Watch, { Kind: ActionKind.Monitor }) => next.Resource.MonitorTimeout.Time,
                _ => TimeSpan.Zero,
            };
            await WaitAsync(unfinished.Group, timeout, cancellationToken);
            if (!ProcessGroups.IsLed(unfinished.Group))
                continue;
            if (
                !await ProcessGroups.KillAndWaitEmptyAsync(
                    unfinished.Group,
                    next.Limit is null ? Grace : TimeSpan.Zero,
                    DeathLimit,
                    CancellationToken.None
                )
            )
                return $"an earlier {unfinished.Work.ToString().ToLowerInvariant()} of it is still at work, "
                    + $"and process group {unfinished.Group.Id} does not die";
        }
        return null;
    }

    private static async Task WaitAsync(ProcessGroup group, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        try
        {
            while (ProcessGroups.IsLed(group))
                await Task.Delay(PollInterval, limit.Token);
        }
        catch (OperationCanceledException)
        {
            // The time limit is over, or the next action was cancelled.
        }
    }
}
