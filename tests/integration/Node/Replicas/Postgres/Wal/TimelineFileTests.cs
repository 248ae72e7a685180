using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Wal;

public sealed class TimelineFileTests
{
    [Theory]
    [InlineData("", "0")]
    [InlineData("1\t0/3000148\tno recovery target specified\n\n2\t0/5000000\tno recovery target specified\n", "2")]
    [InlineData("# a comment\n1\t0/3000148\tfirst\n2\t0/3000148\tafter an interrupted promotion\n", "1 2")]
    public void Parents_History_AreThoseThatEndWhereTheTimelineBegins(string text, string expected) =>
        Assert.Equal(expected, string.Join(' ', Lineage.Parents(TimelineFile.Parse(text))));

    /// <summary>Otherwise the copy would seem to have another history, for good.</summary>
    [Fact]
    public void Newest_DiskIsNotMounted_DoesNotGuess()
    {
        using var directory = new TemporaryDirectory();
        directory.Make("pg_wal");

        Assert.Throws<IOException>(() =>
            TimelineFile.Newest(new DatabaseFiles(directory.Root, "", "", 0, FileOwner.Of(directory.Root), ""))
        );
    }
}
