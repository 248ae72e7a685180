using System.Text.RegularExpressions;
using Drcm.Consensus;
using Drcm.Consensus.Transport;
using Drcm.Node.History.Metrics;
using Drcm.Node.Loop;
using Drcm.Node.Service.Http;
using Drcm.Node.Service.Scraping;
using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.Property.Tests.Views.Alerts;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.Replicas.Databases.Takeovers;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Status;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Drcm.Property.Tests.Project.Interfaces;

/// <summary>Names and labels that a scrape of <c>/metrics</c> shows, with the values of labels that have a closed set.
/// Also the rules of ops/prometheus.</summary>
internal static partial class MetricNames
{
    /// <summary>Labels whose values are numbers, or names from a cluster.</summary>
    private static readonly string[] OpenLabels =
    [
        "node",
        "site",
        "peer",
        "slot",
        "group",
        "database",
        "version",
        "le",
    ];

    public static async Task<List<string>> AllAsync()
    {
        var found = new List<string>();
        foreach (var line in (await ScrapeAsync()).Split('\n').Where(l => l.Length > 0 && l[0] != '#'))
        {
            var name = line[..line.IndexOfAny(['{', ' '])];
            found.Add(name);
            found.AddRange(
                LabelPattern()
                    .Matches(line)
                    .Select(m => (Label: m.Groups["label"].Value, Value: m.Groups["value"].Value))
                    .Select(l => $"{name} {l.Label}{(OpenLabels.Contains(l.Label) ? "" : $"=\"{l.Value}\"")}")
            );
        }
        var rules = Directory
            .GetFiles(Path.Combine(InterfaceList.Root, "ops/prometheus"), "*.yml")
            .SelectMany(File.ReadLines);
        return
        [
            .. found,
            .. rules
                .Select(l => RulePattern().Match(l))
                .Where(m => m.Success)
                .Select(m => $"rule {m.Groups["name"].Value}"),
        ];
    }

    private static async Task<string> ScrapeAsync()
    {
        var figures = new Figures();
        using var gauges = new NodeGauges(
            AlertWorld.N3,
            figures,
            AfterAFailover(),
            new TransportCounts(),
            () => 0,
            new TransportCounters(),
            () => 0,
            () => new LogIndex(1)
        );
        using var provider = MetricsExport.Start("", "");
        Record();
        await using var services = new ServiceCollection().BuildServiceProvider();
        var app = new ApplicationBuilder(services);
        app.UseOpenTelemetryPrometheusScrapingEndpoint(
            provider,
            predicate: null,
            RequestHandler.MetricsPath,
            configureBranchedPipeline: null,
            optionsName: null
        );
        using var body = new MemoryStream();
        var context = new DefaultHttpContext { RequestServices = services };
        context.Request.Method = HttpMethods.Get;
        context.Request.Path = RequestHandler.MetricsPath;
        context.Response.Body = body;
        await app.Build()(context);
        return Encoding.UTF8.GetString(body.ToArray());
    }

    private static EventMeter AfterAFailover()
    {
        var (run, meter, state) = (new StoryRun(), new EventMeter(AlertWorld.N3), ClusterState.Empty);
        foreach (var line in (string[])["config three", "boot n1 n2 n3", "run", "die n1", "expire n1 by n2 n3", "run"])
            Verbs.Run(run, line);
        foreach (var (index, batch, _) in run.Cluster.Log)
        {
            var applied = Transition.Apply(state, index, batch);
            state = applied.State;
            meter.Applied(TimeSpan.Zero, state, applied.Events, isNews: true, _ => null);
        }
        return meter;
    }

    /// <summary>Records each event metric once for every value of its label.</summary>
    private static void Record()
    {
        LogMeter.Flushed(0);
        LogMeter.Appended(0);
        NodeMeters.Detected(TimeSpan.Zero);
        foreach (var cause in Enum.GetValues<AuditCause>())
        {
            NodeMeters.Moved(new Move(ResourceKind.Ip, cause, IsFailback: false, TimeSpan.Zero));
            NodeMeters.Moved(new Move(ResourceKind.Ip, cause, IsFailback: true, TimeSpan.Zero));
        }
        var world = new AlertWorld();
        var slot = world.State.Slots.Keys.Single();
        foreach (var kind in Enum.GetValues<ActionKind>())
        {
            foreach (var outcome in Enum.GetValues<ActionOutcome>())
                NodeMeters.Acted(
                    new ActionRequest(1, kind, world.State.Definition!.Resources[0], slot, default, ""),
                    outcome,
                    TimeSpan.Zero
                );
        }
    }

    /// <summary>A cluster in which each instrument has something to show.</summary>
    private sealed class Figures : IFigures
    {
        public NodeFigures? Newest { get; } = Of(new AlertWorld());

        public Action<NodeFigures>? Refreshed { get; set; }

        private static NodeFigures Of(AlertWorld world)
        {
            world.Die(new NodeId("n1"));
            var other = new NodeId("n2");
            var report = new NodeReport
            {
                Node = other,
                Incarnation = new Incarnation(1),
                BootId = "boot",
                Applied = world.State.Version,
                Epoch = default,
                ConfigDigest = "abc",
            };
            var heard = ImmutableSortedDictionary<NodeId, HeardNode>.Empty.Add(
                other,
                new HeardNode(report, TimeSpan.Zero)
            );
            return new NodeFigures(
                new NodeSnapshot(world.State, TimeSpan.Zero, heard, new LeaseCounters(), "abc", null, null),
                world.State.Definition!,
                [new LinkFigures(other, 1, 1, TimeSpan.Zero, TimeSpan.Zero, TimeSpan.Zero)],
                TimeSpan.Zero,
                default,
                default,
                HasQuorum: true,
                2,
                2,
                [.. Enum.GetValues<Protector>().Select(ProtectionLine.InForce)],
                TimeSpan.Zero
            )
            {
                Status = world.Status with { Nodes = [.. world.Status.Nodes.Select(n => n with { Site = "oslo" })] },
                Replicas = DatabaseStatus
                    .Readings(Shop(), LineOf(Shop()) with { Backups = new BackupState(null, null, null) }, world.State)
                    .ToLookup(reading => reading.Gauge),
            };
        }
    }

    private static DatabaseLine LineOf(DatabaseOutlook shop) =>
        new(
            "postgres:shop",
            shop.Primary?.Value,
            default,
            1,
            1,
            IsListInForce: true,
            [],
            0,
            null,
            null,
            [
                .. shop.View.Copies.Select(c => new CopyLine(
                    c.Node.Value,
                    "",
                    c.Report.Role,
                    true,
                    "",
                    0,
                    0,
                    0,
                    null,
                    ""
                )),
            ]
        );

    /// <summary>A database with a copy in each role.</summary>
    private static DatabaseOutlook Shop()
    {
        var nodes = Enum.GetValues<ReplicaRole>().Select(role => (Role: role, Node: new NodeId($"{role}"))).ToArray();
        var primary = nodes.Single(n => n.Role == ReplicaRole.Primary).Node;
        var view = new DatabaseView
        {
            Up = [.. nodes.Select(n => n.Node)],
            Copies =
            [
                .. nodes.Select(n => new ReportedReplica(
                    n.Node,
                    new ReplicaReport("shop", $"{n.Node}", n.Role, default) { DelayMs = 0 }
                )),
            ],
        };
        var state = new DatabaseState("shop") { Promotions = [new Promotion(default, primary, $"{primary}", default)] };
        var slot = new SlotId(new ResourceId(ResourceKind.Postgres, "shop"), primary);
        return new DatabaseOutlook(slot, state, view, [.. view.Up], IsDecidable: true, WhyNoPrimary: null);
    }

    [GeneratedRegex(
        """(?<label>[a-z_]+)="(?<value>[^"]*)" """,
        RegexOptions.IgnorePatternWhitespace,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex LabelPattern();

    [GeneratedRegex(
        @"^\s+- (alert|record): (?<name>\S+)$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex RulePattern();
}
