using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text.Json;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Service.Alerts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Views.Alerts;
using Drcm.StateMachine.Views.Protocol;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Alerts;

/// <summary>Each alert channel with a real receiver, which accepts the message or fails.</summary>
public sealed class ChannelTests : IDisposable
{
    private static readonly DateTimeOffset Since = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    private static readonly AlertItem Down = new(
        IncidentKind.NodeDown,
        "n1",
        AlertStep.Opened,
        AlertSeverity.Warning,
        Since,
        Since.AddSeconds(10),
        "n1 is down",
        "Größer als \"$(id)\": nothing of it was heard.",
        1
    );

    private static readonly AlertMessage Message = new("drcm-17", [Down]);

    private readonly TemporaryDirectory _directory = new();
    private readonly AlertSender _sender = new(
        new NodeId("n2"),
        "beta.example.com",
        new ScriptRunner(),
        TimeProvider.System
    );

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Mail_ThroughARelay_ArrivesReadable()
    {
        await using var relay = new SmtpListener();

        var result = await SendAsync($"mail, to=ops@example.com root, relay={relay.Endpoint}");

        Assert.True(result is { IsSent: true, IsWhole: true }, result.Detail);
        var mail = Assert.Single(relay.Mails);
        Assert.Equal("drcm@beta.example.com", mail.From);
        Assert.Equal(["ops@example.com", "root"], mail.To);
        Assert.Contains("Subject: [drcm] warning: n1 is down\n", mail.Data, StringComparison.Ordinal);
        Assert.Contains("Auto-Submitted: auto-generated\n", mail.Data, StringComparison.Ordinal);
        Assert.Contains(
            "  why     Größer als \"$(id)\": nothing of it was heard.\n",
            mail.Data,
            StringComparison.Ordinal
        );
        Assert.Contains("  type    drcm why n1\n", mail.Data, StringComparison.Ordinal);
    }

