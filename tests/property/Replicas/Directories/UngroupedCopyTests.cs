using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Decisions.Directories;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Directories;

/// <summary>Copies and the resources beside them in DataReel's layout, which has no groups. b runs what is at home on
/// a.</summary>
public sealed class UngroupedCopyTests
{
    private static readonly NodeId A = new("a");
    private static readonly NodeId B = new("b");
    private static readonly NodeId C = new("c");
    private static readonly SlotId Address = new(new(ResourceKind.Ip, "web"), A);
    private static readonly SlotId Service = new(new(ResourceKind.Service, "web"), A);
    private static readonly SlotId Jobs = new(new(ResourceKind.Cron, "jobs"), A);
    private static readonly DirectoryCopy Current = new(new(7), HasAll: false);
    private static readonly DirectoryCopy Behind = Current with { BehindAt = new(8) };

    [Theory]
    [InlineData(SlotPhase.Started, true, true, true)]
    [InlineData(SlotPhase.Started, false, true, false)]
    [InlineData(SlotPhase.Assigned, false, true, true)]
    [InlineData(SlotPhase.Revoked, false, true, false)]
    public void HoldsFailback_AddressIsNotHome_ServiceWaitsForItAndCrontabForTheLastPush(
        SlotPhase address,
        bool isBehind,
        bool holdsService,
        bool holdsCrontab
    )
    {
        var state = WithList(State(address), isBehind ? Behind : Current);

        Assert.Equal((holdsService, holdsCrontab), (IsHeld(state, Service), IsHeld(state, Jobs)));
    }

    [Fact]
    public void HoldsFailback_AddressIsHome_LetsTheServiceFollow()
    {
        var state = WithList(State(SlotPhase.Started), Current);
        state = state with { Slots = state.Slots.SetItem(Address, state.Slots[Address] with { Owner = A }) };

        Assert.False(IsHeld(state, Service));
    }

    [Theory]
    [InlineData("b", true)]
    [InlineData("a", false)]
    public void LeavesFirst_BackupStandsBy_ServiceStaysAsLongAsTheAddress(string owner, bool stays)
    {
        var state = WithList(State(SlotPhase.Revoked), Current);
        state = state with
        {
            Nodes = state.Nodes.SetItem(B, state.Nodes[B] with { Standby = StandbyKind.Operator }),
            Slots = state.Slots.SetItem(Address, state.Slots[Address] with { Owner = new(owner) }),
        };

        var first = ReplicaRules
            .Of(state, LeaderView.Blind)
            .LeavesFirst(Running.With(state, TopologyOf(state, Service), state.Slots[Service]));

        Assert.Equal(stays ? Address : null, first);
    }

    [Theory]
    [InlineData(SlotPhase.Started, null)]
    [InlineData(SlotPhase.Revoked, "b")]
    public void OfPair_CrontabHasMovedAlone_OnlyTheLastPushHasADirection(SlotPhase address, string? pusher)
    {
        var state = State(address);
        state = state with { Slots = state.Slots.SetItem(Jobs, state.Slots[Jobs] with { Owner = A }) };

        Assert.Equal(pusher, ActiveSide.OfPair(state, A, B).Node?.Value);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void WhyStale_OtherNodeHasTheNewerCopyOfOneRow_CountsOnlyIfItCanStart(bool isOldInTheOther, bool isStale)
    {
        var state = State(SlotPhase.Free, "[CM_REPLICATION]\nwww, ip:web, /www, mirror\nmail, ip:web, /mail, mirror");
        state = state with
        {
            Slots = state.Slots.SetItem(Address, new SlotState { Id = Address, Phase = SlotPhase.Free }),
            Nodes = state.Nodes.SetItem(B, state.Nodes[B] with { Status = NodeStatus.Down }),
            Directories = state
                .Directories.Add("www", Known("www", Behind, Current))
                .Add("mail", Known("mail", Current, isOldInTheOther ? Behind : Current)),
        };

        var why = new OldCopies(state, LeaderView.Blind).WhyStale(A, TopologyOf(state, Address), state.Slots[Address]);

        Assert.Equal(isStale, why is not null);
    }

    /// <summary>Without a database, placement prefers the newer copy, and falls back on the other one.</summary>
    [Theory]
    [InlineData("", false)]
    [InlineData("ip:web, with=postgres:shop", true)]
    [InlineData("ip:web, with=postgres:shop\npostgres:shop, remote=c", false)]
    public void WhyStale_BothCopiesAreBehind_PrimaryLeavesTheOlderOne(string options, bool isStale)
    {
        const string Rows = "[CM_REPLICATION]\nwww, ip:web, /www, mirror\n[CM_POSTGRES]\nshop, 17/main, nodes=a b c";
        var state = State(SlotPhase.Free, $"{Rows}\n[CM_OPTIONS]\n{options}");
        state = state with
        {
            Slots = state.Slots.SetItem(Address, new SlotState { Id = Address, Phase = SlotPhase.Free }),
            Nodes = state.Nodes.SetItem(B, state.Nodes[B] with { Status = NodeStatus.Down }),
            Directories = state.Directories.Add("www", Known("www", Behind, Behind with { BehindAt = new(9) })),
        };
        var copies = new OldCopies(state, LeaderView.Blind);

        Assert.Equal(isStale, copies.WhyStale(A, TopologyOf(state, Address), state.Slots[Address]) is not null);
        Assert.Null(copies.WhyStale(C, TopologyOf(state, Address), state.Slots[Address]));
    }

    private static bool IsHeld(ClusterState state, SlotId id) =>
        new OldCopies(state, LeaderView.Blind).HoldsFailback(
            Running.With(state, TopologyOf(state, id), state.Slots[id])
        )
            is not null;

    private static SlotTopology TopologyOf(ClusterState state, SlotId id) => Topology.Of(state.Definition!).Slots[id];

    private static DirectoryState Known(string name, DirectoryCopy onA, DirectoryCopy onC) =>
        new DirectoryState(name, "", new(1), B, new(7)).With(B, new(new(7), HasAll: true)).With(A, onA).With(C, onC);

    private static ClusterState WithList(ClusterState state, DirectoryCopy onA) =>
        state with
        {
            Directories = state.Directories.Add("list www", Known("list www", onA, Current) with { Pair = new(A, B) }),
        };

    private static ClusterState State(SlotPhase address, string more = "")
    {
        var text = $"""
            [CM_SERVER]
            [CM_IPADDRS]
            web, 192.0.2.9, nodes=a b c
            [CM_SERVICES]
            web, nginx, nodes=a b
            [CM_CRONTABS]
            jobs, /etc/drcm/crontabs/jobs, /etc/cron.d, nodes=a b
            {more}

            """;
        NodeId[] nodes = [A, B, C];
        var rows = nodes.Select(
            (n, i) => $"[CM_NODE]\nnodename = {n}\nhostname = {n}\nkeep_alive_ip = 192.0.2.{i + 1}\n"
        );
        return new()
        {
            Level = FeatureLevel.Sixth,
            Definition = CmConfigReader.Read(text + string.Concat(rows)).Definition!,
            Nodes = nodes.ToImmutableSortedDictionary(n => n, n => new NodeState { Id = n, Status = NodeStatus.Up }),
            Slots = new[] { Address, Service, Jobs }.ToImmutableSortedDictionary(
                id => id,
                id => new SlotState
                {
                    Id = id,
                    Phase = id == Address ? address : SlotPhase.Started,
                    Owner = B,
                    Token = new(7),
                }
            ),
        };
    }
}
