using Drcm.Consensus.Transport;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Replicas.Directories;
using Drcm.Node.Spool.Safety;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;
using Drcm.TestHosts;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Directories;

/// <summary>Pushes by the lists of the old scripts, between two nodes without daemons: their direction, and the last
/// push before a move.</summary>
public sealed class ListPushTests : IDisposable
{
    private static readonly NodeId A = new("a");
    private static readonly NodeId B = new("b");
    private static readonly ResourceId Web = new(ResourceKind.Ip, "web");
    private static readonly ResourceId Jobs = new(ResourceKind.Cron, "jobs");
    private static readonly CopyName List = new("testfs", IsList: true);
    private static readonly SyncRequest Request = new("testfs", Primary: "a", Backup: "b");

    private const string Configuration = """
        [CM_SERVER]
        [CM_CRONTABS]
        jobs, /etc/drcm/crontabs/jobs, /etc/cron.d, /etc/drcm/resources/crontab.sh
        [CM_IPADDRS]
        web, 192.0.2.9, 24, eth0, /etc/drcm/resources/ipv4addr.sh
        [CM_NODE]
        nodename = a
        hostname = a
        keep_alive_ip = 192.0.2.1
        node_floating_ip_addrs = web
        node_crontabs = jobs
        [CM_NODE]
        nodename = b
        hostname = b
        keep_alive_ip = 192.0.2.2
        node_backup_floating_ip_addrs = a:web
        node_backup_crontabs = a:jobs
        """;

    private static readonly ClusterDefinition Definition = CmConfigReader.Read(Configuration).Definition!;

    private readonly TemporaryDirectory _directory = new();
    private readonly Wire _wire = new();
    private readonly CopyHistory _ownBook;
    private readonly CopyHistory _otherBook;
    private readonly Replicator _replicator;
    private ClusterState _state = State(SlotPhase.Started);
    private int _looks;

    public ListPushTests()
    {
        _ownBook = new CopyHistory(_directory.Make("a"));
        _otherBook = new CopyHistory(_directory.Make("b"));
        var runner = new ScriptRunner();
        var gates = new PushGates(_directory["a"], "");
        _replicator = new Replicator(A, _ownBook, gates, TimeProvider.System, NullLogger<Replicator>.Instance);
        var safety = new DataSafety(_directory.Root);
        _ = new PushReceiver(B, _wire, _otherBook, new PushGates(_directory["b"], ""), safety, Look);
        _replicator.Connect(
            Look,
            (_, _) => Task.FromResult(true),
            new PushReceiver(A, new Wire { Other = _wire }, _ownBook, gates, safety, Look),
            null!,
            new ListScripts(
                A,
                _directory.Root,
                runner,
                new StartedGroups(_directory.Root, isSameBoot: false),
                new ResourceLogs(ResourceLogsTests.Settings(_directory.Root), TimeProvider.System)
            )
        );
        _replicator.LeaseMoved(MonotonicClock.Now + TimeSpan.FromHours(1));

        Task<ClusterState> Look()
        {
            Interlocked.Increment(ref _looks);
            return Task.FromResult(_state);
        }
    }

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _replicator.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task Begin_OtherSideHasWhatNeverCame_RefusedUntilAnOperatorGivesItUp()
    {
        _otherBook.Writing(List, new LogIndex(5));

        var refused = await AskAsync(ControlProtocol.SyncBegin, Request);
        Assert.False(refused.MayPush);
        Assert.Equal(
            "b has changes from token 5 that a lacks; compare the two copies, then overwrite that one with "
                + "SYNC_OVERWRITE=yes sync_testfs.sh",
            refused.WhyNot
        );

        Assert.True((await AskAsync(ControlProtocol.SyncBegin, Request with { Overwrite = true })).MayPush);
        Assert.True((await AskAsync(ControlProtocol.SyncEnd, Request with { Overwrite = true, Token = 7 })).MayPush);
        Assert.True((await AskAsync(ControlProtocol.SyncBegin, Request)).MayPush);
    }

