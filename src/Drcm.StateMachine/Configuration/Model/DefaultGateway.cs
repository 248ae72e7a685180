namespace Drcm.StateMachine.Configuration.Model;

/// <summary>A default gateway of a host, according to its main routing table. It is the arbitrator of a pair whose
/// cm.cfg names none.</summary>
/// <param name="Address">Literal IP address.</param>
/// <param name="Device">Interface towards the gateway. A link-local address is ambiguous without it.</param>
public readonly record struct DefaultGateway(string Address, string Device)
{
    /// <summary>The kernel's routing table for IPv4 (proc_pid_net(5)). It contains only the main table.</summary>
    public const string RoutesV4Path = "/proc/net/route";

    public const string RoutesV6Path = "/proc/net/ipv6_route";

    /// <summary>RTF_UP and RTF_GATEWAY of linux/route.h.</summary>
    private const int UpGateway = 3;

    /// <summary>RTF_REJECT.</summary>
    private const int Reject = 0x200;

    /// <summary>The gateways for IPv4, or those for IPv6 if there are none. There are several if they share the lowest
    /// metric. Invalid lines are ignored.</summary>
    public static ImmutableArray<DefaultGateway> Of(string? routesV4, string? routesV6)
    {
        var found = Best(
            HostRoute
                .Read(routesV4)
                .Where(r => r is { Target: 0, Mask: 0 } && IsGateway(r.Flags))
                .Select(r => (new DefaultGateway(new IPAddress(r.Gateway).ToString(), r.Device), r.Metric))
        );
        return found.IsEmpty ? Best((routesV6 ?? "").Split('\n').SelectMany(V6)) : found;
    }

    /// <summary>As a person writes it.</summary>
    public override string ToString() => $"{Address} on {Device}";

    private static ImmutableArray<DefaultGateway> Best(IEnumerable<(DefaultGateway Gateway, long Metric)> routes) =>
        [.. routes.GroupBy(r => r.Metric, r => r.Gateway).MinBy(g => g.Key)?.Distinct() ?? []];

    /// <summary>Columns: destination, its length, source, its length, next hop, metric, references, use, flags,
    /// device.</summary>
    private static IEnumerable<(DefaultGateway, long)> V6(string line)
    {
        var words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (words.Length < 10 || words[1] != "00" || words[0].AsSpan().ContainsAnyExcept('0') || words[4].Length != 32)
            return [];
        if (
            !int.TryParse(words[8], NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var flags)
            || !IsGateway(flags)
        )
            return [];
        if (!long.TryParse(words[5], NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var metric))
            return [];
        var text = string.Join(':', Enumerable.Range(0, 8).Select(i => words[4].Substring(4 * i, 4)));
        return Addresses.TryNormalize(text, out var address) ? [(new DefaultGateway(address, words[9]), metric)] : [];
    }

    private static bool IsGateway(int flags) => (flags & UpGateway) == UpGateway && (flags & Reject) == 0;
}
