using Drcm.Cli.Shell.Acting;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;

namespace Drcm.Cli.Changing;

/// <summary>Moves resources off a node before it is removed. While cm.cfg has the node, they return there if their
/// move fails. Afterwards they could not.</summary>
internal sealed class Evacuation
{
    private readonly ControlClient _client;
    private readonly string _node;
    private readonly ImmutableArray<Move> _moves;

    private Evacuation(ControlClient client, string node, ImmutableArray<Move> moves) =>
        (_client, _node, _moves) = (client, node, moves);

    /// <param name="text">The cm.cfg without the node.</param>
    /// <exception cref="ControlException">Something that runs on the node cannot move to another one now.</exception>
    public static async Task<Evacuation> PlanAsync(
        string node,
        string text,
        ClusterStatus status,
        ControlClient client,
        CancellationToken cancellationToken
    )
    {
        var moving = Moving(node, status);
        if (moving is [])
            return new Evacuation(client, node, []);
        var request = new ConfigApplyRequest(text);
        var forecast = await client.ForecastAsync(request, cancellationToken);
        foreach (var outage in forecast.Outages.Where(o => o.LastsMs is null))
        {
            if (moving.FirstOrDefault(s => s.Resource == ResourceOf(outage.Slot)) is not { } lost)
                continue;
            throw ControlException.Invalid(
                $"{lost.Resource} would stay down, so nothing was changed: {outage.Why}",
                "make another node ready for it first"
            );
        }
        var moves = MovesOf(moving, Goal.Of(request, forecast, status), status);
        var staying = status.Databases.FirstOrDefault(d =>
            moving.Any(s => s.Resource == d.Database) && !moves.Any(m => m.Slot.Resource == d.Database)
        );
        if (staying is not null && forecast.Refused.IsEmpty)
        {
            throw ControlException.Invalid(
                $"no node can take {staying.Database} over now, so nothing was changed",
                $"drcm why {ShellWords.Quoted(staying.Database)} says what the other nodes lack"
            );
        }
        return new Evacuation(client, node, moves);
    }

    /// <summary>Returns when everything runs on its next node.</summary>
    /// <exception cref="ControlException">Something does not.</exception>
    public async Task RunAsync(Terminal terminal, bool isJson, CancellationToken cancellationToken)
    {
        if (_moves.IsEmpty)
            return;
        if (!isJson)
            terminal.Say($"Moving the resources off {_node}; cm.cfg changes after that.");
        long index = 0;
        foreach (var move in _moves.DistinctBy(m => (m.Slot.Group ?? m.Slot.Slot, m.Slot.Home)))
        {
            var answer = await RequestAsync(move.Slot.Slot, move.Target, cancellationToken);
            if (answer.Outcome == CommandOutcome.Committed)
                index = answer.Index;
            else if (answer.Refusal != RefusalCode.Unchanged.Word())
                throw Failure(string.Join("; ", answer.Lines));
        }
        var waiting = Waiting.For(_client, [.. _moves.Select(m => new Goal(m.Slot.Slot, m.Target, 0))]);
        if (await waiting.MissedAsync(index, cancellationToken) is [var missed, ..])
        {
            var status = await _client.StatusAsync(cancellationToken);
            throw Failure(_moves.Select(m => CauseOf(m, status)).FirstOrDefault(why => why is not null) ?? missed);
        }
        if (!isJson && waiting.Result() is { } result)
            terminal.Say(result);
    }

    /// <summary>After the removal: a requested move would keep a resource from failing back to its home node.</summary>
    public async Task EndAsync(CancellationToken cancellationToken)
    {
        foreach (var slot in (await _client.StatusAsync(cancellationToken)).Slots.Where(s => s.MoveTarget != s.Home))
        {
            if (_moves.Any(m => m.Heir == slot.Slot && m.Target == slot.MoveTarget))
                _ = await RequestAsync(slot.Slot, null, cancellationToken);
        }
    }

