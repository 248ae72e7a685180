using System.Diagnostics;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.TestHosts;

namespace Drcm.Bench;

/// <summary>Measures what one slow voter of three costs the others: the time for an operator's command, and whether the
/// leader or their resources change.</summary>
internal static class SlowMemberBench
{
    private const int Commands = 100;

    /// <summary>Together, the commands last several times as long as any timeout.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(80);

    public static async Task RunAsync()
    {
        var none = CancellationToken.None;
        await using var ring = await RingCluster.CreateAsync(
            ClusterConfiguration.Nodes,
            addresses: 10,
            ClusterTiming.Default
        );
        var leader = ring.Hosts.DaemonOf((await ring.SettleAsync()).Cluster.Leader!);
        var slow = ring.Daemons.Last(d => d != leader);
        Console.WriteLine(
            $"{"time for a command, ms", -36}{"median", 8}{"longest", 9}{"new leader", 12}{"others moved", 14}"
        );
        await MeasureAsync("no member is slow");
        using (
            var delay = Process.Start(
                "strace",
                [
                    "-fqq",
                    "-o",
                    "/dev/null",
                    "-e",
                    "trace=fsync,fdatasync",
                    "-e",
                    "inject=fsync,fdatasync:delay_exit=200ms",
                    "-p",
                    $"{slow.ProcessId}",
                ]
            )
        )
        {
            await MeasureAsync("200 ms for each flush");
            delay.Kill();
        }
        foreach (var direction in new[] { LinkDirection.ToHost, LinkDirection.FromHost })
        {
            await slow.Host.LoseFramesAsync(30, none, direction);
            await MeasureAsync($"30 % of the packets {(direction == LinkDirection.ToHost ? "to" : "from")} it lost");
        }
        await slow.Host.RestoreLinkAsync(none);
        slow.Freeze();
        await MeasureAsync("paused");

        async Task MeasureAsync(string fault)
        {
            var before = await leader.Control.StatusAsync(none);
            var times = new List<double>();
            for (var i = 0; i < Commands; i++)
            {
                await Task.Delay(Pause, none);
                ControlRequest request = i % 2 == 0 ? new MaintenanceOnRequest() : new MaintenanceOffRequest();
                var began = Stopwatch.GetTimestamp();
                await leader.Control.CommandAsync(request, none);
                times.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
            }
            var after = await leader.Control.StatusAsync(none);
            var moved = before
                .Slots.Zip(after.Slots)
                .Count(s => s.First.Home != slow.Name && s.First.Token != s.Second.Token);
            times.Sort();
            Console.WriteLine(
                $"{fault, -36}{times[Commands / 2], 8:0.0}{times[^1], 9:0.0}"
                    + $"{(after.Cluster.Leader == leader.Name ? "no" : "yes"), 12}{moved, 14}"
            );
        }
    }
}
