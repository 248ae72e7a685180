using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Host.Scripts;

/// <summary><c>ipv6addr.sh</c> run as a script, between two hosts.</summary>
[Calm]
public sealed class Ipv6ScriptTests(ScriptHost host) : IClassFixture<ScriptHost>
{
    private const string Script = "ipv6addr.sh";
    private const string Address = "fd88::100";

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Start_AddressOfAnotherHost_GivenUpAgain()
    {
        await OnSecondAsync($"ip -6 addr add {Address}/64 dev eth0 nodad");
        await host.MustFailAsync("belongs to another host", Script, Address, "64", "eth0", "start");
        Assert.Equal("", await host.HoldersAsync(Address));
        await OnSecondAsync($"ip -6 addr del {Address}/64 dev eth0");
    }

    /// <summary>The neighbour knows the former owner's hardware address, and does not ask for a new one.</summary>
    [Fact]
    public async Task Start_FreeAddress_UsableWhenTheScriptEndsAndAdvertised()
    {
        await OnSecondAsync($"ip -6 neigh replace {Address} lladdr 02:00:00:88:00:99 nud stale dev eth0");
        await host.MustAsync(Script, Address, "64", "'nosuch0|eth0'", "start");
        // Checks only this address. The host's own ones may still be in duplicate detection after its boot.
        Assert.DoesNotContain(
            "tentative",
            await host.ShellAsync($"ip -6 addr show dev eth0 to {Address}"),
            StringComparison.Ordinal
        );
        await Wait.UntilAsync(
            async () =>
                (await OnSecondAsync($"ip -6 neigh show {Address}")).Contains(
                    "lladdr 02:00:00:88:00:0b",
                    StringComparison.Ordinal
                ),
            Test
        );
        Assert.Equal("0\n", await host.ShellAsync("cat /proc/sys/net/ipv6/conf/eth0/ndisc_notify"));
        await host.MustAsync(Script, Address, "64", "eth0", "start");
        await host.MustAsync(Script, Address, "64", "eth0", "status");
        await host.MustAsync(Script, Address, "64", "eth0", "stop");
        Assert.Equal(3, (await host.RunAsync(Script, Address, "64", "eth0", "status")).ExitCode);
        await host.MustFailAsync("use ipv4addr.sh", Script, "10.88.0.100", "24", "eth0", "start");
    }

    private async Task<string> OnSecondAsync(string text) =>
        (await host.Second.RunAsync(["bash", "-c", text], Test)).Output;
}
