using System.Text.Json;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Cli.Watching.Status;

/// <summary><c>drcm status</c>: shows the owner of each resource, since when it runs there, and why.</summary>
internal static class StatusCommand
{
    /// <summary>Interval of <c>--watch</c> if the output is a pipe.</summary>
    private static readonly TimeSpan WatchInterval = TimeSpan.FromMilliseconds(500);

    public static Command Create()
    {
        var watch = new Option<bool>("--watch") { Description = "redraw until q or Ctrl-C" };
        var json = new Option<bool>("--json") { Description = "one JSON object (with --watch: one per line)" };
        var check = new Option<bool>("--check")
        {
            Description = "one line and a Nagios plugin's exit code: 0 good, 1 degraded, 2 critical, 3 unreachable",
        };
        var state = new Option<bool>("--state")
        {
            Description = "the state of the cluster for drcm simulate, with the rows of its resources",
        };
        var verbose = CommonOptions.Verbose("each finding on its own, all reasons, and leader, lease and log index");
        var command = new Command("status", "where each resource runs and why, what is wrong, and what to do")
        {
            watch,
            verbose,
            json,
            check,
            state,
        };
        return command.Asking(
            async (parsed, client, cancellationToken) =>
            {
                if (parsed.GetValue(state))
                {
                    parsed.Terminal.Out.WriteLine(
                        JsonSerializer.Serialize(
                            await client.StateAsync(cancellationToken),
                            ControlJson.Default.StateFile
                        )
                    );
                    return ExitCodes.Success;
                }
                if (parsed.GetValue(check))
                    return await CheckAsync(parsed.Terminal, client, cancellationToken);
                var (isJson, isVerbose) = (parsed.GetValue(json), parsed.GetValue(verbose));
                if (parsed.GetValue(watch))
                {
                    return await parsed.Terminal.WhileReadAsync(
                        reading => WatchAsync(parsed.Terminal, client, isJson, isVerbose, reading),
                        cancellationToken
                    );
                }

                var status = await client.StatusAsync(cancellationToken);
                Show(parsed.Terminal, status, isJson, isVerbose);
                return status.Cluster.HasQuorum ? ExitCodes.Success : ExitCodes.Unavailable;
            }
        );
    }

    private static void Show(Terminal terminal, ClusterStatus status, bool json, bool isVerbose)
    {
        if (json)
            terminal.Out.WriteLine(JsonSerializer.Serialize(status.Judged(), ControlJson.Default.ClusterStatus));
        else if (terminal.IsPerson)
            terminal.Draw().Write(StatusPage.Drawn(status, terminal.Window.Width, isVerbose));
        else
            terminal.Out.Write(StatusPage.Plain(status, isVerbose));
    }

    private static async Task<int> CheckAsync(
        Terminal terminal,
        ControlClient client,
        CancellationToken cancellationToken
    )
    {
        ClusterStatus status;
        try
        {
            status = await client.StatusAsync(cancellationToken);
        }
        catch (ControlException e)
        {
            // Monitoring systems read only standard output.
            terminal.Out.WriteLine($"DRCM UNKNOWN: {e.Message}; {e.Remedy}");
            return ExitCodes.Unavailable;
        }
        var health = Health.Of(status);
        var word = health.Level switch
        {
            HealthLevel.Good => "OK",
            HealthLevel.Degraded => "WARNING",
            HealthLevel.Critical => "CRITICAL",
        };
        terminal.Out.WriteLine($"DRCM {word}: {Briefing.Line(status)}");
        return (int)health.Level;
    }

    private static async Task<int> WatchAsync(
        Terminal terminal,
        ControlClient client,
        bool json,
        bool isVerbose,
        CancellationToken cancellationToken
    )
    {
        if (!json && terminal.IsPerson)
            return await StatusWatch.RunAsync(terminal, client, isVerbose, cancellationToken);
        using var timer = new PeriodicTimer(WatchInterval);
        do
        {
            Show(terminal, await client.StatusAsync(cancellationToken), json, isVerbose);
            if (!json)
                terminal.Out.WriteLine();
        } while (await timer.WaitForNextTickAsync(cancellationToken));
        return ExitCodes.Success;
    }
}
