using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Drcm.Node.History.AuditTool;
using Drcm.Node.Loop;
using Drcm.Node.Service.Control;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Explanations;
using Drcm.StateMachine.Views.Forecasts;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Postgres;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Integration.Tests.Cli;

/// <summary>A fake daemon for the control socket: three nodes, one resource, and events that a test commits.</summary>
internal sealed class FakeDaemon : INodeView
{
    private readonly List<EventLine> _past = [];
    private readonly Channel<EventLine> _coming = Channel.CreateUnbounded<EventLine>();
    private readonly TaskCompletionSource _left = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _follows = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when a reader of the events has received the past ones and waits for new ones.</summary>
    public Task Follows => _follows.Task;

    /// <summary>Completes when the server no longer reads new events for that reader.</summary>
    public Task FollowerLeft => _left.Task;

    public static ClusterStatus Status { get; } =
        new(
            DateTimeOffset.UnixEpoch,
            new ClusterLine(
                "n1",
                "2.0.0",
                HasQuorum: true,
                "n2",
                3,
                1,
                57,
                "abc",
                ConfigMatches: true,
                InMaintenance: false,
                940,
                1500
            ),
            [
                Node("n1", null),
                Node("n2", 40),
                Node("n3", null) with
                {
                    Status = NodeStatus.Down,
                    HeardMs = 9000,
                    Reason = "silent",
                },
            ],
            [
                new SlotLine(
                    "ip:web@n1",
                    "ip",
                    "web",
                    "n1",
                    "n2",
                    SlotPhase.Started,
                    41,
                    DateTimeOffset.UnixEpoch,
                    "n1 was down",
                    [new FailureLine("n1", 2)],
                    "no such device",
                    IsExclusive: true,
                    IsRetired: false,
                    null,
                    ["n2"],
                    "eth0 192.0.2.1/24"
                ),
            ],
            [new CounterLine("datagrams_rejected", "bad_mac", 4)]
        )
        {
            Protection =
            [
                ProtectionLine.InForce(Protector.Guard),
                ProtectionLine.Missing(Protector.Gate, "no libnftables", "install it"),
            ],
        };

    /// <summary>The status that the fake daemon reports.</summary>
    public ClusterStatus Shown { get; set; } = Status;

    /// <summary>Statuses that it reports before <see cref="Shown"/>, each once.</summary>
    public Queue<ClusterStatus> Coming { get; } = new();

    public Task<ClusterStatus> StatusAsync(CancellationToken cancellationToken) =>
        Task.FromResult(Coming.TryDequeue(out var next) ? next : Shown);

    /// <summary>Answer to the next command; null: there is no leader.</summary>
    public CommandAnswer? Answer { get; set; }

    /// <summary>Answers to the commands of operators that come before <see cref="Answer"/>.</summary>
    public Queue<CommandAnswer> FirstAnswers { get; } = new();

    public List<(string Actor, ControlRequest Request)> Commands { get; } = [];

    /// <summary>What the fake daemon reports about a file before it is applied.</summary>
    public ConfigPreview Preview { get; set; } = new([], []);

    /// <summary>The forecast that the fake daemon reports.</summary>
    public ForecastAnswer Forecast { get; set; } = new([], [], [], [], [], HasQuorum: true, IsSettled: true, 0);

    public Task<StateFile> StateAsync(CancellationToken cancellationToken) =>
        Task.FromResult(StateFile.Of(ClusterState.Empty, RunTimes.None, "2.0.0", DateTimeOffset.UnixEpoch));

    /// <summary>What the fake daemon reports about a database that can begin.</summary>
    public PostgresPlan Postgres { get; set; } = new("n1", "postgres:shop", [], 0, [], "", []);

    /// <summary>Answers each part of <c>drcm drbd init</c>.</summary>
    public Func<string, DiskOrder, DiskHost> Disks { get; set; } = (node, _) => new DiskHost(node, "");

    /// <summary>The plan that the fake daemon reports for a recovery.</summary>
    public RecoveryPlan Recovery { get; set; } =
        new(
            "n1",
            "2 of 3 voters are reachable, which is a majority",
            "wait",
            [],
            ["n1", "n2"],
            [],
            57,
            null,
            "/var/spool/drcm"
        );

    /// <summary>Reports of the fake daemon's audit history; null: it has no history.</summary>
    public ReportGenerator? Reports { get; set; }

    public IAsyncEnumerable<string> ReportAsync(ImmutableArray<string> words, CancellationToken cancellationToken) =>
        Reports?.ReadAsync([.. words], cancellationToken) ?? throw new IOException("no history");

