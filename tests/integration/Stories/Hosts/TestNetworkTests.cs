using Drcm.Integration.Tests.Cli;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Hosts;

[Calm]
public sealed class TestNetworkTests
{
    private static readonly IPAddress Floating = TestNetwork.FloatingAddress(0);

    /// <summary>Silence is noticed soon. An answer that must come ends the wait, so it may take long on a busy
    /// machine.</summary>
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task CreateAsync_ThreeHosts_EachItsNameFilesProcessesAndNeighbours()
    {
        await using var network = await CreateAsync(3);
        foreach (var host in network.Hosts)
        {
            await File.WriteAllTextAsync(Path.Combine(host.ConfigurationDirectory, "mark"), host.Name, Test);
            var seen = await RunAsync(
                host,
                """
                uname -n; cat /etc/drcm/mark; echo
                ls /etc/cron.d | wc -l; ls -d /proc/[0-9]* | wc -l; cat /proc/sys/kernel/random/boot_id
                """
            );
            var lines = seen.Output.Split('\n');
            Assert.Equal([host.Name, host.Name, "0"], lines[..3]);
            Assert.InRange(int.Parse(lines[3], System.Globalization.CultureInfo.InvariantCulture), 2, 8);
            Assert.Equal(host.BootId.ToString(), lines[4]);
            foreach (var other in network.Hosts)
                Assert.True(await host.IsAnsweredByAsync(other.Address, Timeout));
        }
        Assert.False(File.Exists("/etc/drcm/mark"));
        Assert.True(await network.Client.IsAnsweredByAsync(network.Hosts[2].Address, Timeout));
    }

    [Fact]
    public async Task PowerOffAsync_HostWithAddressAndProcess_AllGoneAtOnceDiskStays()
    {
        await using var network = await CreateAsync(2);
        var host = network.Hosts[0];
        using var observer = new AddressObserver(network, Floating);
        await RunAsync(host, $"ip addr add {Floating}/24 dev eth0; touch /var/spool/drcm/kept /var/run/drcm/lost");
        await using var process = await host.StartAsync(["sleep", "infinity"], Test);
        Assert.NotEqual(process.InnerId, process.OuterId);
        await observer.WaitForAsync(Floating, Test, host.Name);
        var boot = host.BootId;
        await host.PowerOffAsync(Test);
        await process.WaitForExitAsync(Test);
        await observer.WaitForAsync(Floating, Test);
        Assert.False(Directory.Exists($"/proc/{process.OuterId}"));
        Assert.False(await network.Client.IsAnsweredByAsync(host.Address, Soon));
        await host.PowerOnAsync(Test);
        Assert.NotEqual(boot, host.BootId);
        Assert.Equal(
            "kept\n",
            (await RunAsync(host, "ls /var/spool/drcm /var/run/drcm | grep -v :"))
                .Output.TrimStart('\n')
                .Replace("\n\n", "\n", StringComparison.Ordinal)
        );
        await AnswersAsync(network.Client.IsAnsweredByAsync, host);
    }

    /// <summary>A command for the host would otherwise run on this machine, and change its files.</summary>
    [Fact]
    public async Task RunAsync_AnotherProcessHasTheNumberOfAKilledHost_DoesNotRun()
    {
        const string last = "/proc/sys/kernel/ns_last_pid";
        Assert.SkipUnless(File.Exists(last), $"needs {last}");
        // Afterwards, the kernel goes on where it was. Otherwise other tests would soon meet the numbers of their ended
        // processes again.
        const string reuse = """
            kill -9 $1
            while [ -e /proc/$1 ]; do :; done
            next=$(<$2)
            until [ -e /proc/$1 ]; do echo $(($1 - 1)) >$2; sleep 600 >/dev/null & done
            echo $next >$2
            [ "$!" = $1 ] || { kill $(jobs -p); exit; }
            echo ready
            wait
            """;
        while (true)
        {
            await using var network = await CreateAsync(1);
            var first = Path.GetFileName(network.Hosts[0].FirstProcess);
            using var other = RunProgram.Start("bash", ["-c", reuse, "bash", first, last]);
            // Now and then, a process or thread of another test gets the number first, and may keep it.
            if (await other.StandardOutput.ReadLineAsync(Test) is null)
                continue;

            Assert.NotEqual(0, (await network.Hosts[0].RunAsync(["true"], Test)).ExitCode);
            await network.DisposeAsync();
            Assert.True(Directory.Exists($"/proc/{first}"));
            other.Kill(entireProcessTree: true);
            return;
        }
    }

    [Fact]
    public async Task CutLinkAsync_EitherDirection_SilentUntilRestored()
    {
        await using var network = await CreateAsync(2);
        var (a, b) = (network.Hosts[0], network.Hosts[1]);
        foreach (var direction in Enum.GetValues<LinkDirection>())
        {
            await a.CutLinkAsync(direction, Test);
            Assert.False(await a.IsAnsweredByAsync(b.Address, Soon));
            Assert.Contains("LOWER_UP", (await RunAsync(a, "ip link show eth0")).Output, StringComparison.Ordinal);
            await a.RestoreLinkAsync(Test);
            await AnswersAsync(a.IsAnsweredByAsync, b);
        }
        await network.PartitionAsync([a], [b], Test);
        Assert.False(await a.IsAnsweredByAsync(b.Address, Soon));
        Assert.True(await network.Client.IsAnsweredByAsync(a.Address, Timeout));
        await network.HealAsync(Test);
        await AnswersAsync(a.IsAnsweredByAsync, b);
        await a.LoseFramesAsync(100, Test);
        Assert.False(await a.IsAnsweredByAsync(b.Address, Soon));
    }

    [Fact]
    public async Task Observers_AddressMoved_WhoHadItAndWhoAnswered()
    {
        await using var network = await CreateAsync(2);
        var (a, b) = (network.Hosts[0], network.Hosts[1]);
        using var observer = new AddressObserver(network, Floating) { ExpectsOverlap = true };
        using var asker = network.Client.Ask(Floating);
        await RunAsync(a, $"ip addr add {Floating}/24 dev eth0");
        await asker.FirstAsync(h => h == a.Name, TimeSpan.Zero, Test);
        await RunAsync(b, $"ip addr add {Floating}/24 dev eth0");
        await observer.WaitForAsync(Floating, Test, a.Name, b.Name);
        await RunAsync(a, $"ip addr del {Floating}/24 dev eth0");
        await observer.WaitForAsync(Floating, Test, b.Name);
        var moved = network.Now;
        await network.Client.RunAsync(["ip", "neigh", "flush", "dev", "eth0"], Test);
        var answer = await asker.FirstAsync(h => h == b.Name, moved, Test);
        Assert.True(answer.ReceivedAt > moved);
        Assert.True(observer.DoubleSamples > 0);
        Assert.True(observer.LongestOverlap > TimeSpan.Zero);
        Assert.True(asker.LongestSilence(TimeSpan.Zero) > TimeSpan.Zero);
    }

    private static async Task AnswersAsync(Func<IPAddress, TimeSpan, Task<bool>> isAnsweredBy, TestHost host)
    {
        // If the kernel could not resolve a neighbour, it asks again only after some time.
        while (!await isAnsweredBy(host.Address, Soon))
            Test.ThrowIfCancellationRequested();
    }

    private static Task<ToolResult> RunAsync(TestHost host, string text) => host.RunAsync(["bash", "-c", text], Test);

    private static async Task<TestNetwork> CreateAsync(int hosts)
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        return await TestNetwork.CreateAsync(hosts, Test);
    }
}
