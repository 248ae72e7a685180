using Drcm.Cli.Configuration;
using Drcm.Cli.Configuration.Agents;

namespace Drcm.Cli.Help.Completion;

/// <summary><c>drcm completion</c>: scripts for shells, generated from the same command tree that parses a command
/// line, and the names that such a script asks for.</summary>
internal static class CompletionCommand
{
    public const string Name = "completion";

    /// <param name="root">Called only when a script is requested, because the command tree is complete then.</param>
    public static Command Create(Func<RootCommand> root) =>
        CommandAction.Family(
            Name,
            "scripts that complete commands, options and names: source <(drcm completion bash)",
            Shell("bash", "for bash; a package installs it", () => BashScript.Of(root())),
            Shell("zsh", "for zsh; a package installs it", () => ZshScript.Of(root())),
            Names("nodes", "nodenames in cm.cfg, one on a line", cluster => cluster.Nodes.Select(n => n.Id.Value)),
            Names("resources", "resources and groups in cm.cfg, one on a line", ResourceNames),
            Names("databases", "nicknames in [CM_POSTGRES], one on a line", cluster =>
                cluster.Resources.OfType<PostgresDefinition>().Select(r => r.Id.Nickname)
            ),
            Names("disks", "DRBD resources in cm.cfg, one on a line", cluster =>
                cluster.Resources.OfType<FilesystemDefinition>().Select(r => r.ReplicatedDisk).OfType<string>()
            ),
            Names("replications", "names in [CM_REPLICATION], one on a line", cluster =>
                cluster.Replications.Select(row => row.Name)
            ),
            Names("checks", "checks in cm.cfg, one on a line", cluster => cluster.Checks.Select(check => check.Name)),
            Names("places", "nodenames and sites in cm.cfg, one on a line", cluster =>
                cluster.Nodes.Select(n => n.Id.Value).Concat(new Sites(cluster.Nodes).Names.Select(SiteWord))
            ),
            Agents()
        );

    /// <summary>Names with their kinds, and the nicknames that stand for one resource or one group.</summary>
    private static IEnumerable<string> ResourceNames(ClusterDefinition cluster) =>
        cluster
            .Resources.Select(r => r.Id.ToString())
            .Concat(cluster.Groups.SelectMany(group => new[] { group.Name, group.Nickname }))
            .Concat(cluster.Resources.CountBy(r => r.Id.Nickname).Where(n => n.Value == 1).Select(n => n.Key))
            .Distinct(StringComparer.Ordinal);

    private static string SiteWord(string name) => Sites.Prefix + name;

    private static Command Shell(string name, string description, Func<string> script)
    {
        var command = new Command(name, description);
        command.SetAction(parsed =>
        {
            parsed.Terminal.Out.Write(script());
            return ExitCodes.Success;
        });
        return command;
    }

    private static Command Agents()
    {
        var command = new Command("agents", "OCF agents of this host, one on a line") { Hidden = true };
        command.SetAction(parsed =>
        {
            foreach (var agent in AgentsCommand.Installed(new LinuxHost(), provider: null))
                parsed.Terminal.Out.WriteLine(agent);
            return ExitCodes.Success;
        });
        return command;
    }

    /// <summary>Called whenever the user asks for a completion. If cm.cfg cannot be read, it prints neither names nor a
    /// message.</summary>
    private static Command Names(string name, string description, Func<ClusterDefinition, IEnumerable<string>> names)
    {
        var config = CommonOptions.Config();
        var command = new Command(name, description) { config };
        command.Hidden = true;
        command.SetAction(parsed =>
        {
            if (!ConfigFiles.TryRead(parsed.GetRequiredValue(config), out var file, out _))
                return ExitCodes.Failed;
            if (file.Definition is not { } cluster)
                return ExitCodes.Failed;
            foreach (var line in names(cluster))
                parsed.Terminal.Out.WriteLine(line);
            return ExitCodes.Success;
        });
        return command;
    }
}
