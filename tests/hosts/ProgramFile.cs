using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Drcm.TestHosts;

/// <summary>Programs that a test writes and then runs. A process that another test starts at this moment has the new
/// file open for writing until its exec, and the kernel would refuse to run the file ("text file busy"). So these
/// methods return when nobody has it open.</summary>
public static partial class ProgramFile
{
    private const UnixFileMode ForAll = (UnixFileMode)0b111_101_101;
    private const int SetLease = 1024;
    private const int ReadLease = 0;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public static void Write(string path, string text)
    {
        File.WriteAllText(path, text);
        Finish(path);
    }

    public static void Copy(string from, string to)
    {
        File.Copy(from, to);
        Finish(to);
    }

    /// <summary>The kernel grants a read lease when there is no writer.</summary>
    private static void Finish(string path)
    {
        File.SetUnixFileMode(path, ForAll);
        using var file = File.OpenHandle(path);
        if (!SpinWait.SpinUntil(() => Control(file, SetLease, ReadLease) == 0, Timeout))
            throw new IOException($"{path} stays open for writing");
    }

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(SafeFileHandle file, int command, int argument);
}
