namespace Drcm.TestHosts;

/// <summary>The programs that tests start. If <c>DRCM_PROGRAMS</c> names a directory, as in CI, these are the packaged
/// programs there (compiled ahead of time). Otherwise they are the ordinary build beside the tests.</summary>
public static class TestPrograms
{
    public const string PatienceVariable = "DRCM_PATIENCE";

    /// <summary>A status then has 50 s, which is still well within <see cref="Wait.Limit"/>.</summary>
    private const int CalmPatience = 10;

    private static readonly string Directory = Environment.GetEnvironmentVariable("DRCM_PROGRAMS")
        is { Length: > 0 } named
        ? Path.GetFullPath(named)
        : AppContext.BaseDirectory;

    public static string Daemon { get; } = Path.Combine(Directory, "drcmd");

    /// <summary>Compiled ahead of time, so without an assembly beside the daemon.</summary>
    public static bool ArePackaged => !File.Exists($"{Daemon}.dll");

    /// <summary>drcm, with drcmd beside it.</summary>
    public static string Cli { get; } = Path.Combine(Directory, "drcm");

    /// <summary>The factor for the fixed timeouts of both programs. Only a timed story, a benchmark or a run of chaos
    /// has the usual ones.</summary>
    public static int Patience => TestRecord.Current is { IsTimed: false } ? CalmPatience : 1;

    /// <summary>Words before a command that give it, and all that it starts, this <see cref="Patience"/>.</summary>
    public static string[] Patiently => ["env", $"{PatienceVariable}={Patience}"];
}
