using System.Text.Json;
using Drcm.Integration.Tests.Cli;
using Drcm.Node.Host.Scripts;
using Drcm.StateMachine.Configuration.Model.Fencing;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Http;

/// <summary>The HTTP port shows drcm's words, and none of other programs.</summary>
public sealed class PublicTextTests
{
    private const string Secret = "dor-and-3";
    private const string Output = $"no host ({Secret}): see \"{Secret}\". And {Secret}";
    private const string LeftOut = "[output not shown]";

    private static readonly ScriptResult Failed = new(1, false, false, Output, TimeSpan.FromMilliseconds(12));

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Events_TextsOfThisRelease_EndBeforeTheOutput()
    {
        string[] texts =
        [
            Failed.Summary,
            (Failed with { ExitCode = null }).Summary,
            (Failed with { Meaning = "not running" }).Summary,
            (Failed with { Killed = true }).Summary,
            (Failed with { TimedOut = true, Elapsed = TimeSpan.FromSeconds(20) }).Summary,
            (Failed with { TimedOut = true, IsGroupEmptyAfterKill = false }).Summary,
            RsyncOutput.Explain(23, Output, "root@n2", "/srv"),
            RsyncOutput.Explain(null, Output, "root@n2", "/srv"),
            AgentMetadata.Read("fence_x", 127, Output).Problem!,
        ];

        var shown = await ShownAsync([.. texts.Select(text => Event("service:web", text, text))]);

        Assert.Equal(
            texts.Select(text => text.Replace($": {Output}", $" {LeftOut}", StringComparison.Ordinal)),
            shown.Select(line => line.Detail)
        );
        Assert.DoesNotContain(shown, line => line.Reason.Contains(Secret, StringComparison.Ordinal));
    }

    /// <summary>The texts are those that releases up to 1fe58019 have stored.</summary>
    [Theory]
    [InlineData("service:web", "start failed: exit 1 after 12 ms", ": ")]
    [InlineData("service:web", "stop timed out: timed out after 20.0 s and was killed", ": ")]
    [InlineData("service:web", "ocf:heartbeat:nginx of service:web says: not possible on this node", ": ")]
    [InlineData(null, "drbdadm cannot read its files, so DRBD cannot call the handler of r0", ": ")]
    [InlineData(null, "postgres:shop is bad on n1: PostgreSQL does not start", ": ")]
    [InlineData(null, "n2 has failed to become the primary of postgres:shop", ": ")]
    [InlineData("postgres:shop", "start failed: its promotion has failed", ": ")]
    [InlineData("postgres:shop", "the primary cannot be reached: 28P01", ": ")]
    [InlineData("postgres:shop", "pg_basebackup", ": error: ")]
    [InlineData("postgres:shop", "pg_ctl: exit 1 after 3 ms", ": ")]
    [InlineData("postgres:shop", "no good backup of the last 24 h is known (backup_max_hours): repo1", ": ")]
    [InlineData("postgres:shop", "start failed: invalid value for parameter", " \"")]
    public async Task Events_StoredText_KeepsCauseAndExitCode(string? resource, string own, string between)
    {
        var shown = await ShownAsync(Event(resource, null, own + between + Output));

        Assert.Equal($"{own} {LeftOut}", Assert.Single(shown).Reason);
    }

    [Theory]
    [InlineData("start failed: exit 1 after 12 ms", "")]
    [InlineData("start failed: could not be started: \"web.sh\" is missing", "")]
    [InlineData("start failed: exit 1 after 12 ms", $": {Output}")]
    public async Task Events_Failure_KeepsAllWordsOfDrcm(string own, string quoted)
    {
        var stored = Event("service:web", own + quoted, Reason(own + quoted));
        var detail = quoted.Length > 0 ? $"{own} {LeftOut}" : own;

        Assert.Equal([stored with { Detail = detail, Reason = Reason(detail) }], await ShownAsync(stored));

        static string Reason(string why) => $"service:web@n1 failed on n1 ({why}): 1 of 3 failures until it moves";
    }

    [Fact]
    public async Task Events_InterruptedJobs_HaveNoCommands()
    {
        var stored = Event("cron:apps", $"dump {Secret} (process 7)", "1 run") with { Event = "cron.interrupted" };

        Assert.Equal([stored with { Detail = LeftOut }], await ShownAsync(stored));
    }

    [Theory]
    [InlineData("/api/v1/status")]
    [InlineData("/healthz")]
    [InlineData("/healthz?format=json")]
    public async Task Status_OutputInManyFields_IsInNoFieldAndNoFinding(string route)
    {
        await using var served = await ServedHttp.StartAsync();
        var (why, slot, since) = (Failed.Summary, FakeDaemon.Status.Slots[0], DateTimeOffset.UnixEpoch);
        served.Source.Shown = FakeDaemon.Status with
        {
            Slots =
            [
                slot with
                {
                    Reason = why,
                    LastFailure = why,
                    IsFailing = true,
                    WhyFailing = why,
                },
                slot with
                {
                    Slot = "ip:mail@n1",
                    Degraded = Output,
                },
                slot with
                {
                    Slot = "application:job@n1",
                    Halted = new Halt(HaltCause.Failed, why),
                },
            ],
            Unstopped = [new UnstoppedLine("service:web", why, HasNewRow: false)],
            Unfit =
            [
                new UnfitLine("n1", "check:web", why, since, []),
                new UnfitLine("n2", "promotion:shop", Output, since, []),
                new UnfitLine("n2", "settings:shop", $"syntax error near token \"{Secret}\"", since, []),
            ],
            Fencing = [new FenceLine("n3", "fence_x", "", "", "") { Failed = new FailedFenceLine(1, since, why) }],
        };

        var answer = await served.Client.GetStringAsync(new Uri(route, UriKind.Relative), Test);

        Assert.DoesNotContain(Secret, answer, StringComparison.Ordinal);
        Assert.Contains($"exit 1 after 12 ms {LeftOut}", answer, StringComparison.Ordinal);
    }

    private static EventLine Event(string? resource, string? detail, string reason) =>
        new(
            1,
            0,
            1,
            DateTimeOffset.UnixEpoch,
            "node:n1",
            "resource.failed",
            "n1",
            resource,
            null,
            1,
            detail,
            reason,
            true
        );

    private static async Task<EventLine[]> ShownAsync(params EventLine[] stored)
    {
        await using var served = await ServedHttp.StartAsync();
        served.Source.Past(stored);
        var stream = await served.Client.GetStringAsync(
            new Uri("/api/v1/events?last=100&follow=0", UriKind.Relative),
            Test
        );
        return
        [
            .. from line in stream.Split('\n')
            where line.StartsWith("data: ", StringComparison.Ordinal)
            select JsonSerializer.Deserialize(line["data: ".Length..], ControlJson.Default.EventLine)!,
        ];
    }
}
