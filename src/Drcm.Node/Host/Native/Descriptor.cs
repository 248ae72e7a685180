using System.Runtime.InteropServices;

namespace Drcm.Node.Host.Native;

/// <summary>Owns a file descriptor and closes it exactly once: a second <see cref="SafeHandle.Dispose()"/> cannot close
/// a file that has got the same number since.</summary>
internal sealed class Descriptor : SafeHandle
{
    /// <summary>For system calls that return a descriptor.</summary>
    public Descriptor()
        : base(-1, ownsHandle: true) { }

    /// <param name="number">Negative: the system call failed, and there is nothing to close.</param>
    public Descriptor(int number)
        : this() => SetHandle(number);

    /// <summary>The system call failed.</summary>
    public override bool IsInvalid => Number < 0;

    /// <summary>A link to the open file, also when the file has no name any more.</summary>
    public string Path => $"/proc/self/fd/{Number}";

    /// <summary>System calls return an int: the upper half of the register means nothing.</summary>
    private int Number => (int)handle;

    /// <summary>Wakes the thread that polls this event descriptor or FIFO. Without effect after
    /// <see cref="SafeHandle.Dispose()"/>.</summary>
    public unsafe void Ring()
    {
        try
        {
            ulong one = 1;
            _ = Posix.Write(this, (byte*)&one, sizeof(ulong));
        }
        catch (ObjectDisposedException)
        {
            // That thread has ended.
        }
    }

    protected override bool ReleaseHandle() => Posix.Close(Number) == 0;
}
