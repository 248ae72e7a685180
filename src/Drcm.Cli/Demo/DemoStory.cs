using System.Diagnostics;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Cli.Demo;

/// <summary>The steps of the demo: the cluster is healthy, the owner's host is killed, a takeover follows, the host
/// returns, and the resources fail back.</summary>
internal sealed class DemoStory(
    DemoPlan plan,
    DemoDirectory directory,
    DemoCluster cluster,
    DemoOptions options,
    IDemoScreen screen
)
{
    /// <summary>Results of the steps that are done.</summary>
    public DemoResult Result { get; private set; } = DemoResult.Begin(plan.Running.Length);

    public async Task TellAsync(CancellationToken cancellationToken)
    {
        foreach (var remark in plan.Remarks)
            screen.Say(remark, Tone.Warn);
        var healthy = await StartAsync(cancellationToken);
        await PauseAsync(cancellationToken);
        var victim = Victim(healthy);
        var survivor = cluster.Hosts.First(host => host != victim);
        if (options.Stays)
            screen.Say($"see it in a browser, on the status page of {survivor.Node}: {PageOf(survivor)}", Tone.Good);
        var changesBefore = (await survivor.Control.StatusAsync(cancellationToken)).Cluster.LeaderChanges;
        await KillAsync(victim, healthy, cancellationToken);
        await PauseAsync(cancellationToken);
        await ReturnAsync(victim, healthy, cancellationToken);
        var after = await survivor.Control.StatusAsync(cancellationToken);
        Result = Result with
        {
            LeaderChanges = after.Cluster.LeaderChanges - changesBefore,
            Events = await CountEventsAsync(survivor, cancellationToken),
        };
        if (options.Stays)
            await StayAsync(survivor, cancellationToken);
        else
            await PauseAsync(cancellationToken);
    }

    /// <summary>Waits for Ctrl-C, which is the intended end here and not a failure.</summary>
    private async Task StayAsync(DemoHost asked, CancellationToken cancellationToken)
    {
        screen.Say(
            $"the cluster stays until you press Ctrl-C: {PageOf(asked)}, or drcm status --socket "
                + $"{asked.Control.SocketPath}"
        );
        await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private string PageOf(DemoHost host) =>
        $"http://{plan.Running.First(node => node.Id == host.Node).KeepAliveAddresses[0]}:{plan.HttpPort}/";

    private async Task<ClusterStatus> StartAsync(CancellationToken cancellationToken)
    {
        var first = plan.Running[0].KeepAliveAddresses[0];
        screen.Say($"{plan.Running.Length} daemons start on {first} and the addresses after it, in {directory.Path}");
        var started = Stopwatch.GetTimestamp();
        foreach (var host in cluster.Hosts)
            host.Start();
        var healthy = await cluster.UntilAsync(
            IsHealthy,
            options.StartTimeout,
            status =>
                status is null
                    ? "no daemon answers"
                    : $"not everything is running: {string.Join(" ", Health.Of(status).Sentences)}",
            cancellationToken
        );
        Result = Result with
        {
            HealthyMs = Milliseconds(Stopwatch.GetElapsedTime(started)),
            DetectionBoundMs = Math.Round(healthy.Cluster.DeadAfterMs, 1),
            Resources = healthy.Slots.Length,
        };
        screen.Say(
            $"healthy after {Seconds(Result.HealthyMs)}: "
                + $"{Count(healthy.Slots.Count(slot => slot.Phase == SlotPhase.Started))} running, "
                + $"leader is {healthy.Cluster.Leader}",
            Tone.Good
        );
        return healthy;
    }

    private async Task KillAsync(DemoHost victim, ClusterStatus healthy, CancellationToken cancellationToken)
    {
        var owned = healthy.Slots.Where(slot => slot.Owner == victim.Node.Value).ToList();
        var moving = owned.Where(slot => HasTakerBeside(slot, victim)).ToList();
        screen.Say(
            $"{victim.Node} owns most, {Count(owned.Count)}: its whole host is killed now (SIGKILL to the daemon and "
                + "to all that it started)",
            Tone.Bad
        );
        var marks = moving.Select(MarkOf).Distinct(StringComparer.Ordinal).ToList();
        var others = cluster.Hosts.Where(host => host != victim).Select(host => host.Node).ToList();
        var killed = victim.Kill();
        var taking = cluster.MarksUntilAsync(
            seen => marks.TrueForAll(mark => others.Exists(node => seen[node].Contains(mark))),
            TimeSpan.FromMilliseconds(healthy.Cluster.DeadAfterMs) + options.TakeoverTimeout,
            $"not every resource of {victim.Node} runs elsewhere",
            cancellationToken
        );
        await Task.WhenAll(taking, VouchAsync(victim, healthy, cancellationToken));
        Result = Result with { TakeoverMs = Milliseconds(Stopwatch.GetElapsedTime(killed, await taking)) };
        var names = moving.Select(slot => slot.Slot).ToHashSet(StringComparer.Ordinal);
        var status = await cluster.UntilAsync(
            now =>
                now.Slots.Where(slot => names.Contains(slot.Slot))
                    .All(slot => slot.Phase == SlotPhase.Started && slot.Owner != victim.Node.Value),
            options.TakeoverTimeout,
            _ => $"the log does not say that every resource of {victim.Node} was started elsewhere",
            cancellationToken
        );
        screen.Say(
            $"takeover after {Seconds(Result.TakeoverMs)}; a host counts as dead {Seconds(Result.DetectionBoundMs)} "
                + "after its last keep-alive",
            Tone.Good
        );
        foreach (
            var group in status
                .Slots.Where(slot => names.Contains(slot.Slot))
                .GroupBy(slot => slot.Owner, StringComparer.Ordinal)
        )
        {
            screen.Say(
                $"    {group.Key} runs {string.Join(", ", group.Select(slot => $"{slot.Kind}:{slot.Nickname}"))}"
            );
        }
        foreach (var slot in owned.Except(moving))
            screen.Say($"    {slot.Slot} has no other node that may run it, and waits", Tone.Warn);
        if (status.Nodes.FirstOrDefault(node => node.Name == victim.Node.Value) is { } line)
            screen.Say($"    why: {line.Reason}");
    }

    /// <summary>An exclusive service, application or file system moves only when it is certain that its host is off.
    /// The demo has killed the host itself and has no fence agent, so it confirms that.</summary>
    private async Task VouchAsync(DemoHost victim, ClusterStatus healthy, CancellationToken cancellationToken)
    {
        var status = await cluster.UntilAsync(
            now => now.Nodes.Any(node => node.Name == victim.Node.Value && node.Status == NodeStatus.Down),
            TimeSpan.FromMilliseconds(healthy.Cluster.DeadAfterMs) + options.TakeoverTimeout,
            _ => $"nobody has declared {victim.Node} down",
            cancellationToken
        );
        var waiting = status
            .Slots.Where(slot => slot.Owner == victim.Node.Value && slot.Phase == SlotPhase.Unknown)
            .Select(slot => slot.Slot)
            .ToList();
        if (waiting.Count == 0)
            return;
        screen.Say(
            $"    {string.Join(", ", waiting)} may move only when {victim.Node} is off for certain: "
                + "the demo confirms it, in place of a fence agent"
        );
        var request = new ConfirmDownRequest(victim.Node.Value, "the demo has killed this host");
        var answer = await cluster.Hosts.First(host => host.IsOn).Control.CommandAsync(request, cancellationToken);
        if (answer.Outcome != CommandOutcome.Committed)
            throw new DemoFailure($"{victim.Node} cannot be confirmed as down: {string.Join("; ", answer.Lines)}");
    }

    private async Task ReturnAsync(DemoHost victim, ClusterStatus healthy, CancellationToken cancellationToken)
    {
        screen.Say($"the host of {victim.Node} boots again");
        var slots = Topology.Of(plan.Definition).Slots;
        var home = healthy
            .Slots.Where(slot => slot.Phase == SlotPhase.Started)
            .Where(slot =>
                SlotId.TryParse(slot.Slot, out var id)
                && slots[id].Unit.Members.All(m => m.Resource.Failback.Kind == FailbackKind.Auto)
            )
            .ToDictionary(slot => slot.Slot, slot => slot, StringComparer.Ordinal);
        var places = home.Values.Select(slot => (Mark: MarkOf(slot), Node: new NodeId(slot.Owner!))).ToList();
        var started = Stopwatch.GetTimestamp();
        victim.Start();
        var back = await cluster.MarksUntilAsync(
            seen => places.TrueForAll(place => seen[place.Node].Contains(place.Mark)),
            options.FailbackTimeout,
            $"not every resource runs at home again",
            cancellationToken
        );
        var status = await cluster.UntilAsync(
            now =>
                now.Slots.Where(slot => home.ContainsKey(slot.Slot))
                    .All(slot => slot.Phase == SlotPhase.Started && slot.Owner == home[slot.Slot].Owner),
            options.FailbackTimeout,
            now =>
                now is null
                    ? "no daemon answers"
                    : $"not everything is at home: {string.Join(" ", Health.Of(now).Sentences)}",
            cancellationToken
        );
        Result = Result with { FailbackMs = Milliseconds(Stopwatch.GetElapsedTime(started, back)) };
        if (home.Count > 0)
            screen.Say(
                $"failback after {Seconds(Result.FailbackMs)}: {Count(home.Count)} at home again; "
                    + "each was stopped on its backup first",
                Tone.Good
            );
        foreach (
            var slot in status.Slots.Where(slot =>
                !home.ContainsKey(slot.Slot) && slot.Owner != slot.Home && slot.Owner is not null
            )
        )
        {
            screen.Say($"    {slot.Slot} stays on {slot.Owner}, as its failback policy says");
        }
    }

    /// <summary>Whether every slot that a running node may own has started, on its home node if that runs.</summary>
    private bool IsHealthy(ClusterStatus status) =>
        status.Nodes.Count(node => node.IsActive && node.Status == NodeStatus.Up) == plan.Running.Length
        && status.Cluster.HasQuorum
        && status.Cluster.Leader is not null
        && status
            .Slots.Where(slot => IsOn(slot.Home) || slot.Backups.Any(IsOn))
            .All(slot => slot.Phase == SlotPhase.Started && (slot.Owner == slot.Home || !IsOn(slot.Home)));

    private bool IsOn(string node) => cluster.Hosts.Any(host => host.Node.Value == node);

    private DemoHost Victim(ClusterStatus healthy) =>
        cluster
            .Hosts.Where(host => healthy.Slots.Any(slot => slot.Owner == host.Node.Value && HasTakerBeside(slot, host)))
            .OrderByDescending(host => healthy.Slots.Count(slot => slot.Owner == host.Node.Value))
            .FirstOrDefault()
        ?? throw new DemoFailure(
            "no resource of this configuration has a backup node: nothing could be taken over; add node_backup_ lines"
        );

    private bool HasTakerBeside(SlotLine slot, DemoHost victim) =>
        slot.Backups.Append(slot.Home).Any(node => node != victim.Node.Value && IsOn(node));

    private static string MarkOf(SlotLine slot) => DemoDirectory.Mark(slot.Kind, slot.Nickname);

    private static async Task<int> CountEventsAsync(DemoHost host, CancellationToken cancellationToken)
    {
        var count = 0;
        var request = new EventsRequest();
        await foreach (var _ in host.Control.EventsAsync(request, cancellationToken))
            count++;
        return count;
    }

    private async Task PauseAsync(CancellationToken cancellationToken)
    {
        if (!options.IsJson)
            await Task.Delay(options.ReadingPause, cancellationToken);
    }

    private static string Count(int resources) => resources == 1 ? "1 resource" : $"{resources} resources";

    private static double Milliseconds(TimeSpan time) => Math.Round(time.TotalMilliseconds, 1);

    private static string Seconds(double? milliseconds) =>
        string.Create(CultureInfo.InvariantCulture, $"{milliseconds / 1000:0.00} s");
}