    /// <returns>What runs on the node, and has to continue elsewhere.</returns>
    private static SlotLine[] Moving(string node, ClusterStatus status)
    {
        SlotLine[] own = [.. status.Slots.Where(s => s.Owner == node)];
        if (own.FirstOrDefault(s => status.Cluster.InMaintenance || s.MaintainedWith is not null) is { } held)
        {
            throw ControlException.Invalid(
                $"{held.Resource} cannot leave {node} during a maintenance, so nothing was changed",
                $"end it with drcm maintenance off {held.MaintainedWith}".TrimEnd()
            );
        }
        // A copy that has no other node ends with its node.
        SlotLine[] moving =
        [
            .. own.Where(s => (s.IsRunning || s.IsUnconfirmed) && (s.Home != node || s.Backups is not [])),
        ];
        // With a new home, a slot begins without its failures, and so the forecast does not know them.
        foreach (var slot in moving.Where(s => s.Home == node))
        {
            if (slot.Failures.FirstOrDefault(f => f.IsBarred && f.Node != node) is not { } failed)
                continue;
            throw ControlException.Invalid(
                $"{slot.Resource} has failed on {failed.Node} and might move there, so nothing was changed",
                $"correct that, then run drcm resource clear {ShellWords.Quoted(slot.Slot)}"
            );
        }
        return moving;
    }

    /// <summary>A slot whose home node is removed has a new name in the forecast.</summary>
    private static ImmutableArray<Move> MovesOf(SlotLine[] moving, ImmutableArray<Goal> goals, ClusterStatus status)
    {
        var present = status.Slots.Select(s => s.Slot).ToHashSet(StringComparer.Ordinal);
        var starts = goals.Where(g => g.Node is not null).ToLookup(g => ResourceOf(g.Slot), StringComparer.Ordinal);
        return
        [
            .. from slot in moving
            let goal = starts[slot.Resource].FirstOrDefault(g => g.Slot == slot.Slot || !present.Contains(g.Slot))
            where goal is not null && goal.Node != slot.Owner
            select new Move(slot, goal.Node!, goal.Slot),
        ];
    }

    /// <returns>Null: if the slot has not moved, it only follows another one.</returns>
    private static string? CauseOf(Move move, ClusterStatus status)
    {
        var (resource, target) = (move.Slot.Resource, move.Target);
        if (status.Nodes.Any(n => n.Name == target && n.Status == NodeStatus.Down))
        {
            var waits = status.Databases.Select(d => d.WhyNoPrimary).FirstOrDefault(why => why is not null);
            return waits is null ? $"{target} went down" : $"{target} went down, and {waits}";
        }
        var now = status.Slots.FirstOrDefault(s => s.Slot == move.Slot.Slot);
        if (now is null || (now.IsRunning && now.Owner == target))
            return null;
        if (now.Failures.Any(f => f.Node == target))
            return $"{resource} has failed on {target}: {now.LastFailure}";
        return status.Databases.FirstOrDefault(d => d.Database == resource) is { } database
            ? database.WhyNoPrimary ?? $"the replica of {resource} on {target} could not take over"
            : null;
    }

    private static string ResourceOf(string slot) => slot.Split('@')[0];

    /// <param name="target">Null: cancels the move.</param>
    private Task<CommandAnswer> RequestAsync(string slot, string? target, CancellationToken cancellationToken) =>
        _client.CommandAsync(new ResourceMoveRequest(slot, target), cancellationToken);

    private ControlException Failure(string why) =>
        new(
            $"{_node} stays in the cluster: {why}",
            "drcm status shows what runs where now; correct the cause, run drcm resource clear for "
                + "what has failed, and "
                + "repeat the removal",
            ExitCodes.Failed
        );

    /// <param name="Heir">The name of the slot after the removal.</param>
    private sealed record Move(SlotLine Slot, string Target, string Heir);
}
