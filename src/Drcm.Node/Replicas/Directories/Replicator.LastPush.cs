using Drcm.Node.History.Observation;
using Drcm.Node.Host.Clock;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Replicas.Directories;

/// <content>When a pair moves a service in an orderly way, the scripts of its replication lists push once more, after
/// the service has stopped here and before it starts there. Cron alone would push too late: the newest changes would
/// stay on this node, and the other node could not push over them. A list is a set of directories that one script
/// copies (pushes) with rsync. The fencing token identifies this node's ownership, and a revoked slot is a resource
/// that it has to stop.</content>
internal sealed partial class Replicator
{
    /// <summary>Timeout of the last push, during which the service is down. Equals the default <c>handover</c> of a
    /// row.</summary>
    private static readonly TimeSpan LastPushTimeout = TimeSpan.FromSeconds(60);

    /// <summary>Time for all resources that move to stop. A stop may first wait five seconds for resources of the kinds
    /// that start after it. A resource that takes longer is pushed while it stops.</summary>
    private static readonly TimeSpan StopsTimeout = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan StopsPollInterval = TimeSpan.FromMilliseconds(50);

    private readonly Lock _lastPushesLock = new();
    private readonly Dictionary<NodePair, LastPush> _lastPushes = [];

    /// <summary>Waits for the last push of the lists that follow a stopped resource. A failed push does not hold up the
    /// move: if pushes of the next owner would lose changes, they are refused.</summary>
    private async Task HandOverListsAsync(ClusterState state, ResourceId stopped, CancellationToken cancellationToken)
    {
        foreach (var pair in _lists.Values.Select(l => l.Pair).Distinct())
        {
            var owner = ActiveSide.OfPair(state, pair.Primary, pair.Backup);
            if (PushRule.WhyNotPush(owner, _self, LeaseLeft) is null && MovingResources(state, pair).Contains(stopped))
                await JoinLastPushAsync(pair, owner.Token, stopped, cancellationToken);
        }
    }

    private Task JoinLastPushAsync(
        NodePair pair,
        LogIndex token,
        ResourceId stopped,
        CancellationToken cancellationToken
    )
    {
        lock (_lastPushesLock)
        {
            if (!_lastPushes.TryGetValue(pair, out var last) || last.Token != token)
                _lastPushes[pair] = last = new LastPush(token);
            last.Stopped[stopped] = true;
            return last.Running ??= Task.Run(
                () => PushListsAsync(pair, last, stopped, cancellationToken),
                CancellationToken.None
            );
        }
    }

    private Task PushListsAsync(NodePair pair, LastPush last, ResourceId follows, CancellationToken cancellationToken)
    {
        var began = MonotonicClock.Now;
        var to = (_self == pair.Primary ? pair.Backup : pair.Primary).Value;
        return UnderLeaseAsync(
            $"lists of {pair.Primary} and {pair.Backup}",
            last.Token,
            to,
            PushAllAsync,
            cancellationToken
        );

        async Task PushAllAsync(CancellationToken ended)
        {
            while (MonotonicClock.Now - began < StopsTimeout && AwaitsStops(await _readState(), pair, last))
                await Task.Delay(StopsPollInterval, TimeProvider.System, ended);
            await Task.WhenAll(
                _lists.Where(l => l.Value.Pair == pair).Select(l => PushListAsync(l.Key, l.Value.User, ended))
            );
        }

        async Task PushListAsync(string list, uint user, CancellationToken ended)
        {
            NoteStopped(new CopyName(list, IsList: true), last.Token);
            if (await _scripts!.RunAsync(list, user, follows, last.Token, LastPushTimeout, ended) is not { } result)
                return;
            if (result.Succeeded)
                LogPushed($"list {list}", to, StatusReport.Word(PushOutcome.Complete), "last push before the move");
            else
                LogNotHandedOver(list, result.Summary);
        }
    }

    /// <summary>Records a clean stop for each directory of the list. Without these records, the next push to this node
    /// sets files aside.</summary>
    private void NoteStopped(CopyName list, LogIndex token)
    {
        foreach (var (directory, record) in BestEffort.Read(() => _history.Records.All(list).ToList(), []))
        {
            var place = new CopyPlace(list, directory, DirectoryInspector.RulesOf(record.Place));
            BestEffort.Do(() => _history.Records.Stopping(place, token));
        }
    }

    /// <summary>Whether a resource is still to stop before the push. Earlier members of a group cannot: they wait for
    /// the later ones, whose stops end only with this push.</summary>
    private static bool AwaitsStops(ClusterState state, NodePair pair, LastPush last) =>
        MovingResources(state, pair)
            .Except(last.Stopped.Keys)
            .Except(last.Stopped.Keys.SelectMany(Topology.Of(state.Definition!).AllBefore))
            .Any();

    private static List<ResourceId> MovingResources(ClusterState state, NodePair pair) =>
        [
            .. ActiveSide
                .SlotsOfPair(state, pair.Primary, pair.Backup)
                .Where(s => s.Phase == SlotPhase.Revoked)
                .Select(s => s.Id.Resource),
        ];
}
