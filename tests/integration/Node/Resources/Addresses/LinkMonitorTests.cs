using Drcm.Node.Resources.Addresses;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Events;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Addresses;

public sealed class LinkMonitorTests
{
    /// <summary>The kernel does not report the return of the host's own address as a change of a link.</summary>
    [Fact]
    public void Created_WithoutAnAddressInTheNetwork_ChecksAgainBeforeTheLinkCountsAsLost()
    {
        var file = CmConfigReader.Read(
            """
            [CM_SERVER]
            [CM_IPADDRS]
            web, 203.0.113.50, nodes=a
            [CM_NODE]
            nodename = a
            hostname = a
            keep_alive_ip = 203.0.113.1
            """
        );

        using var monitor = new LinkMonitor(new NodeId("a"), file.Definition!, NullLogger<LinkMonitor>.Instance);

        Assert.Equal(LinkFault.Missing, Assert.Single(monitor.First).Fault);
        Assert.True(monitor.Pause < TimeSpan.FromSeconds(1));
    }
}
