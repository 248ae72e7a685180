using System.Diagnostics;

namespace Drcm.TestHosts;

/// <summary>The programs that tests start. If <c>DRCM_PROGRAMS</c> names a directory, as in CI, these are the packaged
/// programs there (compiled ahead of time). Otherwise they are the ordinary build beside the tests.</summary>
public static class TestPrograms
{
    private static readonly string Directory = Environment.GetEnvironmentVariable("DRCM_PROGRAMS")
        is { Length: > 0 } named
        ? Path.GetFullPath(named)
        : AppContext.BaseDirectory;

    public static string Daemon { get; } = Path.Combine(Directory, "drcmd");

    /// <summary>Compiled ahead of time, so without an assembly beside the daemon.</summary>
    public static bool ArePackaged => !File.Exists($"{Daemon}.dll");

    /// <summary>Words before a daemon's command that let it run before a build or a test beside it. That needs
    /// root.</summary>
    public static IReadOnlyList<string> Priority { get; } = MayRaisePriority() ? ["nice", "-n", "-10"] : [];

    /// <summary>drcm, with drcmd beside it.</summary>
    public static string Cli { get; } = Path.Combine(Directory, "drcm");

    /// <summary>The words that run drcm with the priority of the daemons. With a lower one, busy daemons starve it
    /// until its requests time out.</summary>
    public static IReadOnlyList<string> CliWords { get; } = [.. Priority, Cli];

    /// <summary><see cref="CliWords"/> for a shell.</summary>
    public static string CliCommand { get; } = string.Join(' ', CliWords);

    /// <summary>A container may refuse that even to root. nice then adds a warning to each command's output.</summary>
    private static bool MayRaisePriority()
    {
        if (!Environment.IsPrivilegedProcess)
            return false;
        var start = new ProcessStartInfo("nice", "-n -10 true")
        {
            UseShellExecute = false,
            RedirectStandardError = true,
        };
        using var nice = Process.Start(start)!;
        return nice.StandardError.ReadToEnd().Length == 0;
    }
}
