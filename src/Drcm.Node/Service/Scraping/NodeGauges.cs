using System.Diagnostics;
using System.Diagnostics.Metrics;
using Drcm.Consensus.Transport;
using Drcm.Node.History.Metrics;
using Drcm.Node.History.Observation;
using Drcm.Node.Loop;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Service.Scraping;

/// <summary>All metrics that are read at a scrape: names, units and help of docs/metrics.md. All instruments of one
/// scrape read one <see cref="NodeFigures"/>.</summary>
internal sealed class NodeGauges : IDisposable
{
    /// <summary>Series reserved for each node or replica. Each status that a node has had, and each role of a replica,
    /// keeps the room of a series.</summary>
    private const int WordsMax = 4;

    private static readonly double StartedAt =
        new DateTimeOffset(Process.GetCurrentProcess().StartTime.ToUniversalTime()).ToUnixTimeMilliseconds() / 1000.0;

    private readonly SeriesMeter _single = new(1);
    private readonly List<Action<Meter>> _labelled = [];
    private readonly GrowingMeter _ofEachNode;
    private readonly GrowingMeter _ofEachSlot;
    private readonly IFigures _source;
    private readonly NodeId _self;

    /// <param name="unsent">Keep-alives that the kernel did not accept.</param>
    /// <param name="leaderChanges">Changes of the leader since the start.</param>
    /// <param name="audited">Newest entry in the audit history.</param>
    public NodeGauges(
        NodeId self,
        IFigures source,
        EventMeter events,
        TransportCounts datagrams,
        Func<long> unsent,
        TransportCounters connections,
        Func<long> leaderChanges,
        Func<LogIndex> audited
    )
    {
        _self = self;
        _source = source;
        AddCluster();
        AddOwnNode();
        AddResources();
        AddReplicas();
        AddLease();
        AddTraffic(datagrams, unsent, connections);
        AddLog(leaderChanges, audited);
        AddEvents(events);
        AddFailovers(events);
        AddProcess();
        _ofEachNode = new GrowingMeter(m => _labelled.ForEach(add => add(m)));
        _ofEachSlot = new GrowingMeter(m =>
        {
            AddEachSlot(m);
            StatusGauges.AddSlots(m, source);
            AvailabilityGauges.AddTo(m, source, events);
        });
        _source.Refreshed = f =>
        {
            var subjects = f.Replicas.Select(series => series.Count()).Append(f.Definition.Nodes.Length).Max();
            _ofEachNode.MakeRoom(Math.Max(subjects * WordsMax, Checks(f).Count()));
            _ofEachSlot.MakeRoom([.. (f.Status?.Slots ?? []).Select(slot => (slot.Slot, slot.Owner, slot.Group))]);
        };
    }

    public void Dispose()
    {
        _single.Dispose();
        _ofEachNode.Dispose();
        _ofEachSlot.Dispose();
    }

    private void Gauge(string name, string unit, string help, Func<NodeFigures, double> value) =>
        _single.CreateObservableGauge(name, () => Read(f => [new Measurement<double>(value(f))]), unit, help);

    /// <summary>Adds a gauge with one series for each node, or for each word that a label may have.</summary>
    private void Gauges(
        string name,
        string unit,
        string help,
        Func<NodeFigures, IEnumerable<Measurement<double>>> values
    ) => _labelled.Add(m => m.CreateObservableGauge(name, () => Read(values), unit, help));

    /// <summary>Adds a gauge about the cluster, which has no series while this node's view is out of date.</summary>
    private void ClusterGauges(
        string name,
        string unit,
        string help,
        Func<NodeFigures, IEnumerable<Measurement<double>>> values
    ) => Gauges(name, unit, help, f => f.IsCurrent ? values(f) : []);

    /// <inheritdoc cref="ClusterGauges"/>
    private void SlotGauges(
        Meter meter,
        string name,
        string help,
        Func<NodeFigures, IEnumerable<Measurement<double>>> values
    ) => meter.CreateObservableGauge(name, () => Read(f => f.IsCurrent ? values(f) : []), "", help);

    private void Counters(
        string name,
        string unit,
        string help,
        Func<NodeFigures, IEnumerable<Measurement<double>>> values
    ) => _labelled.Add(m => m.CreateObservableCounter(name, () => Read(values), unit, help));

