using Drcm.Node.Resources.Actions;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Reconciliation;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Actions;

/// <summary>What systemd is asked about the names of services.</summary>
public sealed class UnitAliasesTests
{
    private readonly List<string> _commands = [];
    private readonly List<UnitNames> _seen = [];

    [Fact]
    public async Task Follow_NewNames_AsksOnceAboutThoseThatAUnitCanHave()
    {
        var aliases = new UnitAliases(words =>
        {
            _commands.Add(string.Join(' ', words));
            return Task.FromResult("Id=mariadb.service\n\nId=mariadb.service\n");
        })
        {
            Changed = _seen.Add,
        };

        const string odd = "three, a b, /s\nfour, getty@, /s";
        await aliases.FollowAsync(new NodeId("a"), Definition($"one, mysql.service, /s\ntwo, mariadb, /s\n{odd}"));
        await aliases.FollowAsync(new NodeId("a"), Definition("one, mysql, /s\ntwo, mariadb, /s"));
        await aliases.FollowAsync(new NodeId("a"), Definition("one, mysql, /s"));

        Assert.Equal(["systemctl show --no-pager --property=Id -- mariadb mysql"], _commands);
        Assert.Equal(
            ["mysql=mariadb", ""],
            _seen.Select(u => string.Join(' ', u.Own.Select(n => $"{n.Key}={n.Value}")))
        );
    }

    private static ClusterDefinition Definition(string services) =>
        CmConfigReader
            .Read(
                $"""
                [CM_SERVER]
                [CM_SERVICES]
                {services}
                [CM_NODE]
                nodename = a
                hostname = a
                keep_alive_ip = 192.0.2.1
                node_services = {string.Join(", ", services.Split('\n').Select(s => s.Split(',')[0]))}
                """
            )
            .Definition!;
}
