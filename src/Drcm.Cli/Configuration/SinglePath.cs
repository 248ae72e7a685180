using Drcm.StateMachine.Configuration.Describing;

namespace Drcm.Cli.Configuration;

/// <summary>Prints the <c>keep_alive_ip</c> lines that also use a <see cref="SecondNetwork"/>. It is only advice, and
/// changes no exit code.</summary>
internal static class SinglePath
{
    /// <param name="here">The node of this host.</param>
    public static async Task AdviseAsync(
        Terminal terminal,
        ClusterDefinition definition,
        NodeId here,
        IHostFacts host,
        ControlClient daemon,
        CancellationToken cancellationToken
    )
    {
        // Most hosts have one network, and need not ask anybody.
        if (SecondNetwork.Find(definition, [new(here.Value, host.Addresses)]) is null)
            return;
        NodeNetworks[] hosts;
        try
        {
            hosts = await daemon.NetworksAsync(cancellationToken);
        }
        catch (ControlException)
        {
            var permanent = host.Show("ip", "-o", "address", "show", "up", "permanent");
            hosts =
            [
                new(
                    here.Value,
                    host.Addresses.RemoveAll(a => !permanent.Contains($" {a.Address}/", StringComparison.Ordinal))
                ),
            ];
        }
        if (SecondNetwork.Find(definition, hosts) is not { } second)
            return;
        terminal.Out.WriteLine();
        terminal.Out.Write(terminal.Paragraphs(second.Advice, 0));
        foreach (var line in second.Lines)
            terminal.Out.WriteLine($"  {line}");
    }
}
