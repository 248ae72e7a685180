using System.Diagnostics;
using System.Text;
using Drcm.Cli.Shell.Forecasts;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Forecasts;

namespace Drcm.Bench;

/// <summary>Measures what a look ahead costs in a large cluster: ten groups and sixty single resources on each
/// node.</summary>
internal static class PlanBench
{
    public const int NodesDefault = 100;

    private const int Groups = 10;
    private const int Singles = 60;
    private const int Rounds = 9;

    public static void Run(int nodes)
    {
        var state = PredictedView.AfterStart(CmConfigReader.Read(Text(nodes)).Definition!);
        Console.WriteLine($"{nodes} nodes, {state.Slots.Count} resources");
        var second = new NodeId("n2");
        Measure("  plan of a standby, ms", state, new WhatIf.Commanded(new SetStandby(second)));
        Measure("  plan of a node's loss, ms", state, new WhatIf.NodeLost(second));
        var group = state.Slots.Keys.First(s => s.Home == second && s.Resource.Kind == ResourceKind.Filesystem);
        Measure("  plan of a group's move, ms", state, new WhatIf.Commanded(new RequestMove(group, new NodeId("n3"))));
        var view = PredictedView.Of(state, DateTimeOffset.UnixEpoch);
        Rows("  one decision of the leader, ms", () => Decider.Decide(state, new Observe(view)));
        var (few, many) = (MedianOfEachLoss(1_000), MedianOfEachLoss(10_000));
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"simulate --each with 3 nodes, s of processor time: {few:0.00} for 1,000 resources, {many:0.00} for "
                    + $"10,000; ratio {many / few:0}"
            )
        );
    }

    /// <summary>The first run is for the compiler, as in <see cref="Rows"/>.</summary>
    private static double MedianOfEachLoss(int resources) =>
        Enumerable.Repeat(resources, 4).Select(EachLoss).ToArray().Skip(1).Order().ElementAt(1);

    /// <summary>One in five resources is an address, the others are services. Each node backs up all that it does not
    /// have.</summary>
    private static double EachLoss(int resources)
    {
        var all = Enumerable.Range(0, resources).ToLookup(i => i % 5 == 0);
        string Lists(string key, int node, IEnumerable<int> these) =>
            $"""
                node_{key} = {string.Join(',', these.Where(i => i / 5 % 3 == node).Select(i => $"r{i}"))}
                node_backup_{key} = {string.Join(
                    ',',
                    these.Where(i => i / 5 % 3 != node).Select(i => $"n{i / 5 % 3}:r{i}")
                )}
                """;
        var text = string.Join(
            '\n',
            [
                "[CM_SERVER]\n[CM_IPADDRS]",
                .. all[true].Select(i => $"r{i}, 10.1.{i / 250}.{(i % 250) + 1}, 16, eth0, /etc/ip.sh"),
                "[CM_SERVICES]",
                .. all[false].Select(i => $"r{i}, r{i}, /etc/service.sh"),
                .. Enumerable
                    .Range(0, 3)
                    .Select(n =>
                        $"[CM_NODE]\nnodename = n{n}\nhostname = h{n}\nkeep_alive_ip = 192.0.2.{n + 1}\n"
                        + $"{Lists("floating_ip_addrs", n, all[true])}\n{Lists("services", n, all[false])}"
                    ),
            ]
        );
        var before = Environment.CpuUsage.TotalTime;
        _ = Losses.Of(
            new Imagined(
                PredictedView.AfterStart(CmConfigReader.Read(text).Definition!),
                RunTimes.None,
                DateTimeOffset.UnixEpoch
            )
        );
        return (Environment.CpuUsage.TotalTime - before).TotalSeconds;
    }

    private static void Measure(string name, ClusterState state, WhatIf happens) =>
        Rows(name, () =>
            new Forecast(state, PredictedView.Of(state, DateTimeOffset.UnixEpoch), RunTimes.None).After(happens)
        );

    private static void Rows(string name, Action run)
    {
        // Packages are compiled before they run, so the compiler's time does not count here.
        for (var i = 0; i < Rounds; i++)
            run();
        var (times, busy) = (new double[Rounds], new double[Rounds]);
        for (var i = 0; i < Rounds; i++)
        {
            var (started, before) = (Stopwatch.GetTimestamp(), Environment.CpuUsage.TotalTime);
            run();
            times[i] = Stopwatch.GetElapsedTime(started).TotalMilliseconds;
            busy[i] = (Environment.CpuUsage.TotalTime - before).TotalMilliseconds;
        }
        Array.Sort(times);
        Array.Sort(busy);
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{name, -34} median {times[Rounds / 2]:0.0}, {times[0]:0.0} to {times[^1]:0.0}; "
                    + $"processor time {busy[Rounds / 2]:0.0}"
            )
        );
    }

    private static string Text(int nodes)
    {
        var (disks, addresses, applications, groups, homes) = (
            new StringBuilder(),
            new StringBuilder(),
            new StringBuilder(),
            new StringBuilder(),
            new StringBuilder()
        );
        for (var node = 1; node <= nodes; node++)
        {
            for (var i = 1; i <= Groups; i++)
            {
                var name = $"g{node}x{i}";
                disks.Append(
                    CultureInfo.InvariantCulture,
                    $"{name}, /dev/{name}, /srv/{name}, /etc/fs.sh --type ext4\n"
                );
                addresses.Append(CultureInfo.InvariantCulture, $"{name}, 10.{node}.0.{i}, 24, eth0, /etc/ip.sh\n");
                applications.Append(CultureInfo.InvariantCulture, $"{name}, root:root, true, true, true\n");
                applications.Append(CultureInfo.InvariantCulture, $"{name}b, root:root, true, true, true\n");
                groups.Append(
                    CultureInfo.InvariantCulture,
                    $"{name}, filesystem:{name}, ip:{name}, application:{name}, application:{name}b\n"
                );
            }
            for (var i = 1; i <= Singles; i++)
                applications.Append(CultureInfo.InvariantCulture, $"a{node}x{i}, root:root, true, true, true\n");
            var next = node % nodes + 1;
            var (own, single) = (Names("g", node, Groups), Names("a", node, Singles));
            homes.Append(
                CultureInfo.InvariantCulture,
                $"""
                [CM_NODE]
                nodename = n{node}
                hostname = h{node}
                keep_alive_ip = 10.200.{node}.1
                node_groups = {string.Join(',', own)}
                node_applications = {string.Join(',', single)}
                node_backup_groups = {string.Join(',', Names("g", next, Groups).Select(g => $"n{next}:{g}"))}
                node_backup_applications = {string.Join(',', Names("a", next, Singles).Select(a => $"n{next}:{a}"))}

                """
            );
        }
        return $"[CM_SERVER]\n[CM_FILESYSTEMS]\n{disks}[CM_IPADDRS]\n{addresses}[CM_APPLICATIONS]\n{applications}"
            + $"[CM_GROUPS]\n{groups}{homes}";
    }

    private static IEnumerable<string> Names(string kind, int node, int count) =>
        Enumerable.Range(1, count).Select(i => $"{kind}{node}x{i}");
}
