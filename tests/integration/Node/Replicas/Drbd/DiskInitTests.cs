using Drcm.Node.Service.Drbd;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Drbd;

public sealed class DiskInitTests
{
    [Theory]
    [InlineData(8, "drbdadm create-md r0")]
    [InlineData(9, "drbdadm create-md --max-peers=2 r0")]
    public void MetadataCommand_ForEachModule_KeepsTheActivityLogOnTheDisk(int version, string command) =>
        Assert.Equal(command, string.Join(' ', DiskInit.MetadataCommand("r0", version)));
}
