using System.Runtime.InteropServices;

namespace Drcm.Node.Host.Native;

/// <summary>Lets one thread wait for its sockets and for a call of another thread at the same time.</summary>
internal sealed unsafe class WakeUp : IDisposable
{
    private readonly Descriptor _call = Posix.EventFd(0, Posix.CloseOnExec | Posix.NonBlocking);

    /// <summary>Ends the present wait, or the next one.</summary>
    public void Ring() => _call.Ring();

    /// <summary>Waits until one of the sockets can be read, until <see cref="Ring"/>, or until the time is
    /// over.</summary>
    /// <param name="time">Null: no limit.</param>
    /// <param name="sockets">At most a few, because they are copied to the stack.</param>
    public void Wait(TimeSpan? time, params ReadOnlySpan<SafeHandle> sockets)
    {
        var requests = stackalloc Posix.PollFd[sockets.Length + 1];
        requests[0] = new Posix.PollFd(_call);
        for (var i = 0; i < sockets.Length; i++)
            requests[i + 1] = new Posix.PollFd(sockets[i]);
        var milliseconds = time is { } rest ? Math.Max(0, (int)Math.Ceiling(rest.TotalMilliseconds)) : -1;
        _ = Posix.Poll(requests, (nuint)sockets.Length + 1, milliseconds);
        ulong rung;
        _ = Posix.Read(_call, (byte*)&rung, sizeof(ulong));
    }

    public void Dispose() => _call.Dispose();
}
