using Drcm.Cli.Configuration;
using Drcm.StateMachine.Configuration.Describing;

namespace Drcm.Cli.Changing.Joining;

/// <summary>Options of the commands that make a node of this host.</summary>
internal sealed class HostOptions
{
    private readonly Option<string> _config = CommonOptions.Config();

    private readonly Option<string?> _name = new("--name")
    {
        Description = "its nodename; default: its hostname without the domain",
        HelpName = "NODENAME",
    };

    private readonly Option<string?> _address = new("--address")
    {
        Description = "where other nodes reach it, if it has several addresses or is a witness behind NAT",
        HelpName = "IP",
    };

    private readonly Option<bool> _yes = new("--yes")
    {
        Description = "do not ask, even if data on this host will be replaced",
    };

    public Command AddTo(Command command)
    {
        foreach (var option in new Option[] { _name, _address, _yes, _config })
            command.Add(option);
        return command;
    }

    public NewHost Host(ParseResult parsed) =>
        new(parsed.Terminal, Path.GetFullPath(parsed.GetRequiredValue(_config)), parsed.GetValue(_yes));

    /// <returns>Its address is empty if none was given.</returns>
    /// <exception cref="ControlException">This host does not have the address, and is no witness.</exception>
    public NewNode Node(ParseResult parsed, bool isWitness)
    {
        var (host, address) = (new LinuxHost(), "");
        if (
            parsed.GetValue(_address) is { } given
            && !(Addresses.TryNormalize(given, out address) && (isWitness || IsHere(address)))
        )
        {
            throw new ControlException(
                $"this host has no address {given}",
                "give one that ip address lists, without its netmask; a node that joins with --witness may give its "
                    + "public address behind NAT",
                ExitCodes.Usage
            );
        }
        return new NewNode(parsed.GetValue(_name), host.Hostname, address, isWitness)
        {
            IsBehindNat = address.Length > 0 && !IsHere(address),
        };

        bool IsHere(string wanted) => host.Addresses.Any(a => a.Address == wanted);
    }
}
