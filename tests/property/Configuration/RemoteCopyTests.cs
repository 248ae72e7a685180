using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Syntax;
using Xunit;

namespace Drcm.Property.Tests.Configuration;

/// <summary><c>remote</c> of a PostgreSQL with a copy on each of three nodes.</summary>
public sealed class RemoteCopyTests
{
    [Theory]
    [InlineData("remote=n4", "remote names \"n4\", which has no copy of postgres:shop")]
    [InlineData("remote=n1", "remote names n1, the home node of postgres:shop")]
    [InlineData("remote=n2 n3, sync=always", "every commit of postgres:shop would wait")]
    [InlineData("remote=n3, sync_copies=2", "sync_copies of postgres:shop is 2")]
    public void Read_OptionThatCannotWork_IsAnErrorAtItsLine(string options, string what)
    {
        var error = Assert.Single(SyncCopiesTests.Read(options).Diagnostics, d => d.Severity == Severity.Error);

        Assert.StartsWith(what, error.What, StringComparison.Ordinal);
        Assert.Equal(7, error.Line);
    }

    [Theory]
    [InlineData("remote=n3", "while the replica is down")]
    [InlineData("remote=n2 n3", "no replica takes over; remote on n2, n3")]
    public void Summary_RemoteCopy_CountsAsNoStandby(string options, string promise)
    {
        var summary = ConfigSummary.Of(SyncCopiesTests.Read(options).Definition!);

        Assert.Contains(promise, Assert.Single(summary.Databases).Text, StringComparison.Ordinal);
    }
}
