using System.Runtime.InteropServices;

namespace Drcm.Node.Host.Native;

/// <summary>System calls. Each returns -1 and sets errno on failure, as in C.</summary>
internal static unsafe partial class Posix
{
    internal const int SigTerm = 15;
    internal const int SigKill = 9;

    internal const int Eperm = 1;
    internal const int Enoent = 2;
    internal const int Esrch = 3;
    internal const int Eintr = 4;
    internal const int Enoexec = 8;
    internal const int Eagain = 11;
    internal const int Eacces = 13;
    internal const int Enotdir = 20;
    internal const int Enotty = 25;
    internal const int Enospc = 28;
    internal const int Erange = 34;
    internal const int Eopnotsupp = 95;

    internal const int MayExecute = 1;
    internal const int MayWrite = 2;
    internal const int WriteOnly = 1;
    internal const int ReadWrite = 2;
    internal const int Create = 0x40;
    internal const int Append = 0x400;
    internal const int NonBlocking = 0x800;
    internal const int CloseOnExec = 0x80000;
    internal const int SetFlags = 4;
    internal const int DoNotWait = 0x40;

    private const short PollIn = 1;
    private const short PollHangUp = 0x10;
    private const int WaitNoHang = 1;

    /// <summary>A descriptor that becomes readable when the process ends; invalid before Linux 5.3.</summary>
    internal static Descriptor PidFdOpen(int pid) => new(RawPosix.PidFdOpen(pid));

    /// <summary>Creates a pipe; false with errno if no descriptors are left.</summary>
    internal static bool TryPipe(out Descriptor readEnd, out Descriptor writeEnd)
    {
        var ends = stackalloc int[] { -1, -1 };
        var isMade = Pipe(ends, CloseOnExec) == 0;
        (readEnd, writeEnd) = (new Descriptor(ends[0]), new Descriptor(ends[1]));
        return isMade;
    }

    /// <summary>Takes the exit status of an ended child; false while it runs.</summary>
    internal static bool TryReap(int pid, out int status)
    {
        int result;
        do result = WaitPid(pid, out status, WaitNoHang);
        while (result == -1 && Marshal.GetLastPInvokeError() == Eintr);
        return result == pid;
    }

    /// <summary>Exit code as a shell reports it: 128 + signal for a process that a signal ended.</summary>
    internal static int ExitCode(int status) => (status & 0x7f) == 0 ? (status >> 8) & 0xff : 128 + (status & 0x7f);

    internal static string Describe(int errno) => Marshal.GetPInvokeErrorMessage(errno);

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    internal static partial int Kill(int pid, int signal);

    [LibraryImport("libc", EntryPoint = "access", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial int Access(string path, int mode);

    [LibraryImport("libc", EntryPoint = "geteuid")]
    internal static partial uint EffectiveUser();

    [LibraryImport("libc", EntryPoint = "getegid")]
    internal static partial uint EffectiveGroup();

    [LibraryImport("libc", EntryPoint = "pipe2", SetLastError = true)]
    private static partial int Pipe(int* ends, int flags);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial Descriptor Open(string path, int flags, uint mode);

    [LibraryImport("libc", EntryPoint = "mkfifo", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial int MakeFifo(string path, uint mode);

    /// <summary>Without times, it sets the present one. That needs only the right to write, and no ownership.</summary>
    [LibraryImport("libc", EntryPoint = "utimes", StringMarshalling = StringMarshalling.Utf8)]
    internal static partial int Touch(string path, nint times = 0);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    internal static partial int Control(Descriptor descriptor, int command, int argument);

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    internal static partial int DeviceControl(Descriptor device, nuint request, void* argument);

    [LibraryImport("libc", EntryPoint = "fchown", SetLastError = true)]
    internal static partial int ChangeOwner(Descriptor descriptor, uint user, uint group);

    [LibraryImport("libc", EntryPoint = "chown", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial int ChangeOwner(string path, uint user, uint group);

    [LibraryImport("libc", EntryPoint = "read", SetLastError = true)]
    internal static partial nint Read(Descriptor descriptor, byte* buffer, nuint count);

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    internal static partial nint Write(Descriptor descriptor, byte* buffer, nuint count);

    /// <summary>Only for a descriptor that never leaves the method which opened it. All others belong to a
    /// <see cref="Descriptor"/>.</summary>
    [LibraryImport("libc", EntryPoint = "close", SetLastError = true)]
    internal static partial int Close(int descriptor);

    [LibraryImport("libc", EntryPoint = "eventfd", SetLastError = true)]
    internal static partial Descriptor EventFd(uint initial, int flags);

    [LibraryImport("libc", EntryPoint = "poll", SetLastError = true)]
    internal static partial int Poll(PollFd* descriptors, nuint count, int milliseconds);

    [LibraryImport("libc", EntryPoint = "socket", SetLastError = true)]
    internal static partial Descriptor Socket(int family, int type, int protocol);

    [LibraryImport("libc", EntryPoint = "bind", SetLastError = true)]
    internal static partial int Bind(Descriptor socket, void* address, int addressBytes);

    [LibraryImport("libc", EntryPoint = "setsockopt", SetLastError = true)]
    internal static partial int SetOption(Descriptor socket, int level, int option, void* value, int valueBytes);

    [LibraryImport("libc", EntryPoint = "send", SetLastError = true)]
    internal static partial nint Send(Descriptor socket, byte* bytes, nuint count, int flags);

    [LibraryImport("libc", EntryPoint = "sendto", SetLastError = true)]
    internal static partial nint SendTo(Descriptor socket, byte* bytes, nuint count, int flags, void* to, int toBytes);

    [LibraryImport("libc", EntryPoint = "recv", SetLastError = true)]
    internal static partial nint Receive(Descriptor socket, byte* buffer, nuint count, int flags);

    /// <param name="from">Gets the sender's address in the kernel's form.</param>
    /// <param name="fromSize">Size of that buffer; after the call, size of the address.</param>
    [LibraryImport("libc", EntryPoint = "recvfrom", SetLastError = true)]
    internal static partial nint ReceiveFrom(
        SafeHandle socket,
        byte* buffer,
        nuint count,
        int flags,
        byte* from,
        uint* fromSize
    );

    [LibraryImport("libc", EntryPoint = "waitpid", SetLastError = true)]
    private static partial int WaitPid(int pid, out int status, int options);

    /// <summary>struct pollfd: waits until something can be read.</summary>
    /// <param name="handle">If null or closed, the kernel ignores this entry.</param>
    [StructLayout(LayoutKind.Sequential)]
    internal struct PollFd(SafeHandle? handle)
    {
        private readonly int _number = handle is { IsClosed: false } ? (int)handle.DangerousGetHandle() : -1;
        private readonly short _events = PollIn;
        private short _returned;

        internal readonly bool IsReady => _returned != 0;

        /// <summary>For a pipe: no process has it open for writing any more.</summary>
        internal readonly bool HasHungUp => (_returned & PollHangUp) != 0;
    }
}
