using System.Text.Json;
using Drcm.Cli.Shell.Acting;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Text;

namespace Drcm.Cli.Watching;

/// <summary><c>drcm alerts</c>: incidents, the configured recipients, and silences.</summary>
internal static class AlertsCommand
{
    private const string Off = "off";

    public static Command Create() =>
        CommandAction.Family(
            "alerts",
            "test the recipients in [CM_ALERTS]; list incidents and silences; silence a node or resource",
            Test(),
            List(),
            Silence()
        );

    private static Command Test()
    {
        var row = new Argument<string?>("ROW")
        {
            Description = "name of the recipient, as in drcm alerts list (mail:ops@example.com); default: all",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new Command(
            "test",
            "send a test message from this node now; exit 1 if a recipient did not get it"
        )
        {
            row,
        };
        var json = CommonOptions.Json();
        command.Options.Add(json);
        return command.Asking(
            async (parsed, client, cancellationToken) =>
            {
                var answer = await client.TestAlertsAsync(parsed.GetValue(row), cancellationToken);
                if (parsed.GetValue(json))
                    parsed.Terminal.Out.WriteLine(JsonSerializer.Serialize(answer, ControlJson.Default.CommandAnswer));
                else
                    foreach (var line in answer.Lines)
                        (
                            answer.Outcome == CommandOutcome.Committed ? parsed.Terminal.Out : parsed.Terminal.Error
                        ).WriteLine(line);
                return answer.Outcome == CommandOutcome.Committed ? ExitCodes.Success : ExitCodes.Failed;
            }
        );
    }

    private static Command List()
    {
        var json = CommonOptions.Json();
        return new Command("list", "reported incidents, recipients and whether they can be reached, and silences")
        {
            json,
        }.Asking(
            async (parsed, client, cancellationToken) =>
            {
                var status = await client.StatusAsync(cancellationToken);
                if (parsed.GetValue(json))
                    parsed.Terminal.Out.WriteLine(
                        JsonSerializer.Serialize(
                            status.Alerts ?? new AlertsStatus([], [], []),
                            ControlJson.Default.AlertsStatus
                        )
                    );
                else
                    parsed.Terminal.Out.Write(parsed.Terminal.Fit(AlertsPage.Of(status)));
                return ExitCodes.Success;
            }
        );
    }

    private static Command Silence()
    {
        var name = new Argument<string>("NAME") { Description = "a node, kind:nickname or nickname; all: everything" };
        var span = new Argument<string?>("FOR")
        {
            Description =
                "duration (30m, 8h, 2d) or end (2026-11-22T10:00), as --for and --until; off: end the silence",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var reason = new Option<string?>("--reason")
        {
            Description = $"why, for the log; at most {ControlProtocol.ReasonCharsMax} characters",
            HelpName = "TEXT",
        };
        var end = new EndOptions();
        var command = new Command(
            "silence",
            "send no alerts about a node or resource for some time; incidents that still last are reported afterwards"
        )
        {
            name,
            span,
        };
        end.AddTo(command);
        command.Options.Add(reason);
        return command.Changing(parsed => new AlertsSilenceRequest(
            parsed.GetRequiredValue(name),
            Until(parsed.GetValue(span), end.Until(parsed, DateTimeOffset.Now)),
            parsed.GetValue(reason)
        ));
    }

    /// <returns>Null: the silence ends now.</returns>
    private static DateTimeOffset? Until(string? text, DateTimeOffset? end) =>
        (text, end) switch
        {
            (null, null) => throw new ControlException(
                "the end of the silence is missing",
                "give --for 8h, --until 18:00, or off to end it now",
                ExitCodes.Usage
            ),
            (not null, not null) => throw new ControlException(
                $"{text} and --for or --until exclude each other",
                "give one of them",
                ExitCodes.Usage
            ),
            (Off, _) => null,
            _ => end ?? TimeArgument.Of("FOR", text, TimeRange.ToCome),
        };
}
