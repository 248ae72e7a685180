using Drcm.Cli.Shell.Acting;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.Cli.Changing.Drills;

/// <summary>One status of the cluster during a drill, compared with the plan.</summary>
internal sealed class DrillView(DrillPlan plan, ClusterStatus status)
{
    private readonly Dictionary<string, SlotLine> _before = plan.Before.Slots.ToDictionary(
        s => s.Slot,
        StringComparer.Ordinal
    );
    private readonly Dictionary<string, SlotLine> _now = status.Slots.ToDictionary(s => s.Slot, StringComparer.Ordinal);

    public ClusterStatus Status => status;

    /// <summary>True if a node starts or stops a slot of the drill.</summary>
    public bool IsUnderWay => plan.Moving.Any(m => Goal.IsUnderWay(Now(m)));

    /// <summary>Changes whenever something happens to a slot of the drill.</summary>
    public string Trace => string.Join('\n', plan.Moving.Select(m => Goal.Trace(Now(m))));

    /// <summary>Slots that are not yet where the standby sends them. Any other node is as good as the planned
    /// one.</summary>
    public ImmutableArray<ForecastOwnerLine> NotAway => [.. plan.Moving.Where(m => !IsAway(m))];

    /// <summary>Slots that do not run where they ran before.</summary>
    public ImmutableArray<ForecastOwnerLine> NotBack =>
        [.. plan.Moving.Where(m => Now(m) is { } slot && !(Runs(slot) && slot.Owner == m.Before))];

    /// <summary>Null: the slot has left the configuration.</summary>
    public SlotLine? Now(ForecastOwnerLine moving) => _now.GetValueOrDefault(moving.Slot);

    public SlotLine? Before(ForecastOwnerLine moving) => _before.GetValueOrDefault(moving.Slot);

    /// <summary>What has gone wrong since the drill began, so that it must not go on.</summary>
    public IEnumerable<string> Faults(string node)
    {
        if (!status.Cluster.HasQuorum)
            yield return $"{status.Cluster.Node} has lost the quorum.";
        foreach (var down in status.Nodes.Where(n => n.Status == NodeStatus.Down))
        {
            if (plan.Before.Nodes.Any(n => n.Name == down.Name && n.Status == NodeStatus.Up))
                yield return $"{down.Name} went down.";
        }
        foreach (var slot in status.Slots.Where(s => _before.ContainsKey(s.Slot)))
        {
            var former = _before[slot.Slot].Failures;
            var failure = slot.Failures.FirstOrDefault(f => !former.Any(o => o.Node == f.Node && o.Count >= f.Count));
            if (slot.Phase == SlotPhase.Unknown)
                yield return $"{slot.Slot} could not be stopped on {slot.Owner}: {slot.LastFailure}";
            else if (failure is not null)
                yield return $"{slot.Slot} failed on {failure.Node}: {slot.LastFailure}";
        }
        if (status.Nodes.Any(n => n.IsNamedBy(node) && n.IsActive && n.Standby != StandbyKind.Operator))
            yield return $"The standby of {node} has ended early: somebody has ended it, or --timeout is too short.";
    }

    private bool IsAway(ForecastOwnerLine moving) =>
        Now(moving) is not { } slot
        || (moving.After is null ? slot.Owner is null : Runs(slot) && slot.Token > Before(moving)?.Token);

    /// <summary>What had ended by itself before the drill may do so again.</summary>
    private bool Runs(SlotLine slot) =>
        slot.IsRunning || (slot.Phase == SlotPhase.Started && _before.GetValueOrDefault(slot.Slot)?.Halted is not null);
}

/// <summary>Measures for how long nothing has happened to the slots of a drill.</summary>
internal sealed class Standstill
{
    private string _trace = "";
    private long _since = TimeProvider.System.GetTimestamp();

    public TimeSpan After(DrillView view)
    {
        var trace = view.Trace;
        if (trace != _trace || view.IsUnderWay)
            (_trace, _since) = (trace, TimeProvider.System.GetTimestamp());
        return TimeProvider.System.GetElapsedTime(_since);
    }
}
