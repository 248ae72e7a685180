using System.Text.Json;
using Drcm.StateMachine.Views.Explanations;
using Drcm.StateMachine.Views.Text;

namespace Drcm.Cli.Watching;

/// <summary><c>drcm why</c>: explains why a resource is on its node and not elsewhere, or why a node is in its state,
/// and what would change that.</summary>
internal static class WhyCommand
{
    public static Command Create()
    {
        var name = new Argument<string>("NAME") { Description = "a resource, a group, a floating address or a node" };
        var at = new Option<string>("--at")
        {
            Description = $"explain the state at an earlier time: {TimeText.Help}",
            HelpName = "TIME",
        };
        var json = new Option<bool>("--json") { Description = "one JSON object per line" };
        var command = new Command(
            "why",
            "explain why a resource runs where it does, or why a node is in its state, and what would change that"
        )
        {
            name,
            at,
            json,
        };
        var verbose = CommonOptions.Verbose("full names, the names of rules and events, and log indexes");
        command.Add(verbose);
        return command.Asking(
            async (parsed, client, cancellationToken) =>
            {
                var (isFirst, isVerbose) = (true, parsed.GetValue(verbose));
                var names = await client.NamesAsync(
                    parsed.Terminal,
                    isVerbose || parsed.GetValue(json),
                    cancellationToken
                );
                await foreach (
                    var answer in client.WhyAsync(
                        parsed.GetValue(name)!,
                        TimeArgument.Of("--at", parsed.GetValue(at)),
                        cancellationToken
                    )
                )
                {
                    if (parsed.GetValue(json))
                    {
                        parsed.Terminal.Out.WriteLine(
                            JsonSerializer.Serialize(answer, ControlJson.Default.Explanation)
                        );
                        continue;
                    }
                    if (!isFirst)
                        parsed.Terminal.Out.WriteLine();
                    isFirst = false;
                    var lines = WhyText.Lines(
                        answer,
                        t => $"{TimeText.Exact(t)}  ",
                        t => TimeText.Short(t, DateTimeOffset.Now),
                        isVerbose
                    );
                    foreach (var line in lines)
                        parsed.Terminal.Say(names.In(line));
                }
                return ExitCodes.Success;
            }
        );
    }
}
