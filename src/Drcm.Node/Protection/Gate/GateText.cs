using System.Net.Sockets;
using System.Security.Cryptography;
using Drcm.Node.Host.Network;

namespace Drcm.Node.Protection.Gate;

/// <summary>The kernel gate as commands of nft.</summary>
/// <remarks>A gated address passes while it is in an open set and the elements of <c>lease</c> have not timed out in
/// the kernel. A renewal therefore changes three elements, however many addresses there are. Only packets of addresses
/// on this host are dropped, so a router of the cluster's network still forwards packets for the other nodes. ARP
/// announcements of other hosts are let in: their sender is the gated address itself. Neighbour discovery is matched by
/// its target, at offset 8 of the message. nft has no name for this field, so the set contains numbers. An address that
/// is limited to an interface is matched together with the interface. The source of an advertisement for it is the
/// address itself. For IPv4, only ARP is gated for such an address: the host may have the same address as its own, and
/// then the kernel does not report on which interface a packet finds it. To send from its own address, the host may
/// still ask for neighbours, but without naming the address, because they would otherwise believe that it is
/// here.</remarks>
internal static class GateText
{
    /// <summary>Each daemon on a kernel has its own tables. Their name contains a digest of the run directory, which no
    /// other daemon uses.</summary>
    internal static string TableName(string node, string runDir)
    {
        var digest = SHA256.HashData(Encoding.UTF8.GetBytes(runDir));
        return $"{Beginning(node)}-{Convert.ToHexStringLower(digest, 0, 4)}";
    }

    /// <summary>The tables of other nodes that have the same run directory.</summary>
    internal static IEnumerable<string> OfOtherNodes(IEnumerable<string> tables, string own) =>
        tables
            .Distinct()
            .Where(table =>
                table != own
                && table.StartsWith("drcm-", StringComparison.Ordinal)
                && table.EndsWith(own[own.LastIndexOf('-')..], StringComparison.Ordinal)
            );

    private static string Beginning(string node) =>
        $"drcm-{new string([.. node.Select(c => char.IsAsciiLetterOrDigit(c) ? c : '-')])}";

    /// <summary>Creates the tables, sets and rules, and replaces those of an earlier run.</summary>
    internal static void AppendTables(
        StringBuilder text,
        string table,
        ImmutableArray<ScopedAddress> gated,
        bool hasZones
    )
    {
        AppendRemoval(text, table);
        text.Append(
            CultureInfo.InvariantCulture,
            $$"""
            table inet {{table}} {
                set gated4 { type ipv4_addr; }
                set gated6 { type ipv6_addr; }
                set target6 { typeof @th,64,128; }
                set open4 { type ipv4_addr; }
                set open6 { type ipv6_addr; }
                set opentarget6 { typeof @th,64,128; }
                set lease { type ether_type; flags timeout; }
                chain in {
                    type filter hook prerouting priority -310; policy accept;
                    ip daddr @gated4 ip daddr != @open4 fib daddr type local counter drop
                    ip daddr @gated4 meta protocol != @lease fib daddr type local counter drop
                    ip6 daddr @gated6 ip6 daddr != @open6 fib daddr type local counter drop
                    ip6 daddr @gated6 meta protocol != @lease fib daddr type local counter drop
                    icmpv6 type nd-neighbor-solicit @th,64,128 @target6 @th,64,128 != @opentarget6 counter drop
                    icmpv6 type nd-neighbor-solicit @th,64,128 @target6 meta protocol != @lease counter drop
                }
                chain out {
                    type filter hook postrouting priority 310; policy accept;
                    ip saddr @gated4 ip saddr != @open4 fib saddr type local counter drop
                    ip saddr @gated4 meta protocol != @lease fib saddr type local counter drop
                    ip6 saddr @gated6 ip6 saddr != @open6 fib saddr type local counter drop
                    ip6 saddr @gated6 meta protocol != @lease fib saddr type local counter drop
                    icmpv6 type nd-neighbor-advert @th,64,128 @target6 @th,64,128 != @opentarget6 counter drop
                    icmpv6 type nd-neighbor-advert @th,64,128 @target6 meta protocol != @lease counter drop
                }
            }
            table arp {{table}} {
                set gated4 { type ipv4_addr; }
                set open4 { type ipv4_addr; }
                set lease { type ether_type; flags timeout; }
                chain in {
                    type filter hook input priority 0; policy accept;
                    arp daddr ip @gated4 arp daddr ip != @open4 arp saddr ip != @gated4 counter drop
                    arp daddr ip @gated4 meta protocol != @lease arp saddr ip != @gated4 counter drop
                }
                chain out {
                    type filter hook output priority 0; policy accept;
                    arp saddr ip @gated4 arp saddr ip != @open4 counter drop
                    arp saddr ip @gated4 meta protocol != @lease counter drop
                }
            }

            """
        );
        if (hasZones)
            AppendZones(text, table);
        AppendElements(text, table, "gated", "target6", gated);
    }

