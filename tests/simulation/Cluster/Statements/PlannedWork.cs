using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster.Statements;

/// <summary>Random stories in which an operator moves resources while another node is on standby or off, or cannot
/// start anything without drcm knowing it. A maintenance may follow at once. Everything that ran before has to run
/// afterwards.</summary>
internal static class PlannedWork
{
    /// <summary>Longer than any story, in milliseconds.</summary>
    private const int Lasting = 600_000;

    /// <summary>Enough for a move, its way back, and the moves of what needs it.</summary>
    private static readonly TimeSpan MoveTime = TimeSpan.FromSeconds(25);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>The cluster of that story, with other steps.</summary>
    public static ClusterStory Of(ClusterStory story)
    {
        var random = new SplitMix64(story.Seed ^ 0x5BE0CD19);
        NodeId[] all = [.. Enumerable.Range(1, story.Nodes).Select(n => new NodeId($"n{n}"))];
        var (odd, before) = (Any(), random.Below(4));
        List<FaultStep> steps =
        [
            new(
                TimeSpan.FromSeconds(2),
                before switch
                {
                    0 => "standby",
                    1 => "power-off",
                    _ => "wait",
                },
                Any(),
                [],
                Lasting
            ),
            new(MoveTime, random.Chance(0.75) ? "fail-start" : "wait", odd, all, Lasting),
        ];
        for (var count = random.Between(1, 3); count > 0; count--)
            steps.Add(
                new(TimeSpan.Zero, random.Chance(0.6) ? "try-standby" : "try-move", Any(), [odd], random.Below(50))
            );
        return story with { Steps = steps };

        NodeId Any() => all[random.Below(all.Length)];
    }

    /// <summary>Gives the command. What runs on the nodes in <see cref="FaultStep.Others"/> could not start there
    /// again, so it does not count.</summary>
    public static void Try(World world, WorldHost host, FaultStep step)
    {
        var ran = world.Truth.Slots.Values.Where(slot => Runs(world, slot)).ToArray();
        var own = ran.Where(slot => step.Others.Contains(slot.Owner!.Value)).Select(slot => slot.Id).ToArray();
        var together = BelongTogether.Of(world.Truth.Definition!);
        FaultVerbs.Do(world, step with { Verb = step.Verb["try-".Length..] });
        var isMaintained = step.Number % 3 == 2;
        var part =
            step.Number % 2 == 0 ? null : world.Truth.Nodes.Keys.ElementAt(step.Number % world.Truth.Nodes.Count).Value;
        if (isMaintained)
            Maintain(world, part, TimeSpan.FromMilliseconds(step.Number * step.Number / 2));
        world.RunFor(MoveTime);
        var down = ran.Where(slot => !together.AllNeeded(slot.Id).SelectMany(together.All).Intersect(own).Any())
            .Where(slot => !Runs(world, world.Truth.Slots[slot.Id]))
            .Select(slot => slot.Id);
        if (down.ToArray() is [_, ..] lost)
            world.Fail($"planned work on {host.Id} has left {Words.List(lost)} down");
        if (!isMaintained)
            return;
        world.Log.Ask(part is null ? new LeaveMaintenance() : new SwitchPartMaintenance([part], IsOn: false));
        world.RunFor(MoveTime);
    }

    /// <summary>Begins a maintenance during the move, and repeats the request as <c>drcm maintenance on</c> does.
    /// </summary>
    /// <param name="node">Null: the whole cluster.</param>
    private static void Maintain(World world, string? node, TimeSpan delay)
    {
        MaintenanceWish wish = node is null ? new EnterMaintenance() : new SwitchPartMaintenance([node], IsOn: true);
        world.RunFor(delay);
        for (var end = world.Now + MoveTime; world.Now < end; world.RunFor(Pause))
        {
            if (world.Truth is not { InMaintenance: false, Maintained.IsEmpty: true })
                return;
            world.Log.Ask(wish with { AwaitsMoves = true });
        }
    }

    private static bool Runs(World world, SlotState slot) =>
        slot is { Phase: SlotPhase.Started, Owner: { } owner }
        && world.Hosts[owner].IsOn
        && world.Statements!.Facts.Serves(owner, slot.Id.Resource);
}
