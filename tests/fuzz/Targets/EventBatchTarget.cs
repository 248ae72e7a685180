using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using MessagePack;

namespace Drcm.Fuzz.Targets;

/// <summary>The payload of the log's entries: batches of events.</summary>
internal sealed class EventBatchTarget : FuzzTarget
{
    private readonly IReadOnlyList<ClusterEvent> _events;

    public EventBatchTarget()
        : base("event-batch")
    {
        var (node, slot) = (new NodeId("n1"), new SlotId(new ResourceId(ResourceKind.Ip, "web@1"), new NodeId("n2")));
        var (index, run) = (new LogIndex(4_294_967_296), new Incarnation(7));
        _events =
        [
            new ClusterConfigured("[CM_SERVER]\n", "# ours\n"),
            new ClusterConfigured(new string('x', 40_000)),
            new NodeStarted(node, run, "boot", "identity"),
            new NodeUp(node, run),
            new NodeDown(node, index, [new("n2"), new("n3")]),
            new NodeStandby(node, StandbyKind.Shutdown),
            new SlotAssigned(slot, node),
            new SlotRevoked(slot, index),
            new ResourceStarted(slot, index, run),
            new ResourceFailed(slot, index, run, 3, "größer"),
            new MoveRequested(slot, node),
            new MaintenanceEntered(),
            new NodeFenced(node, "switch"),
            new AlertSent("n1 is down"),
            new AlertSent("n1 is down", "mail:root", index, node),
            new AlertRaised(
                "node-down:n1",
                AlertStep.Opened,
                1,
                AlertSeverity.Warning,
                default,
                "n1 is down",
                "silent",
                ["mail:root"],
                node,
                run
            ),
            new AlertFailed("mail:root", index, node, "no route", true),
            new AlertSilenced("n1", default, "ada"),
            new VoterAdded(node, index, [node, new("n2")]),
            new VoterRemoved(node, index, [new("n2")]),
            new SyncFailed("www", slot, index, node, new("n2"), "no sshd"),
        ];
    }

    public override IReadOnlyList<string> Splinters { get; } =
    ["node.up", "node.down", "resource.failed", "cluster.configured", "maintenance.left", "alert.sent", "alert.raised"];

    /// <summary>A packed definition may be unpacked up to its size limit. Several of them in one batch need more than a
    /// few bytes of input each.</summary>
    public override long AllocationMax(int inputBytes) => 64L * 1024 * 1024 + 1000L * inputBytes;

    public override byte[] Sample(SplitMix64 random) =>
        EventCodec.Encode(
            new(
                new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero),
                random.Name(),
                [
                    .. Enumerable
                        .Range(0, random.Below(4))
                        .Select(_ => new ReasonedEvent(_events[random.Below(_events.Count)], random.Text(30))),
                ]
            )
        );

    public override void Feed(byte[] input)
    {
        EventBatch batch;
        try
        {
            batch = EventCodec.Decode(input);
        }
        catch (Exception e) when (e is CorruptEventException or UnknownEventException)
        {
            return;
        }

        var again = EventCodec.Encode(batch);
        Require(
            EventCodec.Encode(EventCodec.Decode(again)).AsSpan().SequenceEqual(again),
            "what was read is written otherwise"
        );
    }

    /// <summary>Mistake: does not convert the reader's exceptions into the documented one.</summary>
    public override void FeedBroken(byte[] input)
    {
        using var reader = new MessagePackReader(input);
        if (input is [0x94, 1, ..])
        {
            reader.ReadArrayHeader();
            reader.ReadInt32();
            _ = new DateTimeOffset(reader.ReadInt64(), TimeSpan.Zero);
            _ = Encoding.UTF8.GetString(reader.ReadRaw());
        }
    }
}
