using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Placing;

/// <summary>Whether running slots go back to their home node, which can take them.</summary>
/// <param name="Cause">Why they do; null: they stay.</param>
/// <param name="Policy">The setting that keeps them where they are; null: it does not.</param>
/// <param name="Apart">The resource at home that they avoid; null: there is none.</param>
/// <param name="Copy">The row of <c>[CM_REPLICATION]</c> whose complete copy is missing at home; null: none is.</param>
/// <param name="Check">A check that is bad at home, so that nothing is gained there; null: there is none.</param>
internal sealed record FailbackVerdict(
    Cause? Cause, FailbackPolicy? Policy = null, string? Apart = null, string? Copy = null, string? Check = null)
{
    /// <summary>The home node died again and again, and has not been up for long enough.</summary>
    public bool IsHomeUnstable { get; init; }

    /// <summary>The check that has failed again and again at home, and has not been good for long enough; null: there is none.</summary>
    public string? Unsteady { get; init; }

    /// <summary>The database whose WAL archive has to catch up first; null: there is none.</summary>
    public string? Archive { get; init; }

    public static FailbackVerdict Of(ClusterState state, LeaderView view, Board board, Running running)
    {
        var (home, owner) = (running.Home, running.Owner);
        var first = running.Slots[0];
        if (board.ChecksOf(first.Candidates[0], first) is [var bad, ..]) return new FailbackVerdict(null, Check: bad.Name);
        // The primary would move with them, even while its own slot does not run.
        var moving = running.Unit.Databases.IsEmpty ? running.Slots : running.Unit.Members;
        if (state.Nodes.GetValueOrDefault(home) is { DelaysFailback: true }
            && moving.All(s => s.Resource.Failback.Kind != FailbackKind.Manual))
            return new FailbackVerdict(Cause: null) { IsHomeUnstable = true };
        if (moving.All(s => s.Resource.Failback.Kind != FailbackKind.Manual) && running.Unit.Checks.Select(CheckDefinition.NameOf)
            .FirstOrDefault(c => state.Nodes.GetValueOrDefault(home)?.Unfit.ContainsKey(HostFault.OfUnsteady(c)) == true) is { } unsteady)
            return new FailbackVerdict(Cause: null) { Unsteady = unsteady };
        foreach (var slot in moving)
        {
            if (!IsDue(view, slot)) return new FailbackVerdict(null, Policy: slot.Resource.Failback);
        }
        if (Placing.Apart.AtHome(state, state.Slots[running.Slots[0].Id]) is { } other) return new FailbackVerdict(null, Apart: other);
        var copies = running.Slots.Select(s => AwaitedCopy(state, state.Slots[s.Id]));
        if (copies.FirstOrDefault(c => c is not null) is { } copy) return new FailbackVerdict(null, Copy: copy);
        if (board.Primaries.WithArchiveBehind(running.Unit, home) is { } behind) return new FailbackVerdict(Cause: null) { Archive = behind.FullName };
        if (board.Primaries.IsArchiveUnknown(running.Unit, home)) return new FailbackVerdict(Cause: null);
        var policy = running.Slots[0].Resource.Failback;
        var name = running.Names is [var one] ? one : running.Slots[0].Id.ToString();
        return new FailbackVerdict(policy.Kind == FailbackKind.Delayed
            ? new Cause(CauseCode.DelayedFailback, owner, home, name, (long)policy.Delay.TotalMilliseconds)
            : new Cause(CauseCode.Failback, owner, home, name));
    }

    /// <summary>The same for an explanation, without the clocks of the leader: a delay always counts as not over.</summary>
    public static FailbackVerdict Of(ClusterState state, Board board, SlotTopology topology, SlotState slot) =>
        slot.IsPlaced ? Of(state, LeaderView.Blind, board, Running.With(state, topology, slot)) : new FailbackVerdict(Cause: null);

    /// <summary>What follows "it stays on n2"; empty: nobody has to know, because the configuration says so.</summary>
    public string WhyNot(Running running) => Apart is not null ? $", apart from {Apart}, which is on {running.Home}"
        : Check is not null ? $" until {Check} is good on {running.Home}"
        : Unsteady is not null ? $" until {Unsteady} has stayed good on {running.Home}"
        : IsHomeUnstable ? $" until {running.Home}, which {Deaths.Often}, {Deaths.Quiet}"
        : Copy is not null ? $" until {running.Home} has a complete copy of {Copy}"
        : Archive is not null ? $" until the WAL archive of {Archive} has caught up"
        : "";

    /// <summary>A node that returns with an old copy of its data must not serve it: changes made on the other node
    /// would be lost or would conflict. So all slots that one node runs for another fail back together, after the home
    /// node has received every change.</summary>
    /// <returns>Row of <c>[CM_REPLICATION]</c> whose complete copy the slot's home node has not received since it came
    /// up; null: it has all copies.</returns>
    private static string? AwaitedCopy(ClusterState state, SlotState slot)
    {
        if (!state.Nodes.TryGetValue(slot.Id.Home, out var home)) return null;
        foreach (var row in state.Definition!.Replications)
        {
            if (state.Slots.TryGetValue(new SlotId(row.Follows, home.Id), out var followed)
                && followed.Owner == slot.Owner
                && followed.HomeCopies.GetValueOrDefault(row.Name) <= home.Epoch)
                return row.Name;
        }
        return null;
    }

    private static bool IsDue(LeaderView view, SlotTopology slot) => slot.Resource.Failback switch
    {
        { Kind: FailbackKind.Auto } => true,
        { Kind: FailbackKind.Delayed, Delay: var delay } =>
            view.UpFor.GetValueOrDefault(slot.Id.Home) >= delay && GoodFor(view, slot) >= delay,
        _ => false,
    };

    /// <summary>How long clients have been able to reach the slot at home again.</summary>
    private static TimeSpan GoodFor(LeaderView view, SlotTopology slot)
    {
        var shortest = TimeSpan.MaxValue;
        var needed = slot.Unit.Checks.Select(CheckDefinition.NameOf);
        foreach (var one in slot.Resource is IpAddressDefinition ip ? needed.Append(ip.Link) : needed)
        {
            if (view.GoodFor.TryGetValue((slot.Id.Home, one), out var time) && time < shortest) shortest = time;
        }
        return shortest;
    }
}