    /// <summary>Measures from the newest figures; empty before the loop's first answer.</summary>
    private IEnumerable<Measurement<double>> Read(Func<NodeFigures, IEnumerable<Measurement<double>>> values) =>
        _source.Newest is { } figures ? values(figures) : [];

    private static Measurement<double> Of(double value, string label, string word) =>
        new(value, new KeyValuePair<string, object?>(label, word));

    private static Measurement<double> Of(double value, params KeyValuePair<string, object?>[] labels) =>
        new(value, labels);

    private static KeyValuePair<string, object?> Label(string name, string word) => new(name, word);

    private static double Bit(bool value) => value ? 1 : 0;

    private void AddCluster()
    {
        ClusterGauges("drcm_node_up", "", "1: the node is up according to the log.", f =>
            Nodes(f, n => Bit(n.Status == NodeStatus.Up))
        );
        ClusterGauges("drcm_node_status", "", "1, with the node's status according to the log as a label.", f =>
            from node in f.Definition.Nodes
            let status = f.Seen.State.Nodes.GetValueOrDefault(node.Id)?.Status ?? NodeStatus.Pending
            select Of(1, Label("node", node.Id.Value), Label("status", StatusReport.Word(status)))
        );
        ClusterGauges("drcm_node_standby", "", "1: the node is on standby.", f =>
            Nodes(f, n => Bit(n.Standby != StandbyKind.None))
        );
        ClusterGauges("drcm_node_voter", "", "1: the node counts for leases and deaths.", f =>
            f.Definition.Nodes.Select(n => Of(Bit(f.Seen.State.Voters.Contains(n.Id)), "node", n.Id.Value))
        );
        ClusterGauges("drcm_node_config_matches", "", "1: the node's cm.cfg is the configuration in force.", Matches);
        ClusterGauges(
            "drcm_check_good",
            "",
            "1: the check is good on the node. Nodes that are down, and checks with expect=one, are left out.",
            Checks
        );
        ClusterGauges("drcm_maintenance", "", "1: nothing is started, moved or stopped.", f =>
            [Of(Bit(f.Seen.State.InMaintenance))]
        );
        ClusterGauges("drcm_cluster_stopped", "", "1: an operator has stopped all resources.", f =>
            [Of(Bit(f.Seen.State.StopNote is not null))]
        );
        ClusterGauges("drcm_maintenance_parts", "", "Nodes, resources and groups that are in maintenance by name.", f =>
            [Of(f.Seen.State.Maintained.Count)]
        );
        _labelled.Add(meter => StatusGauges.AddNodes(meter, _source));
    }

    private void AddOwnNode()
    {
        Gauges("drcm_build_info", "", "Always 1; the release of this daemon is a label.", _ =>
            [Of(1, "version", ProductVersion.Text)]
        );
        Gauge("drcm_quorum", "", "1: a majority of voters is connected and a leader known, as this node sees it.", f =>
            Bit(f.HasQuorum)
        );
        Gauge(
            "drcm_quorum_margin",
            "",
            "Voters that this node reaches, itself included, less the majority; below 0: no quorum.",
            f => f.VotersConnected - f.VotersNeeded
        );
        Gauge("drcm_trouble", "", "1: this node could not write to its disk within the last 30 s.", f =>
            Bit(f.Seen.Trouble is not null)
        );
        Gauges("drcm_protection_in_force", "", "1: this protection of the node is active.", f =>
            f.Protection.Select(p => Of(Bit(p.State == ProtectionState.InForce), "by", StatusReport.Word(p.By)))
        );
        Gauges("drcm_protection_missing", "", "1: this protection of the node is configured but missing.", f =>
            f.Protection.Select(p => Of(Bit(p.State == ProtectionState.Missing), "by", StatusReport.Word(p.By)))
        );
    }

    /// <summary>One value for each active node of the configuration; 0 if the log does not know the node.</summary>
    private static IEnumerable<Measurement<double>> Nodes(NodeFigures f, Func<NodeState, double> value) =>
        f
            .Definition.Nodes.Where(n => n.IsActive)
            .Select(n => Of(f.Seen.State.Nodes.TryGetValue(n.Id, out var node) ? value(node) : 0, "node", n.Id.Value));

    private static bool FollowsRole(NodeFigures f, SlotState slot) =>
        Topology.Of(f.Definition) is var topology
        && topology.SlotOf(slot.Id) is { } known
        && !topology.RolesOf(known.Unit).IsEmpty;

