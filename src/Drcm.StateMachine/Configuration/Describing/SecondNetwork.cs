namespace Drcm.StateMachine.Configuration.Describing;

/// <summary>A network that all nodes share, and that keep-alives do not use yet. While their only network is away, no
/// node has a lease, and the addresses stop although clients could reach them.</summary>
/// <param name="Additions">The nodes with a single <c>keep_alive_ip</c>, each with its address in that network; null:
/// the addresses of its host are not known.</param>
public sealed record SecondNetwork(IPNetwork Network, ImmutableArray<(NodeDefinition Node, string? Address)> Additions)
{
    /// <summary>Names of bridges for containers and virtual machines, which end at their host, and of tunnels, which
    /// need another network.</summary>
    private static readonly ImmutableArray<string> NoPaths =
    [
        "docker",
        "virbr",
        "lxcbr",
        "lxdbr",
        "incusbr",
        "podman",
        "cni",
        "tun",
        "tap",
        "wg",
        "tailscale",
        "zt",
    ];

    /// <summary>Docker calls the bridges of further networks <c>br-</c> and this many hexadecimal digits.</summary>
    private const int DockerIdChars = 12;

    /// <summary>Prefers a network that some nodes use already, then that of the floating addresses.</summary>
    /// <param name="hosts">The permanent addresses of the hosts that are known.</param>
    /// <returns>Null: there is none.</returns>
    public static SecondNetwork? Find(ClusterDefinition definition, IReadOnlyList<NodeNetworks> hosts)
    {
        var nodes = definition.Nodes.Where(node => node.IsActive).ToList();
        if (nodes.Count < 2 || !nodes.Exists(HasOnePath))
            return null;
        var floating = definition
            .Resources.OfType<IpAddressDefinition>()
            .SelectMany(row => row.NormalAddresses)
            .ToHashSet(StringComparer.Ordinal);
        var known = (
            from node in nodes
            join host in hosts on node.Id.Value equals host.Node
            select (Node: node, Spare: Spare(node, host.Addresses.RemoveAll(a => floating.Contains(a.Address))))
        ).ToList();
        var shared =
            from network in known.Take(1).SelectMany(host => host.Spare.Keys)
            where known.TrueForAll(host => host.Spare.ContainsKey(network))
            // Hosts with the same address there cannot be in one network.
            where known.DistinctBy(host => host.Spare[network]).Count() == known.Count
            orderby IsAnyIn(network, nodes.SelectMany(n => n.KeepAliveAddresses)) descending, IsAnyIn(
                network,
                floating
            ) descending, network.ToString()
            select new SecondNetwork(network, [.. nodes.Where(HasOnePath).Select(n => (n, AddressOf(n, network)))]);
        return shared.FirstOrDefault();

        string? AddressOf(NodeDefinition node, IPNetwork network) =>
            known.Find(host => host.Node.Id == node.Id).Spare?[network];
    }

    public static bool HasOnePath(NodeDefinition node) => node is { IsActive: true, KeepAliveAddresses.Length: 1 };

    public string Advice =>
        "Keep-alives have a single path: while it is away, addresses and other exclusive resources stop. "
        + (
            Additions.Any(addition => addition.Address is null)
                ? $"If all nodes are in {Network}, "
                : $"All nodes are in {Network} too, so "
        )
        + "open drcm's ports there, and replace these lines with drcm config edit:";

    /// <summary>Lines for cm.cfg. One that cannot be pasted as it is is a comment.</summary>
    public IEnumerable<string> Lines =>
        from addition in Additions
        let line = $"keep_alive_ip = {addition.Node.KeepAliveAddresses[0]}"
        select addition.Address is { } address
            ? $"{line}, {address}  # {addition.Node.Id}"
            : $"# {line}, ADDRESS  ({addition.Node.Id} could not be asked for its address)";

    /// <summary>The first address of a host in each network beside that of its first <c>keep_alive_ip</c>. It has to
    /// be on another interface, and of the same family, because a node that listens everywhere has one socket.
    /// </summary>
    private static Dictionary<IPNetwork, string> Spare(NodeDefinition node, ImmutableArray<HostAddress> addresses)
    {
        var first = IPAddress.Parse(node.KeepAliveAddresses[0]);
        var used = addresses.FirstOrDefault(a => a.Address == node.KeepAliveAddresses[0]).Interface;
        return addresses
            .Where(a => used is not (null or HostNetwork.Loopback) && a.Interface != used && HasNeighbours(a))
            .Select(a => (Network: NetworkOf(a), a.Address))
            .Where(a => a.Network.BaseAddress.AddressFamily == first.AddressFamily && !a.Network.Contains(first))
            .DistinctBy(a => a.Network)
            .ToDictionary(a => a.Network, a => a.Address);
    }

    private static bool HasNeighbours(HostAddress own) =>
        own.Interface != HostNetwork.Loopback
        && !NoPaths.Any(name => own.Interface.StartsWith(name, StringComparison.Ordinal))
        && !(own.Interface is ['b', 'r', '-', .. { Length: DockerIdChars } id] && id.All(char.IsAsciiHexDigit))
        && !Addresses.IsLinkLocal(own.Address)
        && !own.Address.StartsWith("169.254.", StringComparison.Ordinal)
        && own.PrefixLength < (own.Address.Contains(':', StringComparison.Ordinal) ? 128 : 32);

    private static IPNetwork NetworkOf(HostAddress own) => new(IPAddress.Parse(own.Address), own.PrefixLength);

    private static bool IsAnyIn(IPNetwork network, IEnumerable<string> addresses) =>
        addresses.Any(address => IPAddress.TryParse(address, out var parsed) && network.Contains(parsed));
}

/// <summary>The permanent addresses of a node's host.</summary>
public sealed record NodeNetworks(string Node, ImmutableArray<HostAddress> Addresses);
