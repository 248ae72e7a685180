using System.Text.Json;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;

namespace Drcm.Cli.Shell.Acting;

/// <summary><c>--wait</c>: the command returns when it has taken effect, or when it is clear that it cannot. What has
/// to happen comes from the forecast of the command.</summary>
internal sealed class Waiting
{
    /// <summary>Nothing changes any more after this time, so nothing will: longer than the pause after a failed
    /// start.</summary>
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(10);

    /// <summary>A primary first writes a checkpoint, and waits until its successor has replayed nearly all.</summary>
    private static readonly TimeSpan SwitchoverTimeout = TimeSpan.FromMinutes(10);

    /// <summary>Number of resources that the result names for each node; the others are only counted.</summary>
    private const int NamesMax = 6;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly ControlClient _client;
    private readonly ImmutableArray<Goal> _goals;
    private readonly TimeProvider _clock;
    private readonly long _began;
    private ImmutableArray<SlotLine> _newest = [];
    private ImmutableArray<NodeLine> _nodes = [];

    private Waiting(ControlClient client, ImmutableArray<Goal> goals, TimeProvider clock) =>
        (_client, _goals, _clock, _began) = (client, goals, clock, clock.GetTimestamp());

    /// <summary>How the result calls slots.</summary>
    public ShortNames Names { get; set; } = ShortNames.None;

    private bool IsClusterStop { get; init; }

    /// <summary>It has taken effect only if its node is safe to reboot; null: the command is another one.</summary>
    private NodeStandbyRequest? Standby { get; init; }

    public static Option<bool> Option() =>
        new("--wait")
        {
            Description = "return when it has taken effect, with the time that it took; exit code 1 if it cannot",
        };

    /// <summary>Works out what the command has to reach. To be called before the command is given.</summary>
    public static async Task<Waiting> BeginAsync(
        ControlClient client,
        ControlRequest request,
        CancellationToken cancellationToken,
        TimeProvider? clock = null
    )
    {
        // In this order, no token of the status is newer than the forecast.
        var before = await client.StatusAsync(cancellationToken);
        var forecast = await client.ForecastAsync(request, cancellationToken);
        return new Waiting(client, Goal.Of(request, forecast, before), clock ?? TimeProvider.System)
        {
            IsClusterStop = request is ClusterStopRequest,
            Standby = request as NodeStandbyRequest,
        };
    }

    /// <summary>For several commands at once.</summary>
    public static Waiting For(ControlClient client, ImmutableArray<Goal> goals) =>
        new(client, goals, TimeProvider.System);

    /// <summary>Waits, unless the command was refused, and prints the result.</summary>
    /// <returns>The exit code.</returns>
    public async Task<int> EndAsync(
        Terminal terminal,
        CommandAnswer answer,
        bool isJson,
        Func<CommandAnswer, int> report,
        CancellationToken cancellationToken
    )
    {
        if (answer.Outcome != CommandOutcome.Committed)
            return report(answer);
        var missed = await MissedAsync(answer.Index, cancellationToken);
        var took = _clock.GetElapsedTime(_began);
        if (missed.IsEmpty && Standby is not null)
            missed = [.. (await RebootCheck.WhyNotAsync(_client, Standby, cancellationToken)).Select(Names.In)];
        if (isJson)
        {
            var waited = new WaitedAnswer(
                answer.Outcome,
                answer.Index,
                answer.Lines,
                Math.Round(took.TotalMilliseconds),
                missed
            );
            terminal.Out.WriteLine(JsonSerializer.Serialize(waited, ControlJson.Default.WaitedAnswer));
        }
        else
        {
            report(answer);
            if (missed.IsEmpty)
                terminal.Out.WriteLine(
                    string.Create(CultureInfo.InvariantCulture, $"In effect after {took.TotalSeconds:0.0} s.")
                );
            if (missed.IsEmpty && Result() is { } result)
                terminal.Say(result);
            foreach (var line in missed)
                terminal.Complain($"drcm: {line}");
        }
        foreach (var line in Warnings())
            terminal.Complain(line);
        return missed.IsEmpty ? ExitCodes.Success : ExitCodes.Failed;
    }

    /// <summary>What the operator could take for done, although it is not.</summary>
    internal IEnumerable<string> Warnings() => [.. UncheckedNodes(), .. LateFailbacks()];

