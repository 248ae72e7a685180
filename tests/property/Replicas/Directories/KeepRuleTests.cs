using Drcm.StateMachine;
using Drcm.StateMachine.Replicas.Directories;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Directories;

/// <summary>Which files a receiver sets aside, and the records and lines from which that follows.</summary>
public sealed class KeepRuleTests
{
    private static readonly DirectoryFacts Facts = new("12 0 mirror", "boot 8", Now: 100, IsEmpty: false);
    private static readonly LogIndex Five = new(5);
    private static readonly LogIndex Nine = new(9);
    private static readonly CopyLineage Lineage = CopyLineage.None.Writing(Five);
    private static readonly CopyLine First = CopyLine.Of(null, CopyRecord.None, Five, Facts, "r1", "a");

    [Theory]
    [InlineData(false, 50, false, FileFate.Replaced)]
    [InlineData(true, 50, true, FileFate.Replaced)]
    [InlineData(true, 50, false, FileFate.Lost)]
    [InlineData(false, 51, true, FileFate.Kept)]
    [InlineData(true, 61, true, FileFate.Lost)]
    public void Of_ReceiverHasTheLine_ReplacesOnlyWhatItHasReceived(
        bool isLast,
        long changed,
        bool isChangedByOwner,
        FileFate expected
    ) => Assert.Equal(expected, Rule(Received(isLast), Lineage, Facts, "a").Of(changed, isChangedByOwner));

    [Fact]
    public void Of_AnyDoubtAboutTheLine_ReplacesNothing()
    {
        var record = Received(isLast: false);
        KeepRule[] rules =
        [
            Rule(record, Lineage, Facts, "b"),
            Rule(CopyRecord.None, Lineage, Facts, "a"),
            Rule(record, Lineage, Facts with { Place = "13 0 mirror" }, "a"),
            Rule(record, Lineage, Facts with { Now = 49 }, "a"),
            Rule(record, Lineage.Writing(new(7)), Facts, "a"),
            Rule(CopyRecord.None.Writing(First, Facts), Lineage, Facts, "a"),
            KeepRule.Of(record, Lineage, Facts, CopyLineage.None.Writing(Nine), "a", 60),
        ];

        Assert.All(rules, rule => Assert.NotEqual(FileFate.Replaced, rule.Of(1, isChangedByOwner: true)));
    }

    [Fact]
    public void Of_LineWasHandedOn_GoesOnFromTheStamp()
    {
        var record = Received(isLast: true);

        var line = CopyLine.Of(CopyLine.Handed(record, Facts), record, Nine, Facts, "r1", "b");

        Assert.Equal(("a", Nine, 40, false), (line.Name, line.Token, line.Base, line.IsIdle));
    }

    [Fact]
    public void Of_TakeoverBootOtherDiskOrEdit_BeginsANewLine()
    {
        var record = CopyRecord.None.Writing(First, Facts);

        Assert.Equal(First, CopyLine.Of(First, record, Five, Facts, "", "b"));
        Assert.Equal("b", CopyLine.Of(null, Received(isLast: false), Nine, Facts, "r1", "b").Name);
        Assert.Equal("b", CopyLine.Of(First, record, Five, Facts with { Mount = "boot 9" }, "r1", "b").Name);
        Assert.Equal("b", CopyLine.Of(First, record, Five, Facts with { Place = "13" }, "r1", "b").Name);
        Assert.Equal("b", CopyLine.Of(First, record, Five, Facts, "r2", "b").Name);
    }

    [Fact]
    public void Seeing_EmptyDirectory_RenamesTheLineOnce()
    {
        var line = (First with { Base = 40 }).Seeing(true, "b").Seeing(true, "c").Seeing(false, "d");

        Assert.Equal(("b", 0, false), (line.Name, line.Base, line.WasEmpty));
    }

    [Fact]
    public void Received_OlderStampOfTheSameToken_KeepsTheNewerOne() =>
        Assert.Equal(40, Received(isLast: false).Received(new(Five, 20, 20), false, 70).Stamp.Through);

    [Fact]
    public void Accepting_OtherDiskOrOwnWrites_HasNoStamp()
    {
        var record = Received(isLast: false);
        var written = record.Writing(First with { Token = Nine }, Facts);

        Assert.Equal(record.Stamp, record.Accepting(Nine, "b", Facts).Stamp);
        Assert.Equal(default, record.Accepting(Nine, "b", Facts with { Place = "13" }).Stamp);
        Assert.Equal(default, written.Accepting(new(12), "b", Facts).Stamp);
    }

    [Fact]
    public void Parse_WhatToStringMade_IsTheSame()
    {
        var (record, line) = (Received(isLast: true), First with { Base = 40, IsIdle = true, WasEmpty = true });
        record = record with { Disk = "/srv/my disk" };

        Assert.Equal(record, CopyRecord.Parse(record.ToString()));
        Assert.Equal(record, CopyRecord.Parse($"{record.ToString().TrimEnd()} later\n"));
        Assert.Equal(CopyRecord.None, CopyRecord.Parse(CopyRecord.None.ToString()));
        Assert.Equal(line, CopyLine.Parse(line.ToString()));
        Assert.Equal("a", CopyLine.NameIn(line.Versions));
    }

    [Theory]
    [InlineData("")]
    [InlineData("6 5 a 12 50")]
    [InlineData("a\n5\n12\n")]
    public void Parse_DamagedText_VouchesForNothing(string text) =>
        Assert.Equal((CopyRecord.None, null), (CopyRecord.Parse(text), CopyLine.Parse(text)));

    [Theory]
    [InlineData("5\n1\na:3\nz:9 a:3\n\n12 0 mirror\nboot 8\n50\n", true, false)]
    [InlineData("5\n4\na:4\nz:9 a:4\n\n12 0 mirror\nboot 8\n50\n", true, true)]
    [InlineData("5\n0\n\n\nz:9 a:3\n12 0 mirror\nboot 8\n50\n", false, false)]
    public void Parse_RecordOfLevelFive_AcceptsItsOwnerOnceFilesAreKept(string text, bool accepts, bool isFinal)
    {
        var record = CopyRecord.Parse(text);

        Assert.Equal((accepts, isFinal), (record.Accepts(Five, "a", Facts), record.IsFinal));
        Assert.Equal(accepts ? 50 : 0, record.QuietSince);
        Assert.Null(record.FormerLine);
    }

    [Theory]
    [InlineData("boot 8", "a")]
    [InlineData("boot 7", "b")]
    public void Parse_OwnerOfLevelFive_KeepsItsLineUnlessItHasBooted(string mount, string expected)
    {
        var record = CopyRecord.Parse($"5\n2\n\nz:9 a:3\n\n12 0 mirror\n{mount}\n0\n");

        var line = CopyLine.Of(null, record, Five, Facts, "", "b");

        Assert.Equal(expected, line.Name);
        Assert.Null(record.Writing(line, Facts).FormerLine);
    }

    private static CopyRecord Received(bool isLast) =>
        CopyRecord.None.Accepting(Five, "a", Facts with { Now = 10 }).Received(new(Five, 40, 30), isLast, now: 50);

    private static KeepRule Rule(CopyRecord record, CopyLineage own, DirectoryFacts facts, string line) =>
        KeepRule.Of(record, own, facts, Lineage.Writing(Nine), line, @base: 60);
}
