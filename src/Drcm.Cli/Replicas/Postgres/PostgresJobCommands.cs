using System.Text.Json;
using Drcm.Cli.Shell.Acting;
using Drcm.StateMachine.Nodes;

namespace Drcm.Cli.Replicas.Postgres;

/// <summary><c>drcm postgres restart</c>, <c>reload</c>, <c>reinit</c> and <c>cancel</c>, and the parts that all job
/// commands share. A job is work that the daemon carries out in several steps, on any nodes.</summary>
internal static class PostgresJobCommands
{
    private const string Nickname = "NICKNAME",
        Node = "NODE",
        DryRun = "--dry-run",
        Json = "--json",
        All = "--all";

    public static Command Restart()
    {
        var command = Create(
            DatabaseJobs.Restart,
            "restart PostgreSQL, for settings that need it or after an update: this node's standby, or all servers"
        );
        command.Options.Add(
            new Option<bool>(All)
            {
                Description = "the replicas one after the other, then the primary by a planned move",
            }
        );
        return command.Asking(
            async (parsed, client, cancellationToken) =>
            {
                if (parsed.GetValue<bool>(All))
                {
                    var request = new ServerJobRequest(DatabaseIn(parsed), DatabaseJobs.Restart);
                    return await RunAsync(parsed, client, request, cancellationToken);
                }
                if (IsDryRun(parsed))
                    throw new ControlException(
                        $"{DryRun} needs {All}",
                        "without it, only this node restarts",
                        ExitCodes.Usage
                    );
                var answer = await client.RestartPostgresAsync(NicknameIn(parsed), cancellationToken);
                return OperatorAction.Report(parsed.Terminal, answer, parsed.GetValue<bool>(Json));
            }
        );
    }

    public static Command Reload() =>
        Create(
                DatabaseJobs.Reload,
                "check the settings on each node, the replicas first, and have PostgreSQL read them. "
                    + "Ends at the first fault"
            )
            .Asking(
                (parsed, client, stop) =>
                    RunAsync(parsed, client, new ServerJobRequest(DatabaseIn(parsed), DatabaseJobs.Reload), stop)
            );

    public static Command Cancel() =>
        Create(DatabaseJobs.Cancel, "cancel the command that is under way on any node, up to its point of no return")
            .Asking(
                (parsed, client, stop) =>
                    RunAsync(parsed, client, new ServerJobRequest(DatabaseIn(parsed), DatabaseJobs.Cancel), stop)
            );

    public static Command Reinit()
    {
        var command = Create(DatabaseJobs.Reinit, "have a replica copy all data again. What it has is set aside");
        var node = new Argument<string>(Node) { Description = "the node of the replica" };
        var yes = new Option<bool>("--yes") { Description = "do not ask before another database there is replaced" };
        command.Arguments.Add(node);
        command.Options.Add(yes);
        return command.Asking(
            async (parsed, client, stop) =>
            {
                var nodeName = parsed.GetRequiredValue(node);
                await OtherDatabases.AskAsync(
                    parsed.Terminal,
                    client,
                    NicknameIn(parsed),
                    nodeName,
                    IsDryRun(parsed),
                    parsed.GetValue(yes),
                    stop
                );
                var request = new ServerJobRequest(DatabaseIn(parsed), DatabaseJobs.Reinit, nodeName);
                return await RunAsync(parsed, client, request, stop);
            }
        );
    }

    /// <summary>Creates a command with the argument and the options that all jobs have.</summary>
    public static Command Create(string word, string explanation) =>
        new(word, explanation)
        {
            new Argument<string>(Nickname) { Description = "first value of its row in [CM_POSTGRES]" },
            new Option<bool>(DryRun) { Description = "change nothing; show the steps" },
            CommonOptions.Json(),
        };

    private static string NicknameIn(ParseResult parsed) =>
        parsed.GetRequiredValue<string>(Nickname) is var name
        && ResourceId.TryParse(name, out var id)
        && id.Kind == ResourceKind.Postgres
            ? id.Nickname
            : name;

    /// <summary>The database that the command names, as <c>kind:nickname</c>.</summary>
    public static string DatabaseIn(ParseResult parsed) =>
        new ResourceId(ResourceKind.Postgres, NicknameIn(parsed)).ToString();

    public static bool IsDryRun(ParseResult parsed) => parsed.GetValue<bool>(DryRun);

    /// <summary>Sends a job, or its dry run, and prints the progress and the result.</summary>
    public static async Task<int> RunAsync(
        ParseResult parsed,
        ControlClient client,
        DatabaseJobRequest request,
        CancellationToken cancellationToken
    )
    {
        var (isDryRun, isJson) = (IsDryRun(parsed), parsed.GetValue<bool>(Json));
        var hasBegun = false;
        void PrintProgress(string progress)
        {
            hasBegun = true;
            (isJson ? parsed.Terminal.Error : parsed.Terminal.Out).WriteLine(progress);
        }
        try
        {
            var answer = await client.JobAsync(request with { IsDryRun = isDryRun }, PrintProgress, cancellationToken);
            if (isJson)
                parsed.Terminal.Out.WriteLine(JsonSerializer.Serialize(answer, ControlJson.Default.CommandAnswer));
            else
                PrintResult(parsed.Terminal, answer, isDryRun, hasBegun);
            return answer.Outcome == CommandOutcome.Committed ? ExitCodes.Success : ExitCodes.Failed;
        }
        catch (OperationCanceledException) when (hasBegun)
        {
            await parsed.Terminal.Error.WriteLineAsync(
                "drcm: the daemon continues; drcm.log of this node has the next steps",
                CancellationToken.None
            );
            if (request.Job != DatabaseJobs.Cancel)
                await parsed.Terminal.Error.WriteLineAsync(
                    $"drcm: to end it, run drcm postgres cancel {NicknameIn(parsed)}",
                    CancellationToken.None
                );
            return ExitCodes.Interrupted;
        }
        catch (ControlException e) when (hasBegun && e.Code == ExitCodes.Unavailable)
        {
            throw new ControlException(
                $"{e.Message}, so the job has ended",
                "a database that it has stopped starts again by itself; see drcm postgres status",
                e.Code
            );
        }
    }

    private static void PrintResult(Terminal terminal, CommandAnswer answer, bool isDryRun, bool hasBegun)
    {
        if (answer.Outcome == CommandOutcome.Committed)
        {
            if (isDryRun)
                terminal.Out.WriteLine("Nothing has changed. This would happen:");
            foreach (var line in answer.Lines)
                terminal.Out.WriteLine(isDryRun ? $"  {line}" : line);
            return;
        }
        var word =
            hasBegun ? "ended at that step"
            : isDryRun ? "would be refused"
            : "refused";
        foreach (var line in answer.Lines)
            terminal.Error.WriteLine($"drcm: {word}: {line}");
    }
}
