using System.Text.Json;
using Drcm.StateMachine.Views.Text;

namespace Drcm.Cli.Replicas.Directories;

/// <summary><c>drcm sync</c>: shows and starts pushes, the rsync runs that copy a directory from its active node (the
/// owner) to the nodes that may take over. Each directory is a row of <c>[CM_REPLICATION]</c> in cm.cfg. The other
/// commands serve the cron scripts in <c>file_system_sync</c>.</summary>
internal static class SyncCommand
{
    public static Command Create() =>
        CommandAction.Family(
            "sync",
            "replicated directories ([CM_REPLICATION]): status, or push one now",
            Status(),
            Run(),
            Hidden(ListCommands.Begin()),
            Hidden(ListCommands.Push()),
            Hidden(ListCommands.End())
        );

    private static Command Hidden(Command command)
    {
        command.Hidden = true;
        return command;
    }

    private static Command Status()
    {
        var command = new Command(
            "status",
            "the directories that this node pushes, their targets and results; use it on the owner"
        );
        var json = CommonOptions.Json();
        return Asking(command, json, _ => new SyncStatusRequest(new SyncRequest()));
    }

    private static Command Run()
    {
        var name = new Argument<string>("NAME") { Description = "first value of its row" };
        var dryRun = new Option<bool>("--dry-run") { Description = "only show what would be done" };
        var overwrite = new Option<bool>("--overwrite")
        {
            Description = "push over copies with changes that this node lacks; what it replaces is set aside there",
        };
        var command = new Command("run", "push a directory now and wait for the end; use it on the owner")
        {
            name,
            dryRun,
            overwrite,
        };
        return Asking(command, CommonOptions.Json(), parsed => new SyncRunRequest(
            new SyncRequest(parsed.GetRequiredValue(name), parsed.GetValue(dryRun), parsed.GetValue(overwrite))
        ));
    }

    private static Command Asking(Command command, Option<bool> json, Func<ParseResult, DirectoryRequest> request)
    {
        command.Options.Add(json);
        return command.Asking(
            async (parsed, client, cancellationToken) =>
            {
                var lines = new List<SyncLine>();
                await foreach (var answer in client.AllAsync(request(parsed), cancellationToken))
                {
                    if (answer.Sync is { } line)
                        lines.Add(line);
                }
                if (parsed.GetValue(json))
                    foreach (var line in lines)
                        parsed.Terminal.Out.WriteLine(JsonSerializer.Serialize(line, ControlJson.Default.SyncLine));
                else if (lines.Count == 0)
                    parsed.Terminal.Out.WriteLine("There are no rows in [CM_REPLICATION].");
                else
                    parsed.Terminal.Out.Write(parsed.Terminal.Fit(PlainTable.Render(Table(lines))));
                // "ended" is no success: the push was cut short, for example because the node lost the resource. The
                // other results are "complete", "never" (no push yet) and "idle" (this node does not push now).
                return lines.Any(l => l.Result is "failed" or "refused" or "ended")
                    ? ExitCodes.Failed
                    : ExitCodes.Success;
            }
        );
    }

    private static TableModel Table(IReadOnlyList<SyncLine> lines) =>
        new(
            ["NAME", "DIRECTORY", "MODE", "OWNER", "TO", "RESULT", "WHEN", "DETAIL"],
            [
                .. lines.Select(l =>
                    (IReadOnlyList<Cell>)
                        [
                            l.Name,
                            l.Directory,
                            l.Mode,
                            l.Owner ?? "-",
                            l.To ?? "-",
                            l.Result,
                            l.At is { } at ? TimeText.Short(at, DateTimeOffset.UtcNow) : "-",
                            l.Detail,
                        ]
                ),
            ]
        );
}
