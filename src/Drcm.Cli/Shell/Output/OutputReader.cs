using System.Runtime.InteropServices;

namespace Drcm.Cli.Shell.Output;

/// <summary>Detects that the reader of standard output has closed it, as <c>grep -m1</c> does. .NET would ignore that
/// and continue to write.</summary>
internal static partial class OutputReader
{
    private const int StandardOutput = 1;

    /// <summary>Runs a body that does not end by itself, and cancels it when the reader has closed the
    /// output.</summary>
    public static async Task<int> WhileThereAsync(
        Func<CancellationToken, Task<int>> body,
        CancellationToken cancellationToken
    )
    {
        var left = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        new Thread(() => WaitUntilLeft(left)) { IsBackground = true }.Start();
        try
        {
            return await body(left.Token);
        }
        catch (OperationCanceledException)
            when (left.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            return ExitCodes.Success;
        }
    }

    /// <summary>No events are requested, so poll returns only on an error: the other end is closed.</summary>
    private static void WaitUntilLeft(CancellationTokenSource left)
    {
        var output = new PolledFile { File = StandardOutput };
        if (Poll(ref output, 1, Timeout.Infinite) > 0)
            left.Cancel();
    }

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int Poll(ref PolledFile files, nuint count, int timeout);

    [StructLayout(LayoutKind.Sequential)]
    private struct PolledFile
    {
        public int File;
        public short Asked;
        public short Answered;
    }
}
