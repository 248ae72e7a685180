using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;

namespace Drcm.Bench;

/// <summary>Measures the takeover of many floating addresses from one host that loses its power: first drcm with a
/// witness, then keepalived with the same addresses on the same machine.</summary>
internal static class ManyAddresses
{
    public const int RunsDefault = 3;

    public const int AddressesMax = 2_000;

    /// <summary>Time for the first garbage collections and compilations, which do not count as idle.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(12);

    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(15);

    public static async Task RunAsync(ClusterTiming timing, int addresses, int runs)
    {
        IPAddress[] all = [.. Enumerable.Range(0, addresses).Select(TestNetwork.ManyAddress)];
        Console.WriteLine(
            $"{addresses} addresses on one host, whose power is cut; {runs} runs; times in ms, median (longest)"
        );
        await DrcmAsync(timing, all, runs);
        if (Keepalived.IsInstalled)
            await Keepalived.RunAsync(all, runs, MeasureAsync);
        else
            Console.WriteLine("keepalived is not installed: no comparison");
    }

    private static async Task DrcmAsync(ClusterTiming timing, IPAddress[] addresses, int runs)
    {
        var none = CancellationToken.None;
        await using var cluster = await ClusterOfHosts.StartAsync(
            timing,
            ManyConfiguration.Text(timing, addresses),
            _ => { },
            none
        );
        var begun = cluster.Network.Now;
        await cluster.UntilAllAsync("everything runs at home", ClusterOfHosts.IsAtHome, none);
        var ready = cluster.Network.Now - begun;
        try
        {
            await MeasureAsync("drcm", cluster.Network, addresses, runs, ready, () =>
                TakeoverBench.BeHealthyAsync(cluster)
            );
        }
        catch (TimeoutException e)
        {
            throw new TimeoutException(await cluster.TellAsync(e.Message, none), e);
        }
    }

    /// <param name="again">Restarts a host that was switched off, with all its addresses.</param>
    private static async Task MeasureAsync(
        string name,
        TestNetwork network,
        IPAddress[] addresses,
        int runs,
        TimeSpan ready,
        Func<Task> again
    )
    {
        var none = CancellationToken.None;
        var (owner, backup) = (network.Hosts[0], network.Hosts[1]);
        var share = await ShareAtRestAsync(network, owner);
        var (first, last) = (new List<double>(), new List<double>());
        for (var run = 1; run <= runs; run++)
        {
            if (run > 1)
                await again();
            using var asker = await network.Client.AskAllAsync(addresses, none);
            await WithinTimeoutAsync(asker, owner.Name);
            var gone = network.Now;
            await owner.PowerOffAsync(none);
            var answers = await WithinTimeoutAsync(asker, backup.Name);
            first.Add((answers[0] - gone).TotalMilliseconds);
            last.Add((answers[^1] - answers[0]).TotalMilliseconds);
            Console.WriteLine($"{name}, run {run}: first answer after {first[^1]:0} ms, last {last[^1]:0} ms later");
        }
        Console.WriteLine(
            $"{"", -12}{"first answer", 16}{"last after that", 18}{"all at home", 14}{"% of a core at rest", 22}"
        );
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{name, -12}{Middle(first), 16}{Middle(last), 18}{ready.TotalMilliseconds, 14:0}{share, 22:0.00}"
            )
        );
    }

    private static async Task<TimeSpan[]> WithinTimeoutAsync(AddressesAsker asker, string host)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        try
        {
            return await asker.AllAsync(host, timeout.Token);
        }
        catch (OperationCanceledException e)
        {
            throw new TimeoutException($"{host} has answered for {asker.Answered(host)} addresses only", e);
        }
    }

    private static async Task<double> ShareAtRestAsync(TestNetwork network, TestHost host)
    {
        await Task.Delay(WarmUp);
        var (before, begun) = (SecondsOf(host), network.Now);
        await Task.Delay(Rest);
        return (SecondsOf(host) - before) / (network.Now - begun).TotalSeconds * 100;
    }

    /// <summary>Processor time of all processes on the host: the daemon with its guard, or keepalived with its
    /// child.</summary>
    private static double SecondsOf(TestHost host)
    {
        var space = new FileInfo($"{host.FirstProcess}/ns/pid").LinkTarget;
        return Directory
            .EnumerateDirectories("/proc")
            .Where(d => char.IsAsciiDigit(Path.GetFileName(d)[0]))
            .Sum(process =>
            {
                try
                {
                    return new FileInfo($"{process}/ns/pid").LinkTarget == space
                        ? ProcessCost.Of(int.Parse(Path.GetFileName(process), CultureInfo.InvariantCulture)).Seconds
                        : 0;
                }
                catch (IOException)
                {
                    // The process has just ended.
                    return 0;
                }
            });
    }

    private static string Middle(List<double> values)
    {
        values.Sort();
        return string.Create(CultureInfo.InvariantCulture, $"{values[values.Count / 2]:0} ({values[^1]:0})");
    }
}
