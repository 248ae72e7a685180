using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;

namespace Drcm.Simulation.Cluster.Statements;

/// <summary>The audit history in memory, of a node that has run no script. It keeps no bad checks. It is an error here
/// to close an interval that is not open.</summary>
/// <param name="definition">The configuration of the whole history.</param>
internal sealed class AuditTables(ClusterDefinition? definition = null) : IAuditRows, IAuditHistory
{
    private readonly SortedDictionary<(NodeId Node, LogIndex Began), (OpenNode Row, bool IsOver)> _nodes = [];

    public List<EventLine> Events { get; } = [];

    public SortedDictionary<(SlotId Slot, LogIndex Token), OwnershipRow> Owned { get; } = [];

    public SortedDictionary<(SlotId Slot, LogIndex Began), OutageRow> Lost { get; } = [];

    /// <summary>Broken on purpose: the ends of intervals are not stored.</summary>
    public bool ForgetsEnds { get; init; }

    public long Applied => Events.Count == 0 ? 0 : Events[^1].Index;

    public long RepairsFrom => 1;

    public OpenRows Open() =>
        OpenRows.From(
            from o in Owned
            where o.Value.Until is null
            select KeyValuePair.Create(
                o.Key.Slot,
                new OpenOwnership(o.Key.Token, new(o.Value.Owner), o.Value.Started is not null)
            ),
            from o in Lost
            where o.Value.Until is null
            select KeyValuePair.Create(
                o.Key.Slot,
                new OpenOutage(o.Key.Began, Enum.GetValues<AuditCause>().First(c => c.Word() == o.Value.Cause))
            ),
            _nodes.Where(n => !n.Value.IsOver).Select(n => KeyValuePair.Create(n.Key.Node, n.Value.Row)),
            Owned.GroupBy(o => o.Key.Slot).Select(g => KeyValuePair.Create(g.Key, new NodeId(g.Last().Value.Owner)))
        );

    public void Happened(in AuditedEvent happened) =>
        Events.Add(
            EventLines.Of(
                happened.Index,
                happened.Ordinal,
                happened.Term,
                happened.Batch,
                happened.Event,
                happened.IsEffective
            )
        );

    public void OwnershipBegan(
        SlotId slot,
        LogIndex token,
        NodeId owner,
        DateTimeOffset at,
        OwnershipKind kind,
        AuditCause cause,
        string why
    ) =>
        Owned[(slot, token)] = new(
            $"{slot}",
            token.Value,
            owner.Value,
            Words.Of(kind),
            cause.Word(),
            why,
            at,
            null,
            null,
            null,
            null
        );

    public void OwnershipStarted(SlotId slot, LogIndex token, AuditMoment at) =>
        Owned[(slot, token)] = Owned[(slot, token)] with { Started = at.At };

    public void OwnershipEnded(SlotId slot, LogIndex token, AuditMoment at, AuditCause cause)
    {
        if (ForgetsEnds)
            return;
        if (Owned[(slot, token)] is not { Until: null } open)
            throw new InvalidOperationException($"{slot} under {token} ends twice");
        Owned[(slot, token)] = open with { UntilIndex = at.Index.Value, Until = at.At, UntilCause = cause.Word() };
    }

    public void OutageBegan(SlotId slot, AuditMoment at, TimeSpan silence, AuditCause cause, string why) =>
        Lost[(slot, at.Index)] = new($"{slot}", at.Index.Value, at.At, silence, cause.Word(), why, null, null, null);

    public void OutageEnded(SlotId slot, LogIndex began, AuditMoment at, NodeId? owner)
    {
        if (Lost[(slot, began)] is not { Until: null } open)
            throw new InvalidOperationException($"the outage of {slot} at {began} ends twice");
        Lost[(slot, began)] = open with { UntilIndex = at.Index.Value, Until = at.At, Owner = owner?.Value };
    }

    public void NodeChanged(NodeId node, AuditMoment at, NodeStatus status, StandbyKind standby, string why) =>
        _nodes[(node, at.Index)] = (new OpenNode(at.Index, status, standby), false);

    public void NodeIntervalEnded(NodeId node, LogIndex began, AuditMoment at) =>
        _nodes[(node, began)] = (_nodes[(node, began)].Row, true);

    public IEnumerable<EventLine> Effective(long from, long upTo, string? slot, params string[] names) =>
        Between(from, upTo).Where(e => e.IsEffective && names.Contains(e.Event) && (slot is null || e.Slot == slot));

    public IEnumerable<(long Index, DateTimeOffset At)> Stamps(long from, long upTo) =>
        Between(from, upTo).Where(e => e.Ordinal == 0).Select(e => (e.Index, e.At));

    public long ShutdownBefore(long index) =>
        _nodes
            .Values.Where(n => n.Row is { Status: NodeStatus.Up, Standby: StandbyKind.Shutdown })
            .Select(n => n.Row.Began.Value)
            .Where(began => began < index)
            .DefaultIfEmpty()
            .Max();

    public OwnershipRow? NewestOwnership(string slot, long upTo) =>
        Owned.Values.LastOrDefault(o => o.Slot == slot && o.Token <= upTo);

    public OutageRow? NewestOutage(string slot, long upTo) =>
        OutagesFrom(slot, 0).LastOrDefault(o => o.FromIndex <= upTo);

    public IEnumerable<OutageRow> OutagesFrom(string slot, long from) =>
        Lost.Values.Where(o => o.Slot == slot && o.FromIndex >= from);

    public IEnumerable<NeedRow> Needs(AuditSpan span) =>
        ClientNeeds.Of(definition).Select(n => new NeedRow(n.Subject, $"{n.Slot}", n.IsCopy, 0, null));

    public IEnumerable<OutageRow> BadChecks(AuditSpan span) => [];

    public IEnumerable<RunRow> Runs(OwnershipRow owned, DateTimeOffset from, DateTimeOffset upTo) => [];

    private IEnumerable<EventLine> Between(long from, long upTo) =>
        Events.Where(e => e.Index >= from && e.Index <= upTo);
}