    /// <summary>An address and a crontab move back to their home node. Neither moves before both are stopped and the
    /// list has been pushed once.</summary>
    [Fact]
    public async Task HandOver_AllOfAPairMoves_OnePushForWhichEverythingWaits()
    {
        Directory.CreateDirectory(_directory["file_system_sync"]);
        _directory.Write(
            "file_system_sync/sync_testfs.sh",
            $"#!/bin/sh\necho $DRCM_ACTION $DRCM_TOKEN >>{_directory["pushed"]}\n",
            isProgram: true
        );
        await AskAsync(ControlProtocol.SyncBegin, Request);
        _state = State(SlotPhase.Revoked);

        var before = _looks;
        var jobs = _replicator.HandOverAsync(Stop(Jobs, 6), Test);
        await Wait.UntilAsync(() => jobs.IsCompleted || Volatile.Read(ref _looks) >= before + 4, Test);
        Assert.False(jobs.IsCompleted || File.Exists(_directory["pushed"]), "pushed while the address was still there");
        await _replicator.HandOverAsync(Stop(Web, 7), Test);
        await jobs;

        Assert.Equal("push 7\n", await File.ReadAllTextAsync(_directory["pushed"], Test));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task HandOver_RowRunsOutOfTime_IsReportedAsAFailure(bool isBehindAnotherPush)
    {
        Assert.SkipUnless(File.Exists("/usr/bin/rsync") && File.Exists("/usr/bin/ssh"), "needs rsync and ssh");
        var row = $"www, ip:web, {_directory.Make("www")}, mirror, handover=600, key={_directory.Write("id", "")}";
        _directory.Write("www/file", "");
        var definition = CmConfigReader.Read($"{Configuration}\n[CM_REPLICATION]\n{row}").Definition!;
        var state = Task.FromResult(State(SlotPhase.Revoked) with { Definition = definition });
        var (clock, gates, silent) = (new ManualTimers(), new PushGates(_directory["a"], ""), new Wire());
        silent.Serve(0, async (_, cancelled) =>
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, cancelled);
            return default;
        });
        var safety = new DataSafety(_directory.Root);
        var receiver = new PushReceiver(A, new Wire { Other = silent }, _ownBook, gates, safety, () => state);
        var reported = new List<(bool IsComplete, string Detail)>();
        using var replicator = new Replicator(A, _ownBook, gates, clock, NullLogger<Replicator>.Instance);
        replicator.Connect(
            () => state,
            (push, cancelled) =>
            {
                cancelled.ThrowIfCancellationRequested();
                reported.Add((push.IsComplete, push.Detail));
                return Task.FromResult(true);
            },
            receiver,
            new Pusher(A, _ownBook, receiver, null!, null!, null!, clock),
            null!
        );
        replicator.Follow(new LogIndex(1), definition);
        replicator.LeaseMoved(MonotonicClock.Now + TimeSpan.FromHours(1));
        _ownBook.Writing(new CopyName("www", IsList: false), new LogIndex(7));

        var earlier = isBehindAnotherPush ? replicator.HandOverAsync(Stop(Web, 7), Test) : Task.CompletedTask;
        var last = replicator.HandOverAsync(Stop(Web, 7), Test);
        clock.Fire(TimeSpan.FromSeconds(600));
        await last;

