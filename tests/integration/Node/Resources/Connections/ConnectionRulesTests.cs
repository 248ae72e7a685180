using Drcm.Consensus.Transport;
using Drcm.Node.Resources.Connections;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Connections;

public sealed class ConnectionRulesTests
{
    private static readonly IPAddress Address = IPAddress.Parse("10.88.0.100");
    private static readonly ResourceId Row = TwoKeepers.Slot.Resource;

    [Theory]
    [InlineData("", FeatureLevel.Fifth, true)]
    [InlineData("", FeatureLevel.Fourth, false)]
    [InlineData("\n[CM_OPTIONS]\nip:v0, reset_connections=no\n", FeatureLevel.Fifth, false)]
    public void RowOf_OptionAndLevel_Decide(string more, int level, bool isOn)
    {
        var state = TwoKeepers.State(Address, more, level);
        Assert.Equal(TwoKeepers.Second, Assert.Single(ConnectionRules.Backups(state, Row, TwoKeepers.First)).Id);
        Assert.Equal(isOn, ConnectionRules.RowOf(state, Row) is not null);
    }

    [Theory]
    [InlineData(CauseCode.Shutdown, true, true)]
    [InlineData(CauseCode.Shutdown, false, false)]
    [InlineData(CauseCode.Redefined, true, false)]
    [InlineData(CauseCode.Retired, true, false)]
    [InlineData(CauseCode.Needs, true, false)]
    public void IsMove_WithoutTarget_OnlyIfAnotherNodeTakesOver(CauseCode code, bool hasBackup, bool isMove) =>
        Assert.Equal(isMove, ConnectionRules.IsMove(new Cause(code, TwoKeepers.First), hasBackup));

    [Fact]
    public void IsOutdated_ListOfAFormerOwner_IsKeptOnlyByTheNewOne()
    {
        var (state, former) = (TwoKeepers.State(Address), ListOf(1) with { Token = new LogIndex(3) });
        Assert.True(ConnectionRules.IsOutdated(state, former, TwoKeepers.Second));
        Assert.False(ConnectionRules.IsOutdated(state, former, TwoKeepers.First));
        Assert.False(ConnectionRules.IsOutdated(state, ListOf(1), TwoKeepers.Second));
    }

    [Fact]
    public void Encode_List_HasItsBytesAndNoPartOfThemIsValid()
    {
        const string mapped = "00000000000000000000FFFF0A580064";
        var bytes = ConnectionList.Encode([ListOf(1)]);
        Assert.Equal($"0276300700000000000000{mapped}01000000{mapped}01010202", Convert.ToHexString(bytes.Span));
        Assert.Equal(ListOf(1).Connections, Assert.Single(ConnectionList.Decode(bytes)!).Connections);
        for (var length = 1; length < bytes.Length; length++)
            Assert.Null(ConnectionList.Decode(bytes[..length]));
    }

    [Fact]
    public void Lists_AtTheLimit_FitARequestAndFurtherOnesAreDropped()
    {
        var full = ListOf(ConnectionList.ConnectionsMax);
        Assert.InRange(full.BytesMax, ConnectionList.Encode([full]).Length, RequestLimits.BytesMax);
        Assert.Null(ConnectionList.Decode(ConnectionList.Encode([ListOf(ConnectionList.ConnectionsMax + 1)])));
        var received = new ReceivedLists();
        var rows = Enumerable.Range(0, 11).Select(i => Row with { Nickname = $"v{i}" }).ToList();
        foreach (var row in rows.Concat(rows))
            received.Put(full with { Row = row });
        Assert.Equal(rows.Take(10), rows.Where(row => received.Of(row) is not null));
    }

    private static ConnectionList ListOf(int count)
    {
        var address = RawAddress.Of(Address);
        return new(Row, TwoKeepers.Token, address, [.. Enumerable.Repeat(new Connection(address, 257, 514), count)]);
    }
}
