using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Nodes;
using Xunit;

namespace Drcm.Property.Tests.Nodes;

/// <summary>How many looks decide whether a check is good.</summary>
public sealed class CheckRecordTests
{
    private static readonly CheckResult Bad = new("it does not answer");

    private readonly CheckRecord _record = new(Row(fall: 3, rise: 2));
    private TimeSpan _now;

    [Fact]
    public void Take_FirstLook_DecidesAloneOnlyIfItIsGood()
    {
        Assert.Equal("", _record.Report?.Why);
        Assert.True(Take(CheckResult.Good));
        Assert.Null(_record.Report);

        var sick = new CheckRecord(Row(fall: 3, rise: 2));
        Assert.Equal([false, false, true], Enumerable.Range(0, 3).Select(_ => sick.Take(Bad, _now)));
        Assert.Equal("it does not answer", sick.Report?.Why);
    }

    [Fact]
    public void Take_BadLooksInARow_CountFromTheThird()
    {
        Take(CheckResult.Good);
        Assert.False(Take(Bad));
        Assert.False(Take(Bad));
        Assert.False(Take(CheckResult.Good));
        Assert.False(Take(Bad));
        Assert.False(Take(Bad));
        Assert.True(Take(Bad));
        Assert.NotNull(_record.Report);
    }

    [Fact]
    public void Take_EndOfAProcess_CountsAtOnceAndTwoGoodLooksEndIt()
    {
        Take(CheckResult.Good);
        Assert.True(Take(Bad with { IsEnd = true }));
        Assert.False(Take(CheckResult.Good));
        Assert.False(Take(Bad));
        Assert.False(Take(CheckResult.Good));
        Assert.True(Take(CheckResult.Good));
        Assert.Null(_record.Report);
    }

    [Fact]
    public void Take_ReasonChangesWithEachLook_TellsEverFewerOfThem()
    {
        Take(Bad with { IsEnd = true });

        int[] told = [.. Enumerable.Range(1, 60).Where(second => Take(new CheckResult($"reason {second}")))];

        Assert.Equal([2, 6, 14, 30], told);
        Assert.Equal(("reason 30", false), (_record.Report?.Why, _record.IsSettled));
    }

    [Fact]
    public void Take_RoleOnAReplica_TellsOnlyTheFirstReason()
    {
        var role = new CheckRecord(Row(fall: 1, rise: 1) with { IsRole = true });

        var told = Enumerable.Range(1, 60).Where(at => role.Take(new($"after {at} ms"), TimeSpan.FromSeconds(at)));

        Assert.Equal([1], told.ToArray());
    }

    /// <summary>Its unit runs again already, so no news would ever come.</summary>
    [Fact]
    public void Take_EndThatIsOver_AsksForAnotherLook()
    {
        Take(CheckResult.Good);
        Assert.True(_record.IsSettled);

        Take(new CheckResult("haproxy has ended, and was started again", IsEnd: true));

        Assert.False(_record.IsSettled);
    }

    [Fact]
    public void Take_FailsAgainSoon_DoublesTheWaitUntilItHasBeenQuiet()
    {
        Take(CheckResult.Good);

        Assert.Equal([0, 10, 20, 40, 80, 160, 300, 300], Enumerable.Range(0, 8).Select(_ => WaitAfterAFailure()));

        _now += TimeSpan.FromHours(1);
        Assert.Equal(0, WaitAfterAFailure());
    }

    [Fact]
    public void For_ChangedRow_KeepsWhatIsKnownOfTheSameThing()
    {
        Take(Bad with { IsEnd = true });
        Assert.Equal(_record.Report, _record.For(Row(fall: 1, rise: 1)).Report);
        Assert.Equal("", _record.For(Row(fall: 1, rise: 1) with { Target = "file /other" }).Report?.Why);
    }

    /// <summary>One look in each second.</summary>
    private bool Take(CheckResult look) => _record.Take(look, _now += TimeSpan.FromSeconds(1));

    private int WaitAfterAFailure()
    {
        Take(Bad with { IsEnd = true });
        while (_record.Report is not null)
            Take(CheckResult.Good);
        var good = _now;
        while (!_record.IsSettled)
            Take(CheckResult.Good);
        Assert.Null(_record.Unsteady);
        return (int)(_now - good).TotalSeconds;
    }

    private static CheckDefinition Row(int fall, int rise) =>
        new()
        {
            Nickname = "answers",
            Target = "file /run/ready",
            Interval = TimeSpan.FromSeconds(1),
            Fall = fall,
            Rise = rise,
            Weight = 1,
        };
}
