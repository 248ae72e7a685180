using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Xunit;

namespace Drcm.Property.Tests.Configuration.Describing;

/// <summary>Three nodes with keep-alives in 10.1.0.0/24 on eth1. In the addresses, N is the number of the host.
/// </summary>
public sealed class SecondNetworkTests
{
    private const string Clients = "eth0 10.0.0.N/24";

    [Fact]
    public void Find_SeveralNetworks_TakesThatOfTheFloatingAddress() =>
        Assert.Equal(
            Enumerable.Range(1, 3).Select(n => $"keep_alive_ip = 10.1.0.{n}, 10.0.0.{n}  # n{n}"),
            Find(_ => $"eth2 1.2.3.N/24,eth0 10.0.0.50/24,{Clients}")!.Lines
        );

    [Theory]
    [InlineData("eth0 10.0.0.50/24")]
    [InlineData("inner0 172.17.0.1/16")]
    [InlineData("docker0 172.17.0.N/16")]
    [InlineData("br-0123456789ab 172.18.0.N/16")]
    [InlineData("tun0 10.8.0.N/24")]
    [InlineData("lo 10.0.0.N/24")]
    [InlineData("eth0 169.254.0.N/16")]
    [InlineData("eth0 fe80::N/64")]
    [InlineData("eth0 10.0.N.1/24")]
    [InlineData("eth1 10.0.0.N/24")]
    [InlineData("eth0 10.1.0.1N/24")]
    public void Find_NoSecondPath_AdvisesNothing(string address) => Assert.Null(Find(_ => address));

    [Fact]
    public void Find_OneHostIsNotInTheNetwork_AdvisesNothing() =>
        Assert.Null(Find(n => n < 3 ? Clients : "eth0 192.0.2.3/24"));

    [Fact]
    public void Find_OnlyOneHostIsKnown_GuessesNoAddress() =>
        Assert.Equal(
            ["keep_alive_ip = 10.1.0.2, 10.0.0.2  # n2"],
            Find(n => n == 2 ? Clients : null)!.Lines.Where(line => line[0] != '#')
        );

    [Fact]
    public void Find_OthersUseBothNetworks_NamesOnlyTheNewNode() =>
        Assert.Equal(["keep_alive_ip = 10.1.0.3, 10.0.0.3  # n3"], Find(_ => Clients, withBoth: 2)!.Lines);

    [Fact]
    public void Find_AllUseBothNetworks_AdvisesNothing() => Assert.Null(Find(_ => Clients, withBoth: 3));

    /// <param name="further">The other addresses of a host; null: they are not known.</param>
    private static SecondNetwork? Find(Func<int, string?> further, int withBoth = 0)
    {
        int[] numbers = [1, 2, 3];
        var nodes = numbers.Select(n =>
            $"[CM_NODE]\nnodename = n{n}\nhostname = h{n}\n"
            + $"keep_alive_ip = 10.1.0.{n}{(n <= withBoth ? $", 10.0.0.{n}" : "")}\n"
        );
        var file = CmConfigReader.Read($"[CM_SERVER]\n[CM_IPADDRS]\nweb, 10.0.0.50, nodes=all\n{string.Concat(nodes)}");
        return SecondNetwork.Find(file.Definition!, [.. numbers.Where(n => further(n) is not null).Select(Host)]);

        NodeNetworks Host(int n) =>
            new(
                $"n{n}",
                [
                    .. $"eth1 10.1.0.N/24,{further(n)}"
                        .Replace("N", $"{n}", StringComparison.Ordinal)
                        .Split(',')
                        .Select(text => text.Split(' ', '/'))
                        .Select(w => new HostAddress(w[0], w[1], int.Parse(w[2], CultureInfo.InvariantCulture))),
                ]
            );
    }
}
