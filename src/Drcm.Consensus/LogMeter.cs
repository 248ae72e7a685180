using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace Drcm.Consensus;

/// <summary>Measures how long a flush to disk and a commit by a majority take. Costs almost nothing if no program
/// collects the values.</summary>
public static class LogMeter
{
    public const string Name = "Drcm.Consensus";

    /// <summary>Bounds of the histograms in seconds, from the flush of a fast disk to one that delays
    /// everything.</summary>
    private static readonly double[] Buckets = [0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5];

    private static readonly Meter Meter = new(Name);

    private static readonly Histogram<double> Flushes = Meter.CreateHistogram(
        "drcm_log_flush_duration",
        "s",
        "Time for one flush of the log to disk.",
        advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = Buckets }
    );

    private static readonly Histogram<double> Appends = Meter.CreateHistogram(
        "drcm_log_append_duration",
        "s",
        "Time from a proposal of this node to its commit by a majority.",
        advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = Buckets }
    );

    internal static void Flushed(long began) => Flushes.Record(Stopwatch.GetElapsedTime(began).TotalSeconds);

    internal static void Appended(long began) => Appends.Record(Stopwatch.GetElapsedTime(began).TotalSeconds);
}

/// <summary>Positions in a member's log. All are 0 on a learner, which has no log of its own.</summary>
/// <param name="LastIndex">Newest entry, including those of the engine.</param>
/// <param name="FlushedIndex">Newest entry that is on the disk of this member.</param>
/// <param name="CommitIndex">Newest entry that this member knows to be stored by a majority.</param>
/// <param name="EffectiveIndex">Newest committed entry that took effect. An up-to-date projection has this applied
/// index.</param>
public readonly record struct LogFigures(long LastIndex, long FlushedIndex, long CommitIndex, long EffectiveIndex);
