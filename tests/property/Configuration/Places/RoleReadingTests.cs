using Drcm.StateMachine.Configuration.Reading;
using Xunit;

namespace Drcm.Property.Tests.Configuration.Places;

/// <summary>What may follow a check with <c>expect=one</c>.</summary>
public sealed class RoleReadingTests
{
    [Theory]
    [InlineData("", null)]
    [InlineData("[CM_SERVICES]\nproxy, haproxy, nodes=all", null)]
    [InlineData("[CM_SERVICES]\nproxy, haproxy\n[CM_GROUPS]\ndb, ip:db, service:proxy, nodes=all", "service:proxy")]
    public void Read_ResourceFollowsARole_OnlyAnAddressMay(string more, string? refused)
    {
        var nodes = Enumerable
            .Range(1, 3)
            .Select(n => $"[CM_NODE]\nnodename = n{n}\nhostname = h{n}\nkeep_alive_ip = 10.0.0.{n}\n");

        var file = CmConfigReader.Read(
            $"""
            [CM_SERVER]
            [CM_CHECKS]
            primary, tcp 127.0.0.1:8008, expect=one
            [CM_IPADDRS]
            db, 10.0.0.9{(refused is null ? ", nodes=all" : "")}
            [CM_OPTIONS]
            ip:db, with=check:primary
            {string.Concat(nodes)}{more}
            """
        );

        Assert.Equal(
            refused is null ? [] : [refused],
            file.Diagnostics.Select(d => d.What.Split(" would follow check:primary, ")[0])
        );
    }
}
