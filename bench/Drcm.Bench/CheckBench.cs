using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;

namespace Drcm.Bench;

/// <summary>Measures how long a client waits for a floating address when its service ends on one host. The service runs
/// on the other hosts all the time. Then keepalived is measured in the same way.</summary>
internal static class CheckBench
{
    public const int RunsDefault = 10;

    private const string Program = "frontend";

    private const int HealthPort = 8080;

    private static readonly IPAddress Address = TestNetwork.FloatingAddress(1);

    public static async Task RunAsync(int runs)
    {
        using var directory = new TemporaryDirectory();
        File.CreateSymbolicLink(directory[Program], "/bin/sleep");
        Console.WriteLine($"{"", -44}{"min", 9}{"median", 9}{"max", 9}");
        await DrcmAsync("drcm: process killed to first answer, ms", $"process {Program}", runs, host =>
            ProcessAsync(host, directory[Program])
        );
        await DrcmAsync(
            "drcm: URL answers 503 to first answer, ms",
            $"http://127.0.0.1:{HealthPort}/, check_interval=1, fall=2",
            runs,
            host => Task.FromResult<IService>(new HealthPage(host, HealthPort))
        );
        if (!Keepalived.IsInstalled)
        {
            Console.WriteLine("keepalived is not installed: no comparison");
            return;
        }
        await KeepalivedAsync(
            "keepalived: track_process, ms",
            $"vrrp_track_process alive {{\n process {Program}\n }}",
            "track_process",
            runs,
            directory[Program]
        );
        await KeepalivedAsync(
            "keepalived: track_script each second, ms",
            $"vrrp_script alive {{\n script \"/usr/bin/pgrep -x {Program}\"\n interval 1\n }}",
            "track_script",
            runs,
            directory[Program]
        );
    }

    private static async Task DrcmAsync(string name, string check, int runs, Func<TestHost, Task<IService>> serve)
    {
        var none = CancellationToken.None;
        var answers = new List<double>();
        // In one cluster, the address would stay away from a check that fails again and again.
        for (var run = 0; run < runs; run++)
        {
            await using var cluster = await ClusterOfHosts.StartAsync(
                ClusterTiming.Default,
                Configuration(check),
                _ => { },
                none,
                isPair: true
            );
            answers.AddRange(await MeasureAsync(cluster.Network, [run], serve));
        }
        Print(name, answers);
    }

    private static async Task KeepalivedAsync(string name, string tracked, string key, int runs, string program)
    {
        await using var network = await TestNetwork.CreateAsync(2, CancellationToken.None);
        var routers = new List<HostProcess>();
        foreach (var host in network.Hosts)
            routers.Add(
                await Keepalived.StartAsync(
                    host,
                    [Address],
                    $"global_defs {{\n script_user root\n enable_script_security\n}}\n{tracked}",
                    $"{key} {{\n alive\n }}"
                )
            );
        try
        {
            Print(name, await MeasureAsync(network, Enumerable.Range(0, runs), host => ProcessAsync(host, program)));
        }
        catch (OperationCanceledException)
        {
            // The process events of the kernel, which track_process needs, are not for hosts in namespaces.
            var lines = routers[0].Output.Split('\n');
            var failure = lines.FirstOrDefault(l => l.Contains("Failed", StringComparison.Ordinal));
            Console.WriteLine($"{name}: no answer; {failure}");
        }
    }

