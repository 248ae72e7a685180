using Drcm.Consensus;
using Drcm.Node.Loop;
using Drcm.Node.Peers.Datagrams;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Integration.Tests.Node.Loop;

/// <summary>Three nodes in virtual time. The first is the real loop, and owns a crontab. The second leads, and backs
/// the crontab up. The log commits at once.</summary>
internal sealed class VirtualCluster : IAsyncDisposable
{
    public const string Text = """
        [CM_SERVER]
        [CM_CRONTABS]
        jobs, /nowhere/jobs, /nowhere/cron.d, /nowhere/crontab.sh
        [CM_NODE]
        nodename = n1
        hostname = h1
        keep_alive_ip = 192.0.2.1
        node_crontabs = jobs
        [CM_NODE]
        nodename = n2
        hostname = h2
        keep_alive_ip = 192.0.2.2
        node_backup_crontabs = n1:jobs
        [CM_NODE]
        nodename = n3
        hostname = h3
        keep_alive_ip = 192.0.2.3

        """;

    public static readonly NodeId Self = new("n1");
    public static readonly NodeId Leader = new("n2");
    public static readonly NodeId Third = new("n3");

    private static readonly ClusterDefinition Definition = CmConfigReader.Read(Text).Definition!;

    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(1);

    /// <summary>Virtual time after which something that has not happened never will.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    private readonly Dictionary<NodeId, VirtualPeer> _peers = [];
    private LogIndex _version = LogIndex.None;

    public VirtualCluster()
    {
        Link = new VirtualLink(Time, FromLoop);
        Host = new LoopHost(OptionsOf(Self), Text, Time, Link);
        foreach (var id in new[] { Leader, Third })
            _peers[id] = new VirtualPeer(Time, OptionsOf(id), FromPeer, Append);
    }

    public static TimingDefinition Timing => Definition.Timing;

    public VirtualTime Time { get; } = new();

    public VirtualLink Link { get; }

    public LoopHost Host { get; }

    public NodeLoop Loop => Host.Loop;

    /// <summary>The state that the leader has.</summary>
    public ClusterState State => _peers[Leader].Core.State;

    /// <summary>Messages between any two nodes that do not arrive.</summary>
    public Func<Message, bool> IsLost { get; set; } = _ => false;

    /// <summary>Messages to and from the loop arrive only over the second path.</summary>
    public bool AreDatagramsLost { get; set; }

    /// <summary>Entries of the log no longer reach the loop.</summary>
    public bool IsLogCut { get; set; }

    /// <summary>The keep-alives that the loop has sent as datagrams since the cluster came to rest.</summary>
    public List<(TimeSpan At, KeepAliveMessage Message)> Sent { get; } = [];

    /// <summary>The least time that the lease had left at any moment since the cluster came to rest.</summary>
    public TimeSpan LeastLease { get; private set; } = TimeSpan.MaxValue;

    public int Turns { get; private set; }

    /// <summary>Starts all nodes, and runs until the crontab runs and the cluster is at rest.</summary>
    public void Start()
    {
        foreach (var peer in _peers.Values)
        {
            peer.Start();
            peer.Core.UpToDate(Time.Now);
            peer.Core.LogMembersChanged(Time.Now, [Self, Leader, Third]);
            peer.Core.LeadershipChanged(Time.Now, peer == _peers[Leader], Leader);
        }
        OnLoop(Loop.Begin);
        Loop.UpToDate();
        Loop.ChangeLeadership(new Leadership(1, Leader.Value, IsSelf: false));
        RunUntil(() => Host.IsRunning);
        Run(Timing.DeadAfter);
        Sent.Clear();
        Turns = 0;
        Time.Moved = () =>
        {
            var left = Host.LeaseEnd - Time.Now ?? TimeSpan.Zero;
            if (left < LeastLease)
                LeastLease = left;
        };
    }

    public void Run(TimeSpan time) => RunTo(Time.Now + time, () => false);

