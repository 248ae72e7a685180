using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Property.Tests.Views.Alerts;

/// <summary>Ways in which the sending of alerts can be broken.</summary>
internal enum AlertMistake
{
    None,

    /// <summary>A broken leader that sends alerts before it records them.</summary>
    TellsBeforeTheLogHasIt,

    /// <summary>A new leader begins without the state of alerts, as after a snapshot that lacks it.</summary>
    ForgetsWithTheLeader,

    /// <summary>An alert counts as sent although its sender restarted before it could send it.</summary>
    TakesRaisedForTold,
}

/// <summary>A simulated log, nodes with a leader, and recipients of alerts. Every node sees the newest state.
/// Proposals, messages and delivery reports may get lost.</summary>
internal sealed class AlertWorld
{
    public const string Text = """
        [CM_SERVER]
        [CM_SERVICES]
        web, web, service.sh
        [CM_NODE]
        nodename = n1
        hostname = h1
        keep_alive_ip = 192.0.2.1
        node_backup_services = n3:web
        [CM_NODE]
        nodename = n2
        hostname = h2
        keep_alive_ip = 192.0.2.2
        node_backup_services = n3:web
        [CM_NODE]
        nodename = n3
        hostname = h3
        keep_alive_ip = 192.0.2.3
        node_services = web
        [CM_ALERTS]
        mail, to=root
        exec, program=/bin/page, severity=critical
        """;

    public static readonly NodeId N3 = new("n3");

    private static readonly DateTimeOffset Epoch = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Time between two checks: a second in the daemon, longer in tests that simulate hours.</summary>
    public TimeSpan Pace { get; set; } = TimeSpan.FromSeconds(1);

    private readonly AlertMistake _mistake;
    private readonly AlertSchedule _schedule = new();
    private readonly HashSet<(NodeId By, Incarnation Run, string Row, string Key, LogIndex RaisedAt)> _settled = [];
    private (ClusterState? State, ImmutableArray<Incident> Incidents) _judged;
    private long _index;

    public AlertWorld(AlertMistake mistake = AlertMistake.None, string text = Text)
    {
        _mistake = mistake;
        Append(new ClusterConfigured(CanonicalText.Render(CmConfigReader.Read(text).Definition!)));
        foreach (var node in State.Nodes.Keys)
            Append(new NodeStarted(node, new Incarnation(1), "boot"), new NodeUp(node, new Incarnation(1)));
        var slot = State.Slots.Keys.Single();
        Append(new SlotAssigned(slot, N3));
        Append(new ResourceStarted(slot, State.Slots[slot].Token, new Incarnation(1)));
    }

    public ClusterState State { get; private set; } = ClusterState.Empty;

    public TimeSpan Now { get; private set; }

    public NodeId Leader { get; private set; } = new("n1");

    /// <summary>Alerts that were sent, in order.</summary>
    public List<(string Row, string Key, AlertStep Step, DateTimeOffset Since)> Told { get; } = [];

    public DateTimeOffset Wall => Epoch + Now;

    /// <summary>What follows from the state alone.</summary>
    public ClusterStatus Status => LeaderSight.Status(LeaderSight.Of(State), Leader);

    public void Lead(NodeId node)
    {
        if (node == Leader)
            return;
        Leader = node;
        _schedule.Forget();
        if (_mistake == AlertMistake.ForgetsWithTheLeader)
            State = State with { Alerts = null };
    }

    public void Die(NodeId node)
    {
        if (State.Nodes[node].Status == NodeStatus.Up)
            Append(new NodeDown(node, State.Nodes[node].Round, [.. State.Voters.Remove(node)]));
    }

    public void Return(NodeId node)
    {
        if (State.Nodes[node].Status == NodeStatus.Down)
            Append(new NodeUp(node, State.Nodes[node].Incarnation));
    }

    /// <summary>Restarts the node's daemon, which forgets alerts that it has sent but not yet reported.</summary>
    public void Restart(NodeId node) =>
        Append(new NodeStarted(node, new Incarnation(State.Nodes[node].Incarnation.Value + 1), "boot"));

    public void Append(params ClusterEvent[] events) =>
        Append([.. events.Select(e => new ReasonedEvent(e, "because"))]);

    public void Append(ImmutableArray<ReasonedEvent> events) =>
        State = Transition.Apply(State, new LogIndex(++_index), new EventBatch(Wall, "node:n1", events)).State;

    /// <summary>Passes one interval: the leader raises the alerts that are due, and the nodes send them.</summary>
    public void Second(
        bool isProposalLost = false,
        bool isTellingLost = false,
        bool isReportLost = false,
        ClusterStatus? shown = null
    )
    {
        Now += Pace;
        if (!ReferenceEquals(_judged.State, State))
            _judged = (State, LeaderSight.IncidentsOf(State));
        var due = _schedule.Due(Now, Wall, State, shown is null ? _judged.Incidents : Health.Of(shown).Incidents);
        if (_mistake == AlertMistake.TellsBeforeTheLogHasIt)
        {
            foreach (var notice in due)
                Told.AddRange(notice.Rows.Select(r => (r, notice.Key, notice.Step, notice.Since)));
        }
        var decided = Decider.Decide(State, new RaiseAlerts(Leader, State.Nodes[Leader].Incarnation, due)).Events;
        if (!isProposalLost && !decided.IsEmpty)
            Append(decided);
        foreach (var (key, record) in AlertState.Of(State).Incidents)
        {
            var isAlive = State.Nodes[record.By].Incarnation == record.Incarnation;
            foreach (var row in record.Owed.Where(_ => isAlive || _mistake == AlertMistake.TakesRaisedForTold))
                Tell(key, record, row, isAlive, isTellingLost, isReportLost);
        }
    }

    public void Seconds(int count)
    {
        for (var i = 0; i < count; i++)
            Second();
    }

    private void Tell(
        string key,
        IncidentRecord record,
        string row,
        bool isAlive,
        bool isTellingLost,
        bool isReportLost
    )
    {
        var id = (record.By, record.Incarnation, row, key, record.RaisedAt);
        if (isAlive && !_settled.Contains(id))
        {
            if (isTellingLost)
                return;
            if (_mistake != AlertMistake.TellsBeforeTheLogHasIt)
                Told.Add((row, key, record.Step, record.Since));
            _settled.Add(id);
        }
        if (!isReportLost)
            Append(
                Decider
                    .Decide(
                        State,
                        new ReportDelivery(record.By, row, record.RaisedAt, DeliveryOutcome.Sent, record.What)
                    )
                    .Events
            );
    }
}
