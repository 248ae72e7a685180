using Drcm.Cli.Shell.Acting;
using Drcm.StateMachine.Views.Text;

namespace Drcm.Cli.Replicas.Postgres;

/// <summary><c>drcm postgres restore</c>: restores a backup beside the live data, and shows how to inspect the result.
/// After confirmation, the restored data replace the database on all nodes.</summary>
internal static class PostgresRestoreCommand
{
    private const string ConfirmationWord = "replace";

    public static Command Create()
    {
        var to = Text("--to", "TIME", $"restore with pgBackRest up to this time: {TimeText.Help}");
        var lsn = Text("--to-lsn", "LSN", "restore the WAL before this position");
        var xid = Text("--before-xid", "XID", "restore the commits before that of this transaction");
        var point = Text("--to-point", "NAME", "restore up to this point of pg_create_restore_point()");
        var backup = Text("--backup", "LABEL", "start from this backup, not from the newest one that fits");
        var repository = Text("--repo", "NUMBER", "use only this repository of pgBackRest");
        var from = Text("--from", "DIR", "take a data directory on this node that is restored already");
        var skip = new Option<string[]>("--skip-check")
        {
            HelpName = "DATABASE",
            Description = "accept the restored data even if this database is unusable; may be repeated",
        };
        var rehearse = new Option<bool>("--rehearse")
        {
            Description = "only test a restore: check the restored data, delete them, and record the result",
        };
        var discard = new Option<bool>("--discard")
        {
            Description = "end the server on the restored data, and delete them if drcm has restored them",
        };
        var yes = new Option<bool>("--yes") { Description = "replace the database without a look and a question" };
        var command = PostgresJobCommands.Create(
            DatabaseJobs.Restore,
            "restore the database beside this node's copy, let you look at the rows, ask, and replace it on all nodes"
        );
        foreach (var option in (Option[])[to, lsn, xid, point, backup, repository, from, skip, rehearse, discard, yes])
            command.Options.Add(option);
        return command.Asking(
            async (parsed, client, stop) =>
            {
                var (isDiscard, isRehearsal) = (parsed.GetValue(discard), parsed.GetValue(rehearse));
                if (isDiscard && isRehearsal)
                    throw new ControlException("--rehearse takes no --discard", "it cleans up itself", ExitCodes.Usage);
                var request = new RestoreRequest(
                    PostgresJobCommands.DatabaseIn(parsed),
                    isDiscard ? DatabaseJobs.DiscardRestored
                        : isRehearsal ? DatabaseJobs.Rehearse
                        : DatabaseJobs.Restore,
                    TimeOf(parsed.GetValue(to)),
                    parsed.GetValue(from) is { Length: > 0 } folder ? Path.GetFullPath(folder).TrimEnd('/') : null
                )
                {
                    Options = new RestoreOptions
                    {
                        Lsn = parsed.GetValue(lsn),
                        Xid = parsed.GetValue(xid),
                        Point = parsed.GetValue(point),
                        Backup = parsed.GetValue(backup),
                        Repository = parsed.GetValue(repository),
                        Unchecked = parsed.GetValue(skip) is { Length: > 0 } names ? string.Join('\n', names) : null,
                    },
                };
                if (request.WhyWrong() is { } why)
                    throw new ControlException(why, "", ExitCodes.Usage);

                Task<int> RunAsync(string job) =>
                    PostgresJobCommands.RunAsync(parsed, client, request with { Job = job }, stop);

                if (isDiscard || isRehearsal)
                    return await RunAsync(request.Job!);
                if (!parsed.GetValue(yes) && !PostgresJobCommands.IsDryRun(parsed))
                {
                    if (await RunAsync(DatabaseJobs.Restore) is not ExitCodes.Success and var failure)
                        return failure;
                    Confirmation.Ask(
                        parsed.Terminal,
                        "postgres restore",
                        $"All rows that {request.Database} has beyond these data are given up.",
                        ConfirmationWord,
                        "that on all nodes",
                        "look at the rows, then run the command that replaces it with --yes"
                    );
                    // The daemon then uses the data that the operator has seen, instead of restoring again.
                    request = request with { Options = request.Options with { IsInspected = true } };
                }
                return await RunAsync(DatabaseJobs.UseRestored);
            }
        );
    }

    private static Option<string?> Text(string name, string value, string description) =>
        new(name) { HelpName = value, Description = description };

    private static DateTimeOffset? TimeOf(string? text) =>
        text is null ? null
        : TimeReader.Read(text, TimeProvider.System.GetUtcNow(), TimeRange.Past, out var time) is { } fault
            ? throw new ControlException($"--to {text} {fault.What}", fault.Remedy, ExitCodes.Usage)
        : time;
}
