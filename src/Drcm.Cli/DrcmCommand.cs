using System.CommandLine.Help;
using Drcm.Cli.Changing;
using Drcm.Cli.Changing.Auth;
using Drcm.Cli.Changing.Drills;
using Drcm.Cli.Changing.Joining;
using Drcm.Cli.Configuration;
using Drcm.Cli.Configuration.Agents;
using Drcm.Cli.Demo;
using Drcm.Cli.Help;
using Drcm.Cli.Help.Completion;
using Drcm.Cli.Help.Manuals;
using Drcm.Cli.Migration.Import;
using Drcm.Cli.Replicas.Directories;
using Drcm.Cli.Replicas.Drbd;
using Drcm.Cli.Replicas.Postgres;
using Drcm.Cli.Replicas.SetAside;
using Drcm.Cli.Watching;
using Drcm.Cli.Watching.Events;
using Drcm.Cli.Watching.Excerpts;
using Drcm.Cli.Watching.Status;

namespace Drcm.Cli;

/// <summary>The <c>drcm</c> command: the list of its subcommands, help if called without one, and exit code 2 for wrong
/// usage.</summary>
internal static class DrcmCommand
{
    /// <summary>Time that a command has after Ctrl-C or SIGTERM to remove what it created. A busy machine needs some of
    /// it.</summary>
    private static readonly TimeSpan CleanUpTimeout = TimeSpan.FromSeconds(30);

    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(
        string[] args,
        Terminal terminal,
        Connect connect,
        CancellationToken cancellationToken
    )
    {
        args = HelpPages.Translated(args);
        if (args is [LogCommand.AuditName, .. var words and ([] or [['-', ..], ..])] && terminal.Width > 0)
            args = [LogCommand.AuditName, $"--width={terminal.Width}", .. words];
        if (args is [LogCommand.Name or LogCommand.AuditName or LogCommand.CronExecName, ..])
            return LogCommand.Become(terminal, args);
        var parsed = Create().Parse(ForeignWords.Translated(args));
        if (parsed.Errors.Count > 0)
        {
            terminal.Complain($"drcm: {UsageText.Of(parsed)}");
            return ExitCodes.Usage;
        }
        try
        {
            // A drill handles signals itself, because its way back may take minutes.
            TimeSpan? cleanUp = parsed.CommandResult.Command.Name == DrillCommand.Name ? null : CleanUpTimeout;
            var invocation = new Invocation(terminal, connect) { ProcessTerminationTimeout = cleanUp };
            return await parsed.InvokeAsync(invocation, cancellationToken);
        }
        catch (IOException e)
        {
            // Commands handle the errors of their own files and sockets. What remains is an error of the output, such
            // as a full disk.
            terminal.ComplainIfThere($"drcm: the output cannot be written: {e.Message}");
            return ExitCodes.Failed;
        }
    }

    internal static RootCommand Create()
    {
        var root = new RootCommand("drcm keeps a group of servers available when some of them fail.")
        {
            DemoCommand.Create(),
            StatusCommand.Create(),
            WhyCommand.Create(),
            LogsCommand.Create(),
            RunsHereCommand.Create(),
            SimulateCommand.Create(),
            DrillCommand.Create(),
            EventsCommand.Create(),
            LogCommand.CreateAudit(),
            TimingCommand.Create(),
            ReportCommand.Create(),
            NodeCommand.Create(),
            CommandAction.Family(
                "cluster",
                "begin a cluster; stop or start everything; continue when most hosts are lost for good",
                InitCommand.Create(),
                ClusterStopCommands.Stop(),
                ClusterStopCommands.Start(),
                RecoverCommand.Create()
            ),
            ResourceCommand.Create(),
            MaintenanceCommand.Create(),
            PostgresCommand.Create(),
            SyncCommand.Create(),
            AsideCommand.Create(),
            AlertsCommand.Create(),
            CommandAction.Family(
                "config",
                "check, show, edit and apply configuration files, and return to earlier ones",
                CheckCommand.Create(),
                ApplyCommand.Create(),
                HistoryCommand.Create(),
                DiffCommand.Create(),
                RollbackCommand.Create(),
                EditCommand.Create(),
                RestoreCommand.Create(),
                ShowCommand.Create(),
                TemplateCommand.Create()
            ),
            DrbdCommand.Create(),
            AgentsCommand.Create(),
            AuthCommand.Create(),
            ImportCommand.Create(),
            LogCommand.Create(),
            LogCommand.CreateCronExec(),
            PingCommand.Create(),
            VersionCommand.Create(),
            CompletionCommand.Create(Create),
            ManualCommand.Create(Create),
            HelpPages.Create(),
        };
        var help = new HelpPages();
        root.Options.OfType<HelpOption>().Single().Action = help;
        root.SetAction(help.Invoke);
        return root;
    }
}
