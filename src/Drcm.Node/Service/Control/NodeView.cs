using Drcm.Consensus.Membership;
using Drcm.Node.History.AuditTool;
using Drcm.Node.History.Observation;
using Drcm.Node.Loop;
using Drcm.Node.Peers.Datagrams;
using Drcm.Node.Protection.Fencing;
using Drcm.Node.Service.Commands;
using Drcm.Node.Service.SetAside;
using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Keys;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Service.Control;

/// <summary>Reads the node loop's state and the history.</summary>
internal sealed class NodeView(
    NodeIdentity identity,
    NodeLoop loop,
    EventHistory history,
    ClusterLog log,
    UdpLink udp,
    KeyRing ring,
    Func<ProtectionFacts> protection,
    FenceAgents agents,
    ForecastHandler forecasts,
    ReportGenerator reports,
    PauseHistory pauses,
    SetAsideKeeper aside
) : INodeView
{
    /// <summary>Members try to connect several times a second. One that was not refused for this long was
    /// accepted, or is gone.</summary>
    private static readonly TimeSpan RefusedWindow = TimeSpan.FromSeconds(15);

    public RemovedHosts Removed { get; } = new(identity.Definition, TimeProvider.System);

    public async Task<ClusterStatus> StatusAsync(CancellationToken cancellationToken) =>
        StatusOf(await loop.AskAsync((core, now) => core.SnapshotAt(now)).WaitAsync(cancellationToken));

    public async Task<ClusterStatus> SharedStatusAsync(CancellationToken cancellationToken) =>
        await LeaderStatus.AddToAsync(await StatusAsync(cancellationToken), log.Requests, cancellationToken);

    public ClusterStatus StatusOf(NodeSnapshot seen)
    {
        var definition = seen.State.Definition ?? identity.Definition;
        var means = agents.Means(definition);
        var facts = protection();
        var status = StatusReport.Of(
            identity,
            seen,
            log.Leadership,
            loop.LeaderChanges,
            Counters(seen),
            means.All(m => m.EndsHost)
        );
        var (flapping, conflictAt) = history.LastHour(status.At);
        var tries = seen.Fencing.IsEmpty ? ReportedFencing(seen.State, status.At) : seen.Fencing;
        var paused = pauses.All.ToLookup(pause => pause.Node, StringComparer.Ordinal);
        var rotation = seen.State.KeyRotation;
        return Removed.AddTo(
            status with
            {
                Nodes =
                [
                    .. status.Nodes.Select(n =>
                        n with
                        {
                            Paths = StatusReport.Paths(udp, new NodeId(n.Name), status.Cluster.DeadAfterMs),
                            NearMiss = NearMiss.Of(paused[n.Name], seen.State, seen.Lease, status.At),
                        }
                    ),
                ],
                Refused =
                [
                    .. log
                        .RefusedPeers.Within(RefusedWindow)
                        .Select(r => StatusReport.Refused(identity, r.Address, r.Reason, r.Ago)),
                ],
                MissingAddresses = [.. udp.Missing.Select(a => a.ToString())],
                LogTrouble = log.Trouble,
                LogDamage = log.Damage,
                LogWaiting = log.Waiting,
                Unstopped =
                [
                    .. seen.Unstopped.Select(u => new UnstoppedLine(u.Resource.ToString(), u.Detail, u.HasNewRow)),
                ],
                Protection = facts.Lines(definition, identity.Id),
                Without = RefusalLine.Of(facts.Refused, definition, identity.Id),
                Fencing = FenceLine.Of(definition, means, tries, status.At),
                Flapping = flapping,
                SetAside = SetAsideLine.Of(seen.State, identity.Id, aside.Own),
                Cluster = status.Cluster.Pair is { } pair
                    ? status.Cluster with
                    {
                        Pair = pair with { ConflictAt = conflictAt },
                    }
                    : status.Cluster,
                HistoryBeginsAfter = history.BeginsAfter.Value,
                Key = new KeyLine(
                    ring.Fingerprint,
                    rotation?.Fingerprint,
                    StatusReport.Word(rotation?.Step ?? KeyStep.Done)
                ),
            }
        );
    }

    public Task<StateFile> StateAsync(CancellationToken cancellationToken) => forecasts.StateAsync(cancellationToken);

    public IAsyncEnumerable<string> ReportAsync(ImmutableArray<string> words, CancellationToken cancellationToken) =>
        reports.ReadAsync([.. words], cancellationToken);

    public IAsyncEnumerable<EventLine> EventsAsync(long afterIndex, bool follow, CancellationToken cancellationToken) =>
        new EventReader(history, log).ReadAsync(afterIndex, follow, cancellationToken);

    private ImmutableSortedDictionary<NodeId, FenceTries> ReportedFencing(ClusterState state, DateTimeOffset now) =>
        FenceLine.Reported(
            state,
            history
                .After(LogIndex.None)
                .Entries.SelectMany(e => e.Events.Where(a => a.IsEffective).Select(a => (e.Batch.At, a.Event.Event))),
            now
        );

    private ImmutableArray<CounterLine> Counters(NodeSnapshot seen) =>
        [
            .. loop
                .Counts.Rejected()
                .Select(r => new CounterLine("datagrams_rejected", StatusReport.Word(r.Reason), r.Count)),
            new("datagrams_dropped", "queue_full", loop.Counts.Dropped),
            new("datagrams_unsent", "", udp.Unsent),
            new("keep_alives_replayed", "", seen.Counters.Replayed),
            new("keep_alives_stale", "", seen.Counters.StaleIncarnation),
            new("connections_rejected", "", log.Counters.RejectedConnections),
        ];
}
