using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Resources.Addresses;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Addresses;

public sealed class NetworkProgramsTests
{
    [Theory]
    [InlineData("initialized", true)]
    [InlineData("configuring", true)]
    [InlineData("configured", true)]
    [InlineData("failed", true)]
    [InlineData("unmanaged", false)]
    [InlineData("pending", false)]
    public void Hint_StateOfNetworkd_NamesItsFileIfItManagesTheInterface(string state, bool isNamed)
    {
        using var root = new TemporaryDirectory();
        root.Make("run/systemd/netif/links");
        root.Write("run/systemd/netif/links/1", $"ADMIN_STATE={state}\nNETWORK_FILE=/run/systemd/network/9.network\n");

        var hint = NetworkPrograms.Hint("lo", root.Root);

        Assert.Equal(isNamed, hint.EndsWith(" /etc/systemd/network/9.network.d/drcm.conf", StringComparison.Ordinal));
    }
}