    private static IEnumerable<Measurement<double>> Checks(NodeFigures f) =>
        f.Definition.Checks.IsEmpty
            ? []
            : from node in f.Seen.State.Nodes.Values
            where node.Status == NodeStatus.Up
            from check in Topology.Of(f.Definition).ChecksOn(node.Id)
            where !check.IsRole
            select Of(
                Bit(!node.Unfit.ContainsKey(check.Name)),
                Label("node", node.Id.Value),
                Label("check", check.Nickname)
            );

    /// <summary>Whether each node's cm.cfg is the configuration in force. Only nodes that have reported have a
    /// series.</summary>
    private IEnumerable<Measurement<double>> Matches(NodeFigures f)
    {
        if (f.Seen.State.Definition is null)
            yield break;
        var inForce = ConfigDigest.OfText(f.Seen.State.DefinitionText);
        foreach (var node in f.Definition.Nodes)
        {
            var digest =
                node.Id == _self
                    ? f.Seen.OwnConfigDigest
                    : f.Seen.Heard.GetValueOrDefault(node.Id)?.Report.ConfigDigest;
            if (digest is { Length: > 0 })
                yield return Of(Bit(digest == inForce), "node", node.Id.Value);
        }
    }

    private void AddResources() =>
        ClusterGauges("drcm_slots", "", "Slots of the cluster in each phase.", f =>
            Enum.GetValues<SlotPhase>()
                .Select(phase =>
                    Of(
                        f.Seen.State.Slots.Values.Count(s => s.Phase == phase && !s.IsRetired),
                        "phase",
                        StatusReport.Word(phase)
                    )
                )
        );

    private void AddReplicas()
    {
        foreach (var gauge in ReplicaStatus.All.SelectMany(kind => kind.Gauges))
            ClusterGauges(gauge.Name, gauge.Unit, gauge.Help, f => f.Replicas[gauge].Select(Of));
    }

    private static Measurement<double> Of(ReplicaReading reading) =>
        Of(reading.Value, [.. reading.Labels.Select(label => Label(label.Name, label.Word))]);

    private void AddEachSlot(Meter meter)
    {
        SlotGauges(
            meter,
            "drcm_slot_owner",
            "1 with the node that owns the slot as a label; slots without an owner are left out.",
            f =>
                f.Seen.State.Slots.Values.Where(s => s.Owner is not null)
                    .Select(s =>
                        Of(
                            1,
                            Label("slot", s.Id.ToString()),
                            Label("kind", s.Id.Resource.Kind.Word()),
                            Label("node", s.Owner!.Value.Value)
                        )
                    )
        );
        SlotGauges(
            meter,
            "drcm_slot_started",
            "1: an owner runs the slot, according to the log. One that an operator has stopped is left out.",
            f => Slots(f, s => Bit(s.Phase == SlotPhase.Started), AvailabilityGauges.IsToRun)
        );
        SlotGauges(
            meter,
            "drcm_slot_at_home",
            "1: the slot is owned by its home node, or follows a role. One that an operator has stopped is left out.",
            f => Slots(f, s => Bit(s.Owner == s.Id.Home || FollowsRole(f, s)), AvailabilityGauges.IsToRun)
        );
        SlotGauges(meter, "drcm_slot_failures", "Failures that count against the nodes of the slot now.", f =>
            Slots(f, s => s.Failures.Values.Sum())
        );
    }

    private static IEnumerable<Measurement<double>> Slots(
        NodeFigures f,
        Func<SlotState, double> value,
        Func<ClusterState, SlotState, bool>? which = null
    ) =>
        f
            .Seen.State.Slots.Values.Where(s => !s.IsRetired && which?.Invoke(f.Seen.State, s) != false)
            .Select(s => Of(value(s), Label("slot", s.Id.ToString()), Label("kind", s.Id.Resource.Kind.Word())));

