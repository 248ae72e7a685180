using Drcm.Cli.Migration.Import.Reactor;
using Xunit;

namespace Drcm.Integration.Tests.Cli.Import;

public sealed class TomlTextTests
{
    [Fact]
    public void Read_TextsListsAndComments_GivesEachKeyWithItsTable()
    {
        const string text = """"
            # a comment
            [[promoter]]
            id = "x" # another
            [promoter.resources."r-0"]
            start = [
              """a \
                 b""", 'c\d',
              "e \"f\"",   # the last one
            ]
            stop = []
            count = 3
            isOn = true
            """";

        Assert.Equal(
            [
                "promoter id x",
                "promoter.resources.r-0 start a b|c\\d|e \"f\"",
                "promoter.resources.r-0 stop ",
                "promoter.resources.r-0 count 3",
                "promoter.resources.r-0 isOn true",
            ],
            TomlText.Read(text).Select(k => $"{k.Table} {k.Key} {string.Join('|', k.Values)}")
        );
    }

    [Fact]
    public void Read_InlineTablesAndDottedKeys_AreTablesToo() =>
        Assert.Equal(
            ["a.b c", "a.b.d e"],
            TomlText.Read("a.b = { c = 1, d = { e = 2 } }").Select(k => $"{k.Table} {k.Key}")
        );

    [Theory]
    [InlineData("a = \"b", 1)]
    [InlineData("\na = [1 2]", 2)]
    [InlineData("[a", 1)]
    [InlineData("a", 1)]
    [InlineData("a = \"\\q\"", 1)]
    [InlineData("a = [1,", 1)]
    public void Read_WhatIsNotValid_NamesTheLine(string text, int line) =>
        Assert.StartsWith(
            $"line {line}: ",
            Assert.Throws<FormatException>(() => TomlText.Read(text)).Message,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("a = ", "[", "")]
    [InlineData("a = ", "{a = ", "")]
    [InlineData("", "a.", "a = 1")]
    [InlineData("", "a", " = 1")]
    public void Read_BeyondALimit_IsRefused(string start, string repeated, string end) =>
        Assert.Throws<FormatException>(() =>
            TomlText.Read(start + string.Concat(Enumerable.Repeat(repeated, 100_000)) + end)
        );
}
