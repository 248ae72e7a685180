using Drcm.Cli.Configuration;
using Drcm.StateMachine.Configuration.Reading;

namespace Drcm.Cli.Changing.Joining;

/// <summary><c>drcm cluster init</c>: begins a cluster whose only node is this host.</summary>
internal static class InitCommand
{
    public static Command Create()
    {
        var options = new HostOptions();
        var command = options.AddTo(
            new Command("init", "begin a cluster on this host: create its auth key and cm.cfg, and start drcm")
        );
        command.SetBody(
            async (parsed, cancellationToken) =>
            {
                var (host, node) = (options.Host(parsed), options.Node(parsed, isWitness: false));
                await host.CheckAsync(cancellationToken);
                if (Path.Exists(host.Config))
                {
                    throw new ControlException(
                        $"{host.Config} exists",
                        "to use it, run drcm config check and start drcm; otherwise move it away",
                        ExitCodes.Failed
                    );
                }
                if (node.Address.Length == 0)
                    node = node with { Address = OnlyAddress(new LinuxHost()) };
                if (node.WhyNot() is { } why)
                    throw new ControlException(why, "", ExitCodes.Usage);
                await BeginAsync(parsed.Terminal, host, node.Id().Value, node.FirstFile(), cancellationToken);
                parsed.Terminal.Out.WriteLine(
                    $"""
                    The cluster runs with one node: {node.Id()} at {node.Address}.
                    It does not survive the loss of {node.Id()} yet.
                      add a node:     drcm node invite
                      add resources:  drcm config edit
                    """
                );
                return ExitCodes.Success;
            }
        );
        return command;
    }

    /// <summary>The host's address. Of several, IPv4 counts, and then the interface of the default route.</summary>
    /// <exception cref="ControlException">There is none, or the operator has to choose.</exception>
    internal static string OnlyAddress(IHostFacts host)
    {
        var own = host
            .Addresses.Where(a =>
                !IPAddress.IsLoopback(IPAddress.Parse(a.Address)) && !Addresses.IsLinkLocal(a.Address)
            )
            .ToArray();
        var gateways = DefaultGateway.Of(
            host.Read(DefaultGateway.RoutesV4Path),
            host.Read(DefaultGateway.RoutesV6Path)
        );
        var best = Prefer(Prefer(own, a => !a.Address.Contains(':')), a => gateways.Any(g => g.Device == a.Interface));
        return best is [var only]
            ? only.Address
            : throw new ControlException(
                own.Length == 0
                    ? "this host has no address that other hosts can reach"
                    : $"this host has several addresses: {string.Join(", ", own.Select(a => a.Address))}",
                "name the one for the cluster with --address",
                ExitCodes.Usage
            );

        static HostAddress[] Prefer(HostAddress[] all, Predicate<HostAddress> isBetter) =>
            Array.FindAll(all, isBetter) is { Length: > 0 } better ? better : all;
    }

    private static async Task BeginAsync(
        Terminal terminal,
        NewHost host,
        string name,
        string text,
        CancellationToken cancellationToken
    )
    {
        var file = CmConfigReader.Read(text);
        var own = new OwnNode(terminal, name, file, applied: 0);
        host.Confirm("cluster init", file, []);
        try
        {
            _ = host.Start(name, text, NewHost.Readable, key: null, []);
            if (!await own.UntilSettledAsync(cancellationToken))
                throw new ControlException("drcm was started, but is not ready", host.Service.Remedy, ExitCodes.Failed);
        }
        catch
        {
            host.Undo();
            throw;
        }
        own.PrintFindings(host);
    }
}
