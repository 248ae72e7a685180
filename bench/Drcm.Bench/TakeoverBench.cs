using Drcm.Integration.Tests.Stories.Clusters;

namespace Drcm.Bench;

/// <summary>Measures how long a client of a floating address waits if its host fails without warning.</summary>
internal static class TakeoverBench
{
    public const int RunsDefault = 10;

    /// <param name="whose">Which host fails: that of the leader, or another one.</param>
    /// <param name="how">How the host fails.</param>
    /// <param name="holdsAudit">Whether no node can write its audit history during the runs. This must not change the
    /// results.</param>
    public static async Task RunAsync(
        ClusterTiming timing,
        int runs,
        Victim whose,
        Fate how = Fate.PowerOff,
        bool holdsAudit = false
    )
    {
        await using var cluster = await ClusterOfHosts.StartAsync(
            timing,
            ClusterConfiguration.Text(timing),
            _ => { },
            CancellationToken.None
        );
        using var held = holdsAudit ? await HeldAudits.TakeAsync(cluster) : null;
        using var observer = cluster.Observe();
        var answers = new List<double>();
        var silences = new List<double>();
        for (var run = 1; run <= runs; run++)
        {
            var (answer, silence) = await OnceAsync(cluster, whose, how);
            answers.Add(answer.TotalMilliseconds);
            silences.Add(silence.TotalMilliseconds);
            Console.WriteLine(
                $"run {run, 3}: {answer.TotalMilliseconds, 7:0} ms, client silent for {silence.TotalMilliseconds:0} ms"
            );
        }
        Console.WriteLine();
        Console.WriteLine($"{"", -32}{"min", 9}{"median", 9}{"max", 9}");
        Row($"{(how == Fate.PowerOff ? "host gone" : "daemon frozen")} to first answer, ms", answers);
        Row("silence as the client saw it, ms", silences);
        Console.WriteLine(
            $"D = {timing.DeadAfter.TotalMilliseconds:0} ms ({timing.DeadCount} x {timing.IntervalMs} ms); "
                + $"samples with two holders: {observer.DoubleSamples} of {observer.Samples}"
        );
    }

    private static async Task<(TimeSpan Answer, TimeSpan Silence)> OnceAsync(
        ClusterOfHosts cluster,
        Victim whose,
        Fate how
    )
    {
        var none = CancellationToken.None;
        await BeHealthyAsync(cluster);
        var leader = await cluster.LeaderAsync(none);
        var victim = cluster.Daemons.First(d => (d.Name == leader) == (whose == Victim.Leader));
        using var asker = cluster.Network.Client.Ask(ClusterConfiguration.AddressOf(victim.Host.Number));
        await cluster.WithinTimeoutAsync(
            "the owner answers",
            ct => asker.FirstAsync(h => h == victim.Name, TimeSpan.Zero, ct),
            none
        );
        var gone = cluster.Network.Now;
        if (how == Fate.PowerOff)
            await victim.PowerOffAsync(none);
        else
            await victim.FreezeUntilDeadAsync(none);
        var first = await cluster.WithinTimeoutAsync(
            "another node answers",
            ct => asker.FirstAsync(h => h != victim.Name, gone, ct),
            none
        );
        var last = asker.Answers.Last(a => a.Host == victim.Name);
        return (first.ReceivedAt - gone, first.ReceivedAt - last.ReceivedAt);
    }

    /// <summary>Restarts daemons that have ended, as their systemd unit would. If leases are short and several daemons
    /// compete for the processor, a start can take longer than a lease, which ends the daemon.</summary>
    internal static async Task BeHealthyAsync(ClusterOfHosts cluster)
    {
        var none = CancellationToken.None;
        foreach (var daemon in cluster.Daemons.Where(d => !d.Host.IsOn))
            await daemon.Host.PowerOnAsync(none);
        await cluster.Network.HealAsync(none);
        await cluster.UntilAsync(
            "everything runs at home",
            async limit =>
            {
                foreach (var daemon in cluster.Daemons.Where(d => !d.IsRunning))
                    await daemon.StartAsync(limit);
                foreach (var daemon in cluster.Daemons)
                {
                    if (await Operator.AttendAsync(daemon, limit) is not { } status || !ClusterOfHosts.IsAtHome(status))
                        return false;
                }
                return true;
            },
            none
        );
    }

    internal static void Row(string name, List<double> values)
    {
        values.Sort();
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{name, -32}{values[0], 9:0}{values[values.Count / 2], 9:0}{values[^1], 9:0}"
            )
        );
    }
}

internal enum Victim
{
    Follower,
    Leader,
}

internal enum Fate
{
    PowerOff,

    /// <summary>The daemon receives SIGSTOP and does not continue. The deadline timer ends it, and the guard releases
    /// its resources.</summary>
    Freeze,
}
