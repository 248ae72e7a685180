using Drcm.Simulation.Cluster.Statements;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.Simulation.Cluster;

/// <summary>One run: a calm start, the story's faults with safety checked at every step, then everything is healed and
/// every slot must be owned within a time budget, and stay where it is.</summary>
internal sealed class ClusterRun(ClusterStory story, WorldRules rules)
{
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan CalmTime = TimeSpan.FromSeconds(5);

    /// <summary>Further time for a database: its replicas copy it at the start. After the faults, an operator may have
    /// to accept a loss.</summary>
    private static readonly TimeSpan DatabaseStartTime = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan DatabaseMax = TimeSpan.FromSeconds(20);

    /// <summary>Time for delays that can follow each other after the faults: up to 30 s until a failed stop or start is
    /// tried again, 5 s in which starts wait for earlier kinds, 5 s in which stops wait for later kinds, and 4 s for a
    /// slow start. The budget also has 4 D (a node is given up as lagging, is silent, and is waited for) and two
    /// elections.</summary>
    private static readonly TimeSpan BackoffsMax = TimeSpan.FromSeconds(30 + 5 + 5 + 4);

    private static readonly TimeSpan ElectionsMax = TimeSpan.FromSeconds(3);

    /// <summary>Time for a cold start: initdead, then one daemon restarts in the generation of the other node and reads
    /// its log.</summary>
    private static readonly TimeSpan PairMax = TimeSpan.FromSeconds(8);

    /// <summary>Text of the configuration that an operator applies after the upgrade; null: the cluster has no use for
    /// newer features.</summary>
    private readonly string? _newer =
        CanonicalText.Render(story.DefinitionAfterUpgrade) is var text && text != CanonicalText.Render(story.Definition)
            ? text
            : null;

    public World World { get; } =
        new(story.Seed, story.Definition, rules, story.FirstLevel)
        {
            Snapshots = story.Snapshots,
            LosesMajority = story.LosesMajority,
            HasLongerLeases = story.Seed % 3 == 0,
            HasDirectory = story.Shape is ClusterStory.Directory or ClusterStory.DirectoryPair,
        };

    public ClusterStory Story => story;

    /// <summary>Empty: nothing exclusive ran twice, and every slot was owned in time.</summary>
    public string Violation => World.Violation;

    /// <summary>Time from the end of the faults until every slot was owned.</summary>
    public TimeSpan Settled { get; private set; }

    public ClusterRun Run(bool mustSettle)
    {
        if (RunSteps().Violation.Length > 0)
            return this;
        if (mustSettle)
            Settle();
        else
            World.RunFor(CalmTime);
        return this;
    }

    /// <summary>Runs until the last step has been taken.</summary>
    public ClusterRun RunSteps()
    {
        World.RunFor(World.HasData ? StartTime + DatabaseStartTime : StartTime);
        foreach (var step in story.Steps)
        {
            World.RunFor(step.After);
            if (World.Violation.Length > 0)
                return this;
            FaultVerbs.Do(World, step);
        }
        return this;
    }

    private void Settle()
    {
        World.Heal();
        // A host that was left behind by a recovery may join only with an empty spool.
        foreach (var lost in RecoveryState.StillLost(World.Truth).ToArray())
            World.Hosts[lost].Erase();
        // A node that was being removed is no longer among the lost ones.
        foreach (var host in World.Hosts.Values.Where(h => Recovering.IsDiscarded(World.Truth, h.Id, h.Identity)))
            host.Erase();
        World.Say("--- everything is healed");
        var healed = World.Now;
        var isTroubled =
            World.Hosts.Values.Any(h => h.IsTroubled)
            || World.Truth.Nodes.Values.Any(n => n.Standby == StandbyKind.Trouble);
        var budget =
            BackoffsMax
            + ElectionsMax
            + (World.Definition.Timing.DeadAfter * 4)
            + (isTroubled ? World.TroubleMemory * 2 : TimeSpan.Zero)
            + (World.IsPair ? PairMax : TimeSpan.Zero)
            + (World.Hosts.Values.Any(h => h.HasLostLink) ? OwnLinks.GoodAfterMax : TimeSpan.Zero)
            + (World.HasData ? DatabaseMax : TimeSpan.Zero);
        var reader = World.Statements is { } checks ? new StatusOperator(World, checks) : null;
        TimeSpan? since = null;
        // A node may have been given up wrongly just before, which takes up to 2 D to show. So the cluster must stay
        // settled for that long.
        var isSettled = World.RunUntil(
            () =>
                (since = IsSettled(reader) ? since ?? World.Now : null) is { } at
                && World.Now - at > World.InForce.Timing.DeadAfter * 2,
            budget + (World.Definition.Timing.DeadAfter * 2)
        );
        if (reader is { IsDone: false })
            reader.ExpectWell();
        if (!isSettled)
            World.Fail(
                $"not every slot is owned {budget.TotalSeconds:0.0} s after everything was healed: {Unsettled()}"
            );
        if (World.Violation.Length > 0)
            return;
        Settled = since!.Value - healed;
        var slots = World.Truth.Slots;
        World.RunFor(CalmTime);
        // The status names a daemon that has started again and again only once the upgrade is complete.
        if (World.Statements is { } said)
            World.RunUntil(() => !said.All().Any(status => status.Nodes.Any(node => node.IsRestarting)), BackoffsMax);
        // A witness resigns 20 D after the last broken link, so an election may be under way.
        if (World.Log.Leader is null)
            World.RunFor(ElectionsMax);
        var moved = World
            .Truth.Slots.Values.Where(s => !slots.TryGetValue(s.Id, out var before) || before.Token != s.Token)
            .Select(s => s.Id)
            .ToArray();
        if (moved.Length > 0)
            World.Fail($"settled, and yet moved: {string.Join(", ", moved)}");
        reader?.ExpectWell();
    }

