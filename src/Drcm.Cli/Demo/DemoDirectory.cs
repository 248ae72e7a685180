using System.Buffers;
using Drcm.Cli.Changing.Auth;

namespace Drcm.Cli.Demo;

/// <summary>Everything that a demo writes, in one temporary directory of its own.</summary>
/// <param name="path">Nothing is created there before <see cref="Create"/>.</param>
internal sealed class DemoDirectory(string path)
{
    public const string LogName = "drcm.log";

    private const string Prefix = "drcm-demo-";

    /// <summary>File that names the PID namespace of the process id in the directory's name. Containers may share
    /// /tmp.</summary>
    private const string NamespaceFile = "pid-namespace";

    /// <summary>Characters that have a special meaning in a row of cm.cfg or in a shell.</summary>
    private static readonly SearchValues<char> Awkward = SearchValues.Create(" ,#'\"\\\n");

    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    public string Path { get; } = path;

    /// <summary>Name of the mark file that shows where a resource runs. Escaped, because a nickname may have characters
    /// with a special meaning in a path or a shell.</summary>
    public static string Mark(string kind, string nickname) => $"{kind}-{Uri.EscapeDataString(nickname)}";

    public string Config => $"{Path}/cm.cfg";

    public string Script => $"{Path}/record.sh";

    public string Node(NodeId node) => $"{Path}/nodes/{node}";

    public string Marks(NodeId node) => $"{Path}/marks/{node}";

    /// <summary>Creates the directory. Also removes what earlier demos left behind when they were killed with
    /// SIGKILL.</summary>
    public static DemoDirectory Create()
    {
        var parent = System.IO.Path.GetTempPath().TrimEnd('/');
        if (parent.AsSpan().IndexOfAny(Awkward) >= 0)
            parent = "/tmp";
        SweepLeftovers(parent);
        var path = $"{parent}/{Prefix}{Environment.ProcessId}";
        Directory.CreateDirectory(path, OwnerOnly);
        File.WriteAllText($"{path}/{NamespaceFile}", OwnNamespace());
        return new DemoDirectory(path);
    }

    public void Write(DemoPlan plan)
    {
        File.WriteAllText(Config, plan.ConfigText);
        AuthKeyFile.Create(Config);
        File.WriteAllText(Script, RecordingScript.Text(Path));
        File.SetUnixFileMode(Script, OwnerOnly);
        foreach (var cron in plan.Definition.Resources.OfType<CrontabDefinition>())
        {
            Directory.CreateDirectory(cron.InstallLocation);
            Directory.CreateDirectory(System.IO.Path.GetDirectoryName(cron.TemplateFile)!);
            File.WriteAllText(cron.TemplateFile, "# a crontab of drcm demo\n");
        }
        foreach (var node in plan.Definition.Nodes)
        {
            Directory.CreateDirectory(Marks(node.Id));
            foreach (var part in (string[])["run", "log", "spool", "home"])
                Directory.CreateDirectory($"{Node(node.Id)}/{part}", OwnerOnly);
        }
    }

    /// <summary>Last lines of a daemon's log, for the message of a failure.</summary>
    public IReadOnlyList<string> LastLogLines(NodeId node, int count)
    {
        var log = $"{Node(node)}/log/{LogName}";
        return File.Exists(log) ? [.. File.ReadLines(log).TakeLast(count)] : [];
    }

    public void Remove()
    {
        try
        {
#pragma warning disable RS0030 // A folder of a demonstration.
            Directory.Delete(Path, recursive: true);
#pragma warning restore RS0030
        }
        catch (DirectoryNotFoundException)
        {
            // Another process has removed it, so nothing is left to do.
        }
    }

    private static string OwnNamespace() => new FileInfo("/proc/self/ns/pid").LinkTarget ?? "";

    internal static void SweepLeftovers(string parent)
    {
        foreach (var path in Directory.GetDirectories(parent, Prefix + "*"))
        {
            var owner = path[(path.LastIndexOf('-') + 1)..];
            if (!int.TryParse(owner, NumberStyles.None, CultureInfo.InvariantCulture, out var id))
                continue;
            if (id != Environment.ProcessId && Directory.Exists($"/proc/{id}"))
                continue;
            try
            {
                var named = $"{path}/{NamespaceFile}";
                if (File.Exists(named) && File.ReadAllText(named) != OwnNamespace())
                    continue;
                DemoProcesses.KillAll(path, node: null);
#pragma warning disable RS0030 // A folder of a demonstration.
                Directory.Delete(path, recursive: true);
#pragma warning restore RS0030
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                continue; // Belongs to another user, who has to remove it.
            }
        }
    }
}
