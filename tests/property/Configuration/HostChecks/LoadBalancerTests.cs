using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Reading;
using Xunit;

namespace Drcm.Property.Tests.Configuration.HostChecks;

public sealed class LoadBalancerTests
{
    [Theory]
    [InlineData("drcm-lvs", "enabled\nWantedBy=multi-user.target", "on every node: systemctl disable keepalived")]
    [InlineData("drcm-lvs", "disabled")]
    [InlineData("nginx", "enabled\nWantedBy=multi-user.target")]
    public void Check_KeepalivedThatStartsBesideTheChecker_Warns(string unit, string state, params string[] remedies)
    {
        var host = Host().With("/usr/sbin/keepalived", 0b111_101_101).With("/etc/drcm/lvs.conf", 0b110_100_100);
        host.Units["multi-user.target"] = "Id=multi-user.target\nActiveState=active\n";
        host.Units["keepalived"] = $"Id=keepalived.service\nUnitFileState={state}\n";

        Assert.Equal(
            remedies,
            HostCheck.Check(Read(unit), FakeHost.ConfigPath, new NodeId("a"), host).Select(d => d.Remedy)
        );
    }

    [Fact]
    public void Check_HostWithoutProgramAndFile_CannotStartTheChecker() =>
        Assert.Equal(
            ["/usr/sbin/keepalived", "/etc/drcm/lvs.conf"],
            HostCheck
                .Check(Read("drcm-lvs"), FakeHost.ConfigPath, new NodeId("a"), Host())
                .Where(d => d.Prevents is not null)
                .Select(d => d.Missing)
        );

    [Theory]
    [InlineData("drcm-lvs", true)]
    [InlineData("drcm-lvs.service", true)]
    [InlineData("nginx", false)]
    public void Files_OfTheChecker_TravelAndAreCompared(string unit, bool isNamed)
    {
        var definition = Read(unit).Definition!;

        Assert.Equal(isNamed, TravellingFiles.Named(definition, "/etc/drcm", false).Contains("/etc/drcm/lvs.conf"));
        Assert.Equal(isNamed, SharedFiles.Of(definition, new NodeId("a")).Contains("/etc/drcm/lvs.conf"));
        Assert.Empty(TravellingFiles.Named(definition, "/etc/drcm", isWitness: true));
    }

    private static FakeHost Host() => FakeHost.Complete().With("/etc/drcm/resources/service.sh", 0b111_101_101);

    private static CmConfigFile Read(string unit) =>
        CmConfigReader.Read(
            $"""
            [CM_SERVER]
            [CM_SERVICES]
            lvs, {unit}, nodes=a
            [CM_NODE]
            nodename = a
            hostname = a.example.com
            keep_alive_ip = 10.0.0.1
            """
        );
}