    private IEnumerable<string> LateFailbacks() =>
        from goal in _goals
        join slot in _newest on goal.Slot equals slot.Slot
        where goal.IsOptional && !goal.IsReached(slot)
        group goal by slot.Group ?? Names.In(slot.Slot) into late
        select $"warning: {late.Key} has not returned to {late.First().Node} yet; "
            + $"drcm why {ShellWords.Quoted(late.Key)} says what it waits for";

    /// <summary>A node that is cut off keeps its database servers and what is not exclusive, and the operator is about
    /// to switch hosts off.</summary>
    private IEnumerable<string> UncheckedNodes() =>
        _nodes
            .Where(node => IsClusterStop && node is { Status: NodeStatus.Down, IsWitness: false })
            .Select(node =>
                $"warning: {node.Name} is down or cut off, so drcm has not checked that everything has "
                + "stopped there; shut that host down in order if it is on"
            );

    /// <summary>Where the slots that were waited for are now; null: there were none.</summary>
    internal string? Result()
    {
        var slots = _goals.Select(goal => goal.Slot).ToHashSet(StringComparer.Ordinal);
        string[] places =
        [
            .. _newest
                .Where(slot => slots.Contains(slot.Slot))
                .GroupBy(slot => slot.Owner, slot => Names.In(slot.Slot))
                .Select(place =>
                    $"{(place.Key is null ? "Stopped" : $"Running on {place.Key}")}: "
                    + $"{Words.List([.. place], NamesMax)}."
                ),
        ];
        return places is [] ? null : string.Join(' ', places);
    }

    /// <returns>Why the goals that are still missed cannot be reached; empty: all are reached.</returns>
    internal async Task<ImmutableArray<string>> MissedAsync(long index, CancellationToken cancellationToken)
    {
        var (seen, since) = ("", _clock.GetTimestamp());
        while (true)
        {
            var status = await _client.StatusAsync(cancellationToken);
            (_newest, _nodes) = (status.Slots, status.Nodes);
            var open = _goals
                .Select(g => (Goal: g, Now: status.Slots.FirstOrDefault(s => s.Slot == g.Slot)))
                .Where(g => !g.Goal.IsReached(g.Now))
                .ToArray();
            if (open.Length == 0 && IsKnown(status, index))
                return [];
            if (status.IsRemoved)
                return [$"{status.Cluster.Node} has left the cluster and cannot see the rest; ask a node that stays"];
            string[] handovers =
            [
                .. status
                    .Databases.Where(d => d.MovesTo is { } next && open.Any(o => o.Goal.Node == next))
                    .Select(d =>
                        $"{d.Database} still prepares its handover to {d.MovesTo}, "
                        + $"and moves when that is done; drcm {d.Database.Split(':')[0]} status shows it"
                    ),
            ];
            var now = string.Join('\n', open.Select(o => Goal.Trace(o.Now)).Concat(handovers));
            var isUnderWay = status.Cluster.HasQuorum && open.Any(o => Goal.IsUnderWay(o.Now));
            if (now != seen || isUnderWay)
                (seen, since) = (now, _clock.GetTimestamp());
            var hasGoneBack = status.Cluster.Applied >= index && Goal.HaveGoneBack(open);
            if (handovers is [] && (hasGoneBack || _clock.GetElapsedTime(since) > Quiet))
            {
                var required = open.Where(o => !o.Goal.IsOptional);
                return [.. required.Select(o => o.Goal.WhyMissed(o.Now, status)), .. FailedPushes(status)];
            }
            if (_clock.GetElapsedTime(since) > SwitchoverTimeout)
                return [.. handovers];
            await Task.Delay(Pause, _clock, cancellationToken);
        }
    }

    private IEnumerable<string> FailedPushes(ClusterStatus status) =>
        from copy in status.DirectoryCopies
        where copy.HasMissedHandover && _goals.Any(goal => goal.Slot == copy.Slot && !goal.IsOptional)
        select $"the last push of {copy.Name} to {copy.Node} has failed, which cancels the command; drcm events tail "
            + "says why";

    /// <summary>Before a node has read the command, it reports that everything runs, also what it will
    /// restart.</summary>
    private bool IsKnown(ClusterStatus status, long index) =>
        status.Cluster.Applied >= index
        && status.Nodes.All(n => n.Handover != VoteHandover.Ordered)
        && status.Nodes.Where(n => _goals.Any(g => g.Node == n.Name)).All(n => n.Applied >= index);
}
