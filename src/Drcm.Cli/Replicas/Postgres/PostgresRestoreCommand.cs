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
        var to = new Option<string?>("--to")
        {
            HelpName = "TIME",
            Description = $"restore with pgBackRest up to this time: {TimeText.Help}",
        };
        var from = new Option<string?>("--from")
        {
            HelpName = "DIR",
            Description = "take a data directory on this node that is restored already",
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
        foreach (var option in (Option[])[to, from, discard, yes])
            command.Options.Add(option);
        return command.Asking(
            async (parsed, client, stop) =>
            {
                var request = new RestoreRequest(
                    PostgresJobCommands.DatabaseIn(parsed),
                    DatabaseJobs.Restore,
                    TimeOf(parsed.GetValue(to)),
                    parsed.GetValue(from) is { Length: > 0 } folder ? Path.GetFullPath(folder).TrimEnd('/') : null
                );
                var isDiscard = parsed.GetValue(discard);
                if (isDiscard ? request.Time is not null : request.Time is null == request.Folder is null)
                    throw new ControlException("restore needs one of --to, --from and --discard", "", ExitCodes.Usage);

                Task<int> RunAsync(string job) =>
                    PostgresJobCommands.RunAsync(parsed, client, request with { Job = job }, stop);

                if (isDiscard)
                    return await RunAsync(DatabaseJobs.DiscardRestored);
                if (!parsed.GetValue(yes) && !PostgresJobCommands.IsDryRun(parsed))
                {
                    if (await RunAsync(DatabaseJobs.Restore) is not ExitCodes.Success and var failure)
                        return failure;
                    Confirmation.Ask(
                        "postgres restore",
                        $"All rows that {request.Database} has beyond these data are given up.",
                        ConfirmationWord,
                        "that on all nodes",
                        "look at the rows, then run the command that replaces it with --yes"
                    );
                }
                return await RunAsync(DatabaseJobs.UseRestored);
            }
        );
    }

    private static DateTimeOffset? TimeOf(string? text) =>
        text is null ? null
        : TimeReader.Read(text, TimeProvider.System.GetUtcNow(), TimeRange.Past, out var time) is { } fault
            ? throw new ControlException($"--to {text} {fault.What}", fault.Remedy, ExitCodes.Usage)
        : time;
}
