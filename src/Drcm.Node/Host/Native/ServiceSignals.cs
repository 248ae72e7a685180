using System.Runtime.InteropServices;

namespace Drcm.Node.Host.Native;

/// <summary>Signals that must not end a service. They have no effect until a handler is set.</summary>
internal sealed class ServiceSignals : IDisposable
{
    private const PosixSignal User1 = (PosixSignal)10;
    private const PosixSignal User2 = (PosixSignal)12;

    private readonly PosixSignalRegistration[] _registrations;

    public ServiceSignals() =>
        _registrations = [
            On(PosixSignal.SIGHUP, () => Reload?.Invoke()),
            On(User1, () => ChangeDetail?.Invoke(1)),
            On(User2, () => ChangeDetail?.Invoke(-1)),
        ];

    /// <summary>SIGHUP.</summary>
    public Action? Reload { get; set; }

    /// <summary>Receives 1 for SIGUSR1 (more detail), and -1 for SIGUSR2 (less).</summary>
    public Action<int>? ChangeDetail { get; set; }

    public void Dispose() => Array.ForEach(_registrations, r => r.Dispose());

    private static PosixSignalRegistration On(PosixSignal signal, Action act) =>
        PosixSignalRegistration.Create(signal, context =>
        {
            context.Cancel = true;
            act();
        });
}
