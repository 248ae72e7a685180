using System.Net.Sockets;
using System.Numerics;
using Drcm.Node.Host.Network;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;

namespace Drcm.Node.Resources.Addresses;

/// <summary>Where a row of <c>[CM_IPADDRS]</c> places its address. Reads the row as <c>ipv4addr.sh</c> does.</summary>
internal static class AddressPlace
{
    /// <summary>Null if the row gives no place; the last argument then has the problem and its remedy.</summary>
    /// <param name="links">Finds an interface by its name.</param>
    /// <exception cref="IOException">The kernel did not answer.</exception>
    internal static PlacedAddress? Of(
        Func<string, LinkState?> links,
        IpAddressDefinition ip,
        out LinkState? link,
        out string? problem
    )
    {
        link = null;
        problem = $"{ip.Address} is not an IP address; correct its row in cm.cfg";
        if (!IPAddress.TryParse(ip.Address, out var address))
            return null;
        if (PrefixLength(ip.Netmask, address) is not { } prefix)
        {
            problem = $"netmask {ip.Netmask} is not valid for {address}; correct its row in cm.cfg";
            return null;
        }
        if (Choose(links, ip.BareInterface, out var label) is not { } chosen)
        {
            problem = $"none of the interfaces {ip.Interface} exists; correct its row in cm.cfg";
            return null;
        }
        (link, problem) = (chosen, null);
        var isLabelled =
            address.AddressFamily == AddressFamily.InterNetwork && label.Length <= PlacedAddress.LabelCharsMax;
        return new PlacedAddress(chosen.Index, address, prefix) { Label = isLabelled ? label : "" };
    }

    /// <summary>Prefix length of a netmask such as 24 or 255.255.255.0; null: it is neither.</summary>
    internal static int? PrefixLength(string netmask, IPAddress address)
    {
        if (!StateMachine.Configuration.Syntax.Addresses.IsNetmask(netmask, address.ToString()))
            return null;
        if (int.TryParse(netmask, NumberStyles.None, CultureInfo.InvariantCulture, out var bits))
            return bits;
        return BitOperations.PopCount(BitConverter.ToUInt32(IPAddress.Parse(netmask).GetAddressBytes()));
    }

    /// <summary>The first interface of the list that has a carrier, else the first that is up, else the first that
    /// exists.</summary>
    /// <param name="label">The entry of the chosen interface as written, with the alias.</param>
    private static LinkState? Choose(Func<string, LinkState?> links, string column, out string label)
    {
        LinkState? best = null;
        label = "";
        foreach (var entry in column.Split('|', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            if (links(entry.Split(':')[0]) is not { } link || Rank(link) <= Rank(best))
                continue;
            (best, label) = (link, entry);
        }
        return best;
    }

    private static int Rank(LinkState? link) =>
        link switch
        {
            null => 0,
            { HasCarrier: true } => 3,
            { IsUp: true } => 2,
            _ => 1,
        };
}
