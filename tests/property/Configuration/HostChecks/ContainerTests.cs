using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Syntax;
using Xunit;

namespace Drcm.Property.Tests.Configuration.HostChecks;

public sealed class ContainerTests
{
    private static readonly CmConfigFile TwoNodes = CmConfigReader.Read(
        """
        [CM_SERVER]
        [CM_NODE]
        nodename = a
        hostname = a.example.com
        keep_alive_ip = 10.0.0.1
        [CM_NODE]
        nodename = b
        hostname = b.example.com
        keep_alive_ip = 10.0.0.2
        """
    );

    [Theory]
    [InlineData(true, "a.example.com", "b", "10.0.0.2")]
    [InlineData(true, "a.example.com", "a", "172.17.0.2")]
    [InlineData(true, "3f2a", null, "10.0.0.1", "10.0.0.2")]
    [InlineData(false, "3f2a", null, "10.0.0.2")]
    public void OwnNode_OnlyInAContainer_IsThatOfTheAddress(
        bool isContainer,
        string hostname,
        string? node,
        params string[] addresses
    ) => Assert.Equal(node, HostCheck.OwnNode(TwoNodes.Definition, Host(isContainer, hostname, addresses))?.Id.Value);

    [Theory]
    [InlineData(true, null, "172.17.0.2", true)]
    [InlineData(true, "a", "172.17.0.2", true)]
    [InlineData(true, null, "10.0.0.1", false)]
    [InlineData(false, "a", "172.17.0.2", false)]
    public void Check_ContainerWithoutItsAddress_IsAnError(bool isContainer, string? node, string address, bool isError)
    {
        var named = node is null ? (NodeId?)null : new NodeId(node);

        var found = HostCheck.Check(TwoNodes, FakeHost.ConfigPath, named, Host(isContainer, "3f2a", [address]));

        Assert.Equal(isError, found.Any(d => d is { Severity: Severity.Error, Remedy: ConfigDefaults.FixedAddress }));
    }

    private static FakeHost Host(bool isContainer, string hostname, string[] addresses)
    {
        var host = FakeHost.Complete();
        (host.IsContainer, host.Hostname) = (isContainer, hostname);
        host.Addresses = [.. addresses.Select(a => new HostAddress("eth0", a, 24))];
        return host;
    }
}
