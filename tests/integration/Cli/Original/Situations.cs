using Drcm.Cli.Migration.Original;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Integration.Tests.Cli.Original;

/// <summary>The captured situations, as our daemon would report them.</summary>
internal static class Situations
{
    public static ClusterView Healthy =>
        ClusterView.Of(
            Status(
                "12:03:59",
                isFirstUp: true,
                Slot("cron", "apps1", 1, 1, "12:03:25", "/etc/cron.d/apps_package1"),
                Slot("ip", "web1", 1, 1, "12:03:24", "eth0 10.77.0.11/24"),
                Slot("service", "web", 1, 1, "12:03:24", "httpd"),
                Slot("application", "app1", 1, 1, "12:03:25", "root:root started> touch /var/run/drcm/app1"),
                Slot("filesystem", "data", 1, 1, "12:03:24", "tmp1 /mnt"),
                Slot("cron", "apps2", 2, 2, "12:03:24", "/etc/cron.d/apps_package2"),
                Slot("service", "web", 2, 2, "12:03:24", "httpd"),
                Slot("application", "app2", 2, 2, "12:03:24", "root:root watching> if [ -f /etc/hosts ]; then true; fi")
            )
        );

    public static ClusterStatus FailedOverStatus =>
        Status(
            "12:04:30",
            isFirstUp: false,
            Slot("cron", "apps1", 1, 2, "12:04:21", "/etc/cron.d/apps_package1"),
            Slot("ip", "web1", 1, 2, "12:04:20", "eth0 10.77.0.11/24"),
            Slot("service", "web", 1, null, "12:04:20", "httpd"),
            Slot("application", "app1", 1, 2, "12:04:20", "root:root started> touch /var/run/drcm/app1"),
            Slot("filesystem", "data", 1, 2, "12:04:20", "tmp1 /mnt"),
            Slot("cron", "apps2", 2, 2, "12:03:24", "/etc/cron.d/apps_package2"),
            Slot("service", "web", 2, 2, "12:03:24", "httpd"),
            Slot("application", "app2", 2, 2, "12:03:24", "root:root watching> if [ -f /etc/hosts ]; then true; fi")
        );

    public static ClusterView FailedOver => ClusterView.Of(FailedOverStatus);

    public static ClusterView AllDown =>
        ClusterView.AllDown(Captured.At("12:05:12"), CmConfigReader.Read(Captured.Read("cm.cfg")).Definition!);

    private static ClusterStatus Status(string at, bool isFirstUp, params ImmutableArray<SlotLine> slots) =>
        new(
            Captured.At(at),
            new ClusterLine(
                "cmnode2",
                "2.0.0",
                HasQuorum: true,
                "cmnode2",
                3,
                1,
                57,
                "",
                ConfigMatches: true,
                InMaintenance: false,
                200,
                300
            ),
            [Node(1, isFirstUp), Node(2, isUp: true)],
            slots,
            []
        );

    private static NodeLine Node(int number, bool isUp) =>
        new(
            $"cmnode{number}",
            $"vm{number}.example.com",
            $"10.77.0.{number}",
            isUp ? NodeStatus.Up : NodeStatus.Down,
            StandbyKind.None,
            IsActive: true,
            IsWitness: false,
            IsVoter: true,
            Captured.At("12:03:24"),
            "",
            1,
            5,
            number == 2 ? null
                : isUp ? 40
                : 9000,
            57,
            ConfigMatches: true
        );

    private static SlotLine Slot(
        string kind,
        string nickname,
        int home,
        int? owner,
        string since,
        string description
    ) =>
        new(
            $"{kind}:{nickname}@cmnode{home}",
            kind,
            nickname,
            $"cmnode{home}",
            owner is null ? null : $"cmnode{owner}",
            owner is null ? SlotPhase.Free : SlotPhase.Started,
            41,
            Captured.At(since),
            "",
            [],
            "",
            IsExclusive: kind is "ip" or "cron",
            IsRetired: false,
            null,
            [],
            description
        );
}
