using Drcm.Chaos.Files;
using Drcm.Chaos.Observation;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Views.Status.Findings;
using Drcm.TestHosts;

namespace Drcm.Chaos.Disks;

/// <summary>Injects the fault of a step, and checks what drcm promises while it lasts.</summary>
/// <param name="tell">Receives what has been measured.</param>
internal sealed class DiskPromises(DiskCluster hosts, ResourceObserver watch, Action<string> tell)
{
    /// <summary>A failover needs an election and a few entries of the log, and each of them several flushes.</summary>
    private const int FlushesOfAFailover = 40;

    /// <summary>A node of a pair also begins a new log.</summary>
    private const int FlushesOfGoingAlone = 100;

    /// <summary>For a failover, without the time of its flushes. It allows for a busy machine.</summary>
    private static readonly TimeSpan FailoverLimit = TimeSpan.FromSeconds(6);

    private static readonly TimeSpan FindingLimit = TimeSpan.FromSeconds(30);

    /// <summary>For a pair whose one node cannot write.</summary>
    private static readonly TimeSpan HandoverLimit = TimeSpan.FromSeconds(15);

    /// <summary>Short enough for writes between two power cuts, and long enough for a cut to hit one.</summary>
    private static readonly TimeSpan FlushBeforePowerCuts = TimeSpan.FromMilliseconds(80);

    private readonly List<string> _broken = [];

    private ClusterOfHosts Cluster => hosts.Cluster;

    /// <returns>The promises that were broken. The disks may still have their fault, and hosts may be off.</returns>
    public async Task<IReadOnlyList<string>> CheckAsync(DiskStep step, CancellationToken cancellationToken)
    {
        _broken.Clear();
        var disk = hosts.Disks[step.Host - 1];
        switch (step.Fault)
        {
            case DiskFault.Slow:
                disk.Slow(step.Flush);
                await NothingMovesAsync(step.Hold, cancellationToken);
                break;
            case DiskFault.SlowFailover:
                SlowAll(step.Flush);
                var flushes = hosts.IsPair ? FlushesOfGoingAlone : FlushesOfAFailover;
                await FailsOverAsync(FailoverLimit + (flushes * step.Flush), cancellationToken);
                break;
            case DiskFault.PauseOfOne:
                disk.Pause();
                await hosts.HoldAsync(step.Hold, cancellationToken);
                break;
            case DiskFault.PauseOfAll:
                foreach (var each in hosts.Disks)
                    each.Pause();
                await NothingMovesAsync(step.Hold, cancellationToken);
                break;
            case DiskFault.Hang:
                disk.Pause();
                await IsNoticedAsync(Cluster.Daemons[step.Host - 1], cancellationToken);
                break;
            case DiskFault.Errors:
                disk.Fail();
                await IsNoticedAsync(Cluster.Daemons[step.Host - 1], cancellationToken);
                disk.Heal();
                if (!await disk.IsWritableAsync(cancellationToken))
                    await Cluster.Daemons[step.Host - 1].PowerOffAsync(cancellationToken);
                break;
            case DiskFault.PowerCuts:
                SlowAll(FlushBeforePowerCuts);
                foreach (var number in step.Hosts)
                {
                    await hosts.HoldAsync(step.Hold / step.Hosts.Length, cancellationToken);
                    await Cluster.Daemons[number - 1].PowerOffAsync(cancellationToken);
                }
                break;
        }
        return [.. _broken];
    }

    private void SlowAll(TimeSpan flush)
    {
        foreach (var disk in hosts.Disks)
            disk.Slow(flush);
    }

    /// <summary>The address answers all the time, and nothing moves, also not when the disks have recovered.</summary>
    private async Task NothingMovesAsync(TimeSpan hold, CancellationToken cancellationToken)
    {
        using var client = Cluster.Network.Client.Ask(RowGroups.Front);
        var (since, moves) = (hosts.Now, Moves());
        await hosts.HoldAsync(hold, cancellationToken);
        await hosts.HealAsync(cancellationToken);
        await hosts.HoldAsync(2 * Cluster.Timing.DeadAfter, cancellationToken);
        var answers = client.Answers;
        var atTheEnd = hosts.Now - (answers.Count == 0 ? since : answers[^1].ReceivedAt);
        var silence = new[] { client.LongestSilence(since), atTheEnd }.Max();
        // The client may miss as much as the observer.
        if (silence > TestHosts.Observation.GapMax)
            _broken.Add($"the address was silent for {Seconds(silence)}");
        if (Moves() != moves)
            _broken.Add("a resource has moved");
    }

    /// <summary>The leader loses its power if it has an address, because that takes an election too.</summary>
    private async Task FailsOverAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        await hosts.HoldAsync(Cluster.Timing.DeadAfter, cancellationToken);
        var status = await ClusterOfHosts.TryStatusAsync(Cluster.Daemons[0], cancellationToken);
        var owner = Cluster.Daemons[status?.Cluster.Leader == Cluster.Daemons[1].Name ? 1 : 0];
        await owner.PowerOffAsync(cancellationToken);
        await IsServedWithoutAsync(owner, limit, cancellationToken);
    }

    /// <summary>Another node reports the sick one. Of two nodes, the healthy one serves.</summary>
    private async Task IsNoticedAsync(HostDaemon sick, CancellationToken cancellationToken)
    {
        var since = hosts.Now;
        if (hosts.IsPair)
            await IsServedWithoutAsync(sick, HandoverLimit, cancellationToken);
        var other = Cluster.Daemons.First(daemon => daemon != sick);
        if (await hosts.WithinAsync(FindingLimit - (hosts.Now - since), IsReportedAsync, cancellationToken))
            tell($"{other.Name} reports {sick.Name} after {Seconds(hosts.Now - since)}");
        else
            _broken.Add($"{other.Name} reports nothing about {sick.Name} within {Seconds(FindingLimit)}");

        async Task<bool> IsReportedAsync() =>
            await ClusterOfHosts.TryStatusAsync(other, cancellationToken) is { } status
            && Health.About(status, sick.Name).Any(finding => finding.Severity != HealthLevel.Good);
    }

    /// <summary>The address whose home is that node, the first or the second, answers from another host.</summary>
    private async Task IsServedWithoutAsync(HostDaemon home, TimeSpan limit, CancellationToken cancellationToken)
    {
        using var client = Cluster.Network.Client.Ask(home.Host.Number == 1 ? RowGroups.Front : RowGroups.Custom);
        var since = hosts.Now;
        if (await hosts.WithinAsync(limit, () => Task.FromResult(HasMoved(client)), cancellationToken))
            tell($"the address of {home.Name} has failed over after {Seconds(hosts.Now - since)}");
        else
            _broken.Add($"the address of {home.Name} has not failed over within {Seconds(limit)}");

        bool HasMoved(AddressAsker asker) => asker.Answers.Any(answer => answer.Host != home.Name);
    }

    private long Moves() => watch.Sights.Sum(sight => watch[sight].Moves);

    private static string Seconds(TimeSpan time) => FormattableString.Invariant($"{time.TotalSeconds:0.0} s");
}
