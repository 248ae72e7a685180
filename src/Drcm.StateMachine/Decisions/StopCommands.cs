using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Decisions.Requests;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions;

/// <summary>Decides the commands <c>drcm resource stop|start|restart</c>.</summary>
internal static class StopCommands
{
    public static void Run(Plan plan, SwitchSlot command)
    {
        var name =
            command.Group.Length > 0
                ? $"group:{command.Group}"
                : command.Resource?.ToString() ?? command.Slot.ToString();
        var slots = SlotsOf(plan.State, command);
        if (slots.IsEmpty)
            plan.Refuse(RefusalCode.NotFound, $"{name} is not in this cluster; 'drcm status' lists what is");
        else if (plan.State.Level < FeatureLevel.Second)
            plan.Refuse(Upgrade.NeedsAll);
        else if (slots.Where(s => Maintenance.Covers(plan.State, s)).ToArray() is [var maintained, ..])
            plan.Refuse(RefusalCode.Maintenance, MaintenanceCommands.WhyRefused(plan.State, maintained));
        else if (plan.State.StopNote is not null && command is { Kind: not SwitchKind.Stop, Job: null })
            plan.Refuse($"the whole cluster is stopped; {ClusterStop.Remedy}");
        else if (command.Kind == SwitchKind.Start)
            Start(plan, slots, name, command.Job);
        else if (command.Job is null && WhyJobComesFirst(slots.Select(s => plan.State.Slots[s])) is { } busy)
            plan.Refuse(busy);
        else if (command.Kind != SwitchKind.Restart)
            Stop(plan, slots, name, command);
        else if (slots.Any(s => WhyNotRestart(s) is not null))
            RestartOthers(plan, slots, name, command);
        else
            RestartOnActiveNodes(plan, slots, name, command);
    }

    /// <summary>A node that stands by keeps what no other node can run, but starts nothing.</summary>
    /// <returns>Null: the slot's owner would start it again.</returns>
    public static Obstacle? WhyNoStart(ClusterState state, SlotState running) =>
        state.Nodes.GetValueOrDefault(running.Owner!.Value) is { Standby: not StandbyKind.None } owner
            ? new Obstacle(Board.FitnessOf(owner.Standby), owner.Id, running, null, null)
            : null;

    /// <summary>Has the owner of a slot restart it, even if it has failed there so often that it would not get the slot
    /// again.</summary>
    public static void Restart(Plan plan, SlotState slot, string reason)
    {
        var owner = slot.Owner!.Value;
        if (slot.Failures.ContainsKey(owner))
            plan.Emit(new FailuresCleared(slot.Id, owner), $"{reason}, so earlier failures there no longer count");
        plan.Emit(new RestartRequested(slot.Id, owner), reason);
    }

    /// <returns>Null: no job has stopped one of these slots.</returns>
    public static string? WhyJobComesFirst(IEnumerable<SlotState> slots) =>
        slots.Select(s => s.StopNote?.Job).OfType<JobMark>().FirstOrDefault() is { } job
            ? $"'{job.Title}' is under way; repeat the command when it has ended"
            : null;

    private static ImmutableArray<SlotId> SlotsOf(ClusterState state, SwitchSlot command) =>
        command switch
        {
            { Group.Length: > 0 } => Companions.MembersOf(state, command.Group),
            { Resource: { } resource } => [.. state.Slots.Keys.Where(s => s.Resource == resource)],
            _ => state.Slots.ContainsKey(command.Slot) ? [command.Slot] : [],
        };

    private static SlotState[] Running(ClusterState state, ImmutableArray<SlotId> slots) =>
        [.. slots.Select(s => state.Slots[s]).Where(s => s.IsPlaced)];

    /// <summary>Why the slot is stopped, and how to start it.</summary>
    public static string WhyStopped(SlotId slot, SlotState stopped) =>
        stopped.StopNote switch
        {
            { Job: { } job } => $"{slot} is stopped for '{job.Title}', and starts when that ends",
            { IsOfCluster: true } => $"{slot} is stopped with the whole cluster: {ClusterStop.Remedy}",
            _ => WhyStopped(slot, stopped.Id),
        };

    private static string WhyStopped(SlotId slot, SlotId stopped) =>
        slot == stopped
            ? $"{slot} is stopped by an operator: drcm resource start {ShellWords.Quoted(slot)} starts it"
            : $"{slot} is stopped with {stopped}, which it starts after and an operator has stopped: "
                + $"drcm resource start {ShellWords.Quoted(stopped)} starts both";

