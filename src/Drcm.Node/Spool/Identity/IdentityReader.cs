using Drcm.Node.Host;
using Drcm.Node.Host.Files;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Syntax;

namespace Drcm.Node.Spool.Identity;

/// <summary>Reads cm.cfg and the auth key, and finds out which node this is. Every refusal names the file and the
/// remedy.</summary>
internal static class IdentityReader
{
    /// <exception cref="StartupException">One of these cannot be read or used.</exception>
    public static NodeIdentity Read(DaemonArguments arguments)
    {
        var text = ReadText(arguments.ConfigFile);
        var (config, definition) = ReadConfig(arguments.ConfigFile, text);
        var local = arguments.Logging(config.Local) with
        {
            RunDir = arguments.RunDir ?? config.Local.RunDir,
            LogDir = arguments.LogDir ?? config.Local.LogDir,
            SpoolDir = arguments.SpoolDir ?? config.Local.SpoolDir,
        };
        return new NodeIdentity
        {
            ConfigFile = arguments.ConfigFile,
            ConfigText = text,
            KeyedBy = AuthKeyRules.KeyedBy(arguments.ConfigFile, File.Exists),
            Config = config,
            Definition = definition,
            Local = local,
            Self = FindSelf(arguments, definition),
            IsNamed = arguments.Node is not null || Container.NodeIn(definition) is not null,
            BootId = ReadBootId(),
            AnnouncedBootId = AnnouncedBootId(definition, Environment.GetEnvironmentVariable("DRCM_BOOT_ID")),
            AuthKey = ReadAuthKey(arguments.ConfigFile),
        };
    }

    /// <summary>Reads what a program needs to ask a cluster without being one of its nodes.</summary>
    /// <exception cref="StartupException">The file or the auth key cannot be used.</exception>
    public static (ClusterDefinition Definition, byte[] AuthKey) ReadCluster(string configFile) =>
        (ReadConfig(configFile, ReadText(configFile)).Definition, ReadAuthKey(configFile));

    private static (CmConfigFile File, ClusterDefinition Definition) ReadConfig(string configFile, string text)
    {
        var config = OwnFile.Of(text);
        if (config.Definition is { } definition)
            return (config, definition);
        var errors = config.Diagnostics.Where(d => d.Severity == Severity.Error).Select(d => d.Render(configFile));
        throw new StartupException(
            $"{configFile} cannot be used:\n{string.Join('\n', errors)}\n",
            "correct it and run drcm config check"
        );
    }

    /// <summary>Creates the run directory if it is missing, and refuses one that other users may write to.</summary>
    /// <exception cref="StartupException">The directory cannot be created, or other users may write to it.</exception>
    public static void PrepareRunDirectory(LocalSettings local) => Prepare("run_dir", local.RunDir);

    /// <summary>Does the same for the log and spool directories.</summary>
    /// <exception cref="StartupException">A directory cannot be created, or other users may write to it.</exception>
    public static void PrepareLastingDirectories(LocalSettings local)
    {
        Prepare("log_dir", local.LogDir);
        Prepare("spool_dir", local.SpoolDir);
        DurableFile.FlushIfNew(local.SpoolDir);
    }

    /// <summary>Tries what a start would do, and leaves nothing behind. Of missing directories, the outermost is
    /// tried.</summary>
    /// <returns>Null: a start could use the directory.</returns>
    public static string? WhyNotUsable(string key, string directory)
    {
        while (Path.GetDirectoryName(directory) is { Length: > 0 } parent && !Path.Exists(parent))
            directory = parent;
        var isNew = !Path.Exists(directory);
        try
        {
            Prepare(key, directory);
            if (isNew)
                BestEffort.Do(() => Directory.Delete(directory));
            return null;
        }
        catch (StartupException e)
        {
            return e.Message;
        }
    }

