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
    public static IReadOnlyList<string> Priority { get; } =
        Environment.IsPrivilegedProcess ? ["nice", "-n", "-10"] : [];

    /// <summary>drcm, with drcmd beside it.</summary>
    public static string Cli { get; } = Path.Combine(Directory, "drcm");
}
