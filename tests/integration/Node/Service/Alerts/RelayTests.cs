using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Service.Alerts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Views.Alerts;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Alerts;

/// <summary>Relays as RFC 5321 and MailKit's documentation describe them.</summary>
public sealed class RelayTests : IDisposable
{
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromSeconds(5);

    private static readonly AlertMessage Message = AlertMessage.Of(
        TestAlert.Of(new NodeId("n2"), DateTimeOffset.UtcNow)
    );

    private readonly TestCertificates _certificates = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _certificates.Dispose();

    [Theory]
    [InlineData("auto")]
    [InlineData("none")]
    public async Task Certificate_OfNobody_IsGoodEnoughWherePlainTextWouldBe(string tls)
    {
        await using var relay = new SmtpListener { Certificate = _certificates.Relay };

        var result = await SendAsync($"mail, to=root, relay={relay.Endpoint}, tls={tls}");

        Assert.True(result.IsDone, result.Detail);
        Assert.Equal(tls == "auto", Assert.Single(relay.Mails).IsEncrypted);
        Assert.False(_certificates.WasAsked);
    }

    [Theory]
    [InlineData("starttls")]
    [InlineData("tls")]
    public async Task Certificate_OfNobody_IsRefusedWhereTlsIsAsked(string tls)
    {
        await using var relay = new SmtpListener { Certificate = _certificates.Relay, IsWrapped = tls == "tls" };

        var result = await SendAsync($"mail, to=root, relay={relay.Endpoint}, tls={tls}");

        Assert.False(result.IsSent);
        Assert.Empty(relay.Mails);
        Assert.False(_certificates.WasAsked);
    }

    /// <summary>A site without internet access: the certificate authority is known, but its revocation list cannot be
    /// downloaded.</summary>
    [Calm]
    [Theory]
    [InlineData("starttls")]
    [InlineData("tls")]
    public async Task Certificate_Good_MailArrivesWithoutAskingWhatIsRevoked(string tls)
    {
        await using var relay = new SmtpListener { Certificate = _certificates.Relay, IsWrapped = tls == "tls" };
        using var cluster = new LoopbackCluster();
        using var files = new TemporaryDirectory();
        var authority = files.Write("authority.pem", _certificates.AuthorityPem);
        var daemon = files.Write(
            "drcmd",
            $"#!/bin/sh\nSSL_CERT_FILE={authority} exec {TestPrograms.Daemon} \"$@\"\n",
            isProgram: true
        );
        cluster.Start(1, $"{cluster.Text([1])}[CM_ALERTS]\nmail, to=root, relay={relay.Endpoint}, tls={tls}\n", daemon);
        await cluster.UntilAtHomeAsync(1, [1], Test);

        var told = await cluster.RunAsync(1, ["alerts", "test"], Test);

        Assert.True(told.Exit == 0, told.Errors);
        Assert.True(Assert.Single(relay.Mails).IsEncrypted);
        Assert.False(_certificates.WasAsked);
    }

    [Theory]
    [InlineData("beta.example.com", "beta.example.com")]
    [InlineData("beta", "[127.0.0.1]")]
    [InlineData("", "[127.0.0.1]")]
    public async Task Greeting_HasAFullNameOrAnAddress(string hostname, string greeting)
    {
        await using var relay = new SmtpListener();

        Assert.True((await SendAsync($"mail, to=root, relay={relay.Endpoint}", hostname: hostname)).IsDone);

        Assert.Equal(greeting, Assert.Single(relay.Mails).Client);
    }

    [Fact]
    public async Task Recipient_RefusedForNow_IsTriedAgainAloneWithTheSameMail()
    {
        await using var relay = new SmtpListener();
        var row = $"mail, to=ops@example.com later@example.com nobody@example.com, relay={relay.Endpoint}";

        var first = await SendAsync(row);
        Assert.Equal((true, false, false), (first.IsSent, first.IsWhole, first.IsDone));
        Assert.Equal(["later@example.com"], first.Progress!.Left);
        var second = await SendAsync(row, Message with { Progress = first.Progress });

        Assert.True(second is { IsDone: true, IsWhole: false });
        Assert.Equal(
            $"{relay.Endpoint}: nobody@example.com was refused: 550 5.1.1 no such mailbox; "
                + "the other recipients have it",
            second.Detail
        );
        Assert.Equal(["ops@example.com", "later@example.com"], relay.Mails.Select(m => Assert.Single(m.To)));
        Assert.Single(
            relay
                .Mails.Select(m =>
                    m.Data.Split('\n').Single(l => l.StartsWith("Message-Id:", StringComparison.OrdinalIgnoreCase))
                )
                .Distinct()
        );
    }

    [Fact]
    public async Task Recipients_AllRefused_OnlyThoseForNowAreTriedAgain()
    {
        await using var relay = new SmtpListener();

        var result = await SendAsync($"mail, to=nobody@example.com later@example.com, relay={relay.Endpoint}");

        Assert.Equal((false, false), (result.IsSent, result.IsForGood));
        Assert.Equal(["later@example.com"], result.Progress!.Left);
        Assert.True((await SendAsync($"mail, to=nobody@example.com, relay={relay.Endpoint}")).IsForGood);
    }

    /// <summary>The relay may already have the mail. A client that gives up now sends a second copy.</summary>
    [Fact]
    public async Task LastReply_TakesLongerThanTheOthersMay_IsWaitedFor()
    {
        await using var relay = new SmtpListener { BeforeReply = _ => Task.Delay(ShortTimeout * 1.2, Test) };
        var row = Row($"mail, to=root, relay={relay.Endpoint}");
        var text = new AlertText(new NodeId("n2"), TimeSpan.Zero);

        var result = await new RelayChannel(row, "") { ReplyTimeout = ShortTimeout }.SendAsync(
            MailText.Of(row, Message, text, "", DateTimeOffset.UtcNow),
            before: null,
            Test
        );

        Assert.True(result.IsDone, result.Detail);
        Assert.Single(relay.Mails);
    }

    [Fact]
    public async Task LastReply_ThenTheRelayCloses_TheMailCountsAsSent()
    {
        await using var relay = new SmtpListener { HasAsyncCommits = true };

        Assert.True((await SendAsync($"mail, to=root, relay={relay.Endpoint}")).IsDone);
    }

    private static async Task<AlertResult> SendAsync(
        string row,
        AlertMessage? message = null,
        string hostname = "beta.example.com"
    )
    {
        var sender = new AlertSender(new NodeId("n2"), hostname, new ScriptRunner(), TimeProvider.System);
        return await sender.SendAsync(Row(row), message ?? Message, Test);
    }

    internal static AlertRow Row(string row) =>
        CmConfigReader
            .Read($"[CM_SERVER]\n[CM_NODE]\nnodename = n1\nhostname = h\nkeep_alive_ip = 192.0.2.1\n[CM_ALERTS]\n{row}")
            .Definition!.Alerts.Single();
}
