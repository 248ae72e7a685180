using Drcm.Node.Spool.Identity;
using Drcm.StateMachine.Configuration.Reading;
using Xunit;

namespace Drcm.Integration.Tests.Node.Startup;

/// <summary>Other nodes take a new boot ID as proof that a host has rebooted and runs nothing any more.</summary>
public sealed class BootIdTests
{
    [Theory]
    [InlineData("127.0.0.2", "simulated", "simulated")]
    [InlineData("::1", "simulated", "simulated")]
    [InlineData("127.0.0.2", "", null)]
    [InlineData("127.0.0.2", null, null)]
    [InlineData("192.0.2.2", "simulated", null)]
    [InlineData("127.0.0.2, 192.0.2.2", "simulated", null)]
    public void AnnouncedBootId_NodesOnSeveralHosts_IsTheKernels(string second, string? simulated, string? expected)
    {
        var text = $"""
            [CM_SERVER]
            udpport = 53897
            tcpport = 53897
            [CM_NODE]
            nodename = n1
            hostname = n1
            keep_alive_ip = 127.0.0.1
            [CM_NODE]
            nodename = n2
            hostname = n2
            keep_alive_ip = {second}

            """;
        var definition = CmConfigReader.Read(text).Definition!;
        Assert.Equal(expected ?? IdentityReader.ReadBootId(), IdentityReader.AnnouncedBootId(definition, simulated));
    }
}