    private void AddLease()
    {
        Gauges("drcm_lease_remaining", "s", "Time until this node's lease ends; 0: no lease. A witness has none.", f =>
            OfLease(f, f.Seen.LeaseRemaining)
        );
        Gauges(
            "drcm_lease_remaining_min",
            "s",
            "Shortest remaining time of the lease in the last 30 to 60 s. A witness has none.",
            f => OfLease(f, f.LeaseMargin)
        );
        Gauge("drcm_lease_length", "s", "The length of a lease, L.", f =>
            (f.Seen.Lease ?? f.Definition.Timing.Lease).TotalSeconds
        );
        Gauge("drcm_dead_after", "s", "The silence after which a node is declared dead, D.", f =>
            f.Definition.Timing.DeadAfter.TotalSeconds
        );
        Gauges("drcm_peer_silence", "s", "Time since the newest keep-alive from a node.", f =>
            f.Seen.Heard.Where(h => h.Key != _self).Select(h => Of(h.Value.Ago.TotalSeconds, "peer", h.Key.Value))
        );
        Counters("drcm_keep_alives_sent", "", "Keep-alives sent to a node.", f =>
            f.Links.Select(l => Of(l.Sent, "peer", l.To.Value))
        );
        Counters(
            "drcm_keep_alives_answered",
            "",
            "Answered keep-alives. The others were lost or are on their way.",
            f => f.Links.Select(l => Of(l.Answered, "peer", l.To.Value))
        );
        Gauges("drcm_keep_alive_round_trip", "s", "Round trip of the newest answered keep-alive.", f =>
            f.Links.Where(l => l.Answered > 0).Select(l => Of(l.Newest.TotalSeconds, "peer", l.To.Value))
        );
        Gauges("drcm_keep_alive_round_trip_max", "s", "Longest round trip of the last 30 to 60 s.", f =>
            f.Links.Where(l => l.Answered > 0).Select(l => Of(l.Greatest.TotalSeconds, "peer", l.To.Value))
        );
        Counters(
            "drcm_keep_alive_round_trips",
            "s",
            "Sum of round-trip times. Divided by the answers, it is their mean.",
            f => f.Links.Select(l => Of(l.Sum.TotalSeconds, "peer", l.To.Value))
        );
        Counters("drcm_lease_happenings", "", "Events of this node's lease protocol, by kind.", f =>
            [
                Of(f.Seen.Counters.Expired, "what", "expired"),
                Of(f.Seen.Counters.Lifted, "what", "expiry_lifted"),
                Of(f.Seen.Counters.RefusalsHeeded, "what", "lease_given_up"),
                Of(f.Seen.Counters.OwnPauses, "what", "own_pause"),
                Of(f.Seen.Counters.PromiseWritesFailed, "what", "promise_not_written"),
                Of(f.Seen.Counters.TwoDaemons, "what", "two_daemons"),
            ]
        );
    }

    private IEnumerable<Measurement<double>> OfLease(NodeFigures f, TimeSpan value) =>
        f.Definition.Nodes.Any(n => n.Id == _self && n.IsWitness) ? [] : [Of(value.TotalSeconds)];

    private void AddTraffic(TransportCounts datagrams, Func<long> unsent, TransportCounters connections)
    {
        Counters("drcm_datagrams_rejected", "", "Keep-alives rejected before they were read, by reason.", f =>
            [
                .. datagrams.Rejected().Select(r => Of(r.Count, "reason", StatusReport.Word(r.Reason))),
                Of(datagrams.Dropped, "reason", "queue_full"),
                Of(f.Seen.Counters.Replayed, "reason", "replayed"),
                Of(f.Seen.Counters.StaleIncarnation, "reason", "stale_incarnation"),
                Of(f.Seen.Counters.Misdirected, "reason", "misdirected"),
            ]
        );
        Counters("drcm_datagrams_unsent", "", "Keep-alives that the kernel refused to send.", _ => [Of(unsent())]);
        Counters("drcm_log_connections", "", "Connections of the log's port, by result.", _ =>
            [
                Of(connections.AcceptedConnections, "outcome", "accepted"),
                Of(connections.RejectedConnections, "outcome", "rejected"),
                Of(connections.FailedConnects, "outcome", "failed"),
            ]
        );
    }

