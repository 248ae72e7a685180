using static Drcm.StateMachine.Events.EventType;

namespace Drcm.StateMachine.Events;

/// <summary>The rows of <see cref="EventTable"/> about nodes and their links.</summary>
internal static class NodeEventTypes
{
    public static readonly EventType NodeJoined = Of<NodeJoined>(
        "node.joined",
        (ref f, e) => new(f.Node(e?.Node)),
        (e, _) => new(e.Node)
    );

    public static readonly EventType NodeStarted = Of<NodeStarted>(
        "node.started",
        (ref f, e) =>
            new(
                f.Node(e?.Node),
                f.Run(e?.Incarnation),
                f.Name(e?.BootId),
                f.HasMore(e?.Identity.Length > 0) ? f.Name(e?.Identity) : ""
            )
            {
                Delay = f.HasMore(e?.Delay > TimeSpan.Zero) ? f.Span(e?.Delay) : default,
            },
        (e, _) => new(e.Node, Detail: $"incarnation {e.Incarnation}, boot {e.BootId}")
    );

    public static readonly EventType NodeUp = Of<NodeUp>(
        "node.up",
        (ref f, e) => new(f.Node(e?.Node), f.Run(e?.Incarnation)),
        (e, _) => new(e.Node)
    );

    public static readonly EventType SuspicionClosed = Of<SuspicionClosed>(
        "suspicion.closed",
        (ref f, e) => new(f.Node(e?.Node)),
        (e, _) => new(e.Node)
    );

    public static readonly EventType NodeDown = Of<NodeDown>(
        "node.down",
        (ref f, e) =>
            new(f.Node(e?.Node), f.Index(e?.Round), f.Nodes(e?.ExpiredBy))
            {
                Delay = f.HasMore(e?.Delay > TimeSpan.Zero) ? f.Span(e?.Delay) : default,
            },
        (e, _) => new(e.Node, Detail: $"expired by {string.Join(", ", e.ExpiredBy)} in round {e.Round}")
    );

    public static readonly EventType NodeStandby = Of<NodeStandby>(
        "node.standby",
        (ref f, e) => new(f.Node(e?.Node), f.Member(e?.Kind)) { Until = LastTime(ref f, e?.Until) },
        (e, _) => new(e.Node, Detail: e.Kind.Word())
    );

    public static readonly EventType NodeActivated = Of<NodeActivated>(
        "node.activated",
        (ref f, e) => new(f.Node(e?.Node)),
        (e, _) => new(e.Node)
    );

    public static readonly EventType NodeLeft = Of<NodeLeft>(
        "node.left",
        (ref f, e) => new(f.Node(e?.Node)),
        (e, _) => new(e.Node)
    );

    public static readonly EventType NodeFenced = Of<NodeFenced>(
        "node.fenced",
        (ref f, e) => new(f.Node(e?.Node), f.Text(e?.By)),
        (e, _) => new(e.Node, Detail: e.By)
    );

    public static readonly EventType NodeFencingFailed = Of<NodeFencingFailed>(
        "node.fencing_failed",
        (ref f, e) => new(f.Node(e?.Node), f.Text(e?.By), f.Number(e?.Attempts), f.Text(e?.Detail)),
        (e, _) => new(e.Node, Detail: e.Detail),
        FeatureLevel.Second
    );

    public static readonly EventType NodeOriginalHeard = Of<NodeOriginalHeard>(
        "node.original_heard",
        (ref f, e) => new(f.Node(e?.Node)),
        (e, _) => new(e.Node),
        FeatureLevel.Second
    );

    public static readonly EventType LinkLost = Of<LinkLost>(
        "link.lost",
        (ref f, e) => new(f.Node(e?.Node), f.Name(e?.Link), f.Member(e?.Fault)),
        (e, _) => new(e.Node, Detail: e.Link),
        FeatureLevel.Second
    );

    public static readonly EventType LinkRestored = Of<LinkRestored>(
        "link.restored",
        (ref f, e) => new(f.Node(e?.Node), f.Name(e?.Link)),
        (e, _) => new(e.Node, Detail: e.Link),
        FeatureLevel.Second
    );

    public static readonly EventType NodeUnfit = Of<NodeUnfit>(
        "node.unfit",
        (ref f, e) =>
            new(f.Node(e?.Node), f.Name(e?.What), f.Text(e?.Why))
            {
                FailsToStart = f.HasMore(e?.FailsToStart == true) && f.Flag(e?.FailsToStart),
            },
        (e, _) => new(e.Node, Detail: e.What),
        FeatureLevel.Third
    );

    public static readonly EventType NodeFit = Of<NodeFit>(
        "node.fit",
        (ref f, e) => new(f.Node(e?.Node), f.Name(e?.What)),
        (e, _) => new(e.Node, Detail: e.What),
        FeatureLevel.Third
    );

    public static readonly EventType JoinInvited = Of<JoinInvited>(
        "join.invited",
        (ref f, e) => new(f.Node(e?.Node)),
        (e, _) => new(e.Node),
        FeatureLevel.Fourth
    );

    public static readonly EventType JoinAdmitted = Of<JoinAdmitted>(
        "join.admitted",
        (ref f, e) => new(f.Node(e?.Node), f.Text(e?.From)),
        (e, _) => new(e.Node, Detail: e.From),
        FeatureLevel.Fourth
    );

    public static readonly EventType JoinRefused = Of<JoinRefused>(
        "join.refused",
        (ref f, e) => new(f.Node(e?.Node), f.Text(e?.From)),
        (e, _) => new(e.Node, Detail: e.From),
        FeatureLevel.Fourth
    );

    public static readonly EventType VoteHandoverChanged = Of<VoteHandoverChanged>(
        "voter.handover",
        (ref f, e) => new(f.Node(e?.Node), f.Member(e?.Step)),
        (e, _) => new(e.Node, Detail: Words.Of(e.Step)),
        FeatureLevel.Sixth
    );

    public static readonly EventType NodeRemained = Of<NodeRemained>(
        "node.remained",
        (ref f, e) => new(f.Node(e?.Node)),
        (e, _) => new(e.Node),
        FeatureLevel.Fourth
    );
}
