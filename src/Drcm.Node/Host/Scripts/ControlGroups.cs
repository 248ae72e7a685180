using Drcm.Node.Host.Native;

namespace Drcm.Node.Host.Scripts;

/// <summary>A control group for all processes that an action starts. A program that becomes a daemon leaves its process
/// group and session, but not its control group, so the group shows whether anything still runs. If the daemon may not
/// create control groups (no cgroup v2, not root), there are none, and an empty answer proves nothing.</summary>
internal static class ControlGroups
{
    private const string Prefix = "drcm-";

    private const string Members = "cgroup.procs";

    /// <summary>The daemon's own control group, which contains those of its actions; empty: none.</summary>
    private static readonly string Root = BestEffort.Read(FindRoot, "");

    /// <summary>The systemd unit in which the daemon runs; empty: none.</summary>
    internal static string Unit => Path.GetFileName(Root);

    /// <summary>Whether the daemon may create control groups.</summary>
    internal static bool AreThere => Root.Length > 0 && Posix.Access(Root, Posix.MayWrite) == 0;

    /// <summary>Puts a process into its control group. Call it while the process is held back, because processes that
    /// it has already started stay outside.</summary>
    internal static void Hold(ProcessGroup group)
    {
        if (Root.Length == 0)
            return;
        // Another daemon in the same control group may sweep the directory away while it is still empty.
        if (!Join(group) && !Join(group))
            Remove(group);
    }

    internal static bool IsEmpty(ProcessGroup group) => ProcessesIn(group).Length == 0;

    internal static int[] ProcessesIn(ProcessGroup group) =>
        Root.Length == 0
            ? []
            : BestEffort.Read<int[]>(
                () =>
                    [.. File.ReadLines(MembersOf(group)).Select(line => int.Parse(line, CultureInfo.InvariantCulture))],
                []
            );

    /// <summary>Removes the group, unless it still has members: the kernel keeps it then.</summary>
    internal static void Remove(ProcessGroup group) => Remove(PathOf(group));

    /// <summary>Removes the empty groups of earlier actions.</summary>
    internal static void Sweep()
    {
        if (Root.Length == 0)
            return;
        foreach (var left in Directory.EnumerateDirectories(Root, Prefix + "*"))
            Remove(left);
    }

    /// <summary>The file that lists the processes of the group; missing if the group never had any.</summary>
    internal static string MembersOf(ProcessGroup group) => Path.Combine(PathOf(group), Members);

    private static bool Join(ProcessGroup group) =>
        BestEffort.Do(() =>
        {
            Directory.CreateDirectory(PathOf(group));
            File.WriteAllText(MembersOf(group), $"{group.Id}");
        });

    private static string PathOf(ProcessGroup group) => Path.Combine(Root, $"{Prefix}{group.Id}-{group.StartTime}");

    /// <summary>The kernel removes the files of the directory together with it. It refuses while a process is still in
    /// the group.</summary>
    private static void Remove(string path) =>
        BestEffort.Do(() =>
        {
            if (Directory.Exists(path))
                Directory.Delete(path);
        });

    private static string FindRoot()
    {
        var own = File.ReadLines("/proc/self/cgroup")
            .FirstOrDefault(line => line.StartsWith("0::/", StringComparison.Ordinal));
        var mount = File.ReadLines("/proc/self/mountinfo")
            .Select(line => line.Split(' '))
            .FirstOrDefault(words => words[Array.IndexOf(words, "-") + 1] == "cgroup2");
        if (own is null || mount is null)
            return "";
        var path = Path.Join(mount[4], own[3..]);
        return File.Exists(Path.Combine(path, Members)) ? path : "";
    }
}
