using Drcm.Node.Replicas.Postgres.Wal;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Wal;

public sealed class WalRoomTests
{
    [Fact]
    public void WhyFull_LessThanTwoSegments_NamesThePlaceAndTheRemedy()
    {
        Assert.Equal("the disk of /data/pg_wal is full (20 MB free); make room there", WalRoom.WhyFull("/data/pg_wal", 20 << 20));
        Assert.Null(WalRoom.WhyFull("/data/pg_wal", 1L << 30));
    }
}
