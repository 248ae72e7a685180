using Drcm.StateMachine.Leases.Guarding;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Drcm.StateMachine.Views.Status;

namespace Drcm.StateMachine.Views.Explanations;

/// <summary>The answer of <c>drcm timing</c>: the worst pauses, what each setting would have cost, and the one to
/// choose.</summary>
/// <param name="Hours">Hours that have a measurement.</param>
/// <param name="Pauses">The longest ones, at most one of each hour.</param>
/// <param name="Settings">The shortest D first.</param>
/// <param name="Missing">Nodes whose measurements could not be fetched.</param>
/// <param name="Advice">Sentences for people.</param>
public sealed record TimingAdvice(
    int Hours,
    ImmutableArray<Pause> Pauses,
    ImmutableArray<TimingSetting> Settings,
    ImmutableArray<string> Missing,
    string Advice
)
{
    /// <summary>The disk of each node that reports on it, as it is now.</summary>
    public ImmutableArray<SpoolDisk> Disks
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    private const int PausesShown = 5;

    /// <summary>A shorter D is advised only after this many days, which cover weekly backups.</summary>
    private const int DaysLeast = 14;

    private static readonly (int IntervalMs, int Count)[] Offered =
    [
        (20, 15),
        (20, 25),
        (30, 30),
        (100, 15),
        (100, 30),
        (100, 60),
        (100, 150),
    ];

    /// <param name="state">Has a configuration.</param>
    /// <param name="trip">The round trip to the farthest node.</param>
    /// <param name="isLonger">All nodes have the <see cref="LongerLease"/>.</param>
    public static TimingAdvice Of(
        ClusterState state,
        IEnumerable<Pause> pauses,
        RoundTrip trip,
        ImmutableArray<string> missing,
        bool isLonger = false
    )
    {
        ImmutableArray<Pause> hours = [.. Pause.Hourly(pauses).OrderByDescending(p => p.LengthMs)];
        var timing = TimingChanges.InForce(state, state.Definition!.Timing);
        var present = Costs(state, timing, hours, trip, isLonger) with { IsPresent = true };
        var all = Offered
            .Select(o => Costs(state, Derived(state, o.IntervalMs, o.Count), hours, trip, isLonger))
            .Where(s => s.DeadAfterMs != present.DeadAfterMs)
            .Append(present)
            .OrderBy(s => s.DeadAfterMs)
            .ToList();
        var isComplete = missing.IsEmpty && hours.Length >= DaysLeast * TimeSpan.HoursPerDay;
        var advised = all.Find(s => s.Fits && (isComplete || s.DeadAfterMs >= present.DeadAfterMs));
        return new(
            hours.Length,
            [.. hours.Where(p => p.LengthMs > 0).Take(PausesShown)],
            [.. all.Select(s => s with { IsAdvised = s == advised })],
            missing,
            Sentence(advised, present, isComplete)
        );
    }

    /// <summary>The timing of a cm.cfg that sets only these two values.</summary>
    private static TimingDefinition Derived(ClusterState state, int intervalMs, int count)
    {
        var interval = TimeSpan.FromMilliseconds(intervalMs);
        var deadAfter = interval * count;
        return state.Definition!.Timing with
        {
            KeepAliveInterval = interval,
            DeadAfter = deadAfter,
            Lease = TimingRules.DefaultLease(deadAfter),
            ElectionTimeout = TimingRules.DefaultElectionTimeout(deadAfter),
        };
    }

    private static TimingSetting Costs(
        ClusterState state,
        TimingDefinition timing,
        ImmutableArray<Pause> hours,
        RoundTrip trip,
        bool isLonger
    )
    {
        var lease = (isLonger && timing.DeadAfter >= LongerLease.DeadAfterMin ? LongerLease.Of(timing) : timing).Lease;
        var tolerated = NearMiss.ToleratedBy(state, timing, lease);
        var survived = tolerated + (timing.DeadAfter - lease).TotalMilliseconds;
        return new(
            timing.KeepAliveInterval.TotalMilliseconds,
            TimingRules.DeadNodeCount(timing),
            timing.DeadAfter.TotalMilliseconds,
            tolerated,
            hours.Count(p => p.LengthMs > tolerated),
            hours.Count(p => p.LengthMs > survived),
            trip.Fits(timing) && hours.All(p => p.LengthMs <= tolerated / NearMiss.Margin)
        );
    }

    private static string Sentence(TimingSetting? advised, TimingSetting present, bool isComplete)
    {
        const string Aim = "tolerates twice the longest pause and suits the round trips";
        const string Outage = "If that pause was a real outage, leave it out with --since.";
        if (advised is null)
            return $"None of these settings {Aim}. {Outage}";
        if (advised.IsPresent)
            return isComplete
                ? $"Keep the present timing. It is the shortest that {Aim}."
                : $"Keep the present timing. A shorter one needs {DaysLeast} days of measurements from all nodes.";
        return $"Set keep_alive_interval_ms = {(long)advised.KeepAliveIntervalMs} and dead_node_count = "
            + $"{advised.DeadNodeCount} with drcm config edit, and leave lease_ms, stop_budget_ms and "
            + $"election_timeout_ms unset. That {Aim}. "
            + (
                advised.DeadAfterMs < present.DeadAfterMs
                    ? "On virtual machines, stay at 1.5 s or more: no history predicts the first migration."
                    : Outage
            );
    }
}

/// <summary>The disk of a node's spool.</summary>
/// <param name="FlushMs">The usual time of a flush.</param>
/// <param name="WaitingMs">The age of a flush that has not ended; 0: there is none.</param>
public sealed record SpoolDisk(string Node, double FlushMs, double WaitingMs, bool IsSlow, bool IsHanging)
{
    public static SpoolDisk Of(NodeId node, FlushReport report) =>
        new(
            node.Value,
            Math.Round(report.Usual.TotalMilliseconds, 1),
            Math.Round(report.Waiting.TotalMilliseconds),
            report.Pace == DiskPace.Slow,
            report.Pace == DiskPace.Hanging
        );
}

/// <summary>A timing, and what the measured pauses would have cost with it.</summary>
/// <param name="ToleratedMs">The longest pause that never ends a lease.</param>
/// <param name="LostLeases">Hours in which a node would have lost its lease.</param>
/// <param name="FalseDeaths">Hours in which a living node would have been declared dead.</param>
/// <param name="Fits">It tolerates twice the longest pause, and suits the round trips.</param>
public sealed record TimingSetting(
    double KeepAliveIntervalMs,
    int DeadNodeCount,
    double DeadAfterMs,
    int ToleratedMs,
    int LostLeases,
    int FalseDeaths,
    bool Fits,
    bool IsPresent = false,
    bool IsAdvised = false
);
