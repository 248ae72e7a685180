using System.Text.RegularExpressions;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status.Findings;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Alerts;

/// <summary>Three real daemons and a real mail server: a node dies, then the majority is gone.</summary>
[Calm]
public sealed partial class AlertStories : IAsyncDisposable
{
    private readonly LoopbackCluster _cluster = new();
    private readonly SmtpListener _relay = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        _cluster.Dispose();
        await _relay.DisposeAsync();
    }

    [Timed, Full]
    [Fact]
    public async Task NodeDies_OneMailOfIt_ThenTheLastOneCallsForHelp()
    {
        _cluster.Timing = ClusterTiming.Loopback;
        var text = $"{_cluster.Text([1, 2, 3])}[CM_ALERTS]\nmail, to=ops@example.com, relay={_relay.Endpoint}\n";
        foreach (var node in new[] { 1, 2, 3 })
            _cluster.Start(node, text);
        var status = await _cluster.UntilAtHomeAsync(1, [1, 2, 3], Test);
        var leader = int.Parse(status.Cluster.Leader![1..], System.Globalization.CultureInfo.InvariantCulture);
        var (dies, lives) = leader == 1 ? (2, 3) : (leader == 2 ? 3 : 2, 1);

        var test = await _cluster.RunAsync(lives, ["alerts", "test"], Test);
        Assert.True(test.Exit == 0, test.Errors);
        Assert.Contains(
            "Subject: [drcm] warning: this is a test of the alerts of",
            (await MailAsync(1, lives)).Data,
            StringComparison.Ordinal
        );

        _cluster.Kill(dies);
        var mail = await MailAsync(2, lives);
        Assert.Matches(Died(), mail.Data);
        Assert.Contains("n" + dies, mail.Data, StringComparison.Ordinal);
        status = await _cluster.UntilAsync(
            lives,
            "the log knows that it was told",
            s => s.Alerts!.Incidents.Any(i => i.Key == $"node-down:n{dies}" && i.Owed.IsEmpty),
            Test
        );
        Assert.Equal(SlotPhase.Started, status.Slots.Single(s => s.Home == $"n{dies}").Phase);

        var list = await _cluster.RunAsync(lives, ["alerts", "list"], Test);
        Assert.Contains($"node-down:n{dies}", list.Output, StringComparison.Ordinal);
        var silence = await _cluster.RunAsync(
            lives,
            ["alerts", "silence", $"n{dies}", "8h", "--reason", "a new disk"],
            Test
        );
        Assert.True(silence.Exit == 0, silence.Errors);
        Assert.Contains(": a new disk: alerts of", silence.Output, StringComparison.Ordinal);

        _cluster.Kill(leader);
        mail = await MailAsync(3, lives);
        Assert.Contains($"no quorum: n{lives} reaches no majority", mail.Data, StringComparison.Ordinal);
        Assert.Single(_relay.Mails, m => m.Data.Contains($"n{dies} is down", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Receiver_Answers410_RowIsDisabledUntilATestArrives()
    {
        using var receiver = new HttpCatcher();
        var gone = receiver.CatchAsync(410);
        _cluster.Start(
            1,
            $"{_cluster.Text([1]).Replace("touch ", "false ", StringComparison.Ordinal)}[CM_ALERTS]\n"
                + $"webhook, url={receiver.Url}, name=desk\n"
        );
        await gone;
        var status = await _cluster.UntilAsync(
            1,
            "the row is disabled",
            s => s.Alerts?.Rows.Single().IsDisabled == true,
            Test
        );
        Assert.Contains(Health.Of(status).Sentences, r =>
            r.EndsWith("to enable them, run drcm alerts test webhook:desk.", StringComparison.Ordinal)
        );
        Assert.Contains(
            "disabled since",
            (await _cluster.RunAsync(1, ["alerts", "list"], Test)).Output,
            StringComparison.Ordinal
        );

        var arrives = receiver.CatchAsync(204);
        var test = await _cluster.RunAsync(1, ["alerts", "test", "webhook:desk"], Test);

        Assert.True(test.Exit == 0, test.Errors);
        await arrives;
        await _cluster.UntilAsync(
            1,
            "the row is enabled",
            s => s.Alerts!.Rows.Single() is { IsDisabled: false, FailingSince: null },
            Test
        );
    }

    private async Task<ReceivedMail> MailAsync(int number, int asked)
    {
        await Wait.UntilAsync(
            $"mail {number} comes",
            () => _relay.Mails.Count >= number,
            Test,
            () => Task.FromResult($"n{asked} says\n{_cluster.SaidBy(asked)}")
        );
        return _relay.Mails.ElementAt(number - 1);
    }

    [GeneratedRegex(
        @"Subject: \[drcm\] warning: n\d is down \(and 1 more\)\n",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex Died();
}
