using System.Runtime.InteropServices;
using Drcm.Node.Host.Native;

namespace Drcm.Node.Host.Scripts;

/// <summary>Input of a script on stdin. It is written completely before the script starts, so that neither the daemon
/// nor the script has to wait.</summary>
internal sealed unsafe class InputPipe : IDisposable
{
    /// <summary>A pipe holds 64 KiB by default, and at least one page.</summary>
    public const int BytesMax = 4096;

    private InputPipe(Descriptor? theirs) => Theirs = theirs;

    /// <summary>Descriptor that becomes stdin; null: the script reads from /dev/null.</summary>
    internal Descriptor? Theirs { get; }

    internal static InputPipe? Open(string text, out string problem)
    {
        problem = "";
        if (text.Length == 0)
            return new InputPipe(null);
        var bytes = Encoding.UTF8.GetBytes(text);
        if (bytes.Length > BytesMax)
        {
            problem = $"its input is {bytes.Length} bytes long, more than {BytesMax}; shorten its options";
            return null;
        }
        if (!Posix.TryPipe(out var theirs, out var ours))
        {
            problem = "no pipe for its input: " + Posix.Describe(Marshal.GetLastPInvokeError());
            return null;
        }
        using (ours)
        {
            fixed (byte* start = bytes)
                _ = Posix.Write(ours, start, (nuint)bytes.Length);
        }
        return new InputPipe(theirs);
    }

    public void Dispose() => Theirs?.Dispose();
}
