using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Drcm.Node.Host.Native;

/// <summary>How a process has ended that is no child of this one. Only Linux 6.15 and later report it.</summary>
/// <param name="Code">As a shell reports it: 128 + signal for a process that a signal ended.</param>
internal readonly record struct ProcessExit(int Code)
{
    /// <summary>PIDFD_GET_INFO with the first version of its structure.</summary>
    private const nuint GetInfo = 0xC040FF0B;

    /// <summary>PIDFD_INFO_EXIT.</summary>
    private const ulong ExitCode = 1 << 3;

    private const int SignalBase = 128;

    /// <summary>Signals by which people and other programs end a process on purpose: SIGHUP, SIGINT, SIGPIPE, SIGTERM.
    /// systemd.service(5) has the same.</summary>
    private static readonly int[] Requests = [1, 2, 13, 15];

    /// <summary>The kernel knows the exit code when the parent has taken it. Most parents do that at once.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    public bool IsFailure => Code != 0 && !Requests.Contains(Code - SignalBase);

    public override string ToString() =>
        Code > SignalBase ? $"by signal {Code - SignalBase}" : $"with exit code {Code}";

    /// <param name="process">Opened while the process lived (pidfd_open).</param>
    /// <returns>Null: the process has not ended, or nobody knows how.</returns>
    internal static async Task<ProcessExit?> OfAsync(Descriptor process, CancellationToken cancellationToken)
    {
        var since = Stopwatch.GetTimestamp();
        while (Poll(process) is { IsReady: true } seen && Ask(process) is { } info)
        {
            if ((info.Mask & ExitCode) != 0)
                return new ProcessExit(Posix.ExitCode(info.Status));
            // The kernel reports no exit codes, or the parent does not take this one.
            if (seen.HasHungUp || Stopwatch.GetElapsedTime(since) > Timeout)
                return null;
            await Task.Delay(PollInterval, cancellationToken);
        }
        return null;
    }

    private static unsafe Posix.PollFd Poll(Descriptor process)
    {
        var request = new Posix.PollFd(process);
        _ = Posix.Poll(&request, 1, 0);
        return request;
    }

    /// <returns>Null: the kernel does not know the question.</returns>
    private static unsafe Info? Ask(Descriptor process)
    {
        var info = new Info { Mask = ExitCode };
        return !process.IsClosed && Posix.DeviceControl(process, GetInfo, &info) == 0 ? info : null;
    }

    /// <summary>struct pidfd_info.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 64)]
    private struct Info
    {
        [FieldOffset(0)]
        public ulong Mask;

        [FieldOffset(60)]
        public int Status;
    }
}
