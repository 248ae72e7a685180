using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;

namespace Drcm.Simulation.Cluster.Statements;

/// <summary>Measures for how long no host serves each address after a fault, and compares that with the outages of
/// the audit history. Their sum may be off by D plus the interval of the monitor.</summary>
internal sealed class OutageTrial(StatementRules rules) : IAuditRows
{
    private readonly List<(SlotId Slot, DateTimeOffset Began, DateTimeOffset? Ended)> _outages = [];

    /// <summary>The step follows the fault at once, and lasts until the cluster has recovered.</summary>
    public static void Run(World world, WorldHost host, FaultStep step)
    {
        if (world.Statements is not { } checks)
            return;
        var (log, first, state) = (world.Log, world.Log.Count, world.Truth);
        SlotId[] slots =
        [
            .. state
                .Slots.Values.Where(s => s is { Phase: SlotPhase.Started, Id.Resource.Kind: ResourceKind.Ip })
                .Select(s => s.Id),
        ];
        var down = slots.ToDictionary(slot => slot, _ => TimeSpan.Zero);
        world.HasWallClocks = true;
        for (var time = TimeSpan.Zero; time < step.Duration; time += World.Step)
        {
            // Daemons date the end of a lease by their wall clock, which they have in no other run.
            foreach (var each in world.Hosts.Values)
                each.Core?.SetClock(each.Clock, DateTimeOffset.UnixEpoch + world.Now);
            world.RunFor(World.Step);
            foreach (var slot in slots.Where(s => !checks.Facts.IsServed(s.Resource)))
                down[slot] += World.Step;
        }
        // The history of a new generation begins with a gap.
        if (world.Log != log || log.Leader is not { } leader)
            return;
        var (rows, trail) = (new OutageTrial(checks.Rules), new AuditTrail(state, OpenRows.Of(state)));
        for (var place = first; place < log.Count; place++)
            trail.Apply(log[place].Index, new Term(1), log[place].Batch, rows);
        var status = checks.StatusOf(world.Hosts[leader]);
        var tolerance = world.InForce.Timing.DeadAfter + world.InForce.Nodes[0].CheckIntervals[ResourceKind.Ip];
        foreach (var slot in slots)
        {
            var outages = rows._outages.FindAll(outage => outage.Slot == slot);
            var said = TimeSpan.FromTicks(outages.Sum(o => ((o.Ended ?? status.At) - o.Began).Ticks));
            var isTrue = (said - down[slot]).Duration() <= tolerance;
            checks.Expect(
                isTrue,
                "outage",
                status,
                $"{slot} was down for {Words.Seconds(down[slot])}, not {Words.Seconds(said)}"
            );
        }
    }

    public void OutageBegan(SlotId slot, AuditMoment at, TimeSpan silence, AuditCause cause, string why) =>
        _outages.Add((slot, rules.CountsTimeBeforeEvents ? at.At - silence : at.At, null));

    public void OutageEnded(SlotId slot, LogIndex began, AuditMoment at, NodeId? owner)
    {
        var open = _outages.FindLastIndex(outage => outage.Slot == slot);
        if (open >= 0)
            _outages[open] = _outages[open] with { Ended = at.At };
    }

    // The other tables do not matter here.
    public void Happened(in AuditedEvent happened) { }

    public void OwnershipBegan(
        SlotId slot,
        LogIndex token,
        NodeId owner,
        DateTimeOffset at,
        OwnershipKind kind,
        AuditCause cause,
        string why
    ) { }

    public void OwnershipStarted(SlotId slot, LogIndex token, AuditMoment at) { }

    public void OwnershipEnded(SlotId slot, LogIndex token, AuditMoment at, AuditCause cause) { }

    public void NodeChanged(NodeId node, AuditMoment at, NodeStatus status, StandbyKind standby, string why) { }

    public void NodeIntervalEnded(NodeId node, LogIndex began, AuditMoment at) { }
}
