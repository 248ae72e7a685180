using System.Text.Json;
using Drcm.Cli.Configuration;
using Drcm.Cli.Migration.Import.Common;
using Drcm.Cli.Migration.Import.Heartbeat;
using Drcm.Cli.Migration.Import.Keepalived;
using Drcm.Cli.Migration.Import.Pacemaker;
using Drcm.Cli.Migration.Import.Patroni;
using Drcm.Cli.Migration.Import.Reactor;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.HostChecks.Drbd;
using Drcm.StateMachine.Configuration.Reading;
using static Drcm.Cli.Migration.Import.Common.SourceFile;

namespace Drcm.Cli.Migration.Import;

/// <summary><c>drcm import</c>: creates a first cm.cfg from the files of another cluster manager, or explains what an
/// existing <c>/etc/drcm</c> means now.</summary>
internal static class ImportCommand
{
    public static Command Create() =>
        CommandAction.Family(
            "import",
            "a cm.cfg from the files of Pacemaker, keepalived, heartbeat, drbd-reactor, Patroni, "
                + "repmgr or pg_auto_failover; what an existing /etc/drcm means now",
            Heartbeat(),
            Keepalived(),
            Pacemaker(),
            Reactor(),
            Replicas(
                "patroni",
                ReplicaManager.Patroni,
                "Patroni's YAML file of each node, such as /etc/patroni/config.yml"
            ),
            Replicas("repmgr", ReplicaManager.Repmgr, "repmgr.conf of each node"),
            Replicas(
                "pg_auto_failover",
                ReplicaManager.AutoFailover,
                "pg_autoctl.cfg of each node, below ~postgres/.config/pg_autoctl"
            ),
            ExistingCommand.Create()
        );

    private static Command Heartbeat()
    {
        var directory = new Option<string>("--dir")
        {
            Description = "where ha.cf, haresources and authkeys are",
            HelpName = "DIR",
            DefaultValueFactory = _ => "/etc/ha.d",
        };
        return new Command("heartbeat", "from ha.cf, haresources and authkeys; says what has no counterpart")
        {
            directory,
        }.Importing(
            (parsed, hosts) =>
            {
                var from = parsed.GetRequiredValue(directory);
                var settings = Read($"{from}/ha.cf");
                var resources = File.Exists($"{from}/haresources") ? Read($"{from}/haresources") : "";
                try
                {
                    return (
                        HeartbeatImport.Of(
                            settings,
                            resources,
                            File.Exists($"{from}/authkeys") ? "there" : "",
                            Read(hosts)
                        ),
                        $"heartbeat's {from}"
                    );
                }
                catch (FormatException e)
                {
                    throw new ControlException(
                        e.Message,
                        "name the directory with heartbeat's files with --dir",
                        ExitCodes.Failed
                    );
                }
            }
        );
    }

    private static Command Keepalived()
    {
        var files = new Argument<string[]>("[NODENAME=]FILE")
        {
            Description = "keepalived.conf of each node; NODENAME is its uname -n, this host's when left out",
            Arity = ArgumentArity.OneOrMore,
        };
        return new Command(
            "keepalived",
            "from the keepalived.conf of each node: addresses, priorities, notify scripts; says what has no counterpart"
        )
        {
            files,
        }.Importing(
            (parsed, hosts) =>
            {
                var read = parsed.GetRequiredValue(files).Select(Named).ToList();
                if (read.GroupBy(f => f.Node).FirstOrDefault(g => g.Count() > 1) is { } twice)
                    throw new ControlException(
                        $"two files are of the node {twice.Key}",
                        "write NODENAME=FILE for each",
                        ExitCodes.Usage
                    );
                try
                {
                    return (
                        KeepalivedImport.Of(
                            [.. read.Select(f => (f.Node, Read(f.File)))],
                            Read(hosts),
                            new LinuxHost().Read
                        ),
                        "keepalived.conf"
                    );
                }
                catch (FormatException e)
                {
                    throw new ControlException(e.Message, "correct the file, see keepalived -t", ExitCodes.Failed);
                }
            }
        );
    }

    private static Command Pacemaker()
    {
        var file = new Argument<string>("FILE") { Description = "output of pcs config, or of cibadmin --query" };
        return new Command(
            "pacemaker",
            "from the output of pcs config, or the cluster information base: groups, resources, constraints, "
                + "fence devices; says what has no counterpart"
        )
        {
            file,
        }.Importing(
            (parsed, hosts) =>
            {
                try
                {
                    return (PacemakerImport.Of(Read(parsed.GetRequiredValue(file)), Read(hosts)), "Pacemaker");
                }
                catch (FormatException e)
                {
                    throw new ControlException(
                        $"{parsed.GetValue(file)} cannot be read: {e.Message}",
                        "print it with pcs config, or with cibadmin --query",
                        ExitCodes.Failed
                    );
                }
            }
        );
    }

