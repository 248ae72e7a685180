using Drcm.Node.Host.Scripts;
using Drcm.Node.Service.Alerts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Alerts;

/// <summary>How a row reacts to the answers of its receiver: webhooks by Standard Webhooks 1.0, and slow
/// relays.</summary>
public sealed class RowAnswerTests : IDisposable
{
    private readonly AlertSender _sender = new(new NodeId("n1"), "", new ScriptRunner(), TimeProvider.System);
    private readonly HttpCatcher _receiver = new();
    private readonly List<AlertsDeliveredRequest> _reports = [];
    private readonly RowDelivery _delivery;
    private AlertRow _row;
    private TimeSpan _now;

    public RowAnswerTests()
    {
        _row = RelayTests.Row($"webhook, url={_receiver.Url}");
        _delivery = new RowDelivery(new NodeId("n1"), new RowSender(_sender));
    }

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _receiver.Dispose();

    [Fact]
    public async Task Attempts_OfOneMessage_HaveOneId()
    {
        var first = await AnswerAsync(500, Owed(7));
        await UntilNextAsync(5, Owed(7));
        var second = await AnswerAsync(204, Owed(7));
        await LookAsync(Owed(7));
        var third = await AnswerAsync(204, Owed(8));

        Assert.Equal(first["webhook-id"], second["webhook-id"]);
        Assert.NotEqual(first["webhook-id"], third["webhook-id"]);
    }

    [Fact]
    public void Id_OfAnotherRowClusterOrStep_IsAnother()
    {
        var (key, record) = Owed(7).Single();
        string[] ids =
        [
            AlertMessage.Of("webhook:a", [(key, record)]).Id,
            AlertMessage.Of("webhook:b", [(key, record)]).Id,
            AlertMessage.Of("webhook:a", [(key, record with { Incarnation = new Incarnation(2) })]).Id,
            AlertMessage.Of("webhook:a", [(key, record with { RaisedAt = new LogIndex(8) })]).Id,
            AlertMessage.Of("webhook:a", [(key, record), .. Owed(8)]).Id,
        ];

        Assert.Equal(ids.Length, ids.Distinct().Count());
        Assert.Equal(ids[0], AlertMessage.Of("webhook:a", [(key, record)]).Id);
    }

    [Fact]
    public async Task End_FaultReturnsBeforeTheNextAttempt_WaitsUntilItHasPassed()
    {
        var (key, record) = Owed(7).Single();
        ImmutableArray<(string Key, IncidentRecord Record)> over = [(key, record with { Step = AlertStep.Recovered })];
        await AnswerAsync(500, over);
        await UntilNextAsync(5, over);

        _delivery.Rising = [key];
        await LookAsync(over);
        Assert.False(_delivery.IsBusy);

        _delivery.Rising = [];
        await AnswerAsync(204, over);
        await LookAsync(over);
        Assert.Equal("sent", _reports.Single().Outcome);
    }

    [Fact]
    public async Task Answer410_RowIsDisabledAtOnce()
    {
        await AnswerAsync(410, Owed(7));
        await LookAsync([]);

        Assert.Equal(("disabled", "it answered 410 Gone"), (_reports.Single().Outcome, _reports.Single().Detail));
    }

    /// <summary>Critical alerts wait as well, because the receiver would refuse them.</summary>
    [Theory]
    [InlineData(429, "120", 120)]
    [InlineData(503, "120", 120)]
    [InlineData(429, null, 60)]
    [InlineData(504, null, 60)]
    [InlineData(429, "864000", 3600)]
    public async Task Answer_TooMuch_NothingIsSentForThatLong(int status, string? retryAfter, int seconds)
    {
        await AnswerAsync(status, Owed(7), retryAfter);
        await UntilNextAsync(seconds, [.. Owed(7), .. Owed(8, AlertSeverity.Critical)]);

        Task[] both = [_receiver.CatchAsync(204), _receiver.CatchAsync(204)];
        await LookAsync([.. Owed(7), .. Owed(8, AlertSeverity.Critical)]);
        await Task.WhenAll(both);
        await _delivery.Running;
    }

    [Fact]
    public async Task RetryAfter_AsADate_CountsByTheClockThatWroteIt()
    {
        await AnswerAsync(503, Owed(7), DateTimeOffset.UtcNow.AddMinutes(10).ToString("R"));
        await UntilNextAsync(590, Owed(7));
    }

