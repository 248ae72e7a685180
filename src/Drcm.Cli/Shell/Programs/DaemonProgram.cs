namespace Drcm.Cli.Shell.Programs;

/// <summary>Finds <c>drcmd</c>: beside this program, or at the path in <c>DRCM_DRCMD</c>.</summary>
internal static class DaemonProgram
{
    private const string Variable = "DRCM_DRCMD";

    /// <exception cref="FileNotFoundException">The program is not there.</exception>
    public static string Find()
    {
        var named = Environment.GetEnvironmentVariable(Variable);
        var path = string.IsNullOrEmpty(named)
            ? Path.Combine(AppContext.BaseDirectory, "drcmd")
            : Path.GetFullPath(named);
        return File.Exists(path)
            ? path
            : throw new FileNotFoundException(
                $"the daemon is not at {path}; install drcmd beside drcm, or name it in {Variable}"
            );
    }
}
