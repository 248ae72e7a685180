using Drcm.Chaos.Observation;
using Drcm.TestHosts;

namespace Drcm.Chaos.Files;

/// <summary>The rows of a cluster under faults: some never change, and some do.</summary>
internal static class RowGroups
{
    private const string NoFilesystem = "with=none";
    private const string Exclusive = "exclusive=yes, stop_timeout=5, " + NoFilesystem;
    private const string StandIn = "/etc/drcm/resources/stand-in.sh";

    public static IPAddress Front { get; } = TestNetwork.FloatingAddress(1);

    public static IPAddress Custom { get; } = TestNetwork.FloatingAddress(2);

    public static Sight[] Address { get; } = Sight.Address(Front, "address");

    public static Sight[] CustomAddress { get; } = Sight.Address(Custom, "address, own script");

    public static Sight[] Crontab { get; } = Sight.Crontab("jobs", "crontab");

    public static Sight ExclusiveService { get; } = Sight.Program("solo", "exclusive service");

    public static Sight SharedService { get; } = Sight.Program("several", "service, not exclusive", isExclusive: false);

    /// <summary>A service that uses the disk. Its own row does not make it exclusive.</summary>
    private static Sight Database { get; } = Sight.Program("db", "service on the disk", isExclusive: false);

    /// <summary>The disk, on whatever directory it is mounted.</summary>
    private static Sight AnyDisk { get; } = Sight.MountOf("tmpfs", "disk", "disk");

    private static Sight[] DiskOn { get; } =
    [Sight.MountOn("/var/one", "disk on /var/one"), Sight.MountOn("/var/two", "disk on /var/two")];

    public static MountNeed DatabaseNeedsDisk { get; } = new(Database, DiskOn);

    /// <summary>An address that the daemon handles itself, one with a script of its own, a crontab, a service that is
    /// exclusive and one that is not.</summary>
    public static ImmutableArray<RowGroup> Fixed { get; } =
    [
        new("front", 1, [OfAddress("front", Front, "ipv4addr.sh", Address)]),
        new("custom", 2, [OfAddress("custom", Custom, "custom-ip.sh", CustomAddress)]),
        new("jobs", 1, [OfCrontab("jobs", Crontab)]),
        new("solo", 2, [Service("solo", ExclusiveService, Exclusive)]),
        new("several", 3, [Service("several", SharedService, NoFilesystem)]),
    ];

    /// <summary>An exclusive file system and the service that uses it, tied to each other or as a group.</summary>
    public static RowGroup Disk { get; } =
        new(
            "disk",
            3,
            [OfDisk(0), OnDisk],
            [OfDisk(1), OnDisk],
            [Member(OfDisk(1)), Member(OnDisk with { Options = "stop_timeout=5" })],
            [OfDisk(0)],
            []
        );

    /// <summary>Rows that change: another value under the same nickname, the same value under another nickname, another
    /// section, or no row at all.</summary>
    public static ImmutableArray<RowGroup> Changing { get; } =
    [
        new("side", 2, [Side(3, "ipv4addr.sh")], [Side(4, "ipv4addr.sh")], [Side(5, "custom-ip.sh")], []),
        new(
            "tab",
            2,
            [OfCrontab("tab", Sight.Crontab("tab1", "crontab tab1"))],
            [OfCrontab("tab", Sight.Crontab("tab2", "crontab tab2"))],
            []
        ),
        new("unit", 1, [Unit("unit", "red")], [Unit("unit", "blue")], [Unit("renamed", "red")], []),
        new("free", 3, [Free("left")], [Free("right")], []),
        new(
            "worker",
            2,
            [Service("worker", Worker("worker1"), Exclusive)],
            [Application("worker1")],
            [Application("worker2")],
            []
        ),
        Disk,
    ];

    public static ImmutableArray<RowGroup> All { get; } = [.. Fixed, .. Changing];

    /// <summary>A script of the site rules out the longer lease on all nodes, and a crontab on its owner. Here, only a
    /// changing row has such a script, and the first node has a crontab only after a fault.</summary>
    public static ImmutableArray<RowGroup> ForLongerLease { get; } =
    [.. All.Where(g => g.Name != "custom").Select(g => g.Name == "jobs" ? g with { Home = 2 } : g)];

    private static Row Member(Row row) => row with { Group = "store" };

    private static Row OnDisk => Service("db", Database, "stop_timeout=5, with=filesystem:disk");

    /// <summary>All sights of these groups.</summary>
    public static ImmutableArray<Sight> SightsOf(IEnumerable<RowGroup> groups) =>
        [
            .. groups
                .SelectMany(g => g.Choices)
                .SelectMany(c => c)
                .SelectMany(r => r.Sights)
                .Distinct()
                .OrderByDescending(s => s.IsExclusive),
        ];

    private static Row OfAddress(string nickname, IPAddress address, string script, Sight[] sights) =>
        new("ip", nickname, $"{address}, 24, eth0, /etc/drcm/resources/{script}", "", sights);

    private static Row Side(int number, string script)
    {
        var address = TestNetwork.FloatingAddress(number);
        return OfAddress("side", address, script, Sight.Address(address, $"address {address}"));
    }

    private static Row OfCrontab(string nickname, Sight[] sights) =>
        new(
            "cron",
            nickname,
            $"/etc/drcm/crontabs/{sights[0].Value}, /etc/cron.d, /etc/drcm/resources/crontab.sh",
            NoFilesystem,
            sights
        );

    private static Row Service(string nickname, Sight program, string options) =>
        new("service", nickname, $"{program.Value}, {StandIn}", options, program);

    private static Row Unit(string nickname, string name) =>
        Service(nickname, Sight.Program(name, $"exclusive service {name}"), Exclusive);

    private static Row Free(string name) =>
        Service("free", Sight.Program(name, $"service {name}", isExclusive: false), NoFilesystem);

    private static Sight Worker(string name) => Sight.Program(name, $"exclusive application {name}");

    private static Row Application(string name) =>
        new(
            "application",
            "worker",
            $"root:root, {StandIn} {name} start, {StandIn} {name} stop, {StandIn} {name} status",
            Exclusive,
            Worker(name)
        );

    private static Row OfDisk(int target) =>
        new(
            "filesystem",
            "disk",
            $"disk, {DiskOn[target].Value.Trim()}, /etc/drcm/resources/disk.sh",
            "exclusive=yes, stop_timeout=5",
            AnyDisk,
            DiskOn[target]
        );
}
