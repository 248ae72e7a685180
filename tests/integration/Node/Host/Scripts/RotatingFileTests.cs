using Drcm.Node.Host.Logging;
using Xunit;

namespace Drcm.Integration.Tests.Node.Host.Scripts;

public sealed class RotatingFileTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Append_PastTheSize_NewestInTheFileOldestDropped()
    {
        using var file = new RotatingFile(_directory["x.log"], 10, 2);
        foreach (var n in Enumerable.Range(1, 5))
            file.Append($"line {n}\n");
        Assert.Equal("line 5\n", File.ReadAllText(_directory["x.log"]));
        Assert.Equal("line 4\n", File.ReadAllText(_directory["x.log.1"]));
        Assert.Equal("line 3\n", File.ReadAllText(_directory["x.log.2"]));
        Assert.False(File.Exists(_directory["x.log.3"]));
    }

    [Fact]
    public void Append_NewAndOlderLogs_AreClosedToOtherUsers()
    {
        File.SetUnixFileMode(
            _directory.Write("x.log", "line 1\n"),
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.OtherRead
        );
        using var file = new RotatingFile(_directory["x.log"], 10, 1);
        file.Append("line 2\n");
        Assert.All(["x.log", "x.log.1"], name =>
            Assert.False(File.GetUnixFileMode(_directory[name]).HasFlag(UnixFileMode.OtherRead))
        );
    }

    [Fact]
    public void Append_KeepNone_StartsAnew()
    {
        using var file = new RotatingFile(_directory["x.log"], 10, 0);
        file.Append("line 1\n");
        file.Append("line 2\n");
        Assert.Equal("line 2\n", File.ReadAllText(_directory["x.log"]));
        Assert.Single(Directory.GetFiles(_directory.Root));
    }

    [Fact]
    public void BeginAnew_WhatAKilledDaemonWrote_IsKept()
    {
        for (var run = 1; run <= 4; run++)
        {
            using var file = new RotatingFile(_directory["x.log"], 100, 2);
            file.BeginAnew();
            file.BeginAnew();
            file.Append($"run {run}\n");
        }
        Assert.Equal("run 4\n", File.ReadAllText(_directory["x.log"]));
        Assert.Equal("run 3\n", File.ReadAllText(_directory["x.log.1"]));
        Assert.Equal("run 2\n", File.ReadAllText(_directory["x.log.2"]));
    }

    [Fact]
    public void Append_DirectoryGone_CountedAndWrittenAgainWhenItIsBack()
    {
        using var file = new RotatingFile(_directory["logs/x.log"], 10, 1);
        file.Append("lost\n");
        Assert.Equal(1, file.LostWrites);
        Assert.NotNull(file.LastProblem);
        _directory.Make("logs");
        file.Append("kept\n");
        Assert.Equal("kept\n", File.ReadAllText(_directory["logs/x.log"]));
    }
}
