using System.Runtime.InteropServices;

namespace Drcm.Cli.Changing.Drills;

/// <summary>Turns Ctrl-C, SIGTERM and a lost terminal into a cancellation, so that the drill can bring everything back
/// however long that takes. A second Ctrl-C or SIGTERM ends the process.</summary>
internal sealed class Interruption : IDisposable
{
    private readonly CancellationTokenSource _source = new();
    private readonly PosixSignalRegistration[] _signals;

    public Interruption() =>
        _signals = [
            .. ((PosixSignal[])[PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGHUP]).Select(signal =>
                PosixSignalRegistration.Create(signal, Take)
            ),
        ];

    public CancellationToken Token => _source.Token;

    public void Dispose()
    {
        foreach (var signal in _signals)
            signal.Dispose();
        _source.Dispose();
    }

    private void Take(PosixSignalContext context)
    {
        // The kernel and the shell may both report the same lost terminal.
        context.Cancel = !_source.IsCancellationRequested || context.Signal == PosixSignal.SIGHUP;
        _ = _source.CancelAsync();
    }
}
