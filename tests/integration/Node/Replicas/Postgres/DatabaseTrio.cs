using System.Collections.Concurrent;
using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

/// <summary>Three nodes with a copy each, and a log without faults. The test is the leader.</summary>
internal sealed class DatabaseTrio : IAsyncDisposable
{
    public static readonly NodeId[] Names = [new("a"), new("b"), new("c")];

    /// <summary>As often as a daemon asks at most. Each report is a query.</summary>
    private static readonly TimeSpan ReportInterval = TimeSpan.FromMilliseconds(25);

    private readonly ConcurrentDictionary<NodeId, TestNode> _nodes = [];
    private readonly CancellationTokenSource _end = new();
    private long _entry;

    public DatabaseState State { get; private set; } = new("shop");

    /// <summary>Commits wait for more than one replica.</summary>
    public bool HasSlots { get; set; }

    /// <summary>Time after which a server counts as hung, and a replica as stalled.</summary>
    public TimeSpan HungAfter { get; set; } = TimeSpan.MaxValue;

    /// <summary>Changes the addresses that the nodes get for each other.</summary>
    public Func<PrimaryAddress, PrimaryAddress> Misleads { get; set; } = address => address;

    public TestNode this[NodeId name] => _nodes[name];

    /// <summary>The first node is the primary, the others stream and may replace it.</summary>
    /// <param name="settings">Lines for the <c>postgresql.conf</c> of all nodes.</param>
    public static async Task<DatabaseTrio> StartAsync(string settings = "")
    {
        var trio = new DatabaseTrio();
        try
        {
            trio.Add(Names[0], await TestDatabase.MakeAsync());
            await File.AppendAllTextAsync(trio[Names[0]].Database.Files.Settings, settings);
            trio.PromoteTo(Names[0], new WalEnd(1, long.MaxValue), SyncList.Nobody);
            trio.Boot(Names[0]);
            await trio.UntilAsync(Names[0], r => r.Role == ReplicaRole.Primary);
            foreach (var name in Names[1..])
            {
                trio.Add(name, await trio[Names[0]].Database.CopyAsync());
                trio.Boot(name);
            }
            foreach (var name in Names[1..])
                await trio.UntilAsync(name, r => r.Receipt == StreamState.Streaming);
            await trio.SecureAsync();
            return trio;
        }
        catch
        {
            await trio.DisposeAsync();
            throw;
        }
    }

    /// <summary>Waits until the node reports this.</summary>
    public async Task<ReplicaReport> UntilAsync(NodeId node, Func<ReplicaReport, bool> isReached)
    {
        ReplicaReport? report = null;
        await Wait.UntilAsync(
            $"{node} reports what is expected",
            () => (report = _nodes[node].Report) is not null && isReached(report),
            TestContext.Current.CancellationToken,
            () => Task.FromResult($"{string.Join('\n', _nodes.Values.Select(n => $"{n.Problem} {n.Report}"))} {State}")
        );
        return report!;
    }

    /// <summary>The primary is to hand over to the node.</summary>
    public void MoveTo(NodeId node) =>
        State = State with { Move = new Switchover(Next(), node, _nodes[node].StateFile.Stored.Name) };

    public LogIndex BeginTakeover()
    {
        State = State with { TakeoverAt = Next() };
        return State.TakeoverAt;
    }

    /// <summary>All processes of a primary end, and it reports how much it has.</summary>
    public async Task<ReplicaReport> StopAsync(NodeId node)
    {
        var takeover = BeginTakeover();
        return await UntilAsync(node, r => r.IsSilent && r.Entry == takeover);
    }

    /// <param name="isLoss">An operator has given up the rows that it lacks.</param>
    public void PromoteTo(NodeId node, WalEnd from, SyncList list, bool isLoss = false)
    {
        var at = Next();
        var copy = _nodes[node].StateFile.Stored.Name;
        var promotion = new Promotion(at, node, copy, from);
        State = State with
        {
            Promotions = State.Promotions.Add(promotion),
            TakeoverAt = LogIndex.None,
            List = list,
            ListAt = at,
            Successors = SyncList.Nobody,
            Move = null,
            Loss = isLoss ? promotion : State.Loss,
        };
    }

    /// <summary>The row is removed, and the database begins again with the data of this node. All nodes are
    /// off.</summary>
    public void BeginAgain(NodeId node, int timeline)
    {
        foreach (var each in _nodes.Values)
        {
            DatabaseSettings.Remove(each.Database.Files);
            each.StateFile.BeginAnew();
        }
        State = new("shop");
        PromoteTo(node, new WalEnd(timeline, long.MaxValue), SyncList.Nobody);
    }

