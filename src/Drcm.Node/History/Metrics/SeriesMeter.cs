using System.Diagnostics.Metrics;

namespace Drcm.Node.History.Metrics;

/// <summary>Tells the collector how many series each of its instruments may have: it reserves memory for all of them at
/// once.</summary>
internal sealed class SeriesMeter(int seriesMax) : Meter(NodeMeters.Name)
{
    public int SeriesMax => seriesMax;
}
