using System.Diagnostics.Metrics;
using Drcm.Node.History.Observation;
using Drcm.Node.Host.Clock;
using Drcm.StateMachine;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.Views.History;

namespace Drcm.Node.History.Metrics;

/// <summary>Values that are measured when something happens. Costs almost nothing if no program collects them; all
/// other metrics are read at a scrape.</summary>
internal static class NodeMeters
{
    public const string Name = "Drcm.Node";

    /// <summary>In seconds: from fast settings on a quiet network to a slow script.</summary>
    private static readonly double[] Buckets = [0.05, 0.1, 0.25, 0.5, 1, 1.5, 2, 3, 5, 10, 30, 60, 120];

    /// <summary>In seconds: an address is put on its interface in milliseconds, an application may take a minute to
    /// start.</summary>
    private static readonly double[] ActionBuckets = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60];

    private static readonly Meter Meter = new(Name);

    private static readonly Histogram<double> Detection = Histogram(
        "drcm_detection_duration",
        Buckets,
        "From the newest keep-alive of a node heard here to the commit of its death."
    );

    private static readonly Histogram<double> Takeover = Histogram(
        "drcm_takeover_duration",
        Buckets,
        "From the loss or stop of a slot's owner to its start on a backup node. A dead owner counts as lost from its "
            + "newest keep-alive."
    );

    private static readonly Histogram<double> Failback = Histogram(
        "drcm_failback_duration",
        Buckets,
        "From the loss or stop of a slot's owner to its start on its home node."
    );

    private static readonly Histogram<double> Actions = Histogram(
        "drcm_action_duration",
        ActionBuckets,
        "Runs of scripts and of the daemon's built-in actions, by result."
    );

    public static void Detected(TimeSpan silence) => Detection.Record(silence.TotalSeconds);

    public static void Moved(Move move) =>
        (move.IsFailback ? Failback : Takeover).Record(
            move.Duration.TotalSeconds,
            new KeyValuePair<string, object?>("kind", move.Kind.Word()),
            new KeyValuePair<string, object?>("cause", move.Cause.Word())
        );

    public static void Acted(ActionRequest request, ActionOutcome outcome, TimeSpan began) =>
        Actions.Record(
            (MonotonicClock.Now - began).TotalSeconds,
            new KeyValuePair<string, object?>("kind", request.Resource.Id.Kind.Word()),
            new KeyValuePair<string, object?>("action", StatusReport.Word(request.Kind)),
            new KeyValuePair<string, object?>("outcome", StatusReport.Word(outcome))
        );

    private static Histogram<double> Histogram(string name, double[] buckets, string help) =>
        Meter.CreateHistogram(
            name,
            "s",
            help,
            advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = buckets }
        );
}