    private static async Task<List<double>> MeasureAsync(
        TestNetwork network,
        IEnumerable<int> runs,
        Func<TestHost, Task<IService>> serve
    )
    {
        var services = new List<IService>();
        foreach (var host in network.Hosts)
            services.Add(await serve(host));
        var answers = new List<double>();
        foreach (var run in runs)
        {
            using var asker = network.Client.Ask(Address);
            var owner = network.Hosts[0].Name;
            await FirstAsync(h => h == owner, TimeSpan.Zero);
            // The moment of the fault must not follow the rhythm of the checks.
            await Task.Delay(TimeSpan.FromMilliseconds(1500 + (run * 137 % 1000)));
            var begun = network.Now;
            await services[0].DisposeAsync();
            answers.Add((await FirstAsync(h => h != owner, begun) - begun).TotalMilliseconds);
            services[0] = await serve(network.Hosts[0]);

            async Task<TimeSpan> FirstAsync(Func<string, bool> isWanted, TimeSpan since)
            {
                using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
                return (await asker.FirstAsync(isWanted, since, timeout.Token)).ReceivedAt;
            }
        }
        foreach (var service in services)
            await service.DisposeAsync();
        return answers;
    }

    private static void Print(string name, List<double> answers)
    {
        answers.Sort();
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{name, -44}{answers[0], 9:0}{answers[answers.Count / 2], 9:0}{answers[^1], 9:0}"
            )
        );
    }

    private static async Task<IService> ProcessAsync(TestHost host, string program) =>
        new Killed(await host.StartAsync([program, "infinity"], CancellationToken.None));

    private static string Configuration(string check) =>
        $"""
            [CM_SERVER]
            http_port = 0
            [CM_CHECKS]
            frontend, {check}
            [CM_OPTIONS]
            ip:web, with=check:frontend
            [CM_IPADDRS]
            web, {Address}, 24, eth0, /etc/drcm/resources/ipv4addr.sh
            {Node(1, "node_floating_ip_addrs = web")}
            {Node(2, "node_backup_floating_ip_addrs = node1:web")}
            {Node(3, "node_backup_floating_ip_addrs = node1:web")}
            """;

    private static string Node(int number, string lists) =>
        $"[CM_NODE]\nnodename = node{number}\nhostname = node{number}\n"
        + $"keep_alive_ip = {TestNetwork.KeepAliveAddress(number)}\n{lists}\n";

    /// <summary>What works until it is disposed of.</summary>
    private interface IService : IAsyncDisposable;

    private sealed class Killed(HostProcess process) : IService
    {
        public ValueTask DisposeAsync()
        {
            process.Kill(9);
            return ValueTask.CompletedTask;
        }
    }

    /// <summary>Answers 200, and 503 after its disposal.</summary>
    private sealed class HealthPage : IService
    {
        private static readonly Dictionary<TestHost, HealthPage> All = [];

        private readonly System.Net.Sockets.Socket _listener;
        private volatile bool _isSick;

        public HealthPage(TestHost host, int port)
        {
            if (All.TryGetValue(host, out var former))
                former._listener.Dispose();
            All[host] = this;
            _listener = host.OpenSocket(
                System.Net.Sockets.AddressFamily.InterNetwork,
                System.Net.Sockets.SocketType.Stream,
                System.Net.Sockets.ProtocolType.Tcp
            );
            _listener.SetSocketOption(
                System.Net.Sockets.SocketOptionLevel.Socket,
                System.Net.Sockets.SocketOptionName.ReuseAddress,
                true
            );
            _listener.Bind(new IPEndPoint(IPAddress.Loopback, port));
            _listener.Listen();
            _ = Task.Run(ServeAsync);
        }

        public ValueTask DisposeAsync()
        {
            _isSick = true;
            return ValueTask.CompletedTask;
        }

        private async Task ServeAsync()
        {
            var buffer = new byte[4096];
            while (true)
            {
                try
                {
                    using var client = await _listener.AcceptAsync();
                    await client.ReceiveAsync(buffer);
                    await client.SendAsync(
                        Encoding.ASCII.GetBytes(
                            $"HTTP/1.1 {(_isSick ? "503 Sick" : "200 OK")}\r\nContent-Length: 0\r\n"
                                + "Connection: close\r\n\r\n"
                        )
                    );
                }
                catch (System.Net.Sockets.SocketException)
                {
                    if (!_listener.IsBound)
                        return;
                }
                catch (ObjectDisposedException)
                {
                    return;
                }
            }
        }
    }
}