    [Calm]
    [Fact]
    public async Task Mail_ThroughAServerThatOthersWrote_LiesInTheMailbox()
    {
        Assert.SkipWhen(MailServer.WhyUnavailable is not null, MailServer.WhyUnavailable ?? "");
        await using var server = new MailServer();
        await server.UntilReadyAsync(Test);

        var result = await SendAsync($"mail, to=ops@example.com, relay={server.Endpoint}");

        Assert.True(result is { IsSent: true, IsWhole: true }, result.Detail);
        var mail = await server.MailAsync(Test);
        Assert.StartsWith(
            "Return-Path: <drcm@beta.example.com>\nDelivered-To: ops@example.com\n",
            mail,
            StringComparison.Ordinal
        );
        Assert.Contains("\nSubject: [drcm] warning: n1 is down\n", mail, StringComparison.Ordinal);
        Assert.Contains("\n  why     Größer als \"$(id)\": nothing of it was heard.\n", mail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Text_ThroughARelay_IsOneLineWithoutASubject()
    {
        await using var relay = new SmtpListener();

        Assert.True((await SendAsync($"text, to=555-555-5555@vtext.com, relay={relay.Endpoint}")).IsSent);

        var mail = Assert.Single(relay.Mails);
        Assert.EndsWith("\n\ndrcm warning: n1 is down\n", mail.Data, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Mail_OneRecipientRefused_TheOtherGetsItAndItIsSaid()
    {
        await using var relay = new SmtpListener();

        var result = await SendAsync($"mail, to=ops@example.com nobody@example.com, relay={relay.Endpoint}");

        Assert.True(result is { IsSent: true, IsWhole: false });
        Assert.Equal(
            $"{relay.Endpoint}: nobody@example.com was refused: 550 5.1.1 no such mailbox; "
                + "the other recipients have it",
            result.Detail
        );
        Assert.True(result.IsDone);
        Assert.Equal(["ops@example.com"], Assert.Single(relay.Mails).To);
    }

    [Fact]
    public async Task Mail_EveryRecipientRefused_IsNotSent()
    {
        await using var relay = new SmtpListener();

        var result = await SendAsync($"mail, to=nobody@example.com, relay={relay.Endpoint}");

        Assert.Equal(
            (false, $"{relay.Endpoint}: nobody@example.com was refused: 550 5.1.1 no such mailbox"),
            (result.IsSent, result.Detail)
        );
        Assert.Empty(relay.Mails);
    }

    [Fact]
    public async Task Mail_RelayIsDown_SaysWhich()
    {
        // The kernel gives these ports to no other relay.
        var endpoint = $"127.0.0.1:{FreePort.Next()}";

        var result = await SendAsync($"mail, to=root, relay={endpoint}");

        Assert.False(result.IsSent);
        Assert.StartsWith($"{endpoint}: ", result.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Mail_TlsWanted_PlainRelayIsRefused()
    {
        await using var relay = new SmtpListener();

        Assert.False((await SendAsync($"mail, to=root, relay={relay.Endpoint}, tls=starttls")).IsSent);

        Assert.Empty(relay.Mails);
    }

    [Theory]
    [InlineData("correct horse battery staple", "correct horse battery staple")]
    [InlineData("whsec_c2VjcmV0", "secret")]
    public async Task Webhook_Signed_TheReceiverCanTellThatItIsOurs(string file, string key)
    {
        using var server = new HttpCatcher();
        var caught = server.CatchAsync(204);

        var result = await SendAsync(
            $"webhook, url={server.Url}, secret_file={_directory.Write("secret", file + "\n")}"
        );

        Assert.True(result.IsSent, result.Detail);
        var (headers, body) = await caught;
        Assert.Equal("drcm-17", headers["webhook-id"]);
        var signed = Encoding.UTF8.GetBytes($"drcm-17.{headers["webhook-timestamp"]}.").Concat(body).ToArray();
        Assert.Equal(
            "v1," + Convert.ToBase64String(HMACSHA256.HashData(Encoding.UTF8.GetBytes(key), signed)),
            headers["webhook-signature"]
        );
        var payload = JsonSerializer.Deserialize(body, ControlJson.Default.AlertPayload)!;
        Assert.Equal(
            ("node-down:n1", AlertStep.Opened, "n2", 0),
            (payload.Incidents.Single().Key, payload.Incidents.Single().Step, payload.From, payload.LeftOut)
        );
    }

    [Fact]
    public async Task Webhook_ServerError_IsNotSent()
    {
        using var server = new HttpCatcher();
        var caught = server.CatchAsync(503);

        var result = await SendAsync($"webhook, url={server.Url}");

        Assert.Equal((false, "it answered 503 Service Unavailable"), (result.IsSent, result.Detail));
        await caught;
    }

    [Fact]
    public async Task Webhook_Hangs_IsGivenUpAndSaid()
    {
        // The kernel accepts the connection. Nobody reads from it.
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var hasty = new AlertSender(new NodeId("n2"), "", new ScriptRunner(), TimeProvider.System)
        {
            Timeout = TimeSpan.FromSeconds(1),
        };

        var result = await hasty.SendAsync(Row($"webhook, url=http://{server.LocalEndpoint}/hook/"), Message, Test);

        Assert.Equal((false, "no answer within 1 s"), (result.IsSent, result.Detail));
    }

    [Fact]
    public async Task Exec_GetsTheIncidentInItsEnvironmentAndOnStdin()
    {
        var program = _directory.Write(
            "page",
            $"#!/bin/sh\nenv | grep ^DRCM_ALERT_ > {_directory["env"]}\ncat > {_directory["json"]}\n",
            isProgram: true
        );

        var result = await SendAsync($"exec, program={program}");

        Assert.True(result.IsSent, result.Detail);
        var environment = await File.ReadAllTextAsync(_directory["env"], Test);
        Assert.Contains("DRCM_ALERT_KEY=node-down:n1\n", environment, StringComparison.Ordinal);
        Assert.Contains("DRCM_ALERT_SINCE=2026-01-02T03:04:05Z\n", environment, StringComparison.Ordinal);
        var payload = JsonSerializer.Deserialize(
            await File.ReadAllTextAsync(_directory["json"], Test),
            ControlJson.Default.AlertPayload
        )!;
        Assert.Equal(Down.Why, payload.Incidents.Single().Why);
    }

    [Fact]
    public async Task Exec_Flood_FitsAPipeAndCountsTheRest()
    {
        var program = _directory.Write("page", $"#!/bin/sh\ncat > {_directory["json"]}\n", isProgram: true);
        var flood = new AlertMessage(
            "drcm-18",
            [.. Enumerable.Range(0, 100).Select(i => Down with { Subject = $"n{i}" })]
        );

        Assert.True((await _sender.SendAsync(Row($"exec, program={program}"), flood, Test)).IsSent);

        var payload = JsonSerializer.Deserialize(
            await File.ReadAllTextAsync(_directory["json"], Test),
            ControlJson.Default.AlertPayload
        )!;
        Assert.NotEmpty(payload.Incidents);
        Assert.Equal(100, payload.Incidents.Length + payload.LeftOut);
    }

    [Theory]
    [InlineData("#!/bin/sh\necho no paper >&2; exit 3\n", "exit 3")]
    [InlineData(null, "could not be started")]
    public async Task Exec_Fails_SaysHow(string? text, string how)
    {
        var program = text is null ? _directory["missing"] : _directory.Write("page", text, isProgram: true);

        var result = await SendAsync($"exec, program={program}");

        Assert.False(result.IsSent);
        Assert.StartsWith(how, result.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Pause_GrowsUpToFiveMinutes() =>
        Assert.Equal(
            [5, 15, 45, 135, 300, 300],
            Enumerable.Range(1, 6).Select(n => (int)RowSender.Pause(n).TotalSeconds)
        );

    private Task<AlertResult> SendAsync(string row) => _sender.SendAsync(Row(row), Message, Test);

    private static AlertRow Row(string row) =>
        CmConfigReader
            .Read($"[CM_SERVER]\n[CM_NODE]\nnodename = n1\nhostname = h\nkeep_alive_ip = 192.0.2.1\n[CM_ALERTS]\n{row}")
            .Definition!.Alerts.Single();
}