    /// <summary>Looks after each turn of the loop.</summary>
    public void RunUntil(Func<bool> isReached)
    {
        RunTo(Time.Now + Timeout, isReached);
        Assert.True(
            isReached(),
            $"not reached within {Timeout} of virtual time; the loop said:\n{string.Join('\n', Host.Said.Lines)}"
        );
    }

    /// <summary>Gives the loop inputs, each of which keeps it busy for that time.</summary>
    /// <returns>Whether all of them are done.</returns>
    public Func<bool> Burst(int inputs, TimeSpan each)
    {
        var done = 0;
        for (var i = 0; i < inputs; i++)
        {
            Loop.Notice(
                (_, _) =>
                {
                    Time.Spend(each);
                    done++;
                }
            );
        }
        return () => done == inputs;
    }

    public LeaseCounters Counters()
    {
        LeaseCounters? counters = null;
        _ = Loop.AskAsync((core, now) => counters = core.SnapshotAt(now).Counters);
        RunUntil(() => counters is not null);
        return counters!;
    }

    /// <summary>An entry with which an operator applies this cm.cfg.</summary>
    public EventBatch Applying(string file) =>
        new(
            Time.Wall,
            "user:test",
            [
                new ReasonedEvent(
                    new ClusterConfigured(CanonicalText.Render(CmConfigReader.Read(file).Definition!), file),
                    "the test wants it"
                ),
            ]
        );

    public void Append(EventBatch batch) => Append(_version, batch);

    /// <summary>Hands the message to the loop's socket now.</summary>
    public void Arrive(Message message) => Link.Arrive(Host.Parts.Keys.Codec.Encode(message));

    public ValueTask DisposeAsync() => Host.DisposeAsync();

    private static NodeCoreOptions OptionsOf(NodeId id) =>
        new()
        {
            Self = id,
            Incarnation = new Incarnation(1),
            BootId = $"boot of {id}",
            Definition = Definition,
            ConfigDigest = ConfigDigest.Of(Definition),
            Promises = PromiseTable.Empty,
            Adopted = RunTable.Empty,
        };

    private void RunTo(TimeSpan end, Func<bool> isReached) =>
        OnLoop(() =>
        {
            Link.InterruptAt = end;
            for (; Time.Now < end && !isReached(); Turns++)
                Loop.StepOnce();
        });

    /// <summary>Work that the loop leaves to other threads goes to <see cref="Time"/>.</summary>
    private void OnLoop(Action run)
    {
        var former = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(Time);
        try
        {
            run();
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(former);
        }
    }

    private LogIndex? Append(LogIndex expected, EventBatch batch)
    {
        if (expected != _version)
            return null;
        var index = _version = new LogIndex(_version.Value + 1);
        Time.After(TimeSpan.Zero, () =>
        {
            foreach (var peer in _peers.Values)
                peer.Core.Committed(Time.Now, index, new Term(1), batch);
            if (!IsLogCut)
                Loop.Commit(new CommittedEntry(index.Value, 1, EventCodec.Encode(batch)));
        });
        return index;
    }

    private void FromLoop(NodeId to, byte[] bytes, bool isDatagram)
    {
        // The other datagrams ask for the DataReel Cluster Manager.
        if (!Host.Parts.Keys.Codec.TryDecode(bytes, out var message, out _))
            return;
        if (isDatagram && message is KeepAliveMessage keepAlive)
            Sent.Add((Time.Now, keepAlive));
        if (!IsLost(message) && !(isDatagram && AreDatagramsLost))
            Time.After(Latency, () => _peers[to].Core.Receive(Time.Now, message));
    }

    private void FromPeer(Message message)
    {
        if (IsLost(message))
            return;
        Time.After(Latency, () =>
        {
            if (message.To != Self)
                _peers[message.To].Core.Receive(Time.Now, message);
            else if (AreDatagramsLost)
                Link.Received!((byte[])[(byte)SecondPathReason.Unheard, .. Host.Parts.Keys.Codec.Encode(message)]);
            else
                Arrive(message);
        });
    }
}