    public void ChangeList(SyncList list) => State = State with { List = list, ListAt = Next() };

    /// <summary>Puts all replicas on the list when they stream, and then into S.</summary>
    public async Task SecureAsync(int needed = 1)
    {
        var replicas = new List<string>();
        // While a busy server is late with its answer, its report does not show the stream.
        foreach (var node in Names.Where(n => n != State.Last.Node))
            replicas.Add((await UntilAsync(node, r => r.Receipt == StreamState.Streaming)).Copy);
        ChangeList(SyncList.Of(replicas, needed));
        await UntilAsync(State.Last.Node, r =>
            r.Entry == State.ListAt && r.IsInForce && r.Flushed.Length == State.List.Copies.Count
        );
        State = State with { Successors = State.List };
    }

    /// <summary>Cuts the power: all processes of the node end.</summary>
    public async Task CutAsync(NodeId node)
    {
        _nodes[node].Database.Kill();
        await _nodes[node].StopAsync();
        // Until then, the node may have started its server again.
        _nodes[node].Database.Kill();
    }

    /// <summary>The node boots, and knows the log.</summary>
    public void Boot(NodeId node) => _nodes[node].Start(this, _end.Token);

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        foreach (var node in _nodes.Values)
        {
            await node.DisposeAsync();
        }
        _end.Dispose();
    }

    private void Add(NodeId name, TestDatabase database) => _nodes[name] = new TestNode(name, database);

    private LogIndex Next() => new(++_entry);

    /// <summary>One node, which carries out what the log orders.</summary>
    internal sealed class TestNode(NodeId name, TestDatabase database) : IAsyncDisposable
    {
        private PostgresDriver? _driver;
        private CancellationTokenSource _power = new();
        private Task _loop = Task.CompletedTask;

        public TestDatabase Database => database;

        public ReplicaStateFile StateFile { get; } = new(database.Beside("copy"), name);

        public ReplicaReport? Report { get; private set; }

        public bool IsMaintained
        {
            get => _driver!.IsMaintained;
            set => _driver!.IsMaintained = value;
        }

        public string Problem => _driver?.Problem() ?? "";

        /// <summary>Why the copy has become stray, each time.</summary>
        public ConcurrentQueue<string> SetAside { get; } = [];

        public string SettingsProblem => _driver?.Problems.TextFor(ProblemEffects.DiffersFromPrimary) ?? "";

        public string? Faults => _driver?.Problems.TextFor(ProblemEffects.NeedsRepair);

        public string ArchiveProblem => _driver?.Problems.TextFor(ProblemEffects.BackupsAtRisk) ?? "";

        /// <summary>As <c>drcm postgres restart</c> does.</summary>
        public void StopForRestart() => _driver!.StopForRestart();

        public void Start(DatabaseTrio trio, CancellationToken cancellationToken)
        {
            _driver = new PostgresDriver(
                new ReplicaContext(
                    "shop",
                    database.Files,
                    StateFile,
                    n => trio.Misleads(trio[n].Database.Address),
                    TimeSpan.FromSeconds(3),
                    TestContext.Current.SendDiagnosticMessage
                )
                {
                    Self = name,
                    HasSlots = () => trio.HasSlots,
                    HungAfter = () => trio.HungAfter,
                    SetAside = SetAside.Enqueue,
                    ReplicaReports = () =>
                        Task.FromResult<ReplicaReport[]>([
                            .. Names.Select(n => trio._nodes.GetValueOrDefault(n)?.Report).OfType<ReplicaReport>(),
                        ]),
                }
            );
            _power = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            _loop = RunAsync(trio, _driver, _power.Token);
        }

        /// <param name="last">What the other nodes go on hearing.</param>
        public async Task StopAsync(ReplicaReport? last = null)
        {
            await _power.CancelAsync();
            await _loop;
            if (_driver is { } driver)
                await driver.DisposeAsync();
            _driver = null;
            Report = last;
        }

        public async ValueTask DisposeAsync()
        {
            await StopAsync();
            await database.DisposeAsync();
            _power.Dispose();
        }

        private async Task RunAsync(DatabaseTrio trio, PostgresDriver driver, CancellationToken cancellationToken)
        {
            while (!cancellationToken.IsCancellationRequested)
            {
                var report = await driver.ReportAsync(CancellationToken.None);
                Report = report;
                driver.Take(ReplicaOrders.Of(trio.State, name, report));
                await Task.Delay(ReportInterval, CancellationToken.None);
            }
        }
    }
}
