using System.Runtime.InteropServices;
using Drcm.Node.Host.Native;
using Microsoft.Win32.SafeHandles;

namespace Drcm.Node.Host.Files;

/// <summary>Locks of flock(2), which end with the process. Compatible with <see cref="FileShare.None"/>, which earlier
/// releases used.</summary>
internal static partial class FileLock
{
    private const int Exclusive = 2;
    private const int DoNotWait = 4;
    private const int Unlock = 8;
    private const uint OwnerOnly = 0x180;

    /// <summary>Opens the file, or creates it, and locks it.</summary>
    /// <returns>Null: another process has locked it.</returns>
    /// <exception cref="IOException">The file cannot be opened.</exception>
    public static SafeFileHandle? TryTake(string path) => TryTake(path, Posix.ReadWrite | Posix.Create);

    /// <summary>Does the same for an existing file, which may be on a read-only disk.</summary>
    public static SafeFileHandle? TryTakeToRead(string path) => TryTake(path, 0);

    /// <summary>Opens the file, or creates it, and waits until it can lock it.</summary>
    /// <exception cref="IOException">The file cannot be opened.</exception>
    public static SafeFileHandle Wait(string path)
    {
        var file = Open(path, Posix.ReadWrite | Posix.Create);
        while (Lock(file, Exclusive) != 0 && Marshal.GetLastPInvokeError() == Posix.Eintr) { }
        return file;
    }

    /// <summary>Ends the lock; the file stays open.</summary>
    public static void Release(SafeFileHandle file) => _ = Lock(file, Unlock);

    private static SafeFileHandle? TryTake(string path, int flags)
    {
        var file = Open(path, flags);
        if (Lock(file, Exclusive | DoNotWait) == 0)
            return file;
        file.Dispose();
        return null;
    }

    private static SafeFileHandle Open(string path, int flags)
    {
        var file = Open(path, flags | Posix.CloseOnExec, OwnerOnly);
        return file.IsInvalid
            ? throw new IOException($"{path}: {Posix.Describe(Marshal.GetLastPInvokeError())}")
            : file;
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial SafeFileHandle Open(string path, int flags, uint mode);

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    private static partial int Lock(SafeFileHandle file, int operation);
}
