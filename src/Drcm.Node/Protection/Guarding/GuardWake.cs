using Drcm.Node.Host.Native;

namespace Drcm.Node.Protection.Guarding;

/// <summary>The daemon's end of the FIFO that wakes the guard. If it has no reader, there is no guard to wake; if it is
/// full, the guard is awake already.</summary>
internal sealed unsafe class GuardWake(string runDir) : IDisposable
{
    private readonly Lock _lock = new();
    private readonly string _path = Path.Combine(runDir, GuardLoop.WakeName);
    private Descriptor? _pipe;

    public void Ring()
    {
        lock (_lock)
        {
            // The first guard creates the FIFO, and every later guard uses the same one.
            if (_pipe is null or { IsInvalid: true })
                _pipe = Posix.Open(_path, Posix.WriteOnly | Posix.NonBlocking | Posix.CloseOnExec, 0);
            byte one = 1;
            if (
                !_pipe.IsInvalid
                && Posix.Write(_pipe, &one, 1) < 0
                && System.Runtime.InteropServices.Marshal.GetLastPInvokeError() == BrokenPipe
            )
                Drop();
        }
    }

    public void Dispose()
    {
        lock (_lock)
            Drop();
    }

    private const int BrokenPipe = 32;

    private void Drop()
    {
        _pipe?.Dispose();
        _pipe = null;
    }
}
