using Drcm.StateMachine;
using Drcm.StateMachine.Replicas.Directories;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Directories;

public sealed class AsideRuleTests
{
    private static readonly DirectoryFacts Facts = new("12 0 mirror", "boot 8", Now: 100, IsEmpty: false);
    private static readonly LogIndex Five = new(5);
    private static readonly LogIndex Nine = new(9);
    private static readonly CopyLineage Lineage = CopyLineage.None.Writing(Five);
    private static readonly CopyRecord First = new CopyRecord().Pushing(Five, Facts, "a");

    [Fact]
    public void Judge_ThirdNodeHasALaterPushThanTheNewOwner_SetsAside()
    {
        var (second, third) = (Receive(First), Receive(First.Pushing(Five, Facts, "unused")));

        Assert.Equal(CopyVerdict.Unsent, Judge(third, second.Pushing(Nine, Facts, "b")));
        Assert.Equal(CopyVerdict.Older, Judge(second, third.Pushing(Nine, Facts, "b")));
    }

    [Theory]
    [InlineData(false, CopyVerdict.Older)]
    [InlineData(true, CopyVerdict.Unsent)]
    public void Judge_ThirdNodeHasTheLastPushToo_SetsAsideOnlyLateWrites(bool hasLateWrites, CopyVerdict expected)
    {
        var stopped = First.Stopping(Five, Facts, "unused");

        Assert.Equal(expected, Judge(Receive(stopped, hasLateWrites), Receive(stopped).Pushing(Nine, Facts, "b")));
    }

    [Fact]
    public void Judge_FormerOwner_SetsAsideUnlessTheNewOneHasItsLastPush()
    {
        var stopped = First.Stopping(Five, Facts, "unused");
        var next = Receive(stopped.Pushing(Five, Facts, "unused")).Pushing(Nine, Facts, "b");

        Assert.Equal(CopyVerdict.Older, Judge(stopped, next));
        Assert.Equal(CopyVerdict.Touched, Judge(stopped, next, isQuiet: false));
        Assert.Equal(CopyVerdict.Touched, Judge(stopped with { QuietSince = Facts.Now + 1 }, next));
        Assert.Equal(CopyVerdict.Unsent, Judge(stopped, Receive(First).Pushing(Nine, Facts, "b")));
        Assert.Equal(CopyVerdict.Unsent, Judge(First, next));
    }

    [Fact]
    public void Judge_SourceOrTargetIsAnotherDirectoryNow_SetsAside()
    {
        var target = Receive(First);

        Assert.Equal(CopyVerdict.Continued, Judge(target, First.Pushing(Five, Facts, "b")));
        Assert.Equal(CopyVerdict.Unsent, Judge(target, First.Pushing(Five, Facts with { Mount = "boot 1" }, "b")));
        Assert.Equal(CopyVerdict.Unsent, Judge(target, target.Pushing(Nine, Facts with { Place = "2" }, "b")));
        Assert.Equal(CopyVerdict.Unrecorded, Judge(target with { Place = "12 0 copy" }, First));
    }

    [Fact]
    public void Parse_ManyRuns_ReadsWhatWasWrittenAndFurtherLines()
    {
        var record = Enumerable
            .Range(10, 2 * CopyVersion.RunsMax)
            .Aggregate(First, (before, token) => before.Stopping(new LogIndex(token), Facts, $"run{token}"));

        Assert.Equal(CopyVersion.RunsMax, record.AtLeast.Length);
        Assert.Equal(record.ToString(), CopyRecord.Parse($"{record}later\n").ToString());
    }

    [Theory]
    [InlineData("")]
    [InlineData("5\n1\na:1\na:1\n\n12 0 mirror\nboot 8\n10")]
    [InlineData("5\n9\na:1\na:1\n\n12 0 mirror\nboot 8\n100\n")]
    [InlineData("5\n1\na:x\na:1\n\n12 0 mirror\nboot 8\n100\n")]
    public void Parse_Damaged_VouchesForNothing(string text) =>
        Assert.True(Judge(CopyRecord.Parse(text), First).SetsAside());

    private static CopyRecord Receive(CopyRecord source, bool hasLateWrites = false) =>
        new CopyRecord()
            .Receiving(source.Token, source.AtLeast, Facts, CopyVerdict.Empty, source.MayPushLateWrites())
            .Received(source.Token, Facts, source.MayPushLateWrites(_ => !hasLateWrites))!;

    private static CopyVerdict Judge(CopyRecord target, CopyRecord source, bool isQuiet = true) =>
        AsideRule.Judge(target, Lineage, Facts, source.AtLeast, _ => isQuiet);
}
