using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Configuration.Syntax;
using Xunit;

namespace Drcm.Property.Tests.Configuration.HostChecks;

/// <summary>The option <c>answers</c> in cm.cfg.</summary>
public sealed class AnswersTests
{
    [Theory]
    [InlineData("http://localhost/", CheckKind.Http, "http://localhost/")]
    [InlineData("https://[::1]:8443/up?a=b", CheckKind.Http, "https://[::1]:8443/up?a=b")]
    [InlineData("5432", CheckKind.Tcp, "localhost:5432")]
    [InlineData("[::1]:25", CheckKind.Tcp, "[::1]:25")]
    [InlineData("10.0.0.50:80", CheckKind.Tcp, "10.0.0.50:80")]
    public void Read_UrlOrPort_IsAskedFromLevelSixOn(string value, CheckKind kind, string asked)
    {
        var file = Read($"service:web, answers={value}");

        Assert.Empty(file.Diagnostics);
        var service = file.Definition!.Resources.OfType<ServiceDefinition>().Single();
        Assert.Equal(new CheckTarget(kind, asked), CheckTarget.OfAnswers(service.Answers));
        Assert.Single(FeatureTable.Missing(FeatureTable.All, file.Definition, FeatureLevel.Fifth));
    }

    [Theory]
    [InlineData("service:web, answers=", "is no URL or port")]
    [InlineData("service:web, answers=yes", "is no URL or port")]
    [InlineData("service:web, answers=65536", "is no URL or port")]
    [InlineData("service:web, answers=localhost/up", "is no URL or port")]
    [InlineData("service:web, answers=ftp://localhost/", "is no URL or port")]
    [InlineData("service:web, answers=ann:hush@localhost:80", "is no URL or port")]
    [InlineData("ip:web, answers=80", "is for services and applications")]
    [InlineData("group:web, answers=80", "is for services and applications")]
    [InlineData("[CM_SERVICES]\nshop, shop, answers=http://ann:hush@localhost/, nodes=all", "is an option")]
    public void Read_BadValueOrPlace_IsAnErrorWithoutThePassword(string rows, string what)
    {
        var error = Assert.Single(Read(rows).Diagnostics);

        Assert.Equal(Severity.Error, error.Severity);
        Assert.Contains(what, error.What, StringComparison.Ordinal);
        Assert.DoesNotContain("hush", error.Render("cm.cfg"), StringComparison.Ordinal);
    }

    [Fact]
    public void Read_FloatingAddressThatStartsLater_IsAnError()
    {
        var error = Assert.Single(Read("service:web, answers=http://10.0.0.50/", "service:web, ip:web").Diagnostics);

        Assert.Equal("ask localhost, or put ip:web before service:web in one group", error.Remedy);
    }

    private static CmConfigFile Read(string rows, string members = "ip:web, service:web") =>
        CmConfigReader.Read(
            $"""
            [CM_SERVER]
            [CM_IPADDRS]
            web, 10.0.0.50
            [CM_SERVICES]
            web, nginx
            [CM_GROUPS]
            web, {members}, nodes=all
            [CM_OPTIONS]
            {rows}
            {string.Concat(Enumerable.Range(1, 3).Select(Node))}
            """
        );

    private static string Node(int n) => $"[CM_NODE]\nnodename = n{n}\nhostname = h{n}\nkeep_alive_ip = 10.0.0.{n}\n";
}
