using Drcm.Cli.Configuration;

namespace Drcm.Cli.Migration.Original;

/// <summary>The commands of <c>drcm_server --client</c>.</summary>
internal sealed class ClientCommands(ServerArguments arguments, TextWriter output, TextWriter errors)
{
    /// <summary>The original's exit code for an unknown node.</summary>
    private const int NoSuchNode = 255;

    private readonly ClusterQuestions _look = new(arguments, errors);

    /// <param name="words">A command; in the console followed by its options.</param>
    /// <exception cref="ControlException">No daemon can be asked; the message gives the reason.</exception>
    public async Task<int> RunAsync(string words, CancellationToken cancellationToken)
    {
        string[] parts = words.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var asked = arguments;
        try
        {
            if (parts.Length > 1)
                asked = ServerArguments.Parse(parts[1].StartsWith('-') ? parts[1..] : ["-n", .. parts[1..]]);
        }
        catch (FormatException e)
        {
            await errors.WriteLineAsync($"{ServerProgram.Name}: {e.Message}", CancellationToken.None);
            return ExitCodes.Failed;
        }
        switch (parts is [var command, ..] ? command : "")
        {
            case "cm_stat":
                var (view, isAnswered) = await _look.ViewAsync(cancellationToken);
                await output.WriteAsync(StatusMonitor.Render(view), CancellationToken.None);
                return isAnswered ? ExitCodes.Success : ExitCodes.Failed;
            case "rstats":
                return await StatsAsync(asked.Node, cancellationToken);
            case "ping":
                return await PingAsync(asked, cancellationToken);
            case "printcfg":
                return CheckConfig.Print(arguments.ConfigFile, output, errors);
            case "help":
                await output.WriteAsync(ServerTexts.ClientHelp, CancellationToken.None);
                return ExitCodes.Success;
            default:
                await errors.WriteLineAsync(
                    $"{ServerProgram.Name}: ERROR - there is no command {words}; the commands are cm_stat, rstats, "
                        + "ping, printcfg and help",
                    CancellationToken.None
                );
                return ExitCodes.Failed;
        }
    }

    private async Task<int> StatsAsync(string? name, CancellationToken cancellationToken)
    {
        var (view, _) = await _look.ViewAsync(cancellationToken);
        var nodes = Called(view, name);
        if (nodes.Count == 0)
            return await NoSuchAsync("rstats", name);
        await output.WriteAsync(RawStats.Render(view, nodes), CancellationToken.None);
        return nodes.All(n => n.IsUp || (name is null && !n.IsActive)) ? ExitCodes.Success : ExitCodes.Failed;
    }

    private async Task<int> PingAsync(ServerArguments asked, CancellationToken cancellationToken)
    {
        var rounds = new List<IReadOnlyList<ViewedNode>>();
        for (var i = 0; i < (asked.Node is null ? 1 : asked.PingCount); i++)
        {
            var (view, _) = await _look.ViewAsync(cancellationToken);
            rounds.Add(Called(view, asked.Node));
        }
        if (rounds[0].Count == 0)
        {
            await output.WriteAsync($"ping {asked.Node}\n", CancellationToken.None);
            return await NoSuchAsync("ping", asked.Node);
        }
        var (text, isGood) = PingReport.Render(asked.Node, rounds);
        await output.WriteAsync(text, CancellationToken.None);
        return isGood ? ExitCodes.Success : ExitCodes.Failed;
    }

    private static List<ViewedNode> Called(ClusterView view, string? name) =>
        name is null ? [.. view.Nodes] : [.. view.Nodes.Where(n => n.IsCalled(name, new LinuxHost().Hostname)).Take(1)];

    private async Task<int> NoSuchAsync(string command, string? name)
    {
        await output.WriteAsync($"{command} ERROR no cluster node found for {name}\n");
        return NoSuchNode;
    }
}
