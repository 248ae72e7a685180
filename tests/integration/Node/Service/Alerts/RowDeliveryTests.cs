using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Service.Alerts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Alerts;

/// <summary>Messages of one row over time: retries, reports of failures and pauses, without duplicates.</summary>
public sealed class RowDeliveryTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly AlertSender _sender = new(new NodeId("n1"), "", new ScriptRunner(), TimeProvider.System);
    private readonly RowDelivery _delivery;
    private readonly AlertRow _row;
    private TimeSpan _now;

    public RowDeliveryTests()
    {
        _row = new AlertRow { Channel = AlertChannel.Exec, Program = _directory["page"] };
        _delivery = new RowDelivery(new NodeId("n1"), new RowSender(_sender));
    }

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Step_ProgramMissingThenThere_ToldAfterThreeFailuresThenSentOnce()
    {
        var reports = new List<(string, long)>();
        for (var i = 0; i < 40; i++)
            await SecondAsync(reports, Owed(7));
        Assert.Equal([("failing", 7)], reports);

        _directory.Write("page", $"#!/bin/sh\necho >> {_directory["told"]}\n", isProgram: true);
        for (var i = 0; i < 300; i++)
            await SecondAsync(reports, Owed(7));

        // The log refuses the report, so the report is repeated, but not the alert.
        Assert.Contains(("sent", 7), reports.Skip(1));
        Assert.Single(await File.ReadAllLinesAsync(_directory["told"], Test));
        for (var i = 0; i < 5; i++)
            await SecondAsync(reports, []);
        reports.Clear();
        await SecondAsync(reports, []);
        Assert.Empty(reports);
    }

    [Fact]
    public async Task Step_Flood_GoesOutTogetherAtAPace()
    {
        _directory.Write("page", $"#!/bin/sh\necho $DRCM_ALERT_COUNT >> {_directory["told"]}\n", isProgram: true);
        for (var i = 1; i <= 1200; i++)
        {
            var raised = i;
            await SecondAsync(
                [],
                [.. Enumerable.Range(Math.Max(1, raised - 50), Math.Min(50, raised)).SelectMany(n => Owed(n))]
            );
        }

        var counts = (await File.ReadAllLinesAsync(_directory["told"], Test)).Select(int.Parse).ToArray();
        Assert.InRange(counts.Length, MessagePace.BurstMax, MessagePace.BurstMax + 2);
        Assert.True(counts[^1] > 1);
    }

    /// <summary>Warnings have used up the messages that the row may send at once. A critical alert is sent all the
    /// same, together with the waiting warnings.</summary>
    [Fact]
    public async Task Step_CriticalAfterAFloodOfWarnings_GoesOutAtOnce()
    {
        _directory.Write(
            "page",
            $"#!/bin/sh\necho $DRCM_ALERT_SEVERITY $DRCM_ALERT_COUNT >> {_directory["told"]}\n",
            isProgram: true
        );
        for (var i = 1; i <= MessagePace.BurstMax; i++)
            await SecondAsync([], Owed(i));
        for (var i = 0; i < 3; i++)
            await SecondAsync([], Owed(90));
        var warnings = (await File.ReadAllLinesAsync(_directory["told"], Test)).Length;

        await SecondAsync([], [.. Owed(90), .. Owed(91, AlertSeverity.Critical)]);

        var told = await File.ReadAllLinesAsync(_directory["told"], Test);
        Assert.Equal(MessagePace.BurstMax, warnings);
        Assert.Equal([.. Enumerable.Repeat("warning 1", MessagePace.BurstMax), "critical 2"], told);
    }

    private async Task SecondAsync(
        List<(string, long)> reports,
        ImmutableArray<(string Key, IncidentRecord Record)> owed
    )
    {
        _now += TimeSpan.FromSeconds(1);
        if (await _delivery.StepAsync(_now, _row, owed, Test) is { } report)
            reports.Add((report.Outcome!, report.UpTo));
        // The program runs in real time, so the simulated clock waits until it has ended.
        if (_delivery.IsBusy)
            await _delivery.Running;
    }

    private static ImmutableArray<(string Key, IncidentRecord Record)> Owed(
        int index,
        AlertSeverity severity = AlertSeverity.Warning
    ) =>
        [
            (
                $"node-down:n{index}",
                new IncidentRecord(
                    AlertStep.Opened,
                    1,
                    severity,
                    default,
                    "n2 is down",
                    "silent",
                    new LogIndex(index),
                    default,
                    new NodeId("n1"),
                    new Incarnation(1),
                    [],
                    []
                )
            ),
        ];
}
