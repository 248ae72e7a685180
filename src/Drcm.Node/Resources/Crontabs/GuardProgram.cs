using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;

namespace Drcm.Node.Resources.Crontabs;

/// <summary>How a line of a crontab calls this program: by absolute paths and without help from the environment,
/// because cron provides none.</summary>
internal static class GuardProgram
{
    public const string Verb = "cron-exec";

    private const string Name = "drcmd";

    /// <summary>Program and arguments up to the command of the job.</summary>
    public static ImmutableArray<string> Words(string runDir, string resource) =>
        [.. Program(), Verb, runDir, resource];

    /// <summary>For a run that cron missed (<c>catch_up</c>).</summary>
    public static ImmutableArray<string> WordsForMissed(string runDir, string resource) =>
        [.. Program(), Verb, CronExec.MissedOption, runDir, resource];

    /// <summary>The running program. If the .NET runtime comes from the environment (<c>DOTNET_ROOT</c>), the runtime
    /// followed by the program.</summary>
    [UnconditionalSuppressMessage(
        "SingleFile",
        "IL3000",
        Justification = "Empty where the program is one file, and then that file is named."
    )]
    private static ImmutableArray<string> Program()
    {
        var assembly = typeof(GuardProgram).Assembly.Location;
        var process = Environment.ProcessPath ?? "";
        var needsRuntime =
            Path.GetFileName(process) != Name || Environment.GetEnvironmentVariable("DOTNET_ROOT") is { Length: > 0 };
        return needsRuntime && assembly.Length > 0 ? [Runtime(), assembly] : [process];
    }

    /// <summary>The host program of the runtime's installation, three directories above the base library.</summary>
    private static string Runtime() =>
        Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../../dotnet"));
}
