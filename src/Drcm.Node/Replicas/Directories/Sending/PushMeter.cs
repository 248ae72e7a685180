using System.Diagnostics.Metrics;
using Drcm.Node.History.Metrics;
using Drcm.Node.History.Observation;
using Drcm.Node.Host.Clock;

namespace Drcm.Node.Replicas.Directories.Sending;

/// <summary>Metrics of pushes, the rsync runs that replicate directories, so that monitoring can detect failures and
/// stale copies. They are read at each scrape. A directory and target without a push since the daemon's start have no
/// series.</summary>
internal sealed class PushMeter : IDisposable
{
    private const int SeriesMax = 512;

    private readonly SeriesMeter _meter = new(SeriesMax);

    public PushMeter(PushResults results)
    {
        _meter.CreateObservableCounter(
            "drcm_sync_pushes",
            () =>
                results
                    .Counts()
                    .Select(c => new Measurement<long>(
                        c.Count,
                        Label("replication", c.Name),
                        Label("outcome", StatusReport.Word(c.Outcome))
                    )),
            "",
            "Pushes of replicated directories by this node, by result."
        );
        _meter.CreateObservableGauge(
            "drcm_sync_complete_age",
            () =>
                results
                    .Complete()
                    .Select(c => new Measurement<double>(
                        (MonotonicClock.Now - c.At).TotalSeconds,
                        Label("replication", c.Name),
                        Label("to", c.To.Value)
                    )),
            "s",
            "Since this node's newest complete push to that node."
        );
    }

    public void Dispose() => _meter.Dispose();

    private static KeyValuePair<string, object?> Label(string name, string word) => new(name, word);
}
