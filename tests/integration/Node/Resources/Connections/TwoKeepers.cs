using Drcm.Consensus.Transport;
using Drcm.Integration.Tests.Node.Resources.Addresses;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Node.Host.Clock;
using Drcm.Node.Resources.Connections;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Connections;

/// <summary>The keepers of an owner and of its backup node on real kernels, without daemons.</summary>
internal sealed class TwoKeepers : IPeerRequests, IAsyncDisposable
{
    public static readonly NodeId First = new("node1");
    public static readonly NodeId Second = new("node2");
    public static readonly SlotId Slot = new(new ResourceId(ResourceKind.Ip, "v0"), First);
    public static readonly LogIndex Token = new(7);

    private readonly CancellationTokenSource _ending = new();
    private readonly List<Task> _runs = [];
    private readonly ClusterState _state;
    private readonly ConnectionKeeper _owner;
    private readonly ConnectionKeeper _backup;
    private Func<PeerRequest, CancellationToken, ValueTask<ReadOnlyMemory<byte>>>? _handler;
    private volatile int _listed;

    private TwoKeepers(TestNetwork network, IPAddress address, ClusterState state)
    {
        (Network, Address, _state) = (network, address, state);
        _owner = Start(First, network.Hosts[0]);
        _backup = Start(Second, network.Hosts[1]);
    }

    public TestNetwork Network { get; }

    public IPAddress Address { get; }

    public RecordedLog<ConnectionKeeper> Log { get; } = new();

    public bool HasLease { get; set; } = true;

    /// <summary>Connections in the last list that the backup node has received.</summary>
    public int Listed => _listed;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private ResourceDefinition Row => _state.Definition!.Resources.First(row => row.Id == Slot.Resource);

    public string Adding =>
        $"ip address add {Address}" + (Address.GetAddressBytes().Length == 4 ? "/24 dev eth0" : "/64 dev eth0 nodad");

    public static ClusterState State(IPAddress address, string more = "", int level = FeatureLevel.Fifth) =>
        new()
        {
            Version = Token,
            Level = level,
            Definition = CmConfigReader.Read(ManyConfiguration.Text(ClusterTiming.Calm, [address]) + more).Definition,
            Nodes = new[] { First, Second, new NodeId("node3") }.ToImmutableSortedDictionary(
                id => id,
                id => new NodeState { Id = id, Status = NodeStatus.Up }
            ),
            Slots = ClusterState.Empty.Slots.Add(
                Slot,
                new SlotState
                {
                    Id = Slot,
                    Phase = SlotPhase.Started,
                    Owner = First,
                    Token = Token,
                }
            ),
        };

    public static async Task<TwoKeepers> CreateAsync(string text, bool hasDatabase = false)
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        var address = IPAddress.Parse(text);
        var state = hasDatabase ? State(address) with { Definition = WithDatabase(address) } : State(address);
        var keepers = new TwoKeepers(await TestNetwork.CreateAsync(2, Test), address, state);
        await keepers.OnClientAsync("ip address add fe80::2/64 dev eth0 nodad");
        await keepers.OnHostAsync(0, keepers.Adding);
        return keepers;
    }

    public async Task OnHostAsync(int host, string command) =>
        Assert.Equal(0, (await Network.Hosts[host].RunAsync(["sh", "-c", command], Test)).ExitCode);

    public async Task OnClientAsync(string command) =>
        Assert.Equal(0, (await Network.Client.RunAsync(["sh", "-c", command], Test)).ExitCode);

    /// <param name="during">Runs in place of the removal of the address.</param>
    public Task StopAsync(Cause cause, Func<Task> during)
    {
        var revoked = new ReasonedEvent(new SlotRevoked(Slot, Token), "") { Cause = cause };
        _owner.Follow(_state, [new AppliedEvent(revoked, null)]);
        return _owner.StopAsync(Row, Token, async () =>
        {
            await during();
            return true;
        });
    }

    /// <summary>The owner falls silent, and the backup node has the address.</summary>
    public async Task MoveAddressAsync()
    {
        await Network.Hosts[0].UnplugAsync(Test);
        await OnHostAsync(1, Adding);
        await OnClientAsync("ip neighbour flush all");
    }

    public void StartOnBackup() => _backup.Started(Row, new LogIndex(Token.Value + 1));

    public async ValueTask<ReadOnlyMemory<byte>> AskAsync(
        string member,
        byte kind,
        ReadOnlyMemory<byte> request,
        CancellationToken cancellationToken
    )
    {
        var answer = await _handler!(new PeerRequest(First.Value, request), cancellationToken);
        _listed = ConnectionList.Decode(request)!.Sum(list => list.Connections.Length);
        return answer;
    }

    /// <summary>The backup node starts last, so its handler stays.</summary>
    public void Serve(byte kind, Func<PeerRequest, CancellationToken, ValueTask<ReadOnlyMemory<byte>>> handler) =>
        _handler = handler;

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await Task.WhenAny(Task.WhenAll(_runs));
        await Network.DisposeAsync();
        _ending.Dispose();
        Assert.All(_runs, run => Assert.Null(run.Exception));
    }

    private static ClusterDefinition? WithDatabase(IPAddress address)
    {
        const string group = "\n[CM_POSTGRES]\nshop, 15/main\n[CM_GROUPS]\nv0, postgres:shop, ip:v0";
        var text = ManyConfiguration.Text(ClusterTiming.Calm, [address]) + group;
        return CmConfigReader.Read(text.Replace("floating_ip_addrs", "groups", StringComparison.Ordinal)).Definition;
    }

    private ConnectionKeeper Start(NodeId node, TestHost host)
    {
        TimeSpan? LeaseEnd() => HasLease ? MonotonicClock.Now + Wait.Limit : null;
        var keeper = new ConnectionKeeper(node, "leaving", this, (ip, a) => a.IsOn(ip), LeaseEnd, Log)
        {
            StopDelayMax = Wait.Limit,
            GapMax = Wait.Limit,
        };
        keeper.Follow(_state, []);
        host.Within(() => _runs.Add(keeper.RunAsync(_ending.Token)));
        return keeper;
    }
}
