using System.Diagnostics;
using Drcm.Integration.Tests.Stories.Clusters;

namespace Drcm.Bench;

/// <summary>Measures what an idle witness of two nodes costs its machine, with the default timing: processor time,
/// memory and traffic of its daemon. A witness has no guard.</summary>
internal static class WitnessBench
{
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(20);

    public static async Task RunAsync(TimeSpan time)
    {
        var none = CancellationToken.None;
        var timing = ClusterTiming.Default;
        await using var cluster = await ClusterOfHosts.StartAsync(timing, Text(timing), _ => { }, none);
        await cluster.UntilAtHomeAsync(none);
        var witness = cluster.Daemons[2];
        using var loop = await SeparateAsync([.. cluster.Daemons.Take(2)], witness);
        await cluster.Network.ForwardOnAsync(witness.Host, processor: 0, none);
        await Task.Delay(WarmUp);
        var guard = await witness.Host.RunAsync(["pgrep", "-f", "drcmd guard"], none);
        if (guard.Output.Trim().Length > 0)
            throw new InvalidOperationException("the witness has a guard, which is not measured here");
        var before = ProcessCost.Of(witness.ProcessId).Seconds;
        var traffic = await TrafficAsync(witness);
        var started = cluster.Network.Now;
        await Task.Delay(time);
        var elapsed = (cluster.Network.Now - started).TotalSeconds;
        var share = (ProcessCost.Of(witness.ProcessId).Seconds - before) / elapsed * 100;
        var after = await TrafficAsync(witness);
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{share:0.00} % of a core, {ProcessCost.MiB(witness.ProcessId, "Rss"):0.0} MiB resident, "
                    + $"{ProcessCost.MiB(witness.ProcessId, "Anonymous"):0.0} of them its own"
            )
        );
        var leader = await cluster.LeaderAsync(none);
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"traffic: {(after.In - traffic.In) / elapsed / 1000:0.0} kB/s in, "
                    + $"{(after.Out - traffic.Out) / elapsed / 1000:0.0} kB/s out, over {elapsed:0} s; "
                    + $"keep-alives every {timing.IntervalMs} ms; {leader} leads the log"
            )
        );
    }

    /// <summary>A witness has its own machine, so here it gets its own processor, whose caches no other node keeps
    /// warm. A loop with idle priority keeps this processor awake, because the time that a virtual machine needs to
    /// wake up a processor must not count for the daemon.</summary>
    /// <returns>The loop. Dispose of it after the measurement.</returns>
    private static async Task<IdleLoop> SeparateAsync(IReadOnlyList<HostDaemon> nodes, HostDaemon witness)
    {
        var own = Environment.ProcessorCount - 1;
        if (own == 0)
            throw new InvalidOperationException("this needs two processors: one is the witness's");
        foreach (var node in nodes)
            await PutAsync(node.ProcessId, $"0-{own - 1}");
        await PutAsync(witness.ProcessId, $"{own}");
        return new IdleLoop(own);
    }

    private static async Task PutAsync(int process, string processors)
    {
        using var taskset = Process.Start(
            new ProcessStartInfo("taskset", ["--all-tasks", "--cpu-list", "--pid", processors, $"{process}"])
            {
                UseShellExecute = false,
                RedirectStandardOutput = true,
            }
        )!;
        await taskset.StandardOutput.ReadToEndAsync();
        await taskset.WaitForExitAsync();
        if (taskset.ExitCode != 0)
            throw new InvalidOperationException($"taskset could not put process {process} on processor {processors}");
    }

    private sealed class IdleLoop(int processor) : IDisposable
    {
        private readonly Process _process = Process.Start(
            "chrt",
            ["--idle", "0", "taskset", "--cpu-list", $"{processor}", "sh", "-c", "while :; do :; done"]
        );

        public void Dispose()
        {
            _process.Kill();
            _process.Dispose();
        }
    }

    private static async Task<(double In, double Out)> TrafficAsync(HostDaemon of)
    {
        var text = (await of.Host.RunAsync(["cat", "/proc/net/dev"], CancellationToken.None)).Output;
        var words = text.Split('\n')
            .First(l => l.Contains("eth0:", StringComparison.Ordinal))
            .Split(':')[1]
            .Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return (
            double.Parse(words[0], CultureInfo.InvariantCulture),
            double.Parse(words[8], CultureInfo.InvariantCulture)
        );
    }

    internal static string Text(ClusterTiming timing) =>
        $"""
            [CM_SERVER]
            keep_alive_interval_ms = {timing.IntervalMs}
            dead_node_count = {timing.DeadCount}
            logfile = drcm.log
            [CM_IPADDRS]
            front1, {ClusterConfiguration.AddressOf(1)}, 24, eth0, /etc/drcm/resources/ipv4addr.sh
            [CM_NODE]
            nodename = node1
            hostname = node1
            keep_alive_ip = 10.88.0.11
            node_floating_ip_addrs = front1
            [CM_NODE]
            nodename = node2
            hostname = node2
            keep_alive_ip = 10.88.0.12
            node_backup_floating_ip_addrs = node1:front1
            [CM_NODE]
            nodename = node3
            hostname = node3
            keep_alive_ip = 10.88.0.13
            witness = 1
            """;
}
