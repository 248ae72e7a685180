using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Drcm.TestHosts;

namespace Drcm.Chaos.Observation;

/// <summary>Compares what real daemons say of one address with the answers that a real client gets from it.</summary>
internal sealed class StatementCheck(ClusterOfHosts cluster, AddressAsker client, string resource)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>The interval of the monitors in the cm.cfg of a run.</summary>
    private static readonly TimeSpan MonitorInterval = TimeSpan.FromSeconds(1);

    private readonly ConcurrentQueue<string> _untruths = new();
    private int _statuses;
    private int _outages;

    public IEnumerable<string> Untruths => _untruths;

    public string Summary => $"compared {_statuses} statuses and {_outages} outages with the client's answers";

    private TimeSpan Tolerance => cluster.Timing.DeadAfter + MonitorInterval;

    /// <summary>Asks all daemons until the token is cancelled. "Running" and "healthy" need a recent answer.</summary>
    public Task WatchAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(cluster.Daemons.Select(daemon => WatchAsync(daemon, cancellationToken)));

    /// <summary>Compares the outages that a daemon has recorded since that time with the client's.</summary>
    public async Task CompareOutagesAsync(HostDaemon daemon, TimeSpan since, CancellationToken cancellationToken)
    {
        var now = cluster.Network.Now;
        var from = DateTimeOffset.UtcNow - (now - since);
        TimeSpan[] answered = [since, .. client.Answers.Select(a => a.ReceivedAt).Where(at => at >= since), now];
        var down = answered
            .Zip(answered.Skip(1), (one, next) => next - one)
            .Where(gap => gap > Interval)
            .Sum(gap => gap.TotalSeconds);
        // The history is written a moment after the log. Without a quorum, a whole outage enters the log at its end.
        var applied = (await cluster.StatusAsync(daemon, cancellationToken)).Cluster.Applied;
        await Wait.UntilAsync(
            async () => (long)(await AuditAsync(daemon, "--owners", cancellationToken))["applied"]! >= applied,
            cancellationToken
        );
        var outages = (await AuditAsync(daemon, "--outages", cancellationToken))["outages"]!
            .AsArray()
            .Where(outage => !((DateTimeOffset?)outage!["until"] < from))
            .ToArray();
        var said = outages.Sum(outage => (double)outage!["seconds"]!);
        var isExact = outages.All(outage => (bool?)outage!["is_exact"] != false);
        _outages += outages.Length;
        if (said - down > Tolerance.TotalSeconds || (isExact && down - said > Tolerance.TotalSeconds))
            _untruths.Enqueue($"{daemon.Name} has outages of {said:0.0} s for {resource}, and its client {down:0.0} s");
    }

    private async Task<JsonNode> AuditAsync(HostDaemon daemon, string option, CancellationToken cancellationToken)
    {
        var report = await daemon.Host.RunAsync(
            [
                "env",
                $"DOTNET_ROOT={HostDaemon.DotnetRoot}",
                TestPrograms.Cli,
                "audit",
                option,
                "--json",
                "--since=1h",
                $"--resource={resource}",
            ],
            cancellationToken
        );
        return report.ExitCode == 0
            ? JsonNode.Parse(report.Output)!
            : throw new InvalidOperationException($"drcm audit fails on {daemon.Name}: {report.Output}");
    }

    private async Task WatchAsync(HostDaemon daemon, CancellationToken cancellationToken)
    {
        var (awakeSince, process) = (cluster.Network.Now, daemon.ProcessId);
        while (true)
        {
            await Task.Delay(Interval, cancellationToken);
            var asked = cluster.Network.Now;
            var status = await ClusterOfHosts.TryStatusAsync(daemon, cancellationToken);
            // A daemon that has just started or resumed needs the same time to detect a fault.
            if (status is null || process != daemon.ProcessId || cluster.Network.Now - asked > Interval)
                (awakeSince, process) = (cluster.Network.Now, daemon.ProcessId);
            else if (asked - awakeSince > Tolerance)
                Compare(status, asked);
        }
    }

    private void Compare(ClusterStatus status, TimeSpan asked)
    {
        if (status.IsRemoved || status.Slots.FirstOrDefault(s => s.Resource == resource) is not { } slot)
            return;
        if (!slot.IsRunning && Health.Of(status).Level != HealthLevel.Good)
            return;
        // The client learns of a new owner a moment after the log.
        if (status.At - slot.Since < Tolerance)
            return;
        Interlocked.Increment(ref _statuses);
        if (!client.Answers.Any(answer => answer.Host == slot.Owner && answer.ReceivedAt >= asked - Tolerance))
            _untruths.Enqueue(
                $"{status.Cluster.Node} says that {resource} runs on {slot.Owner}, which does not answer"
            );
    }
}