        const string why = "it was not complete after 600 s; raise handover in [CM_REPLICATION]";
        Assert.Equal((false, $"last push before the handover: {why}"), Assert.Single(reported));
        replicator.LeaseMoved(null);
        await earlier;
    }

    /// <summary>A receiver sets aside what a push replaces, unless the push includes the receiver's version.</summary>
    [Theory]
    [InlineData("www, ip:web", "# www, ip:web", false)]
    [InlineData("www, ip:web", "www, cron:jobs", false)]
    [InlineData(", mirror", "2, mirror", false)]
    [InlineData(", mirror", ", copy", false)]
    [InlineData(", mirror", ", mirror, exclude=mine", false)]
    [InlineData("nodename = b", "nodename = c", false)]
    [InlineData(", mirror", ", mirror, every=77", true)]
    public async Task Run_AfterAnEditAndItsRollback_IncludesNoVersionIfAFileWasLeftOut(
        string text,
        string edit,
        bool isIncluded
    )
    {
        var file = $"{Configuration}\n[CM_REPLICATION]\nwww, ip:web, {_directory.Make("www")}, mirror";
        var definition = CmConfigReader.Read(file).Definition!;
        var (place, token) = (CopyPlace.Of(definition.Replications[0]), new LogIndex(7));
        _directory.Write("www/file", "");
        // Without a target, no rsync starts.
        _state = _state with { Definition = definition, Nodes = _state.Nodes.Remove(B) };
        _replicator.Follow(new LogIndex(1), definition);
        _ownBook.Writing(place.Name, token);
        _ = _ownBook.Records.Pushing(place, token);
        var pushed = _ownBook.Records.Of(place)!.AtLeast[^1];

        var edited = CmConfigReader.Read(file.Replace(text, edit, StringComparison.Ordinal)).Definition!;
        _replicator.Follow(new LogIndex(2), edited);
        _replicator.Follow(new LogIndex(3), definition);
        _ = await _replicator.AnswerAsync(ControlProtocol.SyncRun, Request with { Name = "www" }, 0, Test);

        Assert.Equal(isIncluded, _ownBook.Records.Of(place)!.AtLeast.Any(version => version.Includes(pushed)));
    }

    /// <param name="before">Indexes of the configurations that the daemon sees before its restart.</param>
    /// <param name="after">The same after it.</param>
    [Theory]
    [InlineData(new[] { 1 }, new[] { 1 }, true)]
    [InlineData(new[] { 1, 2 }, new[] { 2, 3, 4 }, true)]
    [InlineData(new[] { 1 }, new[] { 3 }, false)]
    [InlineData(new[] { 1 }, new[] { 3, 4 }, false)]
    public void EndRuns_DaemonHasMissedAnApply_RowIncludesNoVersion(int[] before, int[] after, bool isIncluded)
    {
        var file = $"{Configuration}\n[CM_REPLICATION]\nwww, ip:web, {_directory.Make("www")}, mirror";
        var definition = CmConfigReader.Read(file).Definition!;
        var place = CopyPlace.Of(definition.Replications[0]);
        _ = _ownBook.Records.Pushing(place, new LogIndex(7));

        foreach (var indexes in new[] { before, after })
        {
            var rows = new ChangedRows(new CopyHistory(_directory["a"]));
            foreach (var index in indexes)
                rows.Follow(new LogIndex(index), definition);
            rows.EndRuns();
        }

        Assert.Equal(isIncluded, !_ownBook.Records.Of(place)!.AtLeast.IsEmpty);
    }

    /// <param name="steps">A run that fails has no end.</param>
    [Theory]
    [InlineData("begin push end begin push end begin", true)]
    [InlineData("begin push begin push begin", true)]
    [InlineData("begin push end begin end", false)]
    [InlineData("begin push end begin begin", false)]
    [InlineData("begin push begin end", false)]
    public async Task Runs_OneLeavesADirectoryOut_ItIncludesNoVersion(string steps, bool isIncluded)
    {
        var place = new CopyPlace(List, _directory.Make("www"));
        _directory.Write("www/file", "");
        var request = Request with { SetsAside = true, User = Environment.UserName, Token = 7 };

        foreach (var step in steps.Split(' '))
        {
            var command = step == "end" ? ControlProtocol.SyncEnd : ControlProtocol.SyncBegin;
            var grant = await AskAsync(
                command,
                step == "push" ? request with { Directory = place.Directory } : request
            );
            Assert.True(grant.MayPush, grant.WhyNot);
        }

        Assert.Equal(isIncluded, !_ownBook.Records.Of(place)!.AtLeast.IsEmpty);
    }

    [Theory]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public async Task Begin_AfterARefusedRun_KeepsFilesOnlyIfTheyHaveChanged(
        bool isRefused,
        bool isChanged,
        bool isKept
    )
    {
        var run = Request with { SetsAside = true, User = Environment.UserName, Token = 7 };
        var push = run with { Directory = _directory.Make("www") };
        _directory.Write("www/file", "");
        await AskAsync(ControlProtocol.SyncBegin, push);
        await AskAsync(ControlProtocol.SyncEnd, push);
        if (isChanged)
            _otherBook.Records.Change(new CopyPlace(List, push.Directory), record => record with { QuietSince = 0 });

        _state = isRefused ? _state with { Nodes = _state.Nodes.Remove(B) } : _state;
        Assert.Equal(!isRefused, (await AskAsync(ControlProtocol.SyncBegin, run)).MayPush);
        _state = State(SlotPhase.Started);

        var grant = await AskAsync(ControlProtocol.SyncBegin, push);
        Assert.Equal((true, isKept), (grant.MayPush, grant.Aside.Length > 0));
    }

    private static ActionRequest Stop(ResourceId resource, long token) =>
        new(
            1,
            ActionKind.Stop,
            Definition.Resources.First(r => r.Id == resource),
            new SlotId(resource, A),
            new LogIndex(token),
            ""
        );

    private async Task<SyncGrant> AskAsync(string command, SyncRequest request) =>
        Assert.Single(await _replicator.AnswerAsync(command, request, Posix.EffectiveUser(), Test))
            is { Grant: { } grant }
            ? grant
            : throw new InvalidOperationException("refused");

    private static ClusterState State(SlotPhase phase) =>
        new()
        {
            Definition = Definition,
            Nodes = new[] { A, B }.ToImmutableSortedDictionary(
                n => n,
                n => new NodeState { Id = n, Status = NodeStatus.Up }
            ),
            Slots = new[] { (Web, 7L), (Jobs, 6L) }.ToImmutableSortedDictionary(
                s => new SlotId(s.Item1, A),
                s => new SlotState
                {
                    Id = new SlotId(s.Item1, A),
                    Phase = phase,
                    Owner = A,
                    Token = new LogIndex(s.Item2),
                }
            ),
        };

    /// <summary>Timers of which the newest fires when the test names its duration.</summary>
    private sealed class ManualTimers : TimeProvider
    {
        private readonly Dictionary<TimeSpan, Action> _timers = [];

        public void Fire(TimeSpan duration) => _timers[duration]();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _timers[dueTime] = () => callback(state);
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
        }
    }

    /// <summary>Sends requests directly to the handler of the other end.</summary>
    private sealed class Wire : IPeerRequests
    {
        private Func<PeerRequest, CancellationToken, ValueTask<ReadOnlyMemory<byte>>>? _handler;

        public Wire? Other { get; init; }

        public ValueTask<ReadOnlyMemory<byte>> AskAsync(
            string member,
            byte kind,
            ReadOnlyMemory<byte> request,
            CancellationToken cancellationToken
        ) => Other!._handler!(new PeerRequest("a", request), cancellationToken);

        public void Serve(byte kind, Func<PeerRequest, CancellationToken, ValueTask<ReadOnlyMemory<byte>>> handler) =>
            _handler = handler;
    }
}
