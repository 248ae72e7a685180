using Spectre.Console;
using Spectre.Console.Rendering;

namespace Drcm.Cli.Watching.Status;

/// <summary><c>drcm status --watch</c> on a terminal, until q or Ctrl-C. If the daemon stops answering, a line above
/// its last answer says so.</summary>
internal static class StatusWatch
{
    /// <summary>Interval of the questions to the daemon: as fast as a person can follow.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>Interval of the checks of the keyboard and the terminal's size.</summary>
    private static readonly TimeSpan Beat = TimeSpan.FromMilliseconds(100);

    /// <exception cref="ControlException">The daemon does not answer the first question.</exception>
    public static async Task<int> RunAsync(
        Terminal terminal,
        ControlClient client,
        bool isVerbose,
        CancellationToken cancellationToken
    )
    {
        var status = await client.StatusAsync(cancellationToken);
        using var picture = new LivePicture(terminal);
        using var beat = new PeriodicTimer(Beat);
        var (lost, asked) = ("", TimeProvider.System.GetTimestamp());
        try
        {
            do
            {
                if (WantsToLeave(terminal))
                    return ExitCodes.Success;
                if (TimeProvider.System.GetElapsedTime(asked) >= Interval)
                {
                    asked = TimeProvider.System.GetTimestamp();
                    (status, lost) = await AskAsync(client, status, lost, cancellationToken);
                }
                picture.Show(width => Drawn(StatusPage.Drawn(status, width, isVerbose), lost));
            } while (await beat.WaitForNextTickAsync(cancellationToken));
        }
        catch (OperationCanceledException)
        {
            // Ctrl-C was pressed. The terminal is restored below.
        }
        return ExitCodes.Success;
    }

    private static IRenderable Drawn(IRenderable page, string lost) =>
        lost.Length == 0 ? page : new Rows(new Text(lost, TerminalTable.StyleOf(Tone.Bad)), Text.Empty, page);

    private static async Task<(ClusterStatus Status, string Lost)> AskAsync(
        ControlClient client,
        ClusterStatus former,
        string lost,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return (await client.StatusAsync(cancellationToken), "");
        }
        catch (ControlException e)
        {
            var since = TimeProvider.System.GetLocalNow().ToString("HH:mm:ss", CultureInfo.InvariantCulture);
            return (former, lost.Length > 0 ? lost : $"No answer since {since}: {e.Message}. The last answer follows.");
        }
    }

    private static bool WantsToLeave(Terminal terminal)
    {
        if (terminal.IsInputRedirected)
            return false;
        while (terminal.HasKey)
        {
            if (terminal.ReadKey().Key is ConsoleKey.Q or ConsoleKey.Escape)
                return true;
        }
        return false;
    }
}
