using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;

namespace Drcm.Node.Replicas.Directories;

/// <content>Holds the failback to a primary node that was down until it has the files of each list, the set of
/// directories that one <c>sync_*.sh</c> script pushes. Otherwise the last push would have to copy everything while
/// the service is stopped.</content>
internal sealed partial class Replicator
{
    /// <summary>Timeout of the push to a node that has returned. Cron continues one that takes longer.</summary>
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromHours(1);

    /// <summary>For each list, the ownership and the return of the primary for which its script was run.</summary>
    private readonly Dictionary<string, (LogIndex Token, LogIndex Epoch)> _caughtUp = new(StringComparer.Ordinal);

    /// <summary>Tells the log of a list that the primary misses, and runs its script once when that node returns.
    /// </summary>
    private async Task CatchUpListsAsync(ClusterState state, List<Task> started, CancellationToken cancellationToken)
    {
        foreach (var (list, use) in _lists)
        {
            if (!use.IsShared || SlotAwayFromHome(state, use.Pair) is not { Phase: SlotPhase.Started } slot)
                continue;
            var (name, home) = (ListCopies.NameOf(list), state.Nodes.GetValueOrDefault(use.Pair.Primary));
            if (home?.Status != NodeStatus.Up)
            {
                if (!slot.HomeCopies.ContainsKey(name))
                    await ReportListAsync(list, slot, isComplete: false, "that node is down", cancellationToken);
            }
            else if (IsMissed(state, slot.Id, list) && _caughtUp.GetValueOrDefault(list) != (slot.Token, home.Epoch))
            {
                _caughtUp[list] = (slot.Token, home.Epoch);
                started.Add(CatchUpAsync(list, use, slot, cancellationToken));
            }
        }
    }

    private Task CatchUpAsync(string list, ListUse use, SlotState slot, CancellationToken cancellationToken)
    {
        return UnderLeaseAsync(ListCopies.NameOf(list), slot.Token, slot.Id.Home.Value, RunAsync, cancellationToken);

        async Task RunAsync(CancellationToken ended)
        {
            var result = await _scripts!.RunAsync(list, use.User, slot.Id.Resource, slot.Token, CatchUpTimeout, ended);
            if (result is { Succeeded: false } && IsMissed(await _readState(), slot.Id, list))
                await ReportListAsync(list, slot, isComplete: false, result.Summary, ended);
        }
    }

    /// <summary>Lets the failback begin after a complete run of the list's script.</summary>
    private async Task ReportCaughtUpAsync(
        ClusterState state,
        string list,
        NodePair pair,
        CancellationToken cancellationToken
    )
    {
        if (SlotAwayFromHome(state, pair) is { } slot && IsMissed(state, slot.Id, list))
            await ReportListAsync(list, slot, isComplete: true, "its script has ended", cancellationToken);
    }

    private Task<bool> ReportListAsync(
        string list,
        SlotState slot,
        bool isComplete,
        string detail,
        CancellationToken cancellationToken
    ) =>
        _reportToLeader(
            new ReportPush(ListCopies.NameOf(list), slot.Id, slot.Token, _self, slot.Id.Home, isComplete, detail),
            cancellationToken
        );

    /// <summary>The first slot of the pair, if this node runs all of them for the primary, and may push.</summary>
    private SlotState? SlotAwayFromHome(ClusterState state, NodePair pair) =>
        state.Level >= FeatureLevel.Sixth
        && _self == pair.Backup
        && PushRule.WhyNotPush(ActiveSide.OfPair(state, pair.Primary, pair.Backup), _self, LeaseLeft) is null
            ? ActiveSide.SlotsOfPair(state, pair.Primary, pair.Backup)[0]
            : null;

    private static bool IsMissed(ClusterState state, SlotId id, string list) =>
        state.Slots.GetValueOrDefault(id) is { } slot
        && ListCopies.Missing(state, slot).Contains(ListCopies.NameOf(list));
}
