using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.Property.Tests.State.Snapshots;

/// <summary>A state in which every field that the first release knew has a value.</summary>
internal static class StateSamples
{
    private const string File = """
        [CM_SERVER]
        udpport = 53897
        tcpport = 53897
        [CM_IPADDRS]
        web, 192.0.2.100, 24, eth0, ip.sh
        [CM_SERVICES]
        db, db, service.sh
        [CM_NODE]
        nodename = n1
        hostname = h1
        keep_alive_ip = 192.0.2.1
        node_floating_ip_addrs = web
        node_services = db
        [CM_NODE]
        nodename = n2
        hostname = h2
        keep_alive_ip = 192.0.2.2
        node_backup_floating_ip_addrs = n1:web
        node_backup_services = n1:db
        """;

    private static readonly string Text = CanonicalText.Render(CmConfigReader.Read(File).Definition!);
    private static readonly NodeId N1 = new("n1");
    private static readonly NodeId N2 = new("n2");

    public static NodeState Node { get; } =
        new()
        {
            Id = N1,
            Status = NodeStatus.Up,
            Incarnation = new Incarnation(7),
            BootId = "0e2f7a6c",
            StartedAt = new LogIndex(5),
            Epoch = new LogIndex(6),
            Round = new LogIndex(9),
            DownAt = new LogIndex(4),
            Standby = StandbyKind.Shutdown,
            Since = new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero),
            Reason = "größer als n2",
            Identity = "8e9b7c1a-5d0f-4a7e-9c55-0d3f0f2f6a11",
            IsReplaced = true,
        };

    public static SlotState Slot { get; } =
        new()
        {
            Id = new SlotId(new ResourceId(ResourceKind.Ip, "web"), N1),
            Phase = SlotPhase.Revoked,
            Owner = N1,
            Token = new LogIndex(4_294_967_296),
            HeldIdentity = "ip:192.0.2.100",
            MoveTarget = N2,
            IsRetired = true,
            Failures = ImmutableSortedDictionary<NodeId, int>.Empty.Add(N1, 3).Add(N2, 1),
            FailuresCounted = 2,
            LastFailure = "exit status 1",
            Since = new DateTimeOffset(2026, 1, 2, 3, 4, 6, TimeSpan.Zero),
            Reason = "n2 is preferred",
        };

    /// <summary>Added by a later release, like the rotation of a key, so it is not in the stored sample.</summary>
    public static PairState Pair { get; } =
        new(new Generation(3, new NodeId("n1"), new Incarnation(7)), IsSolo: true, IsTold: false, new LogIndex(9));

    public static DatabaseState Database { get; } =
        new("shop")
        {
            Promotions = [new Promotion(new LogIndex(20), N1, "n1.1", new WalEnd(2, 0x3000148))],
            TakeoverAt = new LogIndex(22),
            List = SyncList.Of(["n2.1", "n3.1"], 1),
            ListAt = new LogIndex(21),
            Successors = SyncList.Of(["n2.1"], 1),
            IsLossAccepted = true,
            Loss = new Promotion(new LogIndex(19), N2, "n2.1", new WalEnd(1, 7)),
            Failed = ImmutableSortedDictionary<NodeId, LogIndex>.Empty.Add(N2, new LogIndex(19)),
        };

    public static DiskState Disk { get; } =
        new("r0")
        {
            GuardedFor = new LogIndex(20),
            Outdated = ImmutableSortedDictionary<NodeId, LogIndex>.Empty.Add(N1, new LogIndex(21)),
        };

    public static RecoveryState Recovery { get; } =
        new(
            new Generation(3, new NodeId("n1"), new Incarnation(7)),
            new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero),
            "operator ada: größer",
            IsTold: true,
            [new DiscardedSpool(new NodeId("n2"), "8e9b7c1a"), new DiscardedSpool(new NodeId("n3"), "")]
        );

    public static AlertState Alerts { get; } =
        new(
            AlertState.Empty.Incidents.Add(
                "node-down:n2",
                new IncidentRecord(
                    AlertStep.Repeated,
                    3,
                    AlertSeverity.Critical,
                    new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero),
                    "n2 is down",
                    "größer als n1",
                    new LogIndex(12),
                    new DateTimeOffset(2026, 1, 2, 7, 4, 5, TimeSpan.Zero),
                    N1,
                    new Incarnation(7),
                    ["mail:root"],
                    ["exec:/bin/page", "mail:root"]
                )
            ),
            AlertState
                .Empty.Failing.Add(
                    "mail:root",
                    new FailingRow(new DateTimeOffset(2026, 1, 2, 3, 5, 0, TimeSpan.Zero), "no route to host", N1)
                )
                .Add(
                    "webhook:a",
                    new FailingRow(new DateTimeOffset(2026, 1, 2, 3, 5, 0, TimeSpan.Zero), "it answered 410 Gone", N1)
                    {
                        IsDisabled = true,
                    }
                ),
            AlertState.Empty.Silences.Add(
                "n1",
                new Silence(new DateTimeOffset(2026, 1, 2, 9, 0, 0, TimeSpan.Zero), "operator ada")
                {
                    Since = new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero),
                }
            )
        );

    public static WishNote Note { get; } =
        new("operator ada", new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero))
        {
            Until = new DateTimeOffset(2026, 1, 2, 9, 0, 0, TimeSpan.Zero),
            Job = new("an upgrade", new NodeId("n1"), new Incarnation(7)),
            IsOfCluster = true,
        };

    public static ImmutableSortedDictionary<SlotId, CrontabRecord> Crontabs { get; } =
        ImmutableSortedDictionary<SlotId, CrontabRecord>
            .Empty.Add(
                new SlotId(new ResourceId(ResourceKind.Cron, "jobs"), N1),
                new CrontabRecord(
                    new DateTimeOffset(2026, 1, 2, 3, 4, 7, TimeSpan.Zero),
                    new LogIndex(11),
                    new LogIndex(10)
                )
            )
            .Add(
                new SlotId(new ResourceId(ResourceKind.Cron, "more"), N1),
                new CrontabRecord(
                    new DateTimeOffset(2026, 1, 2, 3, 4, 7, TimeSpan.Zero),
                    new LogIndex(11),
                    new LogIndex(10)
                )
                {
                    CaughtUpAt = new LogIndex(11),
                }
            );

    public static ClusterState State { get; } =
        new()
        {
            Version = new LogIndex(4_294_967_300),
            Definition = CmConfigReader.Read(Text).Definition,
            DefinitionText = Text,
            ConfiguredAt = new LogIndex(3),
            InMaintenance = true,
            ConfigurationFile = File,
            Voters = [N1, N2],
            VotersAt = new LogIndex(8),
            FormerTiming = new FormerTiming(TimeSpan.FromMilliseconds(1000), TimeSpan.FromMilliseconds(1500)),
            TimingAt = new LogIndex(7),
            Nodes = ImmutableSortedDictionary<NodeId, NodeState>
                .Empty.Add(N1, Node)
                .Add(N2, new NodeState { Id = N2, Status = NodeStatus.Pending }),
            Slots = ImmutableSortedDictionary<SlotId, SlotState>
                .Empty.Add(Slot.Id, Slot)
                .Add(Other, new SlotState { Id = Other, Phase = SlotPhase.Free }),
            Holders = ClusterState.Empty.Holders.Add(Slot.HeldIdentity, Slot.Id),
        };

    private static SlotId Other => new(new ResourceId(ResourceKind.Service, "db"), N1);

    public static DirectoryState Directory { get; } =
        new("www", "ip:web /srv/www", new LogIndex(3), new NodeId("n1"), new LogIndex(9))
        {
            Pair = new(new NodeId("n1"), new NodeId("n2")),
            Unsent = new NodeId("n2"),
            Copies = ImmutableSortedDictionary<NodeId, DirectoryCopy>.Empty.Add(
                new NodeId("n2"),
                new(new LogIndex(5), HasAll: true)
                {
                    BehindAt = new LogIndex(11),
                    BehindSince = DateTimeOffset.UnixEpoch,
                    HasBooted = true,
                    HasMissedLastPush = true,
                    FailedHandovers = 2,
                    IsAccepted = true,
                    SharesFault = true,
                    Claim = CopyClaim.Held,
                }
            ),
        };
}
