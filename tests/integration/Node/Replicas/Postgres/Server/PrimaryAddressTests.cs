using Drcm.Node.Replicas.Postgres.Access;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Server;

public sealed class PrimaryAddressTests
{
    [Fact]
    public void PublicInfo_WithPassword_LeavesItToTheEnvironment()
    {
        var address = new PrimaryAddress("10.0.0.1", 5432, "drcm", "hidden");
        Assert.DoesNotContain("hidden", address.PublicInfo("copy"), StringComparison.Ordinal);
        Assert.Contains("PGPASSWORD=hidden", address.Environment);
    }
}
