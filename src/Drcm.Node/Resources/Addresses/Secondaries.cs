using System.Net.Sockets;

namespace Drcm.Node.Resources.Addresses;

/// <summary>The kernel removes all IPv4 addresses of a network from an interface together with the first one, unless
/// <c>promote_secondaries</c> is on (ip-sysctl, Linux). The first one may be a floating address, which the guard or the
/// end of its lifetime can remove too. drcm therefore turns the setting on when an address starts.</summary>
internal static class Secondaries
{
    private const string On = "1";

    /// <summary>Does nothing where <c>/proc/sys</c> cannot be written, as in many containers.</summary>
    /// <returns>Whether the setting is on.</returns>
    public static bool Keep(string link, IPAddress address)
    {
        if (address.AddressFamily != AddressFamily.InterNetwork)
            return false;
        var path = $"/proc/sys/net/ipv4/conf/{link}/promote_secondaries";
        return BestEffort.Read(
            () =>
            {
                if (File.ReadAllText(path).Trim() != On)
                    File.WriteAllText(path, On);
                return true;
            },
            false
        );
    }
}
