using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Configuration.Syntax;
using Xunit;

namespace Drcm.Property.Tests.Configuration;

public sealed class AlertRowTests
{
    [Theory]
    [InlineData("mail, to=root")]
    [InlineData(
        "mail, to=ops@example.com root, from=drcm@example.com, relay=mail.example.com:587, tls=starttls, user=drcm, "
            + "password_file=/etc/drcm/.auth/mail"
    )]
    [InlineData("mail, to=ops@example.com, relay=[2001:db8::1]:25")]
    [InlineData("text, to=555-555-5555@vtext.com, relay=mail, severity=critical")]
    [InlineData(
        "webhook, url=https://alerts.example.com/a?b=c, secret_file=/etc/drcm/.auth/webhook, "
            + "events=node-down not-running"
    )]
    [InlineData("exec, name=pager, program=/usr/local/bin/page, only=a ip:web data")]
    public void Read_GoodRow_ComesBackFromItsCanonicalText(string row)
    {
        var definition = Sample.Good(Sample.Text(rest: $"[CM_ALERTS]\n{row}"));

        Assert.Equal(row, Assert.Single(definition.Alerts).Text);
        Assert.Equal(
            CanonicalText.Render(definition),
            CanonicalText.Render(CmConfigReader.Read(CanonicalText.Render(definition)).Definition!)
        );
    }

    [Fact]
    public void LabelAndShown_OfAWebhook_KeepItsPathToThemselves()
    {
        var row = Assert.Single(
            Sample
                .Good(
                    Sample.Text(rest: "[CM_ALERTS]\nwebhook, url=https://hooks.example.com/T1/SECRET, secret_file=/s")
                )
                .Alerts
        );

        Assert.Equal("webhook:hooks.example.com", row.Label);
        Assert.Equal("webhook, url=https://hooks.example.com/***, secret_file=/s", row.Shown);
    }

    [Fact]
    public void Render_NoRows_LeavesTheTextAsItWas() =>
        Assert.DoesNotContain("CM_ALERTS", CanonicalText.Render(Sample.Good(Sample.Text())), StringComparison.Ordinal);

    [Theory]
    [InlineData("mial, to=root", "an alerts row begins with \"mial\"", "did you mean mail?")]
    [InlineData("pigeon, to=root", "an alerts row begins with \"pigeon\"", "begin it with mail, text, webhook, exec")]
    [InlineData("mail", "a row of mail without to", "write mail, to=…; the row is left out")]
    [InlineData(
        "mail, to=a@b@c",
        "to names \"a@b@c\", which is no address",
        "write name@host, or the name of a local account; the row is left out"
    )]
    [InlineData(
        "mail, to=-oQ/tmp",
        "to names \"-oQ/tmp\", which is no address",
        "write name@host, or the name of a local account; the row is left out"
    )]
    [InlineData("text, to=root", "to names \"root\", which is no address", "write number@gateway; the row is left out")]
    [InlineData(
        "mail, to=root, relay=mail:0",
        "relay \"mail:0\" is neither host nor host:port",
        "write mail.example.com or mail.example.com:587; the row is left out"
    )]
    [InlineData(
        "mail, to=root, relay=mail, user=x, password_file=/p",
        "user without tls would show the password to the network",
        "write tls=starttls or tls=tls; the row is left out"
    )]
    [InlineData(
        "mail, to=root, severity=loud",
        "severity \"loud\" is unknown",
        "write warning (the default) or critical; the row is left out"
    )]
    [InlineData(
        "mail, to=root, only=c",
        "only names \"c\", which is neither a node nor a resource",
        "name nodes, kind:nickname or nicknames, separated by blanks; the row is left out"
    )]
    [InlineData("exec, program=page", "program \"page\" is no absolute path", "begin it with /; the row is left out")]
    [InlineData(
        "webhook, url=ftp://x/, secret_file=/s",
        "url is no address of HTTP",
        "begin it with https:// (or http://), and leave out user and password; the row is left out"
    )]
    public void Read_BadRow_SaysWhatAndLeavesItOut(string row, string what, string remedy)
    {
        var file = CmConfigReader.Read(Sample.Text(rest: $"[CM_ALERTS]\nmail, to=good@example.com\n{row}"));

        var finding = Assert.Single(file.Diagnostics);
        Assert.Equal((Severity.Error, what, remedy), (finding.Severity, finding.What, finding.Remedy));
        Assert.Equal("mail:good@example.com", Assert.Single(file.Definition!.Alerts).Label);
    }

    [Theory]
    [InlineData("mail, to=root, url=https://x/", "url means nothing in a row of mail")]
    [InlineData(
        "webhook, url=https://x/",
        "the webhook is not signed: anybody who knows its address can imitate the cluster"
    )]
    [InlineData("mail, to=root, too=x", "unknown key \"too\"")]
    public void Read_OddRow_Warns(string row, string what)
    {
        var file = CmConfigReader.Read(Sample.Text(rest: $"[CM_ALERTS]\n{row}"));

        Assert.Equal((Severity.Warning, what), (Assert.Single(file.Diagnostics).Severity, file.Diagnostics[0].What));
        Assert.Single(file.Definition!.Alerts);
    }

    [Fact]
    public void Read_SameTargetTwice_NamesTheFirst() =>
        Assert.StartsWith(
            "mail:root has the row on line ",
            Sample.Single(Sample.Text(rest: "[CM_ALERTS]\nmail, to=root\nmail, to=root, severity=critical")).What,
            StringComparison.Ordinal
        );

    [Fact]
    public void HostCheck_NothingIsThere_WarnsOfEach()
    {
        var file = CmConfigReader.Read(
            Sample.Text(rest: "[CM_ALERTS]\nmail, to=root\nwebhook, url=https://x/, secret_file=/s\nexec, program=/p")
        );

        var found = HostCheck.Check(file, FakeHost.ConfigPath, null, FakeHost.Complete().WithText("/s", "x"));

        Assert.Equal(
            [
                "mail:root has no relay, and this host no mail program (/usr/sbin/sendmail)",
                "/s has mode 0644: everybody can read the secret",
                "/p is missing, or cannot be executed",
            ],
            found.Select(f => f.What)
        );
        Assert.All(found, f => Assert.Equal(Severity.Warning, f.Severity));
    }
}
