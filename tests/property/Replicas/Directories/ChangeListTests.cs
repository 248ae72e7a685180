using Drcm.StateMachine.Replicas.Directories;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Directories;

/// <summary>What a push sends and deletes when it has only the changed names.</summary>
public sealed class ChangeListTests
{
    private const ulong Seeds = 1000;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Theory]
    [InlineData(0)]
    [InlineData(20)]
    public void Push_OwnerRenamesMeanwhile_LosesNoMessageAndEndsWithEqualTrees(int graceSeconds)
    {
        for (ulong seed = 1; seed <= Seeds; seed++)
        {
            var tree = Run(new(seed, graceSeconds * Second));

            Assert.True(tree.Violation.Length == 0, tree.Violation);
            Assert.True(tree.Owner.SequenceEqual(tree.Receiver), $"seed {seed}: the trees differ");
            Assert.Equal((null, null), (tree.Changes.ChangedAt, tree.Changes.WaitingSince));
        }
    }

    [Fact]
    public void Take_LargeFileThatStaysOpen_IsUnsentUntilItsTimeAndThenWaitsAgain()
    {
        var (list, second) = (new ChangeList(), TimeSpan.FromSeconds(1));
        list.Add("log", ChangeKind.Written, second);
        list.Sent(Cut(due: 0), second);
        Assert.Equal(second, Cut(due: 0).UnsentSince);

        var due = Cut(due: 1);
        list.Add("log", ChangeKind.Written, 9 * second);
        list.Sent(due, 9 * second);

        Assert.Equal((1, 0), (due.Files.Count, Cut(due: 2).Files.Count));

        ChangeCut Cut(int due)
        {
            var cut = list.Take(due * second);
            cut.Sort(_ => new(FileKind.File, Bytes: 1 << 30), deletes: true);
            return cut;
        }
    }

    [Fact]
    public void Push_DeletesOldNamesAtOnce_LosesMessages() =>
        Assert.Contains(Enumerable.Range(1, 20), seed =>
            Run(new((ulong)seed, TimeSpan.Zero) { HoldsRenamed = false }).Violation.Length > 0
        );

    [Fact]
    public void Sort_Deletion_WaitsForItsTimeUnlessItIsARename()
    {
        var list = new ChangeList();
        list.Add("deleted", ChangeKind.Removed, 5 * Second);
        list.Add("old", ChangeKind.Removed, 5 * Second);
        list.Add("new", ChangeKind.MovedIn, 5 * Second);
        list.Renamed("old", "new");

        Assert.Equal(["old"], Pushed(list, 4 * Second, "new").Gone);
        Assert.Equal(5 * Second, list.WaitingSince);
        Assert.Equal(["deleted"], Pushed(list, 5 * Second, "new").Gone);
    }

    [Fact]
    public void Add_TemporaryFile_IsForgottenUnlessAPushHasSeenIt()
    {
        var list = new ChangeList();
        list.Add("seen", ChangeKind.Created, Second);
        _ = list.Take(Second);
        list.Add("unseen", ChangeKind.Created, Second);
        list.Add("unseen", ChangeKind.Removed, Second);
        list.Add("seen", ChangeKind.Removed, Second);

        Assert.Equal(["seen"], Pushed(list, Second).Gone);
    }

    [Fact]
    public void Sort_LargeOpenFile_WaitsUntilItIsClosed()
    {
        var list = new ChangeList();
        list.Add("log", ChangeKind.Written, Second);
        Assert.Equal(Second, Pushed(list, TimeSpan.Zero, "log").UnsentSince);

        list.Add("log", ChangeKind.Closed, 2 * Second);

        Assert.Equal(["log"], Pushed(list, TimeSpan.Zero, "log").Files);
    }

    [Fact]
    public void Add_TooManyNames_OverflowsUntilAWholeRunBegins()
    {
        var list = new ChangeList();
        for (var i = 0; i <= ChangeList.NamesMax; i++)
            list.Add($"f{i}", ChangeKind.Removed, Second);
        list.Add("later", ChangeKind.Removed, 2 * Second);
        Assert.Equal((Second, 0), (list.OverflowedAt, Pushed(list, TimeSpan.MaxValue).Gone.Count));

        list.Reset(null);
        list.Add("during", ChangeKind.Removed, 3 * Second);

        Assert.Equal(["during"], Pushed(list, TimeSpan.MaxValue).Gone);
    }

    [Theory]
    [InlineData("watched/file", false)]
    [InlineData("missed", true)]
    public void EndScan_FoundName_IsAGapOnlyIfNothingHasListedIt(string name, bool isGap)
    {
        var list = new ChangeList();
        list.BeginScan();
        list.Found(new(">f.st......", name), Second);
        list.Add("watched", ChangeKind.MovedIn, Second);

        Assert.Equal(isGap, list.EndScan(isComplete: true));
    }

    [Theory]
    [InlineData(">f+++++++++  a b//", ">f+++++++++| a b||new")]
    [InlineData("*deleting   old/x///", "*deleting|old/x||missing")]
    [InlineData("cd+++++++++ d///", "cd+++++++++|d||new folder")]
    [InlineData(".d..t...... .///", ".d..t......|||folder")]
    [InlineData(@"hf......... a\#012\#303// => b", "hf.........|a\n\u00c3|b|")]
    [InlineData("cL.c....... now// -> /srv//x", "cL.c.......|now||")]
    public void Read_LineOfAScan_ItemAndName(string text, string expected)
    {
        var line = ScanLine.Read($"drcm-name {text}")!;

        var kinds = $"{(line.IsNew ? "new" : "")}{(line.IsMissing ? "missing" : "")} {(line.IsFolder ? "folder" : "")}";
        Assert.Equal(expected, $"{line.Item}|{line.Name}|{line.Twin}|{kinds.Trim()}");
    }

    [Theory]
    [InlineData("Number of files: 5")]
    [InlineData("drcm-name >f+++++++++ cut")]
    public void Read_Message_IsNoLineOfAScan(string text) => Assert.Null(ScanLine.Read(text));

    [Fact]
    public void Rules_NamesWithWildcards_MatchOnlyThemselves()
    {
        Assert.Equal(
            [@"- /a/k\*", "+ /a/", @"+ /a/b\c", @"+ /a/b\\c/**", @"+ /a/\[x]", @"+ /a/\[x]/**", "- *"],
            RsyncWords.Rules(["a/k*"], [@"a/b\c", "a/[x]"])
        );
        Assert.Equal(["- /k"], RsyncWords.Rules(["k"], null));
    }

    private static ModelTree Run(ModelTree tree)
    {
        for (var push = 0; push < 40; push++)
        {
            tree.Change();
            tree.Change();
            tree.Push(isLast: false);
        }
        tree.Push(isLast: true);
        return tree;
    }

    /// <param name="files">The names that exist, as large files.</param>
    private static ChangeCut Pushed(ChangeList list, TimeSpan due, params string[] files)
    {
        var cut = list.Take(due);
        cut.Sort(name => files.Contains(name) ? new(FileKind.File, Bytes: 1 << 30) : default, deletes: true);
        list.Sent(cut, due);
        return cut;
    }
}
