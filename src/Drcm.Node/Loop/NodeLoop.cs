using Drcm.Consensus;
using Drcm.Node.History.Observation;
using Drcm.Node.Host.Memory;
using Drcm.Node.Peers.Datagrams;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Loop;

/// <summary>The one thread that owns the <see cref="NodeCore"/>. It reads the datagrams, takes other inputs from a
/// bounded queue, steps the core and carries out its effects. All other threads post to it.</summary>
internal sealed partial class NodeLoop : IDisposable
{
    /// <summary>Capacity of the input queue. When it is full, peer frames are dropped; all other inputs wait for
    /// room.</summary>
    private const int QueueMax = 8192;

    /// <summary>Most datagrams that are read from a socket in one step: those of one second in the largest
    /// cluster.</summary>
    private const int DatagramsMax = 1024;

    /// <summary>Time for queued inputs in one turn; the rest waits for keep-alives and the tick. A burst of entries and
    /// results would otherwise keep the node from renewing its lease.</summary>
    private static readonly TimeSpan TurnMax = TimeSpan.FromMilliseconds(20);

    /// <summary>How long the node's own parts wait for the result of a command that they propose.</summary>
    private static readonly TimeSpan ProposalTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Timeout of a membership change. A new member first receives the log, which takes time if the log is
    /// large and the network slow.</summary>
    private static readonly TimeSpan MemberChangeTimeout = TimeSpan.FromMinutes(2);

    private readonly InputQueue _queue = new(QueueMax);

    /// <summary>Inputs that the loop creates itself while it carries out an effect; bounded by the effects of one
    /// step.</summary>
    private readonly Queue<Action<TimeSpan>> _own = new();

    private readonly DoneActions _done;
    private readonly NodeLoopParts _parts;
    private readonly ILogger _logger;
    private readonly SecondPath _secondPath = new();
    private readonly Thread _thread;
    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource _left = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Commands that wait for their answer, by number. Bounded by <see cref="Limits.PendingCommandsMax"/>: the
    /// core refuses more.</summary>
    private readonly Dictionary<long, TaskCompletionSource<CommandAnswer>> _commands = [];
    private long _lastCommand;
    private NodeCore _core = null!;
    private bool _isCaughtUp;
    private string? _lastLeader;
    private volatile TaskCompletionSource _nextState = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _leaderChanges;
    private int _memberChanges;

    public NodeLoop(NodeLoopParts parts, ILogger<NodeLoop> logger)
    {
        _parts = parts;
        _logger = logger;
        _done = new DoneActions(() => Post(TakeDone));
        _thread = new Thread(Run)
        {
            IsBackground = true,
            Name = "node loop",
            Priority = ThreadPriority.Highest,
        };
    }

    /// <summary>Completes when a shutdown has handed everything over.</summary>
    public Task Left => _left.Task;

    /// <summary>Completes when the loop's thread ends; faulted if it failed, which ends the daemon.</summary>
    public Task Ended => _ended.Task;

    public TransportCounts Counts { get; } = new();

    public CollectorPauses Pauses { get; } = new();

    /// <summary>The present projection, for callers that only check whether there is work. On any thread; may lack
    /// inputs that were received a moment ago.</summary>
    public ClusterState State => _core is { } core ? core.State : ClusterState.Empty;

    /// <summary>Completes when the next entry is applied. Take it before reading <see cref="State"/>.</summary>
    public Task NextState => _nextState.Task;

    /// <summary>Completes when <see cref="State"/> has everything that was committed before the call. The barrier
    /// alone only says that it can be read.</summary>
    public async Task CatchUpAsync(IReplicatedLog log, CancellationToken cancellationToken)
    {
        var index = await log.ReadBarrierAsync(cancellationToken);
        while (NextState is var next && State.Version.Value < index)
            await next.WaitAsync(cancellationToken);
    }

    public void Start()
    {
        _parts.Disk?.Start();
        _thread.Start();
    }

    /// <param name="isOfHost">The host shuts down as well.</param>
    public void Shutdown(bool isOfHost) => Post(now => _core.Shutdown(now, isOfHost));

    /// <summary>Reports to the core what was noticed on this host.</summary>
    public void Notice(Action<OwnHost, TimeSpan> news) => Post(now => _core.Notice(now, news));

    /// <summary>Reports to the core that everything committed before the daemon's start has been read.</summary>
    public void UpToDate() => Post(now => _core.UpToDate(now));

