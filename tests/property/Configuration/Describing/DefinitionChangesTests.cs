using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Xunit;

namespace Drcm.Property.Tests.Configuration.Describing;

public sealed class DefinitionChangesTests
{
    private const string Nodes = "[CM_NODE]\nnodename = n1\nhostname = n1\nkeep_alive_ip = 192.0.2.1\n";

    /// <summary>Each change is named with its own values, and nothing else is.</summary>
    [Theory]
    [InlineData("initdead = 20", "initdead = 40", "~ initdead 20000 ms -> 40000 ms")]
    [InlineData("", "cluster_name = shop", "~ cluster_name: no name -> shop")]
    [InlineData("", "link_check = 192.0.2.254", "~ link_check: none -> 192.0.2.254")]
    [InlineData(
        "election_timeout_ms = 500",
        "election_timeout_ms = 600",
        "~ election timeout 500 ms -> 600 ms: the leader is elected again"
    )]
    [InlineData(
        "lease_ms = 900\nstop_budget_ms = 400",
        "lease_ms = 1000\nstop_budget_ms = 400",
        "~ timing: dead after 1500 ms -> 1500 ms, lease 900 ms -> 1000 ms; the new ones count when every node that is "
            + "up has read of them"
    )]
    public void Between_OneSettingOfTheServer_IsTheOnlyChange(string before, string after, string expected) =>
        Assert.Equal([expected], DefinitionChanges.Between(Read(before), Read(after)));

    /// <summary>What an operator's command cannot change has another way, and the refusal names it.</summary>
    [Theory]
    [InlineData("", "192.0.2.9", "config apply cannot change the first keep_alive_ip of n1, which is 192.0.2.1 now")]
    [InlineData(
        "udpport = 53000\ntcpport = 53000",
        "192.0.2.1",
        "config apply cannot change udpport and tcpport, which are 53897 and 53897 now"
    )]
    public void WhyNotWhileRunning_AddressOrPorts_NamesTheWay(string server, string address, string what)
    {
        var next = CmConfigReader
            .Read($"[CM_SERVER]\n{server}\n{Nodes.Replace("192.0.2.1", address, StringComparison.Ordinal)}")
            .Definition!;

        var whyNot = DefinitionChanges.WhyNotWhileRunning(Read(""), next, FeatureLevel.Newest);

        Assert.StartsWith(what, whyNot, StringComparison.Ordinal);
        Assert.Contains("run /usr/lib/drcm/renew on one node after the other", whyNot, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("#options", "cron:jobs, catch_up=once", "~ cron:jobs (catch_up=once)")]
    [InlineData("nodes=n1 n2", "nodes=n2 n1", "~ group:web: nodes n1 n2 -> n2 n1")]
    [InlineData("#services", "mail, postfix, nodes=n2 n1", "+ service:mail on n2 n1")]
    [InlineData("nginx", "httpd", "~ service:web (service_name): the old one is stopped, then the new one starts")]
    public void Between_OneRowChanges_IsOneLineThatNamesTheValue(string before, string after, string expected)
    {
        var text = $"""
            [CM_SERVER]
            [CM_CRONTABS]
            jobs, /etc/drcm/crontabs/jobs, /etc/cron.d
            [CM_SERVICES]
            web, nginx
            #services
            [CM_GROUPS]
            web, service:web, cron:jobs, nodes=n1 n2
            [CM_OPTIONS]
            #options
            {Nodes}{Sample.Node("n2", 2)}
            """;
        var changed = text.Replace(before, after, StringComparison.Ordinal);

        Assert.Equal([expected], DefinitionChanges.Between(Sample.Good(text), Sample.Good(changed)));
    }

    private static ClusterDefinition Read(string line) =>
        CmConfigReader.Read($"[CM_SERVER]\n{line}\n{Nodes}").Definition!;
}
