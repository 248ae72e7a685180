using System.Runtime.InteropServices;

namespace Drcm.Node.Host.Native;

/// <summary>Restarts the program in its own process, with the same arguments, environment and process ID, so that the
/// service manager does not notice an end. Files, sockets, timers and threads of the former run are gone, as after a
/// crash.</summary>
internal static unsafe partial class SameProcess
{
    /// <summary>Does not return if it succeeds.</summary>
    /// <returns>Why the program could not be restarted.</returns>
    public static string BeginAnew() =>
        Become(File.ResolveLinkTarget("/proc/self/exe", returnFinalTarget: false)?.FullName ?? "/proc/self/exe");

    /// <summary>The same with another program.</summary>
    public static string Become(string program)
    {
        // Uses the kernel's arguments, because those of the runtime lack the program that started it.
        var words = Encoding.UTF8.GetString(File.ReadAllBytes("/proc/self/cmdline")).Split('\0')[..^1];
        var arguments = stackalloc nint[words.Length + 1];
        for (var i = 0; i < words.Length; i++)
            arguments[i] = Marshal.StringToCoTaskMemUTF8(words[i]);
        arguments[words.Length] = 0;
        _ = Execute(program, (nint)arguments);
        return $"cannot restart {program}: {Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError())}";
    }

    [LibraryImport("libc", EntryPoint = "execv", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Execute(string path, nint arguments);
}