    private static void AppendZones(StringBuilder text, string table) =>
        text.Append(
            CultureInfo.InvariantCulture,
            $$"""
            table inet {{table}} {
                set zonegated6 { type ifname . ipv6_addr; }
                set zoneopen6 { type ifname . ipv6_addr; }
                chain in {
                    iifname . ip6 daddr @zonegated6 iifname . ip6 daddr != @zoneopen6 fib daddr . iif type local counter drop
                    iifname . ip6 daddr @zonegated6 meta protocol != @lease fib daddr . iif type local counter drop
                }
                chain out {
                    oifname . ip6 saddr @zonegated6 oifname . ip6 saddr != @zoneopen6 fib saddr . oif type local counter drop
                    oifname . ip6 saddr @zonegated6 meta protocol != @lease fib saddr . oif type local counter drop
                }
            }
            table arp {{table}} {
                set zonegated4 { type ifname . ipv4_addr; }
                set zoneopen4 { type ifname . ipv4_addr; }
                chain in {
                    iifname . arp daddr ip @zonegated4 iifname . arp daddr ip != @zoneopen4 iifname . arp saddr ip != @zonegated4 counter drop
                    iifname . arp daddr ip @zonegated4 meta protocol != @lease iifname . arp saddr ip != @zonegated4 counter drop
                }
                chain nameless {
                    arp operation request arp saddr ip set 0.0.0.0 accept
                    counter drop
                }
                chain out {
                    oifname . arp saddr ip @zonegated4 oifname . arp saddr ip != @zoneopen4 jump nameless
                    oifname . arp saddr ip @zonegated4 meta protocol != @lease jump nameless
                }
            }

            """
        );

    /// <summary>Lets exactly these addresses pass while there is a lease.</summary>
    internal static void AppendOpen(StringBuilder text, string table, GateOrder order)
    {
        foreach (var set in (ReadOnlySpan<string>)["open4", "open6", "opentarget6"])
            text.Append(CultureInfo.InvariantCulture, $"flush set inet {table} {set}\n");
        text.Append(CultureInfo.InvariantCulture, $"flush set arp {table} open4\n");
        if (order.HasZones)
            text.Append(
                CultureInfo.InvariantCulture,
                $"flush set inet {table} zoneopen6\nflush set arp {table} zoneopen4\n"
            );
        AppendElements(text, table, "open", "opentarget6", order.Open);
    }

    /// <summary>Opens the gate for this time. The set is emptied and filled in one transaction, because adding an
    /// existing element would not restart its timeout.</summary>
    internal static void AppendLease(StringBuilder text, string table, TimeSpan time)
    {
        text.Append(CultureInfo.InvariantCulture, $"flush set inet {table} lease\nflush set arp {table} lease\n");
        var milliseconds = (long)time.TotalMilliseconds;
        if (milliseconds < 1)
            return;
        const string type = "type ether_type; flags timeout";
        var timeout = $"timeout {milliseconds}ms";
        AppendSet(text, $"inet {table}", "lease", type, [$"ip {timeout}", $"ip6 {timeout}"]);
        AppendSet(text, $"arp {table}", "lease", type, [$"arp {timeout}"]);
    }

    internal static void AppendRemoval(StringBuilder text, string table)
    {
        foreach (var family in (ReadOnlySpan<string>)["inet", "arp"])
            text.Append(CultureInfo.InvariantCulture, $"add table {family} {table}\ndelete table {family} {table}\n");
    }

    /// <summary>Uses one command for each set, because the library needs much longer for one command per
    /// address.</summary>
    private static void AppendElements(
        StringBuilder text,
        string table,
        string set,
        string targetSet,
        ImmutableArray<ScopedAddress> all
    )
    {
        var (inet, arp) = ($"inet {table}", $"arp {table}");
        var plain = all.Where(a => a.Zone.Length == 0).ToLookup(a => a.Address.AddressFamily, a => a.Address);
        var (four, six) = (plain[AddressFamily.InterNetwork], plain[AddressFamily.InterNetworkV6]);
        AppendSet(text, inet, $"{set}4", "type ipv4_addr", four);
        AppendSet(text, arp, $"{set}4", "type ipv4_addr", four);
        AppendSet(text, inet, $"{set}6", "type ipv6_addr", six);
        var targets = six.Select(a => $"0x{Convert.ToHexStringLower(a.GetAddressBytes())}");
        AppendSet(text, inet, targetSet, "typeof @th,64,128", targets);

        var zoned = all.Where(a => a.Zone.Length > 0)
            .ToLookup(
                a => a.Address.AddressFamily,
                a => $"\"{a.Zone}\" . {new IPAddress(a.Address.GetAddressBytes())}"
            );
        AppendSet(text, arp, $"zone{set}4", "type ifname . ipv4_addr", zoned[AddressFamily.InterNetwork]);
        AppendSet(text, inet, $"zone{set}6", "type ifname . ipv6_addr", zoned[AddressFamily.InterNetworkV6]);
    }

    /// <summary>Adds elements by declaring their set again. Before <c>add element</c>, libnftables would read the
    /// interval sets of all tables, which takes seconds with a large block list.</summary>
    private static void AppendSet(StringBuilder text, string table, string set, string type, IEnumerable<object> items)
    {
        if (string.Join(", ", items) is not [_, ..] elements)
            return;
        text.Append(
            CultureInfo.InvariantCulture,
            $"table {table} {{ set {set} {{ {type}; elements = {{ {elements} }}; }}; }}\n"
        );
    }
}
