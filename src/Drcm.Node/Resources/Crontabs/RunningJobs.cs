using Drcm.Node.Host.Native;
using Drcm.Node.Resources.Crontabs.Native;
using Drcm.StateMachine;

namespace Drcm.Node.Resources.Crontabs;

/// <summary>Runs of a crontab that are in progress on this host. They are recognised by the variables that
/// <see cref="JobProcess"/> sets, so that nothing has to be recorded or cleaned up. If a program clears its
/// environment, the shell that started it still has the variables.</summary>
internal static class RunningJobs
{
    /// <summary>Most runs that the text names.</summary>
    private const int NamedMax = 3;

    /// <summary>Far more than the environment of a job has; a longer one is cut.</summary>
    private const int EnvironmentBytesMax = 256 * 1024;

    private const int CommandCharsMax = 60;

    /// <summary>Counts sessions, because cron starts each run in its own session.</summary>
    public static (int Count, string Detail) Of(ResourceId resource)
    {
        var sessions = new SortedDictionary<int, (int Process, string Command)>();
        var buffer = new byte[EnvironmentBytesMax];
        foreach (var directory in Directory.EnumerateDirectories("/proc"))
        {
            if (
                !int.TryParse(
                    Path.GetFileName(directory),
                    NumberStyles.None,
                    CultureInfo.InvariantCulture,
                    out var process
                )
            )
                continue;
            try
            {
                if (!Belongs(directory, resource, buffer) || ProcessStat.Of(process) is not { Session: var session })
                    continue;
                if (sessions.TryGetValue(session, out var known) && known.Process < process)
                    continue;
                sessions[session] = (process, CommandOf(directory));
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The process has ended, or belongs to a user whose processes this daemon may not inspect.
            }
        }
        var named = sessions.Values.Take(NamedMax).Select(s => $"{s.Command} (process {s.Process})");
        var more = sessions.Count > NamedMax ? $" and {sessions.Count - NamedMax} more" : "";
        return (sessions.Count, string.Join(", ", named) + more);
    }

    private static bool Belongs(string directory, ResourceId resource, byte[] buffer)
    {
        using var file = File.OpenRead($"{directory}/environ");
        var length = file.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
        var variables = Encoding.Latin1.GetString(buffer, 0, length).Split('\0');
        return variables.Contains(JobProcess.ActionVariable) && variables.Contains($"DRCM_RESOURCE={resource}");
    }

    private static string CommandOf(string directory)
    {
        var text = Encoding
            .Latin1.GetString(File.ReadAllBytes($"{directory}/cmdline"))
            .TrimEnd('\0')
            .Replace('\0', ' ');
        var line = new string([.. text.Select(c => char.IsControl(c) ? ' ' : c)]);
        return line.Length <= CommandCharsMax ? line : line[..(CommandCharsMax - 1)] + "…";
    }
}
