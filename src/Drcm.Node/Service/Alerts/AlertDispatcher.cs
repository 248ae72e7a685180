using Drcm.Consensus;
using Drcm.Node.History.Observation;
using Drcm.Node.Host.Clock;
using Drcm.Node.Loop;
using Drcm.Node.Spool.Identity;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Service.Alerts;

/// <summary>Sends alerts outside of the node loop, so that the daemon never waits for them. The leader first records
/// new alerts in the log. Each node then sends the alerts that the log assigns to its current run, whether it leads or
/// not. It checks every two seconds, so that a lost notification delays nothing for longer.</summary>
internal sealed partial class AlertDispatcher(
    NodeIdentity identity,
    Incarnation incarnation,
    NodeLoop loop,
    IReplicatedLog log,
    Func<NodeSnapshot, ClusterStatus> status,
    CommandForwarder commands,
    AlertSender sender,
    TimeProvider wallClock,
    ILogger<AlertDispatcher> logger
)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan ProposalTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Time limit of a test, because an operator waits for its result.</summary>
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(30);

    private readonly AlertSchedule _schedule = new();
    private readonly SortedDictionary<string, RowDelivery> _rows = new(StringComparer.Ordinal);
    private readonly LocalAlerts _local = new(
        identity.Id,
        Path.Combine(identity.Local.SpoolDir, LocalAlerts.FileName),
        sender,
        wallClock,
        logger
    );

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await JudgeAsync(cancellationToken);
            await CommonPause.EndAsync(PollInterval, cancellationToken);
        }
    }

    /// <summary>Sends a test message to the chosen rows, at once, from this node.</summary>
    /// <param name="label">Null: every row.</param>
    /// <returns>One line for each row, and whether all recipients got the message.</returns>
    public async Task<(bool IsGood, ImmutableArray<string> Lines)> TestAsync(
        string? label,
        CancellationToken cancellationToken
    )
    {
        var state = await loop.AskAsync((core, _) => core.State).WaitAsync(cancellationToken);
        var rows = (state.Definition ?? identity.Definition).Alerts;
        if (rows.IsEmpty)
            return (
                false,
                ["cm.cfg has no rows in [CM_ALERTS], so no alerts are sent; drcm config template has examples"]
            );
        var chosen = rows.Where(r => label is null || r.Label == label).ToArray();
        if (chosen.Length == 0)
            return (false, [$"no row is called {label}; the rows are {string.Join(", ", rows.Select(r => r.Label))}"]);
        var now = wallClock.GetUtcNow();
        var item = TestAlert.Of(identity.Id, now);
        var results = await Task.WhenAll(
            chosen.Select(async r => (Row: r, Result: await TestAsync(r, item, cancellationToken)))
        );
        // A successful test ends the failure of a row, and enables a disabled one.
        foreach (
            var (row, _) in results.Where(r =>
                r.Result is { IsSent: true, IsWhole: true } && AlertState.Of(state).Failing.ContainsKey(r.Row.Label)
            )
        )
            await TellLogAsync(RowDelivery.Arrived(identity.Id, row, item.What), state.Level, cancellationToken);
        return (
            results.All(r => r.Result is { IsSent: true, IsWhole: true }),
            [
                .. results.Select(r =>
                    $"{r.Row.Label}: {(r.Result.IsSent ? r.Result.IsWhole ? "sent" : "sent in part" : "NOT sent")}: "
                    + $"{r.Result.Detail}"
                ),
            ]
        );
    }

    private async Task<AlertResult> TestAsync(AlertRow row, AlertItem item, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(TestTimeout);
        try
        {
            return await sender.SendAsync(row, AlertMessage.Of(item), timeout.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return AlertResult.Failed($"no answer within {TestTimeout.TotalSeconds:0} s; it may still arrive");
        }
    }

    private async Task JudgeAsync(CancellationToken cancellationToken)
    {
        // A removed node reaches no majority either, but nobody has to act on that.
        if (loop.IsRemoved || (loop.State.Definition ?? identity.Definition).Alerts.IsEmpty)
            return;
        var (seen, isLeading) = await loop.AskAsync((core, now) => (core.SnapshotAt(now), core.IsLeading))
            .WaitAsync(cancellationToken);
        var definition = seen.State.Definition ?? identity.Definition;
        var (now, wall) = (MonotonicClock.Now, wallClock.GetUtcNow());
        if (isLeading)
            await RaiseAsync(now, wall, seen, cancellationToken);
        else
            _schedule.Forget();
        await DeliverAsync(now, seen, definition, cancellationToken);
        var isSilenced =
            seen.State.StopNote is not null || AlertState.Of(seen.State).IsSilenced(wall, [identity.Id.Value]);
        var alerts = AlertState.Of(seen.State);
        await _local.JudgeAsync(
            now,
            wall,
            [.. definition.Alerts.Where(r => !alerts.IsDisabled(r.Label))],
            WhyNoQuorum(seen, definition),
            isSilenced,
            cancellationToken
        );
    }

    private async Task RaiseAsync(
        TimeSpan now,
        DateTimeOffset wall,
        NodeSnapshot seen,
        CancellationToken cancellationToken
    )
    {
        var due = _schedule.Due(now, wall, seen.State, Health.Of(status(seen)).Incidents);
        // A repeated proposal has the same number, so it counts once.
        if (!due.IsEmpty)
            await loop.ProposeAsync(new RaiseAlerts(identity.Id, incarnation, due), cancellationToken);
    }

    /// <summary>Sends the alerts that the log assigns to this run of this node, row by row.</summary>
    private async Task DeliverAsync(
        TimeSpan now,
        NodeSnapshot seen,
        ClusterDefinition definition,
        CancellationToken cancellationToken
    )
    {
        var (state, rising) = (seen.State, _schedule.Rising(now));
        var mine = AlertState
            .Of(state)
            .Incidents.Where(i =>
                i.Value.By == identity.Id && i.Value.Incarnation == incarnation && !i.Value.Owed.IsEmpty
            )
            .ToArray();
        foreach (var row in definition.Alerts)
        {
            if (!_rows.TryGetValue(row.Label, out var delivery))
                _rows.Add(row.Label, delivery = new RowDelivery(identity.Id, new RowSender(sender)));
            (delivery.Causes, delivery.Rising) = (_schedule.Causes, rising);
            ImmutableArray<(string Key, IncidentRecord Record)> owed =
            [
                .. mine.Where(i => i.Value.Owed.Contains(row.Label)).Select(i => (i.Key, i.Value)),
            ];
            if (await delivery.StepAsync(now, row, owed, cancellationToken) is not { } report)
                continue;
            LogDelivery(row.Label, report.Outcome!, report.Detail!);
            await TellLogAsync(report, state.Level, cancellationToken);
        }
        foreach (
            var gone in _rows.Keys.Where(l => definition.Alerts.All(r => r.Label != l) && !_rows[l].IsBusy).ToArray()
        )
            _rows.Remove(gone);
    }

    /// <summary>Reports a result to the log. The next check finds out whether the log has it, and reports it again if
    /// not.</summary>
    private async Task TellLogAsync(AlertsDeliveredRequest report, int level, CancellationToken cancellationToken)
    {
        if (log.Leadership.Leader is null)
            return;
        // An older leader does not know disabled rows. Such a row is tried again with the next incident.
        if (level < FeatureLevel.Second && report.Outcome == RowDelivery.Word(DeliveryOutcome.Disabled))
            report = report with { Outcome = RowDelivery.Word(DeliveryOutcome.GivenUp) };
        try
        {
            await commands
                .RunAsync($"node:{identity.Id}", report, cancellationToken)
                .WaitAsync(ProposalTimeout, cancellationToken);
        }
        catch (TimeoutException)
        {
            // There may be no leader any more.
        }
    }

    private string? WhyNoQuorum(NodeSnapshot seen, ClusterDefinition definition)
    {
        if (StatusReport.HasQuorum(identity, seen, definition, log.Leadership))
            return null;
        var voters = StatusReport.VotersOf(seen, definition);
        var heard = StatusReport.ConnectedOf(identity, seen, definition, voters);
        var leader = log.Leadership.Leader is null
            ? "there is no leader"
            : $"{log.Leadership.Leader} was the last leader";
        return $"{identity.Id} reaches {heard} of {voters.Count} voters (itself included), "
            + $"and {leader}. "
            + "Floating addresses and other exclusive resources are stopped here, and nothing is taken over.";
    }

    [LoggerMessage(2600, LogLevel.Information, "alert to {Row}: {Outcome}: {Detail}")]
    private partial void LogDelivery(string row, string outcome, string detail);
}