    private void AddLog(Func<long> leaderChanges, Func<LogIndex> audited)
    {
        Gauge("drcm_raft_term", "", "Term of the newest known leadership.", f => f.Leadership.Term);
        Gauge("drcm_raft_leader", "", "1: this node leads.", f => Bit(f.Leadership.IsSelf));
        Gauge("drcm_raft_leader_known", "", "1: this node knows who leads.", f => Bit(f.Leadership.Leader is not null));
        Counters("drcm_raft_leader_changes", "", "Changes of the leader, as this node sees them.", _ =>
            [Of(leaderChanges())]
        );
        Gauge("drcm_log_last_index", "", "Newest entry in this node's log; 0: it keeps none.", f => f.Log.LastIndex);
        Gauge(
            "drcm_log_commit_index",
            "",
            "Newest entry that a majority has stored, as this node knows; 0: this node keeps no log.",
            f => f.Log.CommitIndex
        );
        Gauge("drcm_log_applied_index", "", "Newest entry that this node has applied.", f =>
            f.Seen.State.Version.Value
        );
        Gauge("drcm_log_commit_lag", "", "Entries of this node's log that are not known to be committed.", f =>
            Math.Max(0, f.Log.LastIndex - f.Log.CommitIndex)
        );
        Gauge("drcm_log_apply_lag", "", "Committed entries that this node has not yet applied.", f =>
            Math.Max(0, f.Log.EffectiveIndex - f.Seen.State.Version.Value)
        );
        Gauge(
            "drcm_audit_lag",
            "",
            "Entries that this node has applied, but not yet written to its audit history.",
            f => Math.Max(0, f.Seen.State.Version.Value - audited().Value)
        );
        Gauges("drcm_peer_applied_index", "", "Newest entry that another node has applied, by its newest report.", f =>
            f.Seen.Heard.Where(h => h.Key != _self).Select(h => Of(h.Value.Report.Applied.Value, "peer", h.Key.Value))
        );
    }

    private void AddEvents(EventMeter events)
    {
        Counters("drcm_events", "", "Committed events that took effect, since this daemon's start.", _ =>
            events.Events().Select(e => Of(e.Count, "event", e.Name))
        );
        Counters(
            "drcm_takeovers",
            "",
            "Slots that a backup node has taken over, by cause, since this daemon's start.",
            _ => events.Takeovers().Select(t => Of(t.Count, "cause", t.Cause.Word()))
        );
        Counters(
            "drcm_failbacks",
            "",
            "Slots that returned to their home node, by cause, since this daemon's start.",
            _ => events.Failbacks().Select(t => Of(t.Count, "cause", t.Cause.Word()))
        );
    }

    private void AddFailovers(EventMeter events)
    {
        Counters("drcm_failovers", "", "Faults of the node that made resources move, since this daemon's start.", f =>
            f.Definition.Nodes.Select(n =>
                Of(events.Failovers.GetValueOrDefault(n.Id)?.Number ?? 0, "node", n.Id.Value)
            )
        );
        Gauges("drcm_last_failover_timestamp", "s", "Time of the newest failover away from the node, since 1970.", _ =>
            Newest(failover => failover.At.ToUnixTimeMilliseconds() / 1000.0)
        );
        Gauges("drcm_last_failover_duration", "s", "Time from that fault, or its report, until all ran again.", _ =>
            Newest(failover => Math.Round(failover.Duration.TotalSeconds, 3))
        );

        IEnumerable<Measurement<double>> Newest(Func<Failover, double> value) =>
            events.Failovers.Select(f =>
                Of(value(f.Value), Label("node", f.Key.Value), Label("cause", f.Value.Cause.Word()))
            );
    }

    private void AddProcess()
    {
        Gauge("drcm_loop_answer_time", "s", "Time that the node loop took to answer this scrape.", f =>
            f.AnswerTime.TotalSeconds
        );
        _single.CreateObservableCounter(
            "process_cpu",
            () => Environment.CpuUsage.TotalTime.TotalSeconds,
            "s",
            "Processor time of the daemon."
        );
        _single.CreateObservableGauge(
            "process_resident_memory",
            () => Environment.WorkingSet,
            "By",
            "Resident memory of the daemon."
        );
        _single.CreateObservableGauge(
            "process_start_time",
            () => StartedAt,
            "s",
            "When the daemon started, since 1970."
        );
        _single.CreateObservableGauge(
            "process_open_fds",
            () => Directory.EnumerateFileSystemEntries("/proc/self/fd").Count(),
            "",
            "Open file descriptors of the daemon."
        );
        _single.CreateObservableCounter(
            "drcm_gc_pause",
            () => GC.GetTotalPauseDuration().TotalSeconds,
            "s",
            "Time for which the runtime paused the daemon."
        );
        Gauge("drcm_gc_pause_max", "s", "Longest pause for garbage collection since the daemon's start.", f =>
            f.LongestCollection.TotalSeconds
        );
    }
}
