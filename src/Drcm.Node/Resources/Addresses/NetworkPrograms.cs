using Drcm.Node.Host.Network;

namespace Drcm.Node.Resources.Addresses;

/// <summary>Which program configures an interface, by the files that it keeps in /run, and what makes it leave floating
/// addresses alone.</summary>
internal static class NetworkPrograms
{
    /// <returns>A clause that ends a sentence; empty: no such program is known.</returns>
    /// <param name="root">Root directory of a test; empty: this host.</param>
    internal static string Hint(string device, string root = "")
    {
        var index = NetlinkAddresses.IndexOf(device);
        var link = $"{root}/run/systemd/netif/links/{index}";
        // While networkd removes addresses, the state is "initialized" or still the former one, which may be "failed".
        if (Value(link, "ADMIN_STATE=") is "initialized" or "configuring" or "configured" or "failed")
        {
            var file = Path.GetFileName(Value(link, "NETWORK_FILE=/")) is { Length: > 0 } name ? name : "NAME.network";
            return ", probably by systemd-networkd; prevent it with KeepConfiguration=static under [Network] in "
                + $"/etc/systemd/network/{file}.d/drcm.conf";
        }
        if (
            File.Exists($"{root}/run/NetworkManager/devices/{index}")
            && Value($"{root}/run/NetworkManager/devices/{index}", "managed=") != "false"
        )
            return ", probably by NetworkManager; prevent it with ipv4addr_nmcli.sh as resource_script";
        if (Value($"{root}/run/network/ifstate", $"{device}=") is not null)
            return $", probably by ifupdown (ifdown {device})";
        return File.Exists($"{root}/run/dhcpcd/{device}.pid") || File.Exists($"{root}/run/dhcpcd-{device}.pid")
            ? ", probably by dhcpcd"
            : "";
    }

    /// <summary>The rest of the first line that begins with the words; null: there is no such line.</summary>
    private static string? Value(string path, string words) =>
        BestEffort.Read(
            () =>
                File.ReadLines(path)
                    .FirstOrDefault(l => l.StartsWith(words, StringComparison.Ordinal))
                    ?[words.Length..].Trim(),
            null
        );
}