    private static void Prepare(string key, string directory)
    {
        try
        {
            Directory.CreateDirectory(
                directory,
                UnixFileMode.UserRead
                    | UnixFileMode.UserWrite
                    | UnixFileMode.UserExecute
                    | UnixFileMode.GroupRead
                    | UnixFileMode.GroupExecute
            );
            if (AuthKeyRules.IsWritableByOthers(File.GetUnixFileMode(directory)))
                throw new StartupException($"{key} {directory} may be written by others", $"chmod go-w {directory}");
            var probe = Path.Combine(directory, $".drcmd-{Environment.ProcessId}");
            File.WriteAllBytes(probe, []);
            File.Delete(probe);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartupException(
                $"{key} {directory} cannot be used: {e.Message}",
                $"make it, and give it to the account that runs drcmd",
                e
            );
        }
    }

    /// <summary>The node of this host, if no option names it; null: there is none.</summary>
    public static NodeDefinition? OwnNode(ClusterDefinition? definition) =>
        Container.NodeIn(definition) ?? definition?.NodeOf(Dns.GetHostName());

    private static NodeDefinition FindSelf(DaemonArguments arguments, ClusterDefinition definition)
    {
        if (arguments.Node is { } name)
        {
            return definition.Nodes.FirstOrDefault(n => n.Id.Value == name)
                ?? throw new StartupException(
                    $"{arguments.ConfigFile} has no node named {name}",
                    $"its nodes are {string.Join(", ", definition.Nodes.Select(n => n.Id))}"
                );
        }
        if (OwnNode(definition) is { } own)
            return own;
        throw Container.IsInside
            ? new StartupException(
                $"{arguments.ConfigFile} has no node with an address of this container",
                ConfigDefaults.FixedAddress
            )
            : new StartupException(
                $"{arguments.ConfigFile} has no node with hostname {Dns.GetHostName()}, "
                    + "which is what uname -n prints here",
                $"correct the hostname of one of {string.Join(", ", definition.Nodes.Select(n => n.Hostname))}, "
                    + "or name the node with --node"
            );
    }

    private static string ReadText(string file) =>
        StartupException.Unless(
            () => LimitedFile.Config(file),
            $"cannot read {file}",
            $"name another file with --config{(Path.Exists(file) ? "" : $"; {ConfigDefaults.FirstSteps}")}"
        );

    /// <summary>The boot ID of the kernel.</summary>
    public static string ReadBootId() => File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();

    /// <summary>The boot ID that other nodes see. They take a new one as proof that this host has rebooted (O10), so it
    /// is the kernel's. Only the simulated hosts of <c>drcm demo</c>, which share one kernel, have IDs of their own.
    /// </summary>
    /// <param name="simulated">Counts only if all nodes are on loopback addresses, and therefore on one host.</param>
    internal static string AnnouncedBootId(ClusterDefinition definition, string? simulated)
    {
        var isOneHost = definition
            .Nodes.SelectMany(n => n.KeepAliveAddresses)
            .All(a => IPAddress.TryParse(a, out var address) && IPAddress.IsLoopback(address));
        return isOneHost && simulated is { Length: > 0 } ? simulated : ReadBootId();
    }

    private static byte[] ReadAuthKey(string configFile)
    {
        configFile = AuthKeyRules.KeyedBy(configFile, File.Exists);
        var file = AuthKeyRules.KeyPathOf(configFile);
        try
        {
            var key = File.ReadAllBytes(file);
            var directory = AuthKeyRules.DirectoryOf(configFile);
            var fault = AuthKeyRules
                .Check(file, File.GetUnixFileMode(file), key.Length)
                .AddRange(AuthKeyRules.CheckDirectory(directory, File.GetUnixFileMode(directory)))
                .FirstOrDefault(d => d.Severity == Severity.Error);
            return fault is null ? key : throw new StartupException(fault.What, fault.Remedy);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartupException(
                $"cannot read the auth key {file}: {e.Message.TrimEnd('.')}",
                $"{AuthKeyRules.MissingRemedy}; or run as the account that owns it",
                e
            );
        }
    }
}
