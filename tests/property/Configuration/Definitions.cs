using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using FsCheck;
using FsCheck.Fluent;

namespace Drcm.Property.Tests.Configuration;

/// <summary>Random definitions that a cm.cfg can express.</summary>
internal static class Definitions
{
    /// <summary>Characters for random values, including those that need escaping.</summary>
    private const string Letters = "abcXYZ019_-.#\\:=,;'\"|[]{}~/@ \u00e4";

    public static Arbitrary<ClusterDefinition> Any() =>
        Arb.From(
            from nodes in Gen.Choose(1, 9)
            from timing in Timing
            from rows in Gen.Choose(0, 4).ListOf(KindLayout.All.Length)
            from resources in Resources(rows)
            from homes in Gen.Choose(0, nodes - 1).ListOf(resources.Length)
            from flags in Gen.Choose(0, 63).ListOf(nodes)
            from failback in Failback
            from selfFence in Gen.Elements(SelfFence.Off, SelfFence.Watchdog, SelfFence.Sysrq)
            select new ClusterDefinition
            {
                Timing = timing,
                Failback = failback,
                SelfFence = selfFence,
                UdpPort = 1 + flags[0],
                TcpPort = 60000 + flags[0],
                Resources = resources,
                Nodes = Nodes(flags, resources, homes),
            }
        );

    private static Gen<string> Name => Text.Select(t => $"n{t.Replace(",", "", StringComparison.Ordinal)}e");

    /// <summary>Any text without blanks at its ends. Half of the texts begin with a quote, and half of them end with
    /// one.</summary>
    private static Gen<string> Text =>
        from text in Gen.Elements(Letters.ToCharArray()).ArrayOf(12)
        from first in Gen.Elements("", "\"")
        from last in Gen.Elements("", "\"")
        let trimmed = $"{first}{new string(text)}{last}".Trim()
        select trimmed.Length > 0 ? trimmed : "x";

    /// <summary>A command that a shell can parse, with any argument.</summary>
    private static Gen<string> Command =>
        from program in Gen.Elements("run", "\"run\"", "\"/opt/a, b/run\"")
        from argument in Text
        select $"{program} '{argument.Replace("'", "", StringComparison.Ordinal)}'";

    private static Gen<TimeSpan> Span => Gen.Choose(1, 2_000_000_000).Select(t => new TimeSpan(t));

    private static Gen<FailbackPolicy> Failback =>
        Gen.OneOf(
            Gen.Constant(FailbackPolicy.Auto),
            Gen.Constant(new FailbackPolicy(FailbackKind.Manual, TimeSpan.Zero)),
            Span.Select(s => new FailbackPolicy(FailbackKind.Delayed, s))
        );

    private static Gen<TimingDefinition> Timing =>
        from interval in Gen.Choose(100_000, 10_000_000)
        from count in Gen.Choose(10, 100)
        from share in Gen.Choose(10, 80)
        from init in Span
        let dead = TimeSpan.FromTicks((long)interval * count)
        select new TimingDefinition
        {
            KeepAliveInterval = new TimeSpan(interval),
            DeadAfter = dead,
            Lease = dead / 100 * share,
            StopBudget = dead / 100 * (90 - share),
            ElectionTimeout = dead / 2,
            InitDead = init,
        };

    private static Gen<ImmutableArray<ResourceDefinition>> Resources(IList<int> perKind) =>
        perKind
            .SelectMany((count, kind) => Enumerable.Range(0, count).Select(i => Resource((ResourceKind)kind, i)))
            .Aggregate(Gen.Constant(ImmutableArray<ResourceDefinition>.Empty), (all, one) =>
                from a in all
                from o in one
                select a.Add(o)
            );

    private static Gen<ResourceDefinition> Resource(ResourceKind kind, int index) =>
        from name in Name
        from texts in Text.ListOf(2)
        from commands in Command.ListOf(3)
        from spans in Span.ListOf(3)
        from failback in Failback
        from exclusive in Gen.Elements(true, false)
        from probe in Gen.Elements(ProbeKind.BuiltIn, ProbeKind.Script)
        from threshold in Gen.Choose(1, 1000)
        from with in Gen.Elements("", "none")
        select Bare(new ResourceId(kind, $"{index}{name}"), texts, commands, index) with
        {
            IsExclusive = exclusive || kind.IsAlwaysExclusive(),
            StartTimeout = spans[0],
            StopTimeout = spans[1],
            MonitorTimeout = spans[2],
            MigrationThreshold = threshold,
            Failback = failback,
            Probe = probe,
            With = with,
        };

    private static ResourceDefinition Bare(ResourceId id, IList<string> texts, IList<string> commands, int index)
    {
        var row = KindLayout.Of(id.Kind).Read(id, [.. KindLayout.Of(id.Kind).Fields.Select(Value)])!;
        return row is CrontabDefinition crontab
            ? crontab with
            {
                CatchUp = index % 2 == 0 ? CatchUp.None : CatchUp.Once,
            }
            : row;

        // The second column tells two resources of a kind apart.
        string Value(string field, int column) =>
            field switch
            {
                "address" => $"10.0.0.{index + 1}",
                "netmask" => "24",
                "user:group" => "u#:g",
                "cluster" => $"17/{index}",
                "resource_script" or "start_program" => commands[0],
                "stop_program" => commands[1],
                "ensure_script" => index % 2 == 0 ? "" : commands[2],
                _ => column == 1 ? $"{texts[0]}{index}" : texts[1],
            };
    }

    /// <summary>Each resource has its home on one node and the next node as its backup. The first node is always a
    /// voter.</summary>
    private static ImmutableArray<NodeDefinition> Nodes(
        IList<int> flags,
        ImmutableArray<ResourceDefinition> resources,
        IList<int> homes
    )
    {
        var count = flags.Count;
        return
        [
            .. Enumerable
                .Range(0, count)
                .Select(n =>
                {
                    bool Bit(int bit) => (flags[n] >> bit & 1) == 1;
                    var isActive = n == 0 || Bit(0);
                    return new NodeDefinition
                    {
                        Id = new NodeId($"node-{n}#"),
                        Hostname = $"host{n}",
                        KeepAliveAddresses = Bit(1) ? [$"10.1.0.{n}", $"fd00::{n + 1}"] : [$"10.1.0.{n}"],
                        IsActive = isActive,
                        IsWitness = false,
                        IsVoter = n == 0 || (isActive && Bit(2)),
                        KeepServices = Bit(3),
                        KeepFilesystems = Bit(4),
                        KeepApplications = Bit(5),
                        Fence = Bit(1)
                            ? new FenceDefinition(
                                "fence_any",
                                [$"ip=10.2.0.{n}", "passwd=a#b=c", "port=1,\"2\""],
                                Bit(2),
                                TimeSpan.FromTicks(flags[n])
                            )
                            : null,
                        CheckIntervals = KindLayout
                            .All.ToImmutableSortedDictionary(k => k.Kind, k => k.CheckInterval)
                            .SetItem(ResourceKind.Ip, TimeSpan.FromTicks(1 + flags[n])),
                        HomeResources = [.. resources.Where((_, i) => homes[i] == n).Select(r => r.Id)],
                        Backups =
                        [
                            .. resources
                                .Select((r, i) => (r.Id, Home: homes[i]))
                                .Where(x => count > 1 && (x.Home + 1) % count == n)
                                .Select(x => new SlotId(x.Id, new NodeId($"node-{x.Home}#"))),
                        ],
                    };
                }),
        ];
    }
}
