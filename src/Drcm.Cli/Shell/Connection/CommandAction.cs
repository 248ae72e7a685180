using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.Text.Json;

namespace Drcm.Cli.Shell.Connection;

/// <summary>What a command does when it is called.</summary>
internal static class CommandAction
{
    /// <summary>A family of commands. Called without a subcommand, it prints its help.</summary>
    public static Command Family(string name, string description, params ReadOnlySpan<Command> members)
    {
        var command = new Command(name, description);
        foreach (var member in members)
            command.Add(member);
        command.SetAction(PrintHelp);
        return command;
    }

    private static int PrintHelp(ParseResult parsed)
    {
        var help = parsed.RootCommandResult.Command.Options.OfType<HelpOption>().Single();
        return ((SynchronousCommandLineAction)help.Action!).Invoke(parsed);
    }

    /// <summary>Adds the options that select a daemon, and an action that sends requests to it.</summary>
    /// <param name="hasConfig">As for <see cref="SocketArguments"/>.</param>
    public static Command Asking(
        this Command command,
        Func<ParseResult, ControlClient, CancellationToken, Task<int>> body,
        bool hasConfig = true
    )
    {
        var daemon = new SocketArguments(hasConfig);
        daemon.AddTo(command);
        command.SetBody((parsed, cancellationToken) => body(parsed, daemon.Client(parsed), cancellationToken));
        return command;
    }

    public static void SetBody(this Command command, Func<ParseResult, int> body) =>
        command.SetBody((parsed, _) => Task.FromResult(body(parsed)));

    /// <summary>Runs a command's action. Turns an exception that is meant for people into a message and an exit
    /// code.</summary>
    public static void SetBody(this Command command, Func<ParseResult, CancellationToken, Task<int>> body) =>
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                try
                {
                    return await body(parsed, cancellationToken);
                }
                catch (ControlException e)
                {
                    if (e.Refusal is { } refusal && parsed.GetValue<bool>("--json"))
                    {
                        var answer = CommandAnswer.Refused(refusal, e.Text);
                        parsed.Terminal.Out.WriteLine(
                            JsonSerializer.Serialize(answer, ControlJson.Default.CommandAnswer)
                        );
                    }
                    parsed.Terminal.Complain($"drcm: {e.Text}");
                    return e.Code;
                }
                catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
                {
                    return ExitCodes.Interrupted;
                }
            }
        );
}