    [Fact]
    public async Task Relay_TakesMinutesForItsLastReply_TheNextCriticalMailGoesOutAndNoneTwice()
    {
        var replies = new TaskCompletionSource();
        await using var relay = new SmtpListener
        {
            BeforeReply = m =>
                m.Data.Contains("slow is down", StringComparison.Ordinal) ? replies.Task : Task.CompletedTask,
        };
        _row = RelayTests.Row($"mail, to=root, relay={relay.Endpoint}");
        var (slow, next) = (
            Owed(7, AlertSeverity.Critical, "slow is down"),
            Owed(8, AlertSeverity.Critical, "next is down")
        );
        await LookAsync(slow);
        await UntilAsync(() => relay.Mails.Count == 1);

        for (var minute = 0; minute < 9; minute++)
        {
            _now += TimeSpan.FromMinutes(1);
            await LookAsync([.. slow, .. next]);
        }
        await UntilAsync(() => relay.Mails.Count == 2);
        Assert.Contains("next is down", relay.Mails.Last().Data, StringComparison.Ordinal);
        Assert.Equal(
            ("failing", "no answer for 2 minutes, and it still waits"),
            (_reports.Single().Outcome, _reports.Single().Detail)
        );

        replies.SetResult();
        await _delivery.Running;
        await LookAsync([.. slow, .. next]);
        await LookAsync([.. slow, .. next]);
        Assert.Equal(2, relay.Mails.Count);
        Assert.Equal(("sent", 7), (_reports[1].Outcome, _reports[1].UpTo));
    }

    /// <summary>Lets the row send its next message, and answers that with this status.</summary>
    private async Task<WebHeaderCollection> AnswerAsync(
        int status,
        ImmutableArray<(string Key, IncidentRecord Record)> owed,
        string? retryAfter = null
    )
    {
        var caught = _receiver.CatchAsync(status, retryAfter);
        await LookAsync(owed);
        Assert.True(_delivery.IsBusy);
        var (headers, _) = await caught;
        await _delivery.Running;
        return headers;
    }

    /// <summary>Moves the clock forward by this time, and checks that nothing is sent before its end.</summary>
    private async Task UntilNextAsync(int seconds, ImmutableArray<(string Key, IncidentRecord Record)> owed)
    {
        await LookAsync(owed);
        _now += TimeSpan.FromSeconds(seconds - 1);
        await LookAsync(owed);
        Assert.False(_delivery.IsBusy);
        _now += TimeSpan.FromSeconds(1);
    }

    private async Task LookAsync(ImmutableArray<(string Key, IncidentRecord Record)> owed)
    {
        if (await _delivery.StepAsync(_now, _row, owed, Test) is { } report)
            _reports.Add(report);
    }

    [Fact]
    public void Message_CauseAndItsEffect_BeginsWithTheCauseAndGivesTheEffectOneLine()
    {
        var record = Owed(7, AlertSeverity.Critical)[0].Record;
        var causes = new Dictionary<string, string> { ["not-running:application:app@n2"] = "service:db@n1" };

        var message = AlertMessage.Of(
            "mail:root",
            [
                ("not-running:application:app@n2", record with { What = "app runs nowhere" }),
                ("not-running:service:db@n1", record with { What = "db runs nowhere" }),
            ],
            causes
        );

        var text = new AlertText(new NodeId("n1"), TimeSpan.Zero);
        Assert.Equal("[drcm] critical: db runs nowhere (and 1 more)", text.Subject(message.Items));
        Assert.Matches(
            "^critical: db runs nowhere\n\n[^$]*\ncritical: app runs nowhere, since [^\n]*\n\n-- ",
            text.Body(message.Items, default, 4096, message.Effects)
        );
    }

    private static async Task UntilAsync(Func<bool> holds)
    {
        await Wait.UntilAsync(() => holds(), Test);
    }

    private static ImmutableArray<(string Key, IncidentRecord Record)> Owed(
        int index,
        AlertSeverity severity = AlertSeverity.Warning,
        string what = "n2 is down"
    ) =>
        [
            (
                $"node-down:n{index}",
                new IncidentRecord(
                    AlertStep.Opened,
                    1,
                    severity,
                    default,
                    what,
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
