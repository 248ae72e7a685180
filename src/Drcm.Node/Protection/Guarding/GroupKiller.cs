using System.Runtime.CompilerServices;
using Drcm.Node.Host.Native;

namespace Drcm.Node.Protection.Guarding;

/// <summary>Kills the processes and process groups that the table names. If the kernel has reused a number for another
/// process, that process is left alone. Allocates nothing.</summary>
internal static unsafe class GroupKiller
{
    private const int BufferBytes = 32 * 1024;
    private const int NamePlace = 19;
    private const int LengthPlace = 16;

    /// <summary>Sends SIGKILL to one process.</summary>
    /// <returns>Whether the process is gone.</returns>
    public static bool EndProcess(int id, long startTime)
    {
        if (!IsSame(id, startTime))
            return true;
        var process = RawPosix.PidFdOpen(id);
        if (process < 0)
        {
            // Linux is older than 5.3, or the process has just ended.
            if (IsSame(id, startTime))
                _ = RawPosix.Kill(id, Posix.SigKill);
        }
        else
        {
            // Checked again while the descriptor is open, because an open descriptor cannot refer to another process
            // later.
            if (IsSame(id, startTime))
                _ = RawPosix.PidFdSignal(process, Posix.SigKill);
            _ = Posix.Close(process);
        }
        return !IsSame(id, startTime);
    }

    /// <summary>Sends SIGKILL to the group of a script that is still running, identified by its first
    /// process.</summary>
    /// <returns>Whether the script has ended.</returns>
    public static bool EndIfLed(int id, long startTime)
    {
        if (!IsSame(id, startTime))
            return true;
        _ = RawPosix.Kill(-id, Posix.SigKill);
        return !IsSame(id, startTime);
    }

    /// <summary>Sends SIGKILL to every member of a group, whether its first process lives or not.</summary>
    /// <returns>Whether no member is left.</returns>
    public static bool EndGroup(int id, long startTime)
    {
        // A cheap check for the usual case that no such process exists.
        if (RawPosix.Kill(-id, 0) != 0)
            return true;
        if (ProcessStat.Of(id) is { } leader && leader.StartTime != startTime)
            return true;
        if (!HasMember(id, startTime))
            return true;
        _ = RawPosix.Kill(-id, Posix.SigKill);
        return !HasMember(id, startTime);
    }

    public static bool IsSame(int id, long startTime) =>
        id > 0 && ProcessStat.Of(id) is { IsAlive: true } look && look.StartTime == startTime;

    /// <summary>The first process of the group led its own session. A foreign group with a reused number therefore
    /// differs in its session or start time.</summary>
    private static bool HasMember(int id, long startTime)
    {
        var path = stackalloc byte[8];
        "/proc"u8.CopyTo(new Span<byte>(path, 8));
        path[5] = 0;
        var directory = RawPosix.Open(path, Posix.CloseOnExec, 0);
        if (directory < 0)
            return true;
        var buffer = stackalloc byte[BufferBytes];
        var found = false;
        int count;
        while (!found && (count = RawPosix.ReadDirectory(directory, buffer, BufferBytes)) > 0)
        {
            for (var at = 0; at < count && !found; at += Unsafe.ReadUnaligned<ushort>(buffer + at + LengthPlace))
            {
                found =
                    Number(buffer + at + NamePlace) is var member and > 0
                    && ProcessStat.Of(member) is { IsAlive: true } look
                    && look.Group == id
                    && look.Session == id
                    && look.StartTime >= startTime;
            }
        }
        _ = Posix.Close(directory);
        return found;
    }

    /// <summary>0: the name is not a number.</summary>
    private static int Number(byte* name)
    {
        var number = 0;
        for (; *name != 0; name++)
        {
            if (*name is < (byte)'0' or > (byte)'9')
                return 0;
            number = (number * 10) + (*name - '0');
        }
        return number;
    }
}
