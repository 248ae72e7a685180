using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Service.Alerts;
using Drcm.StateMachine;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Alerts;

/// <summary>The mail programs of a node, as their manual pages describe their arguments.</summary>
public sealed class MailProgramTests : IDisposable
{
    /// <summary>s-nail(1): <c>[-r from-addr] [-s subject] to-addr… [-- mta-option…]</c>; without <c>expandargv</c> it
    /// refuses mta-options.</summary>
    private const string Snail = """
        #!/bin/sh
        while getopts r:s: option; do
          case $option in r) from=$OPTARG;; s) subject=$OPTARG;; *) exit 64;; esac
        done
        eval "last=\${$((OPTIND - 1))}"
        [ "$last" = -- ] && { echo "Send options without primary recipient specified." >&2; exit 64; }
        shift $((OPTIND - 1))
        for word; do [ "$word" = -- ] && exit 64; done
        { echo "$from|$subject|$*"; cat; } > "${0%/*}/mailed"

        """;

    /// <summary>sendmail(8): <c>[-oi] [-f sender] recipient…</c>, and a whole mail on stdin.</summary>
    private const string Sendmail = """
        #!/bin/sh
        while getopts o:f: option; do
          case $option in f) from=$OPTARG;; o) ;; *) exit 64;; esac
        done
        shift $((OPTIND - 1))
        { echo "$from||$*"; cat; } > "${0%/*}/mailed"

        """;

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("mail", Snail, "", "|[drcm] warning: this is a test of the alerts of n2|root ops@example.com")]
    [InlineData(
        "mail",
        Snail,
        ", from=drcm@example.com",
        "drcm@example.com|[drcm] warning: this is a test of the alerts of n2|root ops@example.com"
    )]
    [InlineData("sendmail", Sendmail, "", "||root ops@example.com")]
    [InlineData("sendmail", Sendmail, ", from=drcm@example.com", "drcm@example.com||root ops@example.com")]
    public async Task Mail_ThroughAProgramOfTheNode_ReachesAllRecipients(
        string name,
        string program,
        string from,
        string arguments
    )
    {
        var ended = TestContext.Current.CancellationToken;
        var sender = new AlertSender(new NodeId("n2"), "beta.example.com", new ScriptRunner(), TimeProvider.System)
        {
            MailPrograms = [_directory.Write(name, program, isProgram: true)],
        };

        var result = await sender.SendAsync(
            RelayTests.Row($"mail, to=root ops@example.com{from}"),
            AlertMessage.Of(TestAlert.Of(new NodeId("n2"), DateTimeOffset.UtcNow)),
            ended
        );

        Assert.True(result.IsDone, result.Detail);
        var mailed = await File.ReadAllLinesAsync(_directory["mailed"], ended);
        Assert.Equal(arguments, mailed[0]);
        Assert.Contains("  type    drcm alerts list", mailed);
    }
}
