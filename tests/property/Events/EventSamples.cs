using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Property.Tests.Events;

/// <summary>One event of every type, with every field filled. Events that the first releases stored are written out, so
/// that no two fields change places. The others are created by their constructors.</summary>
internal static class EventSamples
{
    private static readonly NodeId Node = new("n1");
    private static readonly SlotId Slot = new(new ResourceId(ResourceKind.Ip, "web@1"), Node);
    private static readonly SlotId Jobs = new(new ResourceId(ResourceKind.Cron, "jobs"), Node);
    private static readonly LogIndex Token = new(4_294_967_296);
    private static readonly Incarnation Run = new(7);

    private static readonly ClusterEvent[] Written =
    [
        new ClusterConfigured("[CM_SERVER]\nudpport = 53897\n"),
        new NodeJoined(Node),
        new NodeStarted(Node, Run, "0e2f7a6c"),
        new NodeUp(Node, Run),
        new SuspicionClosed(Node),
        new NodeDown(Node, new LogIndex(14), [new NodeId("n2"), new NodeId("n3")]),
        new NodeStandby(Node, StandbyKind.Shutdown),
        new NodeActivated(Node),
        new NodeLeft(Node),
        new SlotAssigned(Slot, Node),
        new SlotRevoked(Slot, Token),
        new ResourceStarted(Slot, Token, Run),
        new ResourceStopped(Slot, Token, Run),
        new ResourceFailed(Slot, Token, Run, 3, "exit status 1: größer"),
        new ResourceUnknown(Slot, Token, Run, "stop timed out"),
        new FailuresCleared(Slot, Node),
        new MoveRequested(Slot, Node),
        new MoveExpired(Slot),
        new MaintenanceEntered(),
        new MaintenanceLeft(),
        new NodeFenced(Node, "rack power switch"),
        new QuorumSoloEntered(Node),
        new QuorumSoloLeft(Node),
        new AlertSent("n1 is down"),
        new VoterAdded(Node, new LogIndex(90), [new NodeId("n1"), new NodeId("n2")]),
        new VoterRemoved(Node, new LogIndex(91), [new NodeId("n2")]),
        new TimingSettled(new LogIndex(92), [new NodeId("n1"), new NodeId("n2")]),
        new KeyRotationAdvanced(KeyStep.SendNew, "5f70bf18", [new NodeId("n1"), new NodeId("n2")]),
        new CronMissed(
            Jobs,
            Token,
            Run,
            new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero),
            new DateTimeOffset(2026, 1, 2, 3, 6, 0, TimeSpan.Zero),
            3,
            "line 2, 7"
        ),
        new CronInterrupted(Jobs, Token, Node, 1, "sh -c backup (process 4711)"),
        new CronCaughtUp(Jobs, Token, Node, 2, "line 2: exit 0; line 7: exit 3"),
        new SlotReleased(Slot, Token),
        new QuorumSoloArmed(new LogIndex(93), [new NodeId("n1"), new NodeId("n2")]),
        new QuorumConflict(Node, 3, Run),
        new QuorumSoloConfirmed(Node, "operator ada: its plug is out"),
        new QuorumSoloDisarmed(),
        new SyncFinished("www", Slot, Token, Node, new NodeId("n2"), "3 files, 4711 bytes, 1 deleted"),
        new SyncFailed(
            "www",
            Slot,
            Token,
            Node,
            new NodeId("n2"),
            "no sshd answers for root@10.0.0.2; start it, or correct port"
        ),
        new AlertRaised(
            "node-down:n1",
            AlertStep.Repeated,
            2,
            AlertSeverity.Critical,
            new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero),
            "n1 is down",
            "größer",
            ["exec:/bin/page", "mail:root"],
            Node,
            Run
        ),
        new AlertFailed("mail:root", new LogIndex(94), Node, "no route to host", IsFinal: true),
        new AlertSilenced("n1", new DateTimeOffset(2026, 1, 2, 4, 0, 0, TimeSpan.Zero), "operator ada: new disk"),
        new FeaturesEnabled(FeatureLevel.Second),
        new SlotCutOff(Slot, Token, "fence_scsi"),
        new NodeFencingFailed(Node, "fence_ipmilan", 4, "exit 1 after 30 ms: Unable to connect"),
        new SlotOccupied(Slot, Node, "n2 has it mounted on /mnt, not by drcm"),
        new ClusterRecovered(Node, [new NodeId("n2"), new NodeId("n3")], "operator ada: the rack burnt"),
        new NodeOriginalHeard(Node),
    ];

    private static readonly object[] Values =
    [
        Node,
        Slot,
        Token,
        Run,
        "größer",
        3,
        4L,
        true,
        new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero),
        ImmutableArray.Create(new NodeId("n2"), new NodeId("n3")),
        ImmutableArray.Create("mail:root"),
        TimeSpan.FromMilliseconds(1500),
        LinkFault.NoCarrier,
        AddressTrouble.Claimed,
        new WalEnd(2, 0x3000148),
        SyncList.Of(["n2.1", "n3.1"], 1),
        ReplacementGround.Confirmed,
        VoteHandover.Done,
        new SetAsideData(
            "www",
            "/srv/größer",
            4711,
            "a push",
            DateTimeOffset.UnixEpoch,
            DateTimeOffset.UnixEpoch.AddDays(7)
        ),
    ];

    public static ClusterEvent[] All { get; } =
    [.. EventTable.All.Select(t => Written.SingleOrDefault(e => e.Type == t) ?? Made(t.Record))];

    /// <summary>The same events with fields that were added later, by the name of their file.</summary>
    public static SortedDictionary<string, ClusterEvent> Grown { get; } =
        new(StringComparer.Ordinal)
        {
            ["alert.failed+disabled"] = new AlertFailed(
                "webhook:a",
                new LogIndex(95),
                Node,
                "it answered 410 Gone",
                IsFinal: true
            )
            {
                IsDisabled = true,
            },
            ["alert.sent+row"] = new AlertSent("n1 is down", "mail:root", new LogIndex(95), Node),
            ["cluster.configured+file"] = new ClusterConfigured(
                "[CM_SERVER]\nudpport = 53897\n",
                "# ours\n[CM_SERVER]\n"
            ),
            ["database.takeover_begun+fault"] = new DatabaseTakeoverBegun("shop", Token) { Fault = "n1 went down" },
            ["node.started+identity"] = new NodeStarted(Node, Run, "0e2f7a6c", "5f0c2a8e"),
            ["resource.failed+conflict"] = new ResourceFailed(Slot, Token, Run, 3, "answered by 02:00:00:00:00:07")
            {
                IsConflict = true,
            },
            ["resource.stopped+runs"] = new ResourceStopped(Jobs, Token, Run)
            {
                RunsLeftFrom = new DateTimeOffset(2026, 1, 2, 3, 4, 0, TimeSpan.Zero),
            },
            ["stop.requested+cluster"] = new StopRequested(Slot) { IsOfCluster = true },
            ["stop.requested+job"] = new StopRequested(Slot) { Job = new("an upgrade", Node, Run) },
        };

    public static EventBatch Batch(params ClusterEvent[] events) =>
        new(
            new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero),
            "node:n1",
            [.. events.Select(e => new ReasonedEvent(e, "because"))]
        );

    private static ClusterEvent Made(Type record)
    {
        var constructor = record.GetConstructors().Single();
        return (ClusterEvent)
            constructor.Invoke([
                .. constructor.GetParameters().Select(p => Values.Single(v => v.GetType() == p.ParameterType)),
            ]);
    }
}
