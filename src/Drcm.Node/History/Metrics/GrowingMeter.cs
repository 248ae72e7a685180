using System.Diagnostics.Metrics;

namespace Drcm.Node.History.Metrics;

/// <summary>Instruments with one series for each thing, of which there may be ten or ten thousand. When there are too many, the instruments are recreated under
/// the same names with twice the capacity.</summary>
internal sealed class GrowingMeter : IDisposable
{
    private const int SeriesAtFirst = 128;

    private readonly Action<Meter> _addInstruments;
    private readonly Lock _growing = new();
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
            if (_isDisposed || series <= _meter.SeriesMax) return;
            _meter.Dispose();
            _meter = new SeriesMeter(2 * series);
            _addInstruments(_meter);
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