    /// <summary>Reports to the core that this node's cm.cfg was read again. This has no effect before the cluster has
    /// its first configuration.</summary>
    public void ReadOwnFile(string configDigest) =>
        Post(now =>
        {
            if (_core.State.Definition is not null)
                _core.OwnFile(now, configDigest);
        });

    /// <summary>Submits an operator's command on the leader. Completes when its result is known. If cancelled, the
    /// command may still take effect.</summary>
    public Task<CommandAnswer> SubmitAsync(string actor, Command command, CancellationToken cancellationToken) =>
        AnswerOfAsync((now, number) => _core.Submit(now, number, actor, command), cancellationToken);

    /// <param name="submit">Gives the core a command with this number.</param>
    private Task<CommandAnswer> AnswerOfAsync(Action<TimeSpan, long> submit, CancellationToken cancellationToken)
    {
        var answer = new TaskCompletionSource<CommandAnswer>(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(now =>
        {
            _commands.Add(++_lastCommand, answer);
            submit(now, _lastCommand);
        });
        return answer.Task.WaitAsync(cancellationToken);
    }

    /// <summary>Submits a command of this node itself on the leader. The result is not needed: the next check finds it
    /// in the state, or submits the command again.</summary>
    public async Task ProposeAsync(Command command, CancellationToken cancellationToken)
    {
        try
        {
            await SubmitAsync($"node:{_parts.Options.Self}", command, cancellationToken)
                .WaitAsync(ProposalTimeout, cancellationToken);
        }
        catch (TimeoutException)
        {
            // This node may have lost the leadership.
        }
    }

    /// <summary>Runs a question against the core on its own thread.</summary>
    public Task<T> AskAsync<T>(Func<NodeCore, TimeSpan, T> question)
    {
        var answer = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(now => answer.SetResult(question(_core, now)));
        return answer.Task;
    }

    /// <summary>Receives a frame over the log's port, on a thread of the transport.</summary>
    public void DeliverFrame(ReadOnlyMemory<byte> frame)
    {
        if (Read(frame[Math.Min(1, frame.Length)..]) is not { } message)
            return;
        _secondPath.FrameFrom(_parts.Clock.Now, message.From, (SecondPathReason)frame.Span[0]);
        if (!_queue.TryAddMessage(now => _core.Receive(now, message)))
            Counts.Drop();
    }

    /// <summary>Checks a frame before the core sees it, so that invalid data never reaches the core.</summary>
    private Message? Read(ReadOnlyMemory<byte> frame)
    {
        if (_parts.Keys.Codec.TryDecode(frame.Span, out var message, out var reason))
            return message.To == _parts.Options.Self ? message : null;
        Counts.Reject(reason);
        return null;
    }

    public void Commit(CommittedEntry entry)
    {
        if (entry.IsSnapshot)
        {
            var state = AppliedEntry.Restore(entry);
            MarkFeatures(state.Level);
            PostEntry(now => _core.Restored(now, state));
            return;
        }
        var batch = EventCodec.Decode(entry.Payload);
        foreach (var happened in batch.Events)
        {
            if (happened.Event is FeaturesEnabled enabled)
                MarkFeatures(enabled.Level);
            if (happened.Event is ClusterConfigured configured)
                configured.Prepare();
        }
        PostEntry(now =>
        {
            _core.Committed(now, new LogIndex(entry.Index), new Term(entry.Term), batch);
            _parts.Compaction.Applied(_core.State, entry.Payload.Length);
        });
    }

    private void PostEntry(Action<TimeSpan> apply) =>
        Post(now =>
        {
            apply(now);
            Interlocked.Exchange(ref _nextState, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
        });

    public void ChangeLeadership(Leadership leadership)
    {
        if (leadership.Leader is { } leader && leader != _lastLeader)
        {
            if (_lastLeader is not null)
                Interlocked.Increment(ref _leaderChanges);
            _lastLeader = leader;
        }
        var name = leadership.Leader is { } known ? new NodeId(known) : (NodeId?)null;
        Post(now => _core.LeadershipChanged(now, leadership.IsSelf, name));
    }

    /// <summary>Changes from one leader to another that this daemon has seen since its start.</summary>
    public long LeaderChanges => Interlocked.Read(ref _leaderChanges);

    public void Dispose()
    {
        _stopping.Cancel();
        _parts.Disk?.Dispose();
        _queue.Close();
        if (_thread.IsAlive)
            _thread.Join();
        _queue.Dispose();
        _stopping.Dispose();
    }

    private void TakeDone(TimeSpan now)
    {
        var (results, crontabs) = _done.Take();
        _core.ActionsDone(now, results, crontabs);
    }

    /// <summary>Queues an input for the loop's thread. After the end of the loop, inputs are dropped.</summary>
    private void Post(Action<TimeSpan> input) => _queue.Add(input);

    /// <summary>Ends the daemon if background work throws, because the core would never get its result. The daemon's
    /// next run adopts what is running.</summary>
    private void EndIfItFails(Task work) =>
        _ = work.ContinueWith(
            failed =>
            {
                if (!_stopping.IsCancellationRequested)
                    _ended.TrySetException(failed.Exception!.InnerExceptions);
            },
            CancellationToken.None,
            TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default
        );

    private void Run()
    {
        try
        {
            Begin();
            while (!_stopping.IsCancellationRequested)
            {
                StepOnce();
                WorkerThreads.Adjust(_parts.Clock.Now);
            }
            _ended.TrySetResult();
        }
        catch (OperationCanceledException)
        {
            _ended.TrySetResult();
        }
#pragma warning disable CA1031 // The thread's boundary: whatever it is, the daemon ends with it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            _ended.TrySetException(e);
        }
    }

    /// <summary>Creates the core. The calling thread is the loop's from then on: <see cref="Start"/> does this on a new
    /// one.</summary>
    public void Begin()
    {
        _core = new NodeCore(_parts.Options, _parts.Clock.Now, this);
        Step(TickCore);
    }

    /// <summary>One turn: waits until there is something to do, then takes datagrams, other inputs and the tick. Only
    /// on the loop's thread.</summary>
    public void StepOnce()
    {
        var wait = _core.NextWake - _parts.Clock.Now;
        if (wait > TimeSpan.Zero && _queue.Await() && _parts.Udp.Wait(_queue.Descriptor, Bounded(wait)))
            _queue.Silence();
        // Waiting messages are read before silence is counted (O20). Their number is limited, so that a flood cannot
        // stop the clock.
        _parts.Udp.Receive(DatagramsMax, Receive);
        var turnEnds = _parts.Clock.Now + TurnMax;
        _queue.TakeTurn(Step, () => _parts.Clock.Now < turnEnds);
        if (_core.NextWake <= _parts.Clock.Now)
            Tick();
        Pauses.Sample();
    }

    private void Tick()
    {
        // Cheap compared with a tick, and only the leader and the nodes of a pair read the members.
        // A new member must not become a voter before its change has ended.
        if ((_core.IsLeading || _core.Peer is not null) && _memberChanges == 0)
            Step(now => _core.LogMembersChanged(now, MemberNames()));
        Step(TickCore);
        LeaveWord();
        LookForTrouble();
    }

    private void TickCore(TimeSpan now)
    {
        _core.SetClock(now, _parts.Clock.Wall);
        if (_parts.Disk?.Newest is { } disk)
            _core.DiskTested(disk.Test);
        _core.Tick(now);
        _parts.Log.StandLast(_core.StandsLast);
    }

    /// <param name="path">Null: from an address that does not belong to the cluster.</param>
    private void Receive(ReadOnlyMemory<byte> datagram, NetworkPath? path)
    {
        if (IsOfOriginal(datagram.Span, path))
            return;
        var isByRouter = path is { IsByRouter: true };
        if (Read(isByRouter ? datagram[Math.Min(1, datagram.Length)..] : datagram) is not { } message)
        {
            ReceiveOfOldKey(datagram);
            return;
        }
        if (isByRouter)
            _secondPath.RouterFrom(_parts.Clock.Now, message.From, (SecondPathReason)datagram.Span[0]);
        else
            _secondPath.DatagramFrom(_parts.Clock.Now, message.From);
        if (message is AnswerMessage answer && !isByRouter)
            _core.CountAnswer(answer, path?.Own, path?.Other);
        if (path is not { } way || _parts.Udp.Paths.IsFirst(message, way))
            StepWith(isByRouter ? default : datagram, now => _core.Receive(now, message));
    }

    private void Step(Action<TimeSpan> input)
    {
        var now = _parts.Clock.Now;
        _parts.Guard.Beat(now);
        input(now);
        while (_own.TryDequeue(out var own))
            own(_parts.Clock.Now);
    }

    /// <summary>Limits a wait to between 1 ms and 1 s. Rounds up to whole milliseconds, the resolution of a wait: a
    /// thread that wakes early would only wait again.</summary>
    private static TimeSpan Bounded(TimeSpan wait) =>
        TimeSpan.FromMilliseconds(Math.Clamp(Math.Ceiling(wait.TotalMilliseconds), 1, 1000));
}
