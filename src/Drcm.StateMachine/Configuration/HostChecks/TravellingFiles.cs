namespace Drcm.StateMachine.Configuration.HostChecks;

/// <summary>Which files may travel from one node to another with a configuration.</summary>
public static class TravellingFiles
{
    /// <summary>Bytes of one file: ten times the largest script of this release. It fits one request between nodes.
    /// </summary>
    public const int BytesMax = 256 * 1024;

    /// <summary>Bytes of all files. A daemon has them in its memory at once.</summary>
    public const int TotalBytesMax = 4 * 1024 * 1024;

    /// <summary>Each file costs every node a write to its disk.</summary>
    public const int CountMax = 256;

    private const UnixFileMode Special = UnixFileMode.SetUser | UnixFileMode.SetGroup | UnixFileMode.StickyBit;

    /// <summary>The programs and templates below the directory that a node may need; sorted.</summary>
    /// <param name="directory">That of cm.cfg.</param>
    public static ImmutableArray<string> Named(ClusterDefinition definition, string directory, bool isWitness)
    {
        // A witness may lead, and then it sends alerts and runs fence agents.
        var commands = definition
            .Alerts.Select(a => a.Program)
            .Concat(definition.Nodes.Select(n => n.Fence?.Agent ?? ""));
        if (!isWitness)
        {
            commands = commands
                .Concat(definition.Resources.SelectMany(CommandsOf))
                .Concat(definition.Checks.Select(c => c.Target));
        }
        var templates = definition.Resources.OfType<CrontabDefinition>().Where(_ => !isWitness);
        return
        [
            .. commands
                .Select(ScriptWords.First)
                .Concat(templates.Select(c => c.TemplateFile))
                .Where(path => IsBelow(path, directory) && !StorageCheck.IsOnClusterDisk(definition, path))
                .Distinct(StringComparer.Ordinal)
                .Order(StringComparer.Ordinal),
        ];
    }

    /// <summary>Both the sender and the receiver ask this.</summary>
    /// <returns>A clause; null: a file with this path and mode may travel.</returns>
    public static string? WhyNot(string path, string directory, UnixFileMode mode)
    {
        if (!IsBelow(path, directory))
            return $"it is not below {directory}";
        var names = path[(directory.Length + 1)..].Split('/');
        if (names.Any(name => name is "" or ['.', ..] || name.Any(char.IsControl)))
            return "a name in its path is empty or begins with a dot, as .auth does";
        if (names[0].StartsWith("cm.cfg", StringComparison.Ordinal))
            return "it has the name of the configuration";
        return (mode & Special) == UnixFileMode.None ? null : "it has the setuid, setgid or sticky bit";
    }

    /// <summary>The directories between the directory of cm.cfg and a file below it, the outermost first.</summary>
    public static ImmutableArray<string> FoldersOf(string path, string directory) =>
        [.. path.Index().Where(c => c.Item == '/' && c.Index > directory.Length).Select(c => path[..c.Index])];

    private static bool IsBelow(string path, string directory) =>
        path.StartsWith($"{directory}/", StringComparison.Ordinal);

    private static string[] CommandsOf(ResourceDefinition resource) =>
        resource switch
        {
            ServiceDefinition service when LoadBalancer.Is(service) => [service.Script, LoadBalancer.Settings],
            ScriptedDefinition scripted => [scripted.Script],
            ApplicationDefinition a => [a.StartProgram, a.StopProgram, a.EnsureScript, a.StatusProgram],
            DatabaseDefinition database => [database.BeforeMove, database.AfterMove],
            _ => [],
        };
}
