using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Syntax;
using Xunit;

namespace Drcm.Property.Tests.Configuration;

public sealed class AddressCountTests
{
    [Theory]
    [InlineData(AddressCount.TestedMax, 0, null, "")]
    [InlineData(
        AddressCount.TestedMax + 1,
        0,
        Severity.Error,
        "a is the home of 1001 floating addresses, and one node is tested with at most 1000"
    )]
    [InlineData(
        AddressCount.TestedMax,
        1,
        Severity.Warning,
        "a may have to hold 1001 floating addresses, and one node is tested with at most 1000"
    )]
    public void Read_ManyAddressesOnOneNode_RefusedPastWhatIsTested(
        int home,
        int backups,
        Severity? severity,
        string what
    )
    {
        var file = CmConfigReader.Read(Text(home, backups));
        Assert.Equal(
            severity is null ? [] : [(severity.Value, what)],
            file.Diagnostics.Select(d => (d.Severity, d.What))
        );
        Assert.NotNull(file.Definition);
        Assert.Contains(
            ("addresses", $"at most {home + backups} on one node (a); tested with up to 1000"),
            ConfigSummary.Of(file.Definition).Lines()
        );
    }

    private static string Text(int home, int backups)
    {
        string[] names = [.. Enumerable.Range(0, home + backups).Select(i => $"v{i}")];
        var rows = names.Select(
            (name, i) => $"{name}, 10.9.{i / 250}.{1 + (i % 250)}, 32, eth0, /etc/drcm/resources/ipv4addr.sh"
        );
        var others = string.Join(", ", names.Skip(home));
        return $"""
            [CM_SERVER]
            [CM_IPADDRS]
            {string.Join('\n', rows)}
            [CM_NODE]
            nodename = a
            hostname = a
            keep_alive_ip = 10.0.0.1
            node_floating_ip_addrs = {string.Join(", ", names.Take(home))}
            {(
                backups > 0
                    ? $"node_backup_floating_ip_addrs = {string.Join(", ", names.Skip(home).Select(n => $"b:{n}"))}"
                    : ""
            )}
            [CM_NODE]
            nodename = b
            hostname = b
            keep_alive_ip = 10.0.0.2
            {(backups > 0 ? $"node_floating_ip_addrs = {others}" : "")}
            """;
    }
}