    private static void Stop(Plan plan, ImmutableArray<SlotId> slots, string name, SwitchSlot command)
    {
        var (before, isRestart, until) = (plan.State, command.Kind == SwitchKind.Restart, command.End?.Until);
        var open = isRestart
            ? Running(before, slots)
            : [.. slots.Select(s => before.Slots[s]).Where(s => ChangesStop(command, s))];
        if (open.Length == 0)
        {
            if (isRestart)
                plan.Refuse($"{name} does not run; drcm why {ShellWords.Quoted(name)} says why not");
            else
            {
                plan.Refuse(
                    RefusalCode.Unchanged,
                    $"{name} is stopped by an operator already; "
                        + $"drcm resource start {ShellWords.Quoted(name)} starts it"
                );
            }
            return;
        }
        var start = $"drcm resource start {ShellWords.Quoted(name)}";
        var end = until is null ? $"until {start}" : $"{WishEnd.Clause(until).TrimStart()} or {start}";
        foreach (var slot in open)
        {
            if (isRestart)
                Restart(plan, slot, $"an operator restarts {slot.Id} on {slot.Owner}");
            else
            {
                plan.Emit(
                    new StopRequested(slot.Id) { Until = until, Job = command.Job },
                    command.Job is { } job
                        ? $"'{job.Title}' needs {slot.Id} stopped"
                        : $"an operator wants {slot.Id} stopped, on every node, {end}"
                );
            }
        }
        plan.Note(
            isRestart ? $"{name} restarts where it runs" : $"{name} is stopped and stays so on every node, {end}"
        );
        var notes =
            from slot in plan.State.Slots.Keys
            where Stops.By(plan.State, slot) is not null && Stops.By(before, slot) is null
            from kind in Replication.All
            select kind.NoteOnStop(plan.State, slot);
        foreach (var note in notes.OfType<string>())
            plan.Note(note);
        var others = plan.State.Slots.Values.Where(s =>
            s.Phase is SlotPhase.Assigned or SlotPhase.Started
            && !slots.Contains(s.Id)
            && Stops.By(plan.State, s.Id) is not null
            && Stops.By(before, s.Id) is null
        );
        if (others.Select(s => s.Id.ToString()).ToImmutableArray() is not [_, ..] also)
            return;
        plan.Note($"{Words.List(also)} {(also.Length == 1 ? "needs it, and stops" : "need it, and stop")} too");
    }

    /// <summary>Whether the command sets or changes the slot's stop. An operator's stop replaces that of the cluster,
    /// so that it lasts longer. A job's stop does not.</summary>
    private static bool ChangesStop(SwitchSlot command, SlotState slot) =>
        slot.Stop is not { RestartOn: null }
        || (
            slot.StopNote?.Job == command.Job && slot.StopNote?.IsOfCluster != true
                ? slot.StopNote?.Until != command.End?.Until
                : command.Job is null
        );

    private static void RestartOnActiveNodes(Plan plan, ImmutableArray<SlotId> slots, string name, SwitchSlot command)
    {
        var obstacles = Running(plan.State, slots).Select(s => WhyNoStart(plan.State, s)).OfType<Obstacle>().ToArray();
        var others = slots.RemoveRange(obstacles.Select(o => o.Slot.Id));
        var running = Running(plan.State, others);
        if (running.Length == 0 && obstacles is [var first, ..])
        {
            plan.Refuse(Sentence(first));
            return;
        }
        if (command.Resource is { } resource && running.DistinctBy(s => s.Owner).Skip(1).Any())
            RestartInTurn.Begin(plan, resource, running);
        else
            Stop(plan, others, obstacles is [] ? name : $"the rest of {name}", command);
        foreach (var obstacle in obstacles.DistinctBy(o => o.Node))
            plan.Warn(Sentence(obstacle));

        string Sentence(Obstacle o) =>
            $"{name} is not restarted on {o.Node}: {o.Clause(name)}, and would not start it before {o.Remedy}";
    }

    /// <summary>Restarts the members of a group except its databases, which have a command of their own.</summary>
    private static void RestartOthers(Plan plan, ImmutableArray<SlotId> slots, string name, SwitchSlot command)
    {
        var others = slots.RemoveAll(s => WhyNotRestart(s) is not null);
        if (others.IsEmpty)
        {
            plan.Refuse(RefusalCode.Invalid, WhyNotRestart(slots[0])!);
            return;
        }
        var left = Running(plan.State, slots.RemoveRange(others)).Select(s => s.Id.Resource).Distinct().ToArray();
        var runs = Running(plan.State, others).Length > 0;
        RestartOnActiveNodes(plan, others, runs || left.Length == 0 ? name : $"the rest of {name}", command);
        foreach (var id in others.Any(s => plan.State.Slots[s].Stop?.RestartOn is not null) ? left : [])
        {
            var restart = id.Kind.Command($"restart {ShellWords.Quoted(id.Nickname)} --all");
            plan.Note($"the server of {id} keeps running; to restart it as well, run {restart}");
        }
    }

    private static string? WhyNotRestart(SlotId slot) =>
        Replication.All.Select(kind => kind.WhyNotRestart(slot)).FirstOrDefault(why => why is not null);

    private static void Start(Plan plan, ImmutableArray<SlotId> slots, string name, JobMark? job)
    {
        var stopped = slots
            .Select(s => plan.State.Slots[s])
            .Where(s => s.Stop is not null && (job is null || s.StopNote?.Job == job))
            .ToArray();
        var who = job is null ? "an operator" : $"'{job.Title}'";
        foreach (var slot in stopped)
        {
            plan.Emit(new StartRequested(slot.Id), $"{who} wants {slot.Id} started: the cluster places it");
            if (job is null && slot.StopNote?.Job is { } ended)
                plan.Warn($"that cancels '{ended.Title}'");
        }
        var other = slots.Select(s => Stops.By(plan.State, s)).FirstOrDefault(c => c is not null);
        if (stopped.Length == 0 && other is not null && job is null)
            plan.Refuse(WhyStopped(slots[0], other));
        else if (stopped.Length == 0)
        {
            plan.Refuse(
                RefusalCode.Unchanged,
                $"no operator has {name} stopped; "
                    + $"if it does not run, drcm why {ShellWords.Quoted(name)} says why not"
            );
        }
        else
            plan.Note(
                other is null
                    ? $"{name} may run again: the cluster places it"
                    : $"{name} stays stopped until {other.Id} starts as well: "
                        + $"drcm resource start {ShellWords.Quoted(other.Id)}"
            );
    }
}
