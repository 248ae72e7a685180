using System.Diagnostics;
using Drcm.Cli.Shell.Acting;
using Drcm.StateMachine.Nodes;

namespace Drcm.Cli.Changing.Drills;

/// <summary>Carries out a drill: puts the node on standby, watches resources and probes, and brings everything back,
/// whatever has happened.</summary>
/// <param name="say">Receives the progress, for people.</param>
internal sealed class Drill(ControlClient client, DrillOptions options, DrillPlan plan, Action<string> say)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>If nothing happens for this time, the move is stuck. A database may need some of it before it
    /// stops.</summary>
    private static readonly TimeSpan Stuck = TimeSpan.FromSeconds(60);

    private readonly ImmutableArray<ClientProbe> _probes = [.. options.Probes.Select(p => new ClientProbe(p))];
    private readonly List<string> _problems = [];

    /// <summary>Index of the standby; 0: not known.</summary>
    private long _index;
    private double? _awayMs;

    /// <param name="planned">The report so far.</param>
    /// <param name="interrupted">Ends the stay on the backup nodes, but not the way back.</param>
    public async Task<DrillReport> RunAsync(DrillReport planned, CancellationToken interrupted)
    {
        if (await FailingProbesAsync(interrupted) is [_, ..] failing)
            return planned with { Outcome = DrillOutcome.Refused, Problems = failing };
        using var over = new CancellationTokenSource();
        var probing = Task.WhenAll(
            _probes.Select(p => Task.Run(() => p.RepeatAsync(over.Token), CancellationToken.None))
        );
        try
        {
            if (await LeaveAsync(interrupted) is [_, ..] refused)
                return planned with { Outcome = DrillOutcome.Refused, Problems = refused };
            return await ReturnAsync(planned, interrupted.IsCancellationRequested);
        }
        finally
        {
            await over.CancelAsync();
            await probing;
        }
    }

    private async Task<ImmutableArray<string>> FailingProbesAsync(CancellationToken cancellationToken)
    {
        var failures = await Task.WhenAll(_probes.Select(p => p.RunAsync(cancellationToken)));
        cancellationToken.ThrowIfCancellationRequested();
        return
        [
            .. _probes
                .Zip(failures)
                .Where(p => p.Second is not null)
                .Select(p => $"The probe {ShellWords.Quoted(p.First.Command)} fails already: {p.Second}"),
        ];
    }

    /// <returns>Why the cluster has refused the standby; empty: it may be in force.</returns>
    private async Task<ImmutableArray<string>> LeaveAsync(CancellationToken interrupted)
    {
        try
        {
            var began = Stopwatch.GetTimestamp();
            var standby = options.Ending(new NodeStandbyRequest(options.Node));
            var answer = await client.CommandAsync(standby, CancellationToken.None);
            if (answer.Outcome == CommandOutcome.Refused)
                return [.. answer.Lines];
            if (answer.Outcome != CommandOutcome.Committed)
                throw new ControlException(string.Join("; ", answer.Lines), "", ExitCodes.Unavailable);
            _index = answer.Index;
            say(
                $"{options.Node} is on standby, for at most {Words.Span(options.Timeout)}. "
                    + "Ctrl-C brings everything back."
            );
            await StayAsync(began, interrupted);
        }
        catch (ControlException e)
        {
            _problems.Add($"The cluster cannot be asked: {e.Text}.");
        }
        catch (OperationCanceledException) when (interrupted.IsCancellationRequested)
        {
            // The way back begins now.
        }
        return [];
    }

    private async Task StayAsync(long began, CancellationToken interrupted)
    {
        var standstill = new Standstill();
        if (!await WatchAsync(view => HasArrived(view, standstill), interrupted))
            return;
        _awayMs = Math.Round(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        say($"The resources run on their backup nodes after {DrillPage.Seconds(_awayMs)}.");
        var since = Stopwatch.GetTimestamp();
        if (!await WatchAsync(_ => AreProbesGood(since, "on the backup nodes"), interrupted))
            return;
        if (options.Hold == TimeSpan.Zero)
            return;
        say($"They stay there for {Words.Span(options.Hold)}.");
        since = Stopwatch.GetTimestamp();
        if (!await WatchAsync(_ => Stopwatch.GetElapsedTime(since) >= options.Hold, interrupted))
            return;
        since = Stopwatch.GetTimestamp();
        await WatchAsync(_ => AreProbesGood(since, "on the backup nodes"), interrupted);
    }

    /// <summary>Waits for a condition, and meanwhile looks for faults.</summary>
    /// <returns>False: there is a problem.</returns>
    private async Task<bool> WatchAsync(Func<DrillView, bool> holds, CancellationToken interrupted)
    {
        for (var began = Stopwatch.GetTimestamp(); ; await Task.Delay(Pause, interrupted))
        {
            var view = new DrillView(plan, await client.StatusAsync(interrupted));
            if (view.Status.Cluster.Applied >= _index)
            {
                _problems.AddRange(view.Faults(options.Node));
                if (_problems.Count == 0 && holds(view))
                    return true;
            }
            else if (Stopwatch.GetElapsedTime(began) > Stuck)
                _problems.Add("This node does not follow the log.");
            if (_problems.Count > 0)
                return false;
        }
    }

    private bool HasArrived(DrillView view, Standstill standstill)
    {
        var open = view.NotAway;
        if (standstill.After(view) > Stuck)
            _problems.AddRange(
                open.Select(m => $"{new Goal(m.Slot, m.After, 0).WhyMissed(view.Now(m), view.Status)}.")
            );
        return open.IsEmpty;
    }

    /// <summary>Adds a problem for each probe that has failed for too long.</summary>
    private bool AreProbesGood(long since, string where)
    {
        var bad = _probes.Where(p => !p.IsGoodAfter(since)).ToArray();
        if (Stopwatch.GetElapsedTime(since) <= options.Grace)
            return bad.Length == 0;
        _problems.AddRange(
            bad.Where(p => p.HasFailedAfter(since))
                .Select(p => $"The probe {ShellWords.Quoted(p.Command)} fails {where}: {p.LastFailure}")
        );
        return bad.Length == 0;
    }

    private async Task<DrillReport> ReturnAsync(DrillReport planned, bool isInterrupted)
    {
        ImmutableArray<ProbeLine> away = [.. _probes.Select(p => p.Take())];
        foreach (var problem in _problems)
            say(problem);
        say($"Bringing everything back{(isInterrupted ? "; another Ctrl-C leaves that to the cluster" : "")}.");
        var (began, back) = (Stopwatch.GetTimestamp(), new WayBack(client, options, plan, say));
        var left = await back.RunAsync(isUrgent: _problems.Count > 0);
        double? backMs = left.IsEmpty ? Math.Round(Stopwatch.GetElapsedTime(began).TotalMilliseconds) : null;
        var (since, known) = (Stopwatch.GetTimestamp(), _problems.Count);
        while (left.IsEmpty && !AreProbesGood(since, "after the return") && _problems.Count == known)
            await Task.Delay(Pause, CancellationToken.None);
        var times = await DrillTimes.ReadAsync(client, plan, back.ActivatedAt);
        return planned with
        {
            Outcome =
                _problems.Count > 0 || !left.IsEmpty ? DrillOutcome.Failed
                : isInterrupted ? DrillOutcome.Interrupted
                : DrillOutcome.Passed,
            Problems = [.. _problems],
            Away = new DrillLeg(_awayMs, times.Away, away),
            Back = new DrillLeg(backMs, times.Back, [.. _probes.Select(p => p.Take())]),
            NotRestored = left,
        };
    }
}
