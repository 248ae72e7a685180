using System.Runtime.CompilerServices;
using Drcm.Consensus.Membership;
using Drcm.Consensus.Transport;
using Drcm.Node.History.Audit;
using Drcm.Node.History.AuditTool;
using Drcm.Node.History.Observation;
using Drcm.Node.Loop;
using Drcm.Node.Peers.Datagrams;
using Drcm.Node.Protection.Fencing;
using Drcm.Node.Replicas.Directories;
using Drcm.Node.Service.Alerts;
using Drcm.Node.Service.Commands;
using Drcm.Node.Service.Drbd;
using Drcm.Node.Service.Postgres;
using Drcm.Node.Service.Rotation;
using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Keys;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Explanations;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Service.Control;

/// <summary>Answers the control socket from the node loop's state and the history.</summary>
internal sealed class ControlHandler(
    NodeIdentity identity, NodeLoop loop, EventHistory history, ClusterLog log, UdpLink udp, CommandForwarder commands, FailedStopHandler stops, ForecastHandler forecasts, RecoveryHandler recovery, KeyRing ring, KeyRotator rotator,
    Func<ProtectionFacts> protection, AuditWriter audit, ReportGenerator reports, Replicator replicator, AlertDispatcher alerts, FenceAgents agents, InitHandler databases, RestartHandler restarts,
    FencePeerHandler disks, AcceptLossHandler losses, DiskInitHandler newDisks)
    : IControlHandler
{
    /// <summary>Members try to connect several times a second. One that was not refused for this long was accepted, or is gone.</summary>
    private static readonly TimeSpan RefusedWindow = TimeSpan.FromSeconds(15);

    public async Task<ClusterStatus> StatusAsync(CancellationToken cancellationToken)
    {
        var seen = await loop.AskAsync((core, now) => core.SnapshotAt(now)).WaitAsync(cancellationToken);
        var definition = seen.State.Definition ?? identity.Definition;
        var means = agents.Means(definition);
        var facts = protection();
        var status = StatusReport.Of(identity, seen, log.Leadership, loop.LeaderChanges, Counters(seen), means.All(m => m.EndsHost));
        return status with
        {
            Nodes = [.. status.Nodes.Select(n => n with { Paths = StatusReport.Paths(udp, new NodeId(n.Name), status.Cluster.DeadAfterMs) })],
            Refused = [.. log.RefusedPeers.Within(RefusedWindow).Select(r => StatusReport.Refused(identity, r.Address, r.Reason, r.Ago))],
            MissingAddresses = [.. udp.Missing.Select(a => a.ToString())],
            LogTrouble = log.Trouble,
            LogWaiting = log.Waiting,
            Trouble = seen.Trouble.Length > 0 ? seen.Trouble : null,
            Unstopped = [.. seen.Unstopped.Select(u => new UnstoppedLine(u.Resource.ToString(), u.Detail, u.HasNewRow))],
            Protection = facts.Lines(definition, identity.Id),
            Without = RefusalLine.Of(facts.Refused, definition, identity.Id),
            Fencing = FenceLine.Of(definition, means, seen.Fencing.IsEmpty ? ReportedFencing(seen.State, status.At) : seen.Fencing, status.At),
            Alerts = AlertsStatus.Of(seen.State, TimeProvider.System.GetUtcNow()),
            HistoryBeginsAfter = history.BeginsAfter.Value,
            Key = new KeyLine(ring.Fingerprint, seen.State.KeyRotation?.Fingerprint, StatusReport.Word(seen.State.KeyRotation?.Step ?? KeyStep.Done)),
        };
    }

    public async Task<CommandAnswer?> CommandAsync(string actor, ControlRequest request, CancellationToken cancellationToken) =>
        request.Command == ControlProtocol.DiskFence ? await disks.RunAsync(request, cancellationToken)
        : request.Command == ControlProtocol.DiskAcceptLoss ? await losses.RunAsync(actor, request, cancellationToken)
        : FailedStopHandler.Takes(request.Command) ? await stops.RunAsync(actor, request, cancellationToken) : await commands.RunAsync(actor, request, cancellationToken);

    public async Task<ConfigPreview> PreviewAsync(ClusterDefinition definition, CancellationToken cancellationToken) =>
        ConfigPreview.Of(await loop.AskAsync((core, _) => core.State).WaitAsync(cancellationToken), definition);

    public Task<(ForecastAnswer? Answer, string WhyNot)> ForecastAsync(string actor, ControlRequest request, CancellationToken cancellationToken) =>
        forecasts.RunAsync(actor, request, cancellationToken);

    public Task<StateFile> StateAsync(CancellationToken cancellationToken) => forecasts.StateAsync(cancellationToken);

    public Task<RecoveryPlan> RecoveryAsync(CancellationToken cancellationToken) => recovery.PlanAsync(cancellationToken);

    public Task<CommandAnswer> RecoverAsync(string actor, ControlRequest request, CancellationToken cancellationToken) => recovery.RecoverAsync(actor, request, cancellationToken);

    public Task<PostgresPlan> PostgresPlanAsync(string name, CancellationToken cancellationToken) => databases.PlanAsync(name, cancellationToken);

    public Task<CommandAnswer?> InitPostgresAsync(string actor, string name, CancellationToken cancellationToken) => databases.RunAsync(actor, name, cancellationToken);

    public Task<DiskHost> InitDiskAsync(string node, DiskOrder order, CancellationToken cancellationToken) => newDisks.AskAsync(node, order, cancellationToken);

    public Task<CommandAnswer> RestartPostgresAsync(string name, CancellationToken cancellationToken) => restarts.RunAsync(name, cancellationToken);

    public async Task<CommandAnswer> TestAlertsAsync(string? row, CancellationToken cancellationToken)
    {
        var (isGood, lines) = await alerts.TestAsync(row, cancellationToken);
        return new CommandAnswer(isGood ? CommandOutcome.Committed : CommandOutcome.Refused, 0, lines);
    }

    public async Task<(KeyProgress? Progress, string Why)> KeyAsync(string command, CancellationToken cancellationToken)
    {
        try
        {
            var answer = await rotator.AskLeaderAsync(command == ControlProtocol.RotateKey ? "rotate" : "progress", cancellationToken);
            return (answer.Progress, answer.Why);
        }
        catch (PeerUnreachableException e)
        {
            return (null, e.Message);
        }
    }

    public async Task<(ImmutableArray<Explanation> Answers, string WhyNot)> WhyAsync(string name, DateTimeOffset? at, CancellationToken cancellationToken)
    {
        if (at is not null || log.Leadership.Leader is not { } leader || leader == identity.Id.Value) return await OwnWhyAsync(name, at, cancellationToken);
        if (await LeaderWhy.AskAsync(log.Requests, leader, name, cancellationToken) is { } told) return (told.Answers, told.WhyNot);
        var (answers, whyNot) = await OwnWhyAsync(name, null, cancellationToken);
        return (LeaderWhy.Instead(answers, identity.Id, leader), whyNot);
    }

    /// <summary>The answer from what this node knows.</summary>
    public Task<(ImmutableArray<Explanation> Answers, string WhyNot)> OwnWhyAsync(string name, DateTimeOffset? at, CancellationToken cancellationToken) =>
        new ExplanationHandler(identity, loop, log, this).AnswerAsync(name, at, cancellationToken);

    public async Task<AuditAnswer> AuditAsync(bool isRebuilt, CancellationToken cancellationToken) => isRebuilt
        ? await audit.RebuildAsync(cancellationToken)
        : await audit.VerifyAsync(await loop.AskAsync((core, _) => core.State).WaitAsync(cancellationToken), cancellationToken);

    public IAsyncEnumerable<string> ReportAsync(ImmutableArray<string> words, CancellationToken cancellationToken) => reports.ReadAsync([.. words], cancellationToken);

    public Task<ImmutableArray<ControlAnswer>> SyncAsync(string command, SyncRequest request, uint user, CancellationToken cancellationToken) =>
        replicator.AnswerAsync(command, request, user, cancellationToken);

    /// <summary>Reads events from memory if they are still there, otherwise by replaying the log from its newest snapshot.</summary>
    public async IAsyncEnumerable<EventLine> EventsAsync(
        long afterIndex, bool follow, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var after = new LogIndex(afterIndex);
        while (true)
        {
            // Checked in each round: the projection may jump ahead by a snapshot, or be faster than a slow reader.
            if (history.DroppedUpTo is var dropped && after < dropped)
            {
                await foreach (var line in ReplayAsync(after, dropped, cancellationToken)) yield return line;
                after = dropped;
            }
            var (entries, more) = history.After(after);
            if (after < history.DroppedUpTo) continue;
            foreach (var entry in entries)
            {
                foreach (var line in entry.Lines) yield return line;
                after = entry.Index;
            }
            if (entries.IsEmpty && !follow) yield break;
            if (entries.IsEmpty) await more.WaitAsync(cancellationToken);
        }
    }

    private async IAsyncEnumerable<EventLine> ReplayAsync(
        LogIndex after, LogIndex upTo, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var state = ClusterState.Empty;
        await foreach (var entry in log.ReadCommittedAsync(0, cancellationToken))
        {
            var index = new LogIndex(entry.Index);
            (state, var applied) = AppliedEntry.Take(state, entry);
            if (index > after)
            {
                if (applied is null) yield return EventLines.Gap(after, index < upTo ? index : upTo, new Term(entry.Term), state);
                else foreach (var line in applied.Lines) yield return line;
            }
            if (index >= upTo) yield break;
        }
    }

    private ImmutableSortedDictionary<NodeId, FenceTries> ReportedFencing(ClusterState state, DateTimeOffset now) => FenceLine.Reported(
        state, history.After(LogIndex.None).Entries.SelectMany(e => e.Events.Where(a => a.IsEffective).Select(a => (e.Batch.At, a.Event.Event))), now);

    private ImmutableArray<CounterLine> Counters(NodeSnapshot seen) =>
    [
        .. loop.Counts.Rejected().Select(r => new CounterLine("datagrams_rejected", StatusReport.Word(r.Reason), r.Count)),
        new("datagrams_dropped", "queue_full", loop.Counts.Dropped),
        new("datagrams_unsent", "", udp.Unsent),
        new("keep_alives_replayed", "", seen.Counters.Replayed),
        new("keep_alives_stale", "", seen.Counters.StaleIncarnation),
        new("connections_rejected", "", log.Counters.RejectedConnections),
    ];
}