    private static Command Reactor()
    {
        const string units = "/etc/systemd/system";
        var files = new Argument<string[]>("FILE")
        {
            Description =
                "the promoters, such as /etc/drbd-reactor.d/*.toml; on another host also the output "
                + "of drbdadm dump-xml",
            Arity = ArgumentArity.OneOrMore,
        };
        return new Command(
            "drbd-reactor",
            "from the promoters of drbd-reactor: file systems on DRBD, and what starts after them; "
                + "says what has no counterpart"
        )
        {
            files,
        }.Importing(
            (parsed, hosts) =>
            {
                var texts = parsed
                    .GetRequiredValue(files)
                    .Select(Read)
                    .ToLookup(t => t.Contains("<resource ", StringComparison.Ordinal));
                var (host, given) = (new LinuxHost(), texts[true].SelectMany(DrbdFile.ReadAll).ToArray());
                var import = new ReactorImport(
                    name => Array.Find(given, f => f.Name == name) ?? DrbdFile.Read(DrbdFile.Shown(host, name)),
                    unit => host.Read($"{units}/{unit}")
                );
                try
                {
                    return (import.Of([.. texts[false]], Read(hosts)), "drbd-reactor");
                }
                catch (FormatException e)
                {
                    throw new ControlException(e.Message, "give the files of /etc/drbd-reactor.d", ExitCodes.Failed);
                }
            }
        );
    }

    private static Command Replicas(string name, ReplicaManager manager, string description)
    {
        var files = new Argument<string[]>("FILE") { Description = description, Arity = ArgumentArity.OneOrMore };
        var what =
            $"from the files of {manager.Name}: the nodes of a PostgreSQL with its replicas, and the steps "
            + "that keep their data";
        return new Command(name, what) { files }.Importing(
            (parsed, hosts) =>
            {
                try
                {
                    return (
                        ReplicaImport.Of(
                            manager,
                            [.. parsed.GetRequiredValue(files).Select(f => (f, Read(f)))],
                            Read(hosts)
                        ),
                        manager.Name
                    );
                }
                catch (FormatException e)
                {
                    throw new ControlException(e.Message, "give the file of each node, see --help", ExitCodes.Failed);
                }
            }
        );
    }

    /// <summary>Adds the options that all imports share, and an action that prints or writes the new cm.cfg.</summary>
    /// <param name="import">Receives the path of the hosts file. Returns the cluster, and the origin for the head of
    /// the file.</param>
    private static Command Importing(
        this Command command,
        Func<ParseResult, string, (ImportedCluster Cluster, string Origin)> import
    )
    {
        var hosts = new Option<string>("--hosts")
        {
            Description = "hosts file that has the addresses of the nodes",
            HelpName = "FILE",
            DefaultValueFactory = _ => "/etc/hosts",
        };
        var output = new Option<string>("--output")
        {
            Description = "write the cm.cfg there instead of printing it",
            HelpName = "FILE",
        };
        var json = CommonOptions.Json();
        foreach (var option in new Option[] { hosts, output, json })
            command.Add(option);
        command.SetBody(parsed =>
        {
            var (cluster, origin) = import(parsed, parsed.GetRequiredValue(hosts));
            return Finish(parsed.Terminal, cluster, origin, parsed.GetValue(output), parsed.GetValue(json));
        });
        return command;
    }

    private static (string Node, string File) Named(string argument)
    {
        var equals = argument.IndexOf('=', StringComparison.Ordinal);
        return equals > 0 ? (argument[..equals], argument[(equals + 1)..]) : (new LinuxHost().Hostname, argument);
    }

    /// <summary>Writes <c>lvs.conf</c> beside the new cm.cfg, unless either would overwrite another file.</summary>
    private static void WriteBalancer(ImportedCluster cluster, string text, string? output)
    {
        var path = Path.Join(Path.GetDirectoryName(output), LoadBalancer.FileName);
        if (output is not null && !File.Exists(output) && !(File.Exists(path) && Read(path) == text))
            ConfigFiles.Create(path, text, Secrets.AreIn(text) || text.Contains("password", StringComparison.Ordinal));
        cluster.Leave(
            $"{(output is null ? $"{path} is written only with --output" : path)}: install it on every node as "
                + $"{LoadBalancer.Settings}. Keep the package keepalived, and disable its service"
        );
    }

    /// <summary>Writes the new cm.cfg to standard output or to <paramref name="output"/>, and the report about it to
    /// standard error.</summary>
    /// <returns>0: nothing is left to do by hand; 2: something is.</returns>
    private static int Finish(Terminal terminal, ImportedCluster cluster, string origin, string? output, bool asJson)
    {
        var text = cluster.Render(origin);
        var findings = CmConfigReader.Read(text).Diagnostics;
        if (cluster.Balancer is { } balancer)
            WriteBalancer(cluster, balancer, output);
        if (output is not null)
            ConfigFiles.Create(output, text, Secrets.AreIn(text));
        var name = output ?? "cm.cfg";
        if (asJson)
        {
            var report = new ImportReport(
                output,
                text,
                [.. cluster.Carried],
                [.. cluster.Left],
                [.. findings.Select(d => d.Render(name))],
                cluster.Balancer
            );
            terminal.Out.WriteLine(JsonSerializer.Serialize(report, ImportJson.Default.ImportReport));
        }
        else
        {
            if (cluster.Objection is { } objection)
                terminal.Error.WriteLine(objection);
            if (output is null)
                terminal.Out.Write(text);
            foreach (var line in cluster.Carried)
                terminal.Error.WriteLine($"carried over: {line}");
            foreach (var line in cluster.Left.Where(l => l != cluster.Objection))
                terminal.Error.WriteLine($"left to you: {line}");
            foreach (var finding in findings)
                terminal.Error.WriteLine(finding.Render(name));
        }
        return cluster.Left.Count == 0 && findings.IsEmpty ? ExitCodes.Success : ExitCodes.Usage;
    }
}
