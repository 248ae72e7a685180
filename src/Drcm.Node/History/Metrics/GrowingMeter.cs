using System.Diagnostics.Metrics;

namespace Drcm.Node.History.Metrics;

/// <summary>Instruments with one series for each thing, of which there may be ten or ten thousand. When there are too
/// many, the instruments are recreated under the same names with twice the capacity.</summary>
internal sealed class GrowingMeter : IDisposable
{
    private const int SeriesAtFirst = 128;

    private readonly Action<Meter> _addInstruments;
    private readonly Lock _growing = new();

    /// <summary>The series that have taken room since the instruments were created.</summary>
    private readonly HashSet<object> _used = [];
    private SeriesMeter _meter = new(SeriesAtFirst);
    private bool _isDisposed;

    public GrowingMeter(Action<Meter> addInstruments)
    {
        _addInstruments = addInstruments;
        _addInstruments(_meter);
    }

    /// <summary>Must be called before the figures are collected.</summary>
    public void MakeRoom(int series)
    {
        lock (_growing)
        {
            if (_isDisposed || series <= _meter.SeriesMax)
                return;
            _meter.Dispose();
            _meter = new SeriesMeter(2 * series);
            _addInstruments(_meter);
        }
    }

    /// <summary>For series whose labels change. OpenTelemetry never frees the room of one that has ended.</summary>
    /// <param name="series">The labels of each present series.</param>
    public void MakeRoom(IReadOnlyCollection<object> series)
    {
        lock (_growing)
        {
            _used.UnionWith(series);
            if (_used.Count <= _meter.SeriesMax)
                return;
            MakeRoom(_used.Count);
            _used.IntersectWith(series);
        }
    }

    public void Dispose()
    {
        lock (_growing)
        {
            _isDisposed = true;
            _meter.Dispose();
        }
    }
}
