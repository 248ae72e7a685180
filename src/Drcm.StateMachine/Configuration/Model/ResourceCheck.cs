namespace Drcm.StateMachine.Configuration.Model;

/// <summary>Checks the programs that a host needs.</summary>
internal static class ResourceCheck
{
    public const UnixFileMode Executable =
        UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <summary>Directories that are searched for a script without a slash: the PATH that scripts run with
    /// (docs/scripts.md, How scripts are run).</summary>
    private static readonly ImmutableArray<string> SearchPath =
    [
        "/usr/local/sbin",
        "/usr/local/bin",
        "/usr/sbin",
        "/usr/bin",
        "/sbin",
        "/bin",
    ];

    public static IEnumerable<Diagnostic> Script(ScriptedDefinition resource, SourceMap sources, IHostFacts host)
    {
        var program = ScriptWords.First(resource.Script);
        var at = sources.Of(resource.Id, "resource_script");
        if (
            PathOf(program, host) is not { } path
            || host.Stat(path) is not { IsDirectory: false, IsReadable: true } file
        )
        {
            yield return Diagnostic.Error(
                at,
                $"the script {program} of {resource.Id} is missing or cannot be read",
                "put it there on every node, or correct its path"
            ) with
            {
                Prevents = resource.Id,
                Missing = program,
            };
        }
        else if ((file.Mode & Executable) == UnixFileMode.None)
        {
            yield return Diagnostic.Error(
                at,
                $"the script {program} of {resource.Id} is not executable",
                $"chmod 755 {ShellWords.Quoted(program)}"
            ) with
            {
                Prevents = resource.Id,
            };
        }
    }

    /// <summary>Path of a program; null if there is none. A directory counts only if the program is given as an
    /// absolute path.</summary>
    public static string? PathOf(string program, IHostFacts host)
    {
        if (program.StartsWith('/'))
            return host.Stat(program) is null ? null : program;
        return program.Length == 0 || program.Contains('/')
            ? null
            : SearchPath.Select(d => $"{d}/{program}").FirstOrDefault(p => host.Stat(p) is { IsDirectory: false });
    }
}
