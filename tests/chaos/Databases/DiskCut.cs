using System.Runtime.InteropServices;
using Drcm.TestHosts;

namespace Drcm.Chaos.Databases;

/// <summary>Simulates a power loss for a mounted disk: unflushed data is lost. Without this, the kernel would write it
/// later, because the machine keeps running.</summary>
internal sealed partial class DiskCut : IDisposable
{
    /// <summary>FS_IOC_SHUTDOWN.</summary>
    private const uint Shutdown = 0x8004587D;

    /// <summary>Not even the journal is written.</summary>
    private const uint NoLogFlush = 2;

    private const int DirectoryCloseOnExec = 0x90000;

    private readonly int _directory;

    private DiskCut(int directory) => _directory = directory;

    /// <summary>To be called before the host's processes die: the disk stays mounted until this is disposed. Null: the
    /// host has not mounted it.</summary>
    public static DiskCut? Hold(TestHost host, string mountPoint)
    {
        if (
            !File.ReadAllText(Path.Combine(host.FirstProcess, "mountinfo"), Encoding.UTF8)
                .Contains($" {mountPoint} ", StringComparison.Ordinal)
        )
            return null;
        var directory = Open($"{host.FirstProcess}/root{mountPoint}", DirectoryCloseOnExec);
        return directory == -1
            ? throw new IOException($"{mountPoint} of {host.Name}: {Marshal.GetLastPInvokeErrorMessage()}")
            : new DiskCut(directory);
    }

    public void Cut()
    {
        var how = NoLogFlush;
        if (Control(_directory, Shutdown, ref how) == -1)
            throw new IOException($"the disk cannot be cut off: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    public void Dispose() => _ = Close(_directory);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static partial int Control(int descriptor, nuint request, ref uint argument);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int descriptor);
}
