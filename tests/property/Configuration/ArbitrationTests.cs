using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Xunit;

namespace Drcm.Property.Tests.Configuration;

/// <summary><c>arbitration_ip</c> and <c>boot_alone</c> in cm.cfg.</summary>
public sealed class ArbitrationTests
{
    [Fact]
    public void Read_Several_AreTakenOnceEach()
    {
        var file = CmConfigReader.Read(Sample.Text(server: "arbitration_ip = 192.0.2.77, 192.0.2.78, 192.0.2.77"));

        Assert.Equal(["192.0.2.77", "192.0.2.78"], file.Definition!.ArbitrationAddresses);
        Assert.Equal(
            file.Definition.ArbitrationAddresses,
            CmConfigReader.Read(CanonicalText.Render(file.Definition)).Definition!.ArbitrationAddresses
        );
    }

    [Theory]
    [InlineData("router", "arbitration_ip \"router\" is not an IP address")]
    [InlineData("192.0.2.1, 192.0.2.2, 192.0.2.3, 192.0.2.4, 192.0.2.5", "arbitration_ip lists 5 addresses")]
    public void Read_WhatCannotBeAsked_IsFatal(string value, string what)
    {
        var file = CmConfigReader.Read(Sample.Text(server: $"arbitration_ip = {value}"));

        Assert.Null(file.Definition);
        Assert.Contains(file.Diagnostics, d => d.What == what);
    }

    /// <summary>An address of the cluster itself cannot show which node is cut off.</summary>
    [Fact]
    public void Read_AnAddressOfTheCluster_IsFatal()
    {
        var own = CmConfigReader.Read(Sample.Text()).Definition!.Nodes[0];
        var file = CmConfigReader.Read(Sample.Text(server: $"arbitration_ip = {own.KeepAliveAddresses[0]}"));

        Assert.Contains(file.Diagnostics, d => d.What.Contains($"belongs to {own.Id}", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("", null, true)]
    [InlineData("[CM_CHECKS]\nup, tcp 127.0.0.1:80\n[CM_OPTIONS]\nip:web, with=check:up", null, true)]
    [InlineData("[CM_SERVICES]\nnginx, nginx, nodes=all", "but the file has service:nginx", false)]
    [InlineData("[CM_NODE]\nnodename = w\nhostname = w\nkeep_alive_ip = 10.0.0.3\nwitness = 1", "no effect", true)]
    public void Read_BootAlone_IsForTwoNodesWithNothingButAddresses(string more, string? finding, bool isUsable)
    {
        var nodes = Enumerable
            .Range(1, 2)
            .Select(n => $"[CM_NODE]\nnodename = n{n}\nhostname = h{n}\nkeep_alive_ip = 10.0.0.{n}\n");

        var file = CmConfigReader.Read(
            $"[CM_SERVER]\nboot_alone = 1\n[CM_IPADDRS]\nweb, 10.0.0.9, nodes=all\n{string.Concat(nodes)}{more}\n"
        );

        Assert.Equal(isUsable, file.Definition is { BootsAlone: true });
        if (finding is null)
            Assert.Empty(file.Diagnostics);
        else
            Assert.Contains(finding, Assert.Single(file.Diagnostics).What, StringComparison.Ordinal);
    }
}
