#pragma warning disable RS0030 // This prepares the console for ProcessTerminal.
using System.Runtime.InteropServices;

namespace Drcm.Cli.Shell.Output;

/// <summary>Replaces standard streams that the caller has left closed, as the kernel does for the handler of DRBD.
/// Otherwise .NET aborts at their first use, or writes into whatever file has got their number.</summary>
internal static partial class ClosedStreams
{
    private const int Input = 0,
        Output = 1,
        Error = 2;
    private const int GetFlags = 1,
        ReadWrite = 2;

    /// <summary>Call before anything uses the console or opens a file.</summary>
    public static void Replace()
    {
        for (var stream = Input; stream <= Error; stream++)
        {
            var flags = Control(stream, GetFlags);
            // A new descriptor gets the lowest free number.
            if (flags < 0)
                _ = Open("/dev/null", ReadWrite);
            // One that closes at exec was not inherited: the runtime has taken the number.
            else if (flags > 0 && stream == Output)
                Console.SetOut(TextWriter.Null);
            else if (flags > 0 && stream == Error)
                Console.SetError(TextWriter.Null);
        }
    }

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Control(int descriptor, int command);

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);
}
