using Drcm.StateMachine.Configuration.HostChecks.Drbd;
using Xunit;

namespace Drcm.Property.Tests.Configuration.HostChecks;

/// <summary>The file that <c>drcm drbd init</c> writes.</summary>
public sealed class DrbdSetupTests
{
    private static readonly DrbdSetup Nine = new(
        "r0",
        "ext4",
        9,
        1,
        7790,
        [
            new("n1", "h1.example.com", "/dev/vdb", "192.0.2.1"),
            new("n2", "h2.example.com", "/dev/disk/by-id/x", "fd00::2"),
        ]
    );

    [Fact]
    public void Text_OfDrbd9_HasFencingInNetAndNumbersTheHosts() =>
        Assert.Equal(
            """
            resource r0 {
                device /dev/drbd1;
                meta-disk internal;
                net { protocol C; fencing resource-and-stonith; }
                handlers { fence-peer "/usr/bin/drcm drbd fence-peer"; }
                startup { wfc-timeout 10; }
                on h1.example.com { disk /dev/vdb; address 192.0.2.1:7790; node-id 0; }
                on h2.example.com { disk /dev/disk/by-id/x; address ipv6 [fd00::2]:7790; node-id 1; }
            }

            """,
            Nine.Text
        );

    [Fact]
    public void Text_OfDrbd8_HasFencingInDiskAndNoNumbers()
    {
        var text = (Nine with { Version = 8 }).Text;
        Assert.Contains(
            "    net { protocol C; }\n    disk { fencing resource-and-stonith; }\n",
            text,
            StringComparison.Ordinal
        );
        Assert.Contains("192.0.2.1:7790; }\n", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("r0", true)]
    [InlineData("web-data_1", true)]
    [InlineData("", false)]
    [InlineData("0", false)]
    [InlineData("../r0", false)]
    [InlineData("r 0", false)]
    public void WhyNot_NameOfAResource_RefusesWhatIsNoFile(string name, bool isOne) =>
        Assert.Equal(isOne, DrbdSetup.WhyNot(name) is null);

    [Fact]
    public void Free_NumbersInUse_AreSkipped()
    {
        const string dump = """
            <config file="/etc/drbd.conf">
                <resource name="a"><host name="h1">
                    <volume vnr="0"><device minor="0">/dev/drbd0</device></volume>
                    <address family="ipv4" port="7789">192.0.2.1</address>
                </host></resource>
                <resource name="b"><host name="h1">
                    <volume vnr="0"><device minor="1">/dev/drbd1</device></volume>
                    <address family="ipv4" port="7791">192.0.2.1</address>
                </host></resource>
            </config>
            """;
        DrbdFile[] files = [.. DrbdFile.ReadAll(dump)];

        Assert.Equal((2, 7790), DrbdSetup.Free(files.SelectMany(f => f.Minors), files.SelectMany(f => f.Ports)));
    }
}
