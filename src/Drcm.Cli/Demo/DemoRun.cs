using System.Runtime.InteropServices;
using System.Text.Json;
using Drcm.Cli.Shell.Programs;

namespace Drcm.Cli.Demo;

/// <summary>Runs a demonstration. At its end, also after a failure, its processes have ended and its directory is
/// deleted.</summary>
internal static class DemoRun
{
    private static readonly TimeSpan ShowInterval = TimeSpan.FromMilliseconds(100);

    public static async Task<int> RunAsync(Terminal terminal, DemoOptions options, CancellationToken cancellationToken)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var hangup = PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal =>
        {
            signal.Cancel = true;
            ended.Cancel();
        });
        var result =
            options.IsJson ? await TellAsync(options, new PlainScreen(TextWriter.Null), ended.Token)
            : terminal.IsPerson ? await LiveScreen.RunAsync(terminal, screen => TellAsync(options, screen, ended.Token))
            : await TellAsync(options, new PlainScreen(terminal.Out), ended.Token);
        if (options.IsJson)
            terminal.Out.WriteLine(JsonSerializer.Serialize(result, DemoJson.Default.DemoResult));
        if (result.Ok)
            return ExitCodes.Success;
        if (ended.IsCancellationRequested)
        {
            terminal.Error.WriteLine("drcm demo: interrupted; its daemons are ended and its directory is removed");
            return ExitCodes.Interrupted;
        }
        terminal.Error.WriteLine($"drcm demo: {result.Problem}");
        return ExitCodes.Failed;
    }

    private static async Task<DemoResult> TellAsync(
        DemoOptions options,
        IDemoScreen screen,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var daemon = DaemonProgram.Find();
            var directory = DemoDirectory.Create();
            DemoPlan plan;
            try
            {
                plan = DemoPlan.Of(options, directory);
                directory.Write(plan);
            }
            catch (Exception e) when (e is DemoFailure or IOException or UnauthorizedAccessException)
            {
                directory.Remove();
                throw;
            }
            using var cluster = new DemoCluster(plan, directory, daemon, options.KeepsDirectory);
            return await TellAsync(
                new DemoStory(plan, directory, cluster, options, screen),
                cluster,
                options,
                screen,
                directory,
                cancellationToken
            );
        }
        catch (Exception e) when (e is DemoFailure or IOException or UnauthorizedAccessException)
        {
            return DemoResult.Begin(nodes: 0) with { Problem = e.Message };
        }
    }

    private static async Task<DemoResult> TellAsync(
        DemoStory story,
        DemoCluster cluster,
        DemoOptions options,
        IDemoScreen screen,
        DemoDirectory directory,
        CancellationToken cancellationToken
    )
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var show = screen is LiveScreen live ? ShowAsync(cluster, live, over.Token) : Task.CompletedTask;
        string? problem = null;
        try
        {
            await story.TellAsync(cancellationToken);
        }
        catch (Exception e) when (e is DemoFailure or ControlException)
        {
            problem = e.Message;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            problem = "interrupted";
        }
        await over.CancelAsync();
        await show;
        // Rounded up, so that even the shortest overlap is reported.
        var overlapMs = Math.Round(
            cluster.Observer.LongestOverlap.TotalMilliseconds,
            1,
            MidpointRounding.ToPositiveInfinity
        );
        var isTold = problem is null;
        if (isTold && overlapMs > 0)
            problem = $"an exclusive resource was seen on two nodes for {overlapMs} ms";
        var result = story.Result with { Ok = problem is null, Problem = problem, OverlapMs = overlapMs };
        if (isTold)
            Conclude(result, cluster, screen);
        if (options.KeepsDirectory)
            screen.Say($"kept for a look: {directory.Path}");
        return result;
    }

    private static void Conclude(DemoResult result, DemoCluster cluster, IDemoScreen screen)
    {
        if (result.Problem is { } problem)
            screen.Say(problem, Tone.Bad);
        else
            screen.Say(
                $"no exclusive resource was ever seen on two nodes, in {cluster.Observer.Looks} looks from outside",
                Tone.Good
            );
        screen.Say(
            $"{result.Events} events tell it in the log; {result.LeaderChanges} leader changes; the daemons end now"
        );
    }

    private static async Task ShowAsync(DemoCluster cluster, LiveScreen screen, CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                if (await cluster.FirstStatusAsync(cancellationToken) is { } status)
                    screen.Show(status, cluster.Switches);
                await Task.Delay(ShowInterval, cancellationToken);
            }
        }
        catch (OperationCanceledException)
        {
            // The demo has ended, so the last table stays on the screen.
        }
    }
}
