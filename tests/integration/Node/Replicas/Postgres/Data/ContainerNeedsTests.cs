using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Resources.Mounts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Data;

public sealed class ContainerNeedsTests
{
    private static readonly MountEntry[] Mounts =
    [
        new("1", "0:1", "/", "overlay", "overlay"),
        new("2", "8:1", "/data", "ext4", "/dev/sda1"),
        new("3", "0:2", "/data/fast", "tmpfs", "tmpfs"),
    ];

    [Theory]
    [InlineData("/data/postgres", "00000000000800eb", null)]
    [InlineData(
        "/data/postgres",
        "00000000a80425fb",
        "the container lacks capabilities for PostgreSQL; add CAP_SYS_PTRACE"
    )]
    [InlineData("/database", "00000000000800eb", "/database is on no volume")]
    [InlineData("/data/fast", "00000000000800eb", "/data/fast is on no volume")]
    public void WhyNot_VolumeOrCapabilityIsMissing_SaysSo(string data, string capabilities, string? expected) =>
        Assert.Equal(
            expected,
            ContainerNeeds.WhyNot(data, Mounts, ["Name:\tdrcmd", $"CapEff:\t{capabilities}"])?.Split(',')[0]
        );
}
