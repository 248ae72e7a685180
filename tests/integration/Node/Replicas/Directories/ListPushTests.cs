using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Native;
using Drcm.Node.Peers.Requests;
using Drcm.Node.Replicas.Directories;
using Drcm.Node.Replicas.Directories.Receiving;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;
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
    private readonly List<ReportPush> _reported = [];
    private readonly CopyHistory _otherBook;
    private readonly Replicator _replicator;
    private ClusterState _state = State(SlotPhase.Started);

    public ListPushTests()
    {
        var (wire, other) = (new Wire(), _directory.Make("b"));
        _otherBook = new CopyHistory(other, _directory.Make("run-b"));
        _ = new PushReceiver(B, wire, _otherBook, new(other, ""), new(other), () => Task.FromResult(_state));
        _replicator = LoneReplicator.Of(_directory, () => _state, new Wire { Other = wire }, _reported);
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
            "b has changes that a lacks; compare the two copies, then overwrite that one with "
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

        Assert.Equal([Web], await _replicator.AfterStopAsync(Stop(Jobs, 6), Test));
        Assert.False(File.Exists(_directory["pushed"]), "pushed while the address was still there");
        Assert.Equal([], await _replicator.AfterStopAsync(Stop(Web, 7), Test));

        Assert.Equal("push 7\n", await File.ReadAllTextAsync(_directory["pushed"], Test));
    }

    [Fact]
    public async Task AfterStop_CrontabWasStoppedEarlier_AddressStillHasALastPush()
    {
        Directory.CreateDirectory(_directory["file_system_sync"]);
        _directory.Write(
            "file_system_sync/sync_testfs.sh",
            $"#!/bin/sh\necho >>{_directory["pushed"]}\n",
            isProgram: true
        );
        await AskAsync(ControlProtocol.SyncBegin, Request);
        var jobs = State(SlotPhase.Revoked).Slots[new(Jobs, A)];
        _state = _state with { Level = FeatureLevel.Sixth, Slots = _state.Slots.SetItem(jobs.Id, jobs) };
        _ = await _replicator.AfterStopAsync(Stop(Jobs, 6) with { Leaving = [Jobs] }, Test);

        var free = jobs with { Phase = SlotPhase.Free, Owner = null };
        _state = _state with { Slots = State(SlotPhase.Revoked).Slots.SetItem(jobs.Id, free) };
        _ = await _replicator.AfterStopAsync(Stop(Web, 7) with { Leaving = [Web] }, Test);

        Assert.Equal("\n\n", await File.ReadAllTextAsync(_directory["pushed"], Test));
    }

    [Fact]
    public async Task AfterStop_RowRunsOutOfTime_IsReportedAsAFailure()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/rsync") && File.Exists("/usr/bin/ssh"), "needs rsync and ssh");
        var (clock, silent, isAsked) = (new ManualTimers(), new Wire(), new TaskCompletionSource());
        silent.Serve(0, async (_, cancelled) =>
        {
            isAsked.SetResult();
            await Task.Delay(Timeout.InfiniteTimeSpan, cancelled);
            return default;
        });
        _state = State(SlotPhase.Revoked) with
        {
            Definition = WithRow($"handover=600, key={_directory.Write("id", "")}"),
        };
        using var replicator = LoneReplicator.Of(
            _directory,
            () => _state,
            new Wire { Other = silent },
            _reported,
            clock
        );
        new CopyHistory(_directory["a"], "").Writing(new("www", IsList: false), new(7));

        var last = replicator.AfterStopAsync(Stop(Web, 7), Test);
        await isAsked.Task.WaitAsync(Test);
        clock.Fire(TimeSpan.FromSeconds(600));
        await last;

        const string why = "it was not complete after 600 s; raise handover in [CM_REPLICATION]";
        Assert.Equal(
            [(false, $"last push before the handover: {why}")],
            _reported.Select(r => (r.IsComplete, r.Detail))
        );
    }

    [Fact]
    public async Task Run_KeyIsNotThere_RefusedWithTheRemedy()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/rsync") && File.Exists("/usr/bin/ssh"), "needs rsync and ssh");
        _state = _state with { Definition = WithRow($"key={_directory["id"]}, user=backup") };

        var answers = await _replicator.AnswerAsync(ControlProtocol.SyncRun, new("www"), 0, Test);

        Assert.Equal(
            $"the key {_directory["id"]} does not exist; create it with ssh-keygen, and add its public key to "
                + "authorized_keys of backup on the other nodes",
            Assert.Single(answers).Sync!.Detail
        );
    }

    /// <summary>A receiver keeps all that the first push of a new line replaces.</summary>
    [Theory]
    [InlineData("www, ip:web", "# www, ip:web", false)]
    [InlineData("www, ip:web", "www, cron:jobs", false)]
    [InlineData(", mirror", "2, mirror", false)]
    [InlineData(", mirror", ", copy", false)]
    [InlineData(", mirror", ", mirror, exclude=mine", false)]
    [InlineData("nodename = b", "nodename = c", false)]
    [InlineData(", mirror", ", mirror, every=77", true)]
    public async Task Run_AfterAnEditAndItsRollback_BeginsANewLineIfAFileWasLeftOut(
        string text,
        string edit,
        bool isSame
    )
    {
        Assert.SkipUnless(File.Exists("/usr/bin/rsync") && File.Exists("/usr/bin/ssh"), "needs rsync and ssh");
        var file = $"{Configuration}\n[CM_REPLICATION]\nwww, ip:web, {_directory.Make("www")}, mirror";
        var (refusing, lines) = (new Wire(), new HashSet<string>(StringComparer.Ordinal));
        new PeerCall<PeerQuestion, PeerAnswer>(0, PushJson.Default.PeerQuestion, PushJson.Default.PeerAnswer).Serve(
            refusing,
            (_, question, _) => Task.FromResult(new PeerAnswer($"{lines.Add(question.Line)}", ""))
        );
        _directory.Write("www/file", "");
        _state = _state with { Definition = CmConfigReader.Read(file).Definition };
        using var replicator = LoneReplicator.Of(_directory, () => _state, new Wire { Other = refusing });
        _ = await replicator.AnswerAsync(ControlProtocol.SyncRun, new("www"), 0, Test);

        replicator.Follow(CmConfigReader.Read(file.Replace(text, edit, StringComparison.Ordinal)).Definition!);
        replicator.Follow(_state.Definition!);
        _ = await replicator.AnswerAsync(ControlProtocol.SyncRun, new("www"), 0, Test);

        Assert.Equal(isSame ? 1 : 2, lines.Count);
    }

    /// <summary>A script of feature level 5 asks for each directory, and runs rsync itself.</summary>
    [Theory]
    [InlineData("begin push done end begin", false)]
    [InlineData("begin push end begin", true)]
    [InlineData("begin push done end begin end begin", true)]
    public async Task Begin_OlderScript_KeepsFilesUntilAPushIsCompleteAndAfterARunWithoutThem(string steps, bool isKept)
    {
        var run = Request with { SetsAside = true, User = Environment.UserName, Token = 7 };
        var push = run with { Directory = _directory.Make("www") };
        _directory.Write("www/file", "");

        foreach (var step in steps.Split(' '))
        {
            var command = step is "end" or "done" ? ControlProtocol.SyncEnd : ControlProtocol.SyncBegin;
            Assert.True((await AskAsync(command, step is "push" or "done" ? push : run)).MayPush);
        }

        Assert.Equal(isKept, (await AskAsync(ControlProtocol.SyncBegin, push)).Aside.Length > 0);
    }

    [Theory]
    [InlineData(true, "False True Unlisted")]
    [InlineData(false, "")]
    public async Task End_ListOfBothNodesOrOfOne_OnlyTheFirstIsForTheLog(bool isShared, string expected)
    {
        var run = Request with { Token = 7, IsShared = isShared };
        _state = _state with { Level = FeatureLevel.Sixth };

        await AskAsync(ControlProtocol.SyncBegin, run);
        await AskAsync(ControlProtocol.SyncEnd, run with { HasFailed = true });
        await AskAsync(ControlProtocol.SyncEnd, run);
        var known = new DirectoryState("list testfs", "", LogIndex.None, A, new(6)) { Pair = new(A, B) };
        _state = isShared ? _state with { Directories = _state.Directories.Add(known.Name, known) } : _state;
        await AskAsync(ControlProtocol.SyncBegin, run with { IsShared = false });

        Assert.Equal(
            expected,
            string.Join(' ', _reported.Select(r => r.Source == default ? $"{r.IsComplete}" : $"{r.Source}"))
        );
    }

    private ClusterDefinition WithRow(string keys)
    {
        var row = $"www, ip:web, {_directory.Make("www")}, mirror, {keys}";
        _directory.Write("www/file", "");
        return CmConfigReader.Read($"{Configuration}\n[CM_REPLICATION]\n{row}").Definition!;
    }

    private static ActionRequest Stop(ResourceId resource, long token) =>
        new(
            1,
            ActionKind.Stop,
            Definition.Resources.First(r => r.Id == resource),
            new SlotId(resource, A),
            new LogIndex(token),
            ""
        )
        {
            Leaving = [Jobs, Web],
        };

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
}
