using System.Text.Json;
using Drcm.Cli.Shell.Forecasts;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Nodes;
using Command = System.CommandLine.Command;

namespace Drcm.Cli.Shell.Acting;

/// <summary>Common code of all commands that change something: sends one request, and prints the result as the leader
/// reports it.</summary>
internal static class OperatorAction
{
    /// <summary>Makes the command send one request and print the result. Adds <c>--json</c>.</summary>
    /// <param name="request">Creates the request from the arguments; may ask the daemon first.</param>
    public static Command Changing(
        this Command command,
        Func<ParseResult, ControlClient, CancellationToken, Task<ControlRequest>> request
    )
    {
        var json = CommonOptions.Json();
        command.Options.Add(json);
        return command.Asking(
            async (parsed, client, cancellationToken) =>
            {
                var asked = await request(parsed, client, cancellationToken);
                return Report(
                    parsed.Terminal,
                    await client.CommandAsync(asked, cancellationToken),
                    parsed.GetValue(json),
                    EndOf(asked)
                );
            }
        );
    }

    public static Command Changing(this Command command, Func<ParseResult, ControlRequest> request) =>
        command.Changing((parsed, _, _) => Task.FromResult(request(parsed)));

    /// <summary>Like <c>Changing</c>, for a command that may stop, start or move resources. Also adds <c>--wait</c>,
    /// and <c>--dry-run</c>, which only shows what would happen.</summary>
    /// <param name="request">Creates the request from the arguments; may ask the daemon first.</param>
    public static Command Moving(
        this Command command,
        Func<ParseResult, ControlClient, CancellationToken, Task<ControlRequest>> request
    )
    {
        var (json, dryRun, wait) = (CommonOptions.Json(), DryRun(), Waiting.Option());
        command.Options.Add(dryRun);
        command.Options.Add(wait);
        command.Options.Add(json);
        return command.Asking(
            async (parsed, client, cancellationToken) =>
            {
                var (asked, isJson) = (await request(parsed, client, cancellationToken), parsed.GetValue(json));
                var names = await client.NamesAsync(parsed.Terminal, isJson, cancellationToken);
                if (asked is NodeStandbyRequest or ResourceMoveRequest { Target: not null })
                    await client.CheckTargetsAsync(cancellationToken);
                if (parsed.GetValue(dryRun))
                {
                    var forecast = await client.ForecastAsync(asked, cancellationToken);
                    if (asked is NodeStandbyRequest && forecast.Refusal == RefusalCode.Unchanged.Word())
                        forecast = forecast with { Notes = forecast.Refused, Refused = [], Refusal = null };
                    if (forecast.Refusal == RefusalCode.Moving.Word())
                        forecast = forecast with
                        {
                            Notes = [.. forecast.Refused.Select(why => $"waiting: {why}")],
                            Refused = [],
                            Refusal = null,
                        };
                    return Foretell(parsed.Terminal, forecast, isJson, names);
                }
                var waiting = parsed.GetValue(wait) ? await Waiting.BeginAsync(client, asked, cancellationToken) : null;
                waiting?.Names = names;
                var answer = await AfterMoves.SendAsync(parsed.Terminal, client, asked, names, cancellationToken);
                if (RebootCheck.IsRepeated(asked, answer.Refusal))
                    answer = await RebootCheck.RepeatedAsync(client, asked, waiting is not null, cancellationToken);
                answer = answer with { Lines = [.. answer.Lines.Select(names.In)] };
                return waiting is null
                    ? Report(parsed.Terminal, answer, isJson, EndOf(asked))
                    : await waiting.EndAsync(
                        parsed.Terminal,
                        answer,
                        isJson,
                        a => Report(parsed.Terminal, a, isJson, EndOf(asked), true),
                        cancellationToken
                    );
            }
        );
    }

    public static Command Moving(this Command command, Func<ParseResult, ControlRequest> request) =>
        command.Moving((parsed, _, _) => Task.FromResult(request(parsed)));

    /// <summary>The time at which the effect of a request ends by itself; null: it does not.</summary>
    private static DateTimeOffset? EndOf(ControlRequest request) =>
        request switch
        {
            ExpiringRequest expiring => expiring.End?.Until,
            AlertsSilenceRequest silence => silence.Until,
            _ => null,
        };

    public static Option<bool> DryRun() =>
        new("--dry-run")
        {
            Description =
                "change nothing; show every stop and start that would follow, and how long resources are away",
        };

    public static Option<bool> AcceptGap() =>
        new("--accept-gap") { Description = "also if that may leave a gap in the WAL archive of a database" };

    public static Option<bool> AcceptLoss() =>
        new("--accept-loss") { Description = "also if the next owner has an old copy of a replicated directory" };

    /// <param name="outage">What the operator accepts, as a clause.</param>
    public static Option<bool> Force(string outage) => new("--force") { Description = $"also if {outage}" };

    /// <summary>Prints the forecast of a dry run, or why the command would be refused.</summary>
    /// <returns>The exit code: as if the command had been given.</returns>
    public static int Foretell(Terminal terminal, ForecastAnswer answer, bool isJson, ShortNames? names = null)
    {
        if (isJson)
            terminal.Out.WriteLine(JsonSerializer.Serialize(answer, ControlJson.Default.ForecastAnswer));
        else if (answer.Refused.IsEmpty)
        {
            terminal.Out.WriteLine("Nothing has changed. This would happen:");
            terminal.Out.Write(terminal.Fit(ForecastPage.Of(answer, names)));
        }
        foreach (var line in answer.Refused)
            terminal.Complain($"drcm: would be refused: {line}");
        return answer.Refused.IsEmpty ? ExitCodes.Success : ExitCodes.Failed;
    }

    /// <param name="until">When the effect of the command ends by itself; null: it does not.</param>
    /// <param name="hasWaited">The caller prints what has followed.</param>
    /// <returns>The exit code.</returns>
    public static int Report(
        Terminal terminal,
        CommandAnswer answer,
        bool isJson,
        DateTimeOffset? until = null,
        bool hasWaited = false
    ) => Report(terminal, answer, isJson, "whether it is in the log", "repeat the command", () =>
        {
            foreach (var line in answer.Lines)
                terminal.Say(line);
            EndOptions.PrintLocal(terminal, until);
            if (answer.Index > 0 && !hasWaited)
                terminal.Say("drcm status shows the effect.");
        });

    /// <param name="question">What the user cannot know if the result of the command is unknown.</param>
    /// <param name="repetition">What the user can safely do then.</param>
    /// <param name="printCommitted">Prints a committed command for people.</param>
    /// <returns>The exit code.</returns>
    public static int Report(
        Terminal terminal,
        CommandAnswer answer,
        bool isJson,
        string question,
        string repetition,
        Action printCommitted
    )
    {
        if (isJson)
            terminal.Out.WriteLine(JsonSerializer.Serialize(answer, ControlJson.Default.CommandAnswer));
        else if (answer.Outcome == CommandOutcome.Committed)
            printCommitted();
        else if (answer.Outcome == CommandOutcome.Unknown)
        {
            terminal.Error.WriteLine($"drcm: unknown {question}: {string.Join("; ", answer.Lines)}");
            terminal.Error.WriteLine($"drcm: check with drcm events tail -n 5; it is safe to {repetition}");
        }
        else
        {
            foreach (var line in answer.Lines)
                terminal.Complain($"drcm: refused: {line}");
        }
        return answer.Outcome == CommandOutcome.Committed ? ExitCodes.Success : ExitCodes.Failed;
    }
}
