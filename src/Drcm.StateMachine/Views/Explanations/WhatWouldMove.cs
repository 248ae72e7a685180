using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Drcm.StateMachine.Views.Forecasts;

namespace Drcm.StateMachine.Views.Explanations;

/// <summary>The part of <c>drcm why</c> that lists what would move a slot: events, and commands of an
/// operator.</summary>
internal sealed class WhatWouldMove(
    ClusterState state,
    LeaderView view,
    Board board,
    SlotTopology topology,
    SlotState slot
)
{
    /// <summary>Clauses that speak against the forecast of a failover.</summary>
    public ImmutableArray<string> Doubts { get; init; } = [];

    public IEnumerable<string> All()
    {
        if (Maintenance.Covers(state, slot.Id))
            yield return $"{Maintenance.EndingCommand(state, slot.Id)}: then everything below counts again";
        if (Stops.By(state, slot.Id) is { Stop.RestartOn: null } stopped)
        {
            yield return stopped.StopNote is { IsOfCluster: true }
                ? "drcm cluster start"
                : $"drcm resource start {ShellWords.Quoted(stopped.Id)}";
            yield break;
        }
        foreach (
            var change in slot.Phase switch
            {
                SlotPhase.Unknown when slot.IsOccupied =>
                [
                    $"it is unmounted on {slot.Owner}",
                    $"{slot.Owner} is rebooted or fenced",
                ],
                SlotPhase.Unknown when slot.HeldIdentity.Length > 0 => Proof(),
                SlotPhase.Assigned or SlotPhase.Started when KeptSlots.IsLeft(state, slot) => Back(slot.Owner!.Value),
                SlotPhase.Releasing => Proof()
                    .Prepend($"the release time of {slot.Owner} ends, {Words.Seconds(Wait())} after its death"),
                SlotPhase.Free or SlotPhase.Unknown => Anybody(),
                _ => Away(),
            }
        )
            yield return change;
        if (board.Replicas.AdviceOnLoss(topology) is { } advice)
            yield return advice;
    }

    /// <summary>What would prove that the owner does not run the slot.</summary>
    private IEnumerable<string> Proof()
    {
        var owner = slot.Owner!.Value;
        if (state.Nodes.GetValueOrDefault(owner)?.Status == NodeStatus.Up)
        {
            yield return $"{owner} manages to stop it: it tries again every 30 s";
            yield return $"drcm resource clear {ShellWords.Quoted(slot.Id)} --stopped, once it is stopped on {owner}";
            yield return $"{owner} is rebooted";
            yield break;
        }
        yield return $"{owner} comes back and reports it stopped, or is rebooted";
        // A fenced owner would leave no copy that may be used.
        if (board.Replicas.AdviceOnLoss(topology) is not null)
            yield break;
        yield return $"{owner} is fenced: by its fence agent, or drcm node confirm-down {ShellWords.Quoted(owner)} "
            + "once it is switched off";
    }

    private static string[] Back(NodeId owner) =>
        [
            $"drcm is started on {owner}: it looks after it again",
            $"{owner} is rebooted, or is switched off and confirmed: drcm node confirm-down {ShellWords.Quoted(owner)}",
        ];

    private TimeSpan Wait() => ReleaseRules.HoldBack(slot.ReleaseBudget, state.Definition!.Timing.StopBudget);

    /// <summary>The slot runs nowhere: what would let each of its nodes take it.</summary>
    private IEnumerable<string> Anybody()
    {
        if (
            topology
                .Candidates.Where(c => board.WhyAny(c, topology, slot) is null)
                .Select(c => board.Id(c).Value)
                .FirstOrDefault() is
            { } first
        )
        {
            var lacking = WhyCause.Lacking(state, slot).Select(s => $"{s.Id.Resource}").Distinct().ToArray();
            var when = lacking.Length == 0 ? "" : $", after the start of {Words.List(lacking)}";
            yield return $"{first} is the first that could take it{when}";
        }
        foreach (var candidate in topology.Candidates)
        {
            if (board.WhyAny(candidate, topology, slot)?.Remedy is { } remedy)
                yield return remedy;
        }
    }

    private IEnumerable<string> Away()
    {
        var owner = slot.Owner!.Value;
        if (slot.Phase == SlotPhase.Revoked)
            yield return $"{owner} reports it stopped: it is placed again";
        var wanted = Companions.Wanted(state, topology.Unit);
        var failback = FailbackVerdict.Of(state, board, topology, slot);
        var others = topology.Candidates.Where(c => board.Id(c) != owner).ToArray();
        var fit = others
            .Where(c => board.WhyAny(c, topology, slot) is null)
            .Select(board.Id)
            .Where(node => Readiness.Lack(state, node, topology.Unit) is null)
            .ToArray();
        var next = Apart.First(state, topology.Unit.Members[0].Id, fit) ?? LastResort(others);
        var (heir, why) = AfterLoss();
        if (heir is not null && heir == next && Doubts.IsEmpty)
            yield return $"{owner} goes down{Failing(isFirst: false)}: {next} takes it";
        else
        {
            if (next is not null)
                yield return $"{owner}{Failing(isFirst: true)}: {next} takes it";
            var left = WhySlot.OtherOwners(state, slot).IsEmpty ? "it runs nowhere" : "no other node takes it";
            yield return heir is null ? $"if {owner} goes down, {left}{(why.Length > 0 ? $": {why}" : "")}"
            : Doubts is [var doubt, ..] ? $"if {owner} goes down, it is not certain that {heir} takes it: {doubt}"
            : $"{owner} goes down: {heir} takes it";
        }
        if (fit.Length > 0)
            yield return $"drcm resource move {ShellWords.Quoted(slot.Id)} {fit[0]}";
        if (wanted is null && fit.Contains(slot.Id.Home) && WhenHome(failback, slot.Id.Home) is { } when)
            yield return $"{when}: it fails back";
        if (wanted is not null)
            yield return $"drcm resource move {ShellWords.Quoted(slot.Id)}: cancels the operator's request, "
                + "and the cluster places it again";
        foreach (var candidate in others)
        {
            if (board.WhyAny(candidate, topology, slot)?.Remedy is { } remedy)
                yield return remedy + Then(failback, board.Id(candidate), wanted);
        }
    }

    private static string? WhenHome(FailbackVerdict failback, NodeId home) =>
        failback switch
        {
            { Policy: { Kind: FailbackKind.Delayed, Delay: var delay } } =>
                $"{home} has been up for {Words.Seconds(delay)}",
            { IsHomeUnstable: true } => $"{home} {Deaths.Quiet}, or {Deaths.EndingCommand(home.Value)}",
            { Check: { } check } => $"{check} is good on {home}",
            { Unsteady: { } check } => $"{check} has stayed good on {home}",
            { Apart: { } other } => $"{other} leaves {home}",
            _ => failback.Awaited,
        };

    /// <summary>A node that gets the slot only if no other one can run it, because it has not stopped its former
    /// instance.</summary>
    private NodeId? LastResort(int[] others) =>
        others.Select(c => board.WhyAny(c, topology, slot)).FirstOrDefault(o => o?.Code == Fitness.Unstopped)?.Node;

    /// <summary>The node that runs the slot after the death of its owner; null: none, with the reason.</summary>
    private (NodeId? Heir, string Why) AfterLoss()
    {
        // During the slot's own maintenance, the forecast is for the time after its end.
        var placed = Maintenance.Covers(state, slot.Id)
            ? state with
            {
                InMaintenance = false,
                Maintained = state.Maintained.Clear(),
            }
            : state;
        var result = new Forecast(placed, view, RunTimes.None).After(new WhatIf.NodeLost(slot.Owner!.Value));
        if (!result.HasQuorum)
            return (null, "the cluster would have no quorum");
        // A node that runs another instance already has nothing to start.
        var heir = result
            .Steps.FirstOrDefault(s => s.Slot == slot.Id && s is { Kind: StepKind.Start, Fails: false })
            ?.Node
            ?? result.Owners.First(o => o.Slot == slot.Id).After;
        return (heir, result.Outages.FirstOrDefault(o => o.Slot == slot.Id)?.Why ?? "");
    }

    /// <summary>What else makes an owner give the slot away. A crontab never takes its group along when it
    /// fails.</summary>
    /// <param name="isFirst">The sentence names nothing else before.</param>
    private string Failing(bool isFirst)
    {
        if (topology.IsOnlyReported)
            return isFirst ? " is put on standby" : " or is put on standby";
        return $"{(isFirst ? "" : ",")} is put on standby,"
            + $"{(topology.Unit.Checks.IsEmpty ? "" : " has more bad checks than another node,")} or fails to run it "
            + $"{Math.Max(1, topology.Resource.MigrationThreshold)} times";
    }

    /// <param name="node">A node that can take the slot again.</param>
    /// <param name="wanted">The node that an operator wants for the slot: the slot does not fail back then.</param>
    private string Then(FailbackVerdict failback, NodeId node, NodeId? wanted)
    {
        if (node == wanted)
            return "; it goes there, where an operator wants it";
        // The primary of a database stays where it is, and so does a role.
        if (node != slot.Id.Home || !topology.Unit.Databases.IsEmpty || board.RoleOf(topology) is not null)
            return "";
        if (wanted is { } target)
            return $"; it does not fail back: an operator wants it on {target}";
        return failback switch
        {
            { IsHomeUnstable: true } => $"; it fails back when {node} {Deaths.Quiet}",
            { Unsteady: { } check } => $"; it fails back when {check} has stayed good there",
            { Policy.Kind: FailbackKind.Manual } =>
                "; it stays all the same until an operator moves it (failback = manual)",
            { Policy: { } policy } => $"; it fails back {Words.Seconds(policy.Delay)} later",
            { Apart: { } other } => $"; it stays apart from {other}, which is there",
            { Awaited: { } awaited } => $"; it fails back when {awaited}",
            _ => "; it fails back at once",
        };
    }
}