    /// <param name="reader">Has to reach HEALTHY first, without knowing the world. Null: the status is not checked.
    /// </param>
    private bool IsSettled(StatusOperator? reader)
    {
        if (reader is { IsDone: false })
            reader.Advance();
        else
            Undo();
        var isDiskSettled = World.Drbd?.Operator.IsSettled() != false;
        return World.Database?.Operator.IsSettled() != false
            && isDiskSettled
            && reader is not { IsDone: false }
            && World.Log.Leader is not null
            && World.Hosts.Values.All(h => h.IsTakingPart && !h.IsFencing)
            && World.Truth.Nodes.Values.All(n => n is { Status: NodeStatus.Up, Standby: StandbyKind.None })
            && (World.Database is not null || World.IsSettled())
            && World.Truth.Level == FeatureLevel.Newest
            && (_newer is null || CanonicalText.AreOfSameFile(World.Truth.DefinitionText, _newer))
            && World.Hosts.Values.All(World.Log.Has)
            && World.Truth.Pair is not { IsSolo: true }
            && HasWantedVoters();
    }

    private bool HasWantedVoters() =>
        Topology.Of(World.Truth.Definition!).WantedVoters is var wanted
        && World.Truth.Voters.SetEquals(wanted)
        && wanted.SetEquals(World.Log.Members.Keys)
        && World.Hosts.Values.All(h => !World.Log.Members.ContainsKey(h.Id) || World.Log.IsMember(h));

    /// <summary>Undoes the effects of operators and failures as soon as a leader can accept commands, and uses the new
    /// features after an upgrade.</summary>
    private void Undo()
    {
        var truth = World.Truth;
        if (truth.Definition is null || World.Log.Leader is null)
            return;
        if (truth.InMaintenance)
            World.Log.Ask(new LeaveMaintenance());
        if (!truth.Maintained.IsEmpty)
            World.Log.Ask(new SwitchPartMaintenance([.. truth.Maintained.Keys], IsOn: false));
        if (
            _newer is not null
            && truth.Level == FeatureLevel.Newest
            && !CanonicalText.AreOfSameFile(truth.DefinitionText, _newer)
        )
            World.Log.Ask(new Configure(_newer));
        foreach (var node in truth.Nodes.Values)
        {
            if (node.Standby == StandbyKind.Operator || node.DelaysFailback)
                World.Log.Ask(new Activate(node.Id));
        }
        foreach (var slot in truth.Slots.Values)
        {
            if (slot.MoveTarget is not null && !slot.IsRetired)
                World.Log.Ask(new RequestMove(slot.Id, null));
            if (slot.Stop is { RestartOn: null } && !slot.IsRetired)
                World.Log.Ask(new SwitchSlot(slot.Id, SwitchKind.Start));
            if (!slot.Failures.IsEmpty && !slot.IsRetired)
                World.Log.Ask(new ClearFailures(slot.Id));
        }
    }

    private string Unsettled() =>
        (World.Drbd?.Operator.Awaited ?? World.Database?.Operator.Awaited) is { } awaited
            ? $"the operator waits for {awaited}"
            : string.Join(
                ", ",
                World
                    .Truth.Slots.Values.Where(s =>
                        s.Phase != SlotPhase.Started
                        || s.Owner != s.Id.Home
                        || !World.Hosts[s.Owner.Value].Runs(s.Id.Resource)
                    )
                    .Select(s => $"{s.Id} {s.Phase} on '{s.Owner}'")
                    .Concat(World.Hosts.Values.Select(h => $"{h.Id} has {string.Join(' ', h.Machine.Present.Keys)}"))
            );
}