    public ControlRoutes Routes()
    {
        var routes = new ControlRoutes();
        new ViewRoutes(this).AddTo(routes);
        string[] commands =
        [
            .. OperatorCommands.Words,
            ControlProtocol.ResourceStopped,
            ControlProtocol.ResourceStopByNewRow,
            ControlProtocol.DiskFence,
            ControlProtocol.PostgresInit,
            ControlProtocol.ClusterRecover,
        ];
        foreach (var word in commands)
            routes.AddCommand(word, (call, _) =>
                Task.FromResult(Noted(call, FirstAnswers.TryDequeue(out var first) ? first : Answer))
            );
        routes.AddCommand(ControlProtocol.PostgresRestart, (_, _) => Task.FromResult(Answer));
        Add(ControlProtocol.ConfigPreview, _ => new(Preview: Preview));
        Add(ControlProtocol.Forecast, call => new(Forecast: Noted(call, Forecast)));
        Take<DiskInitRequest>(request => new(Disk: Disks(request.Node!, request.Order!)));
        Add(ControlProtocol.PostgresPreview, _ => new(Postgres: Postgres));
        Add(ControlProtocol.ClusterRecovery, _ => new(Recovery: Recovery));
        Add(ControlProtocol.AuditVerify, _ => new(Audit: new AuditAnswer(true, [])));
        Add(ControlProtocol.AuditRebuild, _ => new(Audit: new AuditAnswer(true, [])));
        Take<AlertsTestRequest>(request =>
            new(Command: new CommandAnswer(CommandOutcome.Refused, 0, [$"no row is called {request.Row}"]))
        );
        Take<WhyRequest>(request => WhyOf(request.Subject ?? ""));
        Take<SyncStatusRequest>(NoReplication);
        Take<SyncRunRequest>(NoReplication);
        return routes;

        static ControlAnswer NoReplication(DirectoryRequest request) =>
            ControlAnswer.Refused($"there is no replication {request.Parameters?.Name}", "did you mean www?", 2);

        void Take<T>(Func<T, ControlAnswer> answer)
            where T : ControlRequest =>
            routes.Add<T>((_, request, _) => Task.FromResult<ControlAnswer?>(answer(request)));

        void Add(string word, Func<ControlCall, ControlAnswer> answer) =>
            routes.Add(word, (call, _) => Task.FromResult<ControlAnswer?>(answer(call)));
    }

    public void Past(params EventLine[] lines) => _past.AddRange(lines);

    public void Commit(EventLine line) => _coming.Writer.TryWrite(line);

    public async IAsyncEnumerable<EventLine> EventsAsync(
        long afterIndex,
        bool follow,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        foreach (var line in _past.Where(line => line.Index > afterIndex))
            yield return line;
        if (!follow)
            yield break;
        _follows.TrySetResult();
        try
        {
            await foreach (var line in _coming.Reader.ReadAllAsync(cancellationToken))
                yield return line;
        }
        finally
        {
            _left.TrySetResult();
        }
    }

    public static EventLine Event(long index, string name, string? node = null, string? slot = null) =>
        new(
            index,
            0,
            1,
            DateTimeOffset.UnixEpoch.AddHours(index),
            "node:n2",
            name,
            node,
            slot?.Split('@')[0],
            slot,
            null,
            null,
            "because",
            IsEffective: true
        );

    private static ControlAnswer WhyOf(string name) =>
        name switch
        {
            "interrupted" => throw new IOException("the log is closed"),
            "faulty" => throw new OverflowException(),
            "web" => new(
                Why: new Explanation(
                    "ip:web@n1",
                    ["ip:web@n1 runs on n2"],
                    [new Verdict("n1", "home", "down", "n1 is down")],
                    [],
                    ["n1 comes back"],
                    []
                )
            ),
            _ => ControlAnswer.Refused($"there is no resource and no node {name}; did you mean web?", "", 2),
        };

    private T Noted<T>(ControlCall call, T answer)
    {
        Commands.Add((call.Actor, call.Request));
        return answer;
    }

    private static NodeLine Node(string name, double? heard) =>
        new(
            name,
            $"{name}.example.com",
            "127.0.0.1",
            NodeStatus.Up,
            StandbyKind.None,
            IsActive: true,
            IsWitness: false,
            IsVoter: true,
            DateTimeOffset.UnixEpoch,
            "heard by a majority",
            1,
            5,
            heard,
            57,
            ConfigMatches: true
        );
}
