using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Reading;
using Xunit;

namespace Drcm.Property.Tests.Configuration.HostChecks;

public sealed class CheckedHostTests
{
    [Theory]
    [InlineData("tcp 192.0.2.9:80", true)]
    [InlineData("http://192.0.2.9/ready", true)]
    [InlineData("https://[2001:DB8::0:9]:8443/", true)]
    [InlineData("http://127.0.0.1/ready", false)]
    [InlineData("tcp 192.0.2.10:5432", false)]
    public void Check_AsksAnAddress_WarnsIfThatMovesWithIt(string target, bool isWarned)
    {
        var file = CmConfigReader.Read(
            $"""
            [CM_SERVER]
            [CM_CHECKS]
            ready, {target}
            [CM_OPTIONS]
            ip:web, with=check:ready
            ip:web6, with=check:ready
            [CM_IPADDRS]
            web, 192.0.2.9, 24, eth0, /etc/drcm/ip.sh
            web6, 2001:db8::9, 64, eth0, /etc/drcm/ip.sh
            db, 192.0.2.10, 24, eth0, /etc/drcm/ip.sh
            [CM_NODE]
            nodename = a
            hostname = a.example.com
            keep_alive_ip = 192.0.2.1
            node_floating_ip_addrs = web, web6, db
            """
        );

        var found = HostCheck.Check(file, FakeHost.ConfigPath, null, FakeHost.Complete());

        Assert.Equal(isWarned, found.Any(d => d.What.Contains("asks the floating address", StringComparison.Ordinal)));
    }
}
