using System.Text.Json;
using Drcm.Consensus.Transport;
using Drcm.Consensus.Transport.Messages;
using Drcm.Node.Loop;
using Drcm.Node.Peers.Requests;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Xunit;

namespace Drcm.Integration.Tests.Node.Loop;

/// <summary>Who may send which request (O22). n1 answers, n2 stays, n3 leaves, and n4 is removed.</summary>
public sealed class PeerDoorTests
{
    private static readonly byte[] Kinds = [.. Enumerable.Range(1, byte.MaxValue).Select(kind => (byte)kind)];

    private static readonly DoorView Now = new(State(Definition(1, 2), 1, 2, 3), IsUpToDate: true, 2, ["n1", "n2"]);

    private readonly PeerDoor _door = DoorOf("n1");

    [Fact]
    public void Check_NodeOfTheConfiguration_MayAskEverything() => Assert.Equal(Kinds, Admitted("n2", Now));

    [Fact]
    public void Check_RemovedNode_LearnsOnlyThat()
    {
        Assert.Equal([RequestKinds.Hello, PeerKind.LogTip], Admitted("n4", Now with { Generation = 0 }));
        Assert.Empty(Admitted("?n4", Now));
        var refusal = _door.Check(RequestKinds.Follow, new("n4", default), Now)!;
        Assert.Equal((2, 50), (refusal.Generation, refusal.RemovedAt));
    }

    [Theory]
    [InlineData(RequestKinds.Hello, "", 50L)]
    [InlineData(RequestKinds.Hello + 8, "\u00061 n4 7", 50L)]
    [InlineData(RequestKinds.Hello + 8, "\u00062 n1 7", null)]
    public void Check_HelloOfARemovedNode_TellsItUnlessTheLogCan(int kind, string body, long? removedAt) =>
        Assert.Equal(removedAt, _door.Check((byte)kind, new("n4", Encoding.UTF8.GetBytes(body)), Now)?.RemovedAt);

    [Fact]
    public void Check_NodeThatLeaves_GetsTheLogAndIsNotToldToRelease()
    {
        Assert.Equal([.. Kinds[..15], PeerKind.Push, PeerKind.LogTip, PeerKind.Visit], Admitted("n3", Now));
        Assert.Equal(0, _door.Check(PeerKind.Key, new("n3", default), Now)!.RemovedAt);
    }

    [Fact]
    public void Check_RemovedNodeThatIsStillAMemberOfTheLog_IsTreatedLikeOneThatLeaves() =>
        Assert.Equal(Admitted("n3", Now), Admitted("n4", Now with { Members = ["n1", "n4"] }));

    [Theory]
    [InlineData("n3", ControlProtocol.SyncReport, true)]
    [InlineData("n3", ControlProtocol.DiskReport, true)]
    [InlineData("n3", ControlProtocol.ConfigApply, false)]
    [InlineData("n3", ControlProtocol.JoinReport, false)]
    [InlineData("n4", ControlProtocol.SyncReport, false)]
    public void Check_Command_OnlyReportsOfAHandoverPass(string from, string word, bool isAdmitted) =>
        Assert.Equal(isAdmitted, _door.Check(PeerKind.Command, Command(from, word), Now) is null);

    [Theory]
    [InlineData(1, false)]
    [InlineData(4, true)]
    public void Check_CommandTypedOnALeaderThatLeaves_PassesOnlyIfNoNodeThatStaysIsUp(int up, bool isAdmitted)
    {
        var view = Now with { State = State(Definition(1, 2), up, 3) };

        var refusal = DoorOf("n3").Check(PeerKind.Command, Command("n3", ControlProtocol.ConfigApply), view);

        Assert.Equal(isAdmitted, refusal is null);
    }

    [Theory]
    [InlineData("?")]
    [InlineData("?n2")]
    public void Check_ProgramWithTheKey_GetsNeitherLogNorKey(string from) =>
        Assert.Equal(
            [PeerKind.Dismissal, PeerKind.Status, PeerKind.ReportPiece, PeerKind.HostCheck],
            Admitted(from, Now)
        );

    [Fact]
    public void Check_DaemonReadsOldEntriesAgain_GoesByTheConfigurationThatItHasStored()
    {
        var old = Now with { State = State(Definition(1, 4), 1, 4) with { Version = new(9) }, IsUpToDate = false };

        Assert.Equal(Kinds, Admitted("n2", old));
        Assert.Equal(0, _door.Check(RequestKinds.Follow, new("n4", default), old)!.RemovedAt);
    }

    [Theory]
    [InlineData(2, 40, true)]
    [InlineData(2, 39, false)]
    [InlineData(1, 99, false)]
    [InlineData(3, 1, true)]
    [InlineData(3, 0, false)]
    public void IsNews_AnswerOfANodeThatIsBehind_IsIgnored(long generation, long at, bool isNews) =>
        Assert.Equal(isNews, _door.IsNews(new("", generation, at), 2));

    private static PeerDoor DoorOf(string self) =>
        new(new(self), Definition(1, 2), new LogIndex(40), new RemovedHosts(Definition(1, 2), TimeProvider.System));

    private static ClusterDefinition Definition(params int[] nodes)
    {
        var sections = nodes.Select(n => $"[CM_NODE]\nnodename = n{n}\nhostname = n{n}\nkeep_alive_ip = 192.0.2.{n}\n");
        return CmConfigReader.Read($"[CM_SERVER]\n{string.Concat(sections)}").Definition!;
    }

    private static ClusterState State(ClusterDefinition definition, params int[] up) =>
        ClusterState.Empty with
        {
            Version = new(50),
            Definition = definition,
            Nodes = up.Select(n => new NodeId($"n{n}"))
                .ToImmutableSortedDictionary(id => id, id => new NodeState { Id = id, Status = NodeStatus.Up }),
        };

    private static PeerRequest Command(string from, string word) =>
        new(
            from,
            JsonSerializer.SerializeToUtf8Bytes(
                new ForwardedCommand(
                    $"node:{from}",
                    RequestCodec.Decode(new WireRequest(ControlProtocol.Version, word))
                ),
                ControlJson.Default.ForwardedCommand
            )
        );

    private byte[] Admitted(string from, DoorView view) =>
        [.. Kinds.Where(kind => _door.Check(kind, new(from, default), view) is null)];
}
