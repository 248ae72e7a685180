using System.Diagnostics;
using System.Runtime.InteropServices;
using Drcm.Node.Host.Native;

namespace Drcm.Node.Host.Scripts;

/// <summary>Signals and checks process groups that this or an earlier run of the daemon started. If the kernel has
/// reused a group's number, the group counts as empty and is never signalled.</summary>
internal static class ProcessGroups
{
    /// <summary>Interval of the checks while waiting for a group to become empty. Each check reads /proc.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    /// <summary>The group that a process leads; null if the process is already gone.</summary>
    internal static ProcessGroup? OfLeader(int pid) =>
        ProcessStat.Of(pid) is { } stat ? new ProcessGroup(pid, stat.StartTime) : null;

    /// <summary>Sends <paramref name="signal"/> to every member; false if there are none left.</summary>
    internal static bool Kill(ProcessGroup group, int signal) => !IsEmpty(group) && Posix.Kill(-group.Id, signal) == 0;

    /// <summary>True if no member runs. Zombies count as dead.</summary>
    internal static bool IsEmpty(ProcessGroup group)
    {
        if (Posix.Kill(-group.Id, 0) == -1 && Marshal.GetLastPInvokeError() == Posix.Esrch)
            return true;
        var leader = ProcessStat.Of(group.Id);
        if (leader is { } found && found.StartTime != group.StartTime)
            return true;
        if (leader is { IsAlive: true })
            return false;
        return !ProcessStat.All().Any(p => IsMember(p, group));
    }

    /// <summary>The leader had its own session. So if a foreign group has the same number, its session or start time
    /// differs.</summary>
    internal static bool IsMember(ProcessStat process, ProcessGroup group) =>
        process.Group == group.Id
        && process.Session == group.Id
        && process.StartTime >= group.StartTime
        && process.IsAlive;

    /// <summary>Kills what the members have started in other groups, as <c>su</c> and <c>timeout</c> do. Only the
    /// parents show that, so it comes before their end.</summary>
    internal static void KillOffspring(ProcessGroup group)
    {
        ProcessStat[] all = [.. ProcessStat.All().Where(p => p.StartTime >= group.StartTime)];
        var children = all.ToLookup(p => p.Parent);
        var found = all.Where(p => p.Session == group.Id).ToHashSet();
        for (var parents = found.ToArray(); parents.Length > 0; )
            parents = [.. parents.SelectMany(p => children[p.Id]).Where(found.Add)];
        foreach (var process in found.Where(p => p.Group != group.Id))
            _ = Posix.Kill(process.Id, Posix.SigKill);
    }

    /// <summary>Whether the leader still runs: the script has not ended.</summary>
    internal static bool IsLed(ProcessGroup group) =>
        ProcessStat.Of(group.Id) is { IsAlive: true } leader && leader.StartTime == group.StartTime;

    /// <summary>Sends SIGTERM, and after <paramref name="grace"/> SIGKILL, to all processes that are left. True when
    /// the group is empty; false if processes remain <paramref name="limit"/> after SIGKILL (uninterruptible
    /// sleep).</summary>
    internal static async Task<bool> KillAndWaitEmptyAsync(
        ProcessGroup group,
        TimeSpan grace,
        TimeSpan limit,
        CancellationToken cancellationToken
    )
    {
        if (IsEmpty(group))
            return true;
        if (grace > TimeSpan.Zero)
        {
            Kill(group, Posix.SigTerm);
            if (await WaitEmptyAsync(group, grace, cancellationToken))
                return true;
        }
        // Repeated, because a member that forks while the signal is sent leaves a child that did not receive it.
        var since = Stopwatch.GetTimestamp();
        do
        {
            Kill(group, Posix.SigKill);
            if (await WaitEmptyAsync(group, PollInterval, cancellationToken))
                return true;
        } while (Stopwatch.GetElapsedTime(since) < limit);
        return IsEmpty(group);
    }

    private static async Task<bool> WaitEmptyAsync(
        ProcessGroup group,
        TimeSpan limit,
        CancellationToken cancellationToken
    )
    {
        var since = Stopwatch.GetTimestamp();
        while (!IsEmpty(group))
        {
            if (Stopwatch.GetElapsedTime(since) >= limit)
                return false;
            await Task.Delay(PollInterval, cancellationToken);
        }
        return true;
    }
}
