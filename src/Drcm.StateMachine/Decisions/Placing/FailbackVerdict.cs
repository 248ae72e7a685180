using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Placing;

/// <summary>Whether running slots go back to their home node, which can take them.</summary>
/// <param name="Cause">Why they do; null: they stay.</param>
/// <param name="Policy">The setting that keeps them where they are; null: it does not.</param>
/// <param name="Apart">The resource at home that they avoid; null: there is none.</param>
/// <param name="Awaited">What has to be true first, for example of replicated data, as a clause; null: nothing.</param>
/// <param name="Check">A check that is bad at home, so that nothing is gained there; null: there is none.</param>
internal sealed record FailbackVerdict(
    Cause? Cause,
    FailbackPolicy? Policy = null,
    string? Apart = null,
    string? Awaited = null,
    string? Check = null
)
{
    /// <summary>The home node died again and again, and has not been up for long enough.</summary>
    public bool IsHomeUnstable { get; init; }

    /// <summary>The check that has failed again and again at home, and has not been good for long enough; null: there
    /// is none.</summary>
    public string? Unsteady { get; init; }

    /// <summary>What <c>drcm why</c> says of the home node; null: it follows from the other parts.</summary>
    public string? Explanation { get; init; }

    public static FailbackVerdict Of(ClusterState state, LeaderView view, Board board, Running running)
    {
        var (home, owner) = (running.Home, running.Owner);
        var first = running.Slots[0];
        if (board.ChecksOf(first.Candidates[0], first) is [var bad, ..])
            return new FailbackVerdict(null, Check: bad.Name);
        // The primary would move with them, even while its own slot does not run.
        var moving = running.Unit.Databases.IsEmpty ? running.Slots : running.Unit.Members;
        if (
            state.Nodes.GetValueOrDefault(home) is { DelaysFailback: true }
            && moving.All(s => s.Resource.Failback.Kind != FailbackKind.Manual)
        )
            return new FailbackVerdict(Cause: null) { IsHomeUnstable = true };
        if (
            moving.All(s => s.Resource.Failback.Kind != FailbackKind.Manual)
            && running
                .Unit.Checks.Select(CheckDefinition.NameOf)
                .FirstOrDefault(c =>
                    state.Nodes.GetValueOrDefault(home)?.Unfit.ContainsKey(HostFault.OfUnsteady(c)) == true
                )
                is { } unsteady
        )
            return new FailbackVerdict(Cause: null) { Unsteady = unsteady };
        foreach (var slot in moving)
        {
            if (!IsDue(view, slot))
                return new FailbackVerdict(null, Policy: slot.Resource.Failback);
        }
        if (Placing.Apart.AtHome(state, state.Slots[running.Slots[0].Id]) is { } other)
            return new FailbackVerdict(null, Apart: other);
        if (Placing.Apart.DueAtHome(state, first.Id) is { } due)
            return new FailbackVerdict(Cause: null, Awaited: $"{due}, which it avoids, has another node than {home}");
        if (board.Replicas.HoldsFailback(running) is { } held)
            return held;
        if (Readiness.Lack(state, home, running.Unit) is { } lack)
            return new FailbackVerdict(Cause: null, Awaited: $"{home} could start {lack.What}");
        if (board.DiskOf(home) > DiskPace.Good)
            return new FailbackVerdict(Cause: null, Awaited: $"the disk of {home} is fast again");
        if (NotYetRunning(state, running) is { } used)
            return new FailbackVerdict(Cause: null, Awaited: $"{used} runs on {home}");
        // While the log makes it a member, nothing can be committed for a moment. The slots would run nowhere.
        if (VoterChanges.IsSecondToCome(state, home))
            return new FailbackVerdict(Cause: null, Awaited: $"{home} votes again");
        var policy = running.Slots[0].Resource.Failback;
        var name = running.Names is [var one] ? one : running.Slots[0].Id.ToString();
        return new FailbackVerdict(
            policy.Kind == FailbackKind.Delayed
                ? new Cause(CauseCode.DelayedFailback, owner, home, name, (long)policy.Delay.TotalMilliseconds)
                : new Cause(CauseCode.Failback, owner, home, name)
        );
    }

    /// <summary>The same for an explanation, without the clocks of the leader: a delay always counts as not
    /// over.</summary>
    public static FailbackVerdict Of(ClusterState state, Board board, SlotTopology topology, SlotState slot) =>
        slot.IsPlaced
            ? Of(state, LeaderView.Blind, board, Running.With(state, topology, slot))
            : new FailbackVerdict(Cause: null);

    /// <summary>What follows "it stays on n2"; null: nobody has to know, because the configuration says so.</summary>
    public string? WhyNot(Running running) =>
        Apart is not null ? $", apart from {Apart}, which is on {running.Home}"
        : Check is not null ? $" until {Check} is good on {running.Home}"
        : Unsteady is not null ? $" until {Unsteady} has stayed good on {running.Home}"
        : IsHomeUnstable ? $" until {running.Home}, which {Deaths.Often}, {Deaths.Quiet}"
        : Awaited is not null ? $" until {Awaited}"
        : null;

    /// <summary>A resource that the slots follow, and that is not running at home yet. They would run nowhere until
    /// it is. Null: there is none.</summary>
    private static ResourceId? NotYetRunning(ClusterState state, Running running)
    {
        var follows = Topology.Of(state.Definition!).Follows;
        foreach (var used in running.Slots.SelectMany(slot => follows.GetValueOrDefault(slot.Id, [])))
        {
            var atHome = state.SlotsOf(used).Where(s => s.Owner == running.Home);
            if (!atHome.Any(s => s is { Phase: SlotPhase.Started, IsInRepair: false }))
                return used;
        }
        return null;
    }

    private static bool IsDue(LeaderView view, SlotTopology slot) =>
        slot.Resource.Failback switch
        {
            { Kind: FailbackKind.Auto } => true,
            { Kind: FailbackKind.Delayed, Delay: var delay } => view.UpFor.GetValueOrDefault(slot.Id.Home) >= delay
                && GoodFor(view, slot) >= delay,
            _ => false,
        };

    /// <summary>How long clients have been able to reach the slot at home again.</summary>
    private static TimeSpan GoodFor(LeaderView view, SlotTopology slot)
    {
        var shortest = TimeSpan.MaxValue;
        var needed = slot.Unit.Checks.Select(CheckDefinition.NameOf);
        foreach (var one in slot.Resource is IpAddressDefinition ip ? needed.Append(ip.Link) : needed)
        {
            if (view.GoodFor.TryGetValue((slot.Id.Home, one), out var time) && time < shortest)
                shortest = time;
        }
        return shortest;
    }
}
