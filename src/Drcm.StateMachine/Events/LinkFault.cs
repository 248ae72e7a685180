namespace Drcm.StateMachine.Events;

/// <summary>Why clients cannot reach the addresses of an interface. Stored as a number: members are added at the end,
/// never reused.</summary>
public enum LinkFault
{
    /// <summary>The interface has worked for less than 10 s, or failed less than 2 s ago: addresses neither move to it
    /// nor leave it.</summary>
    Unsettled,

    NoCarrier,

    /// <summary>An administrator has switched it off.</summary>
    Off,

    /// <summary>There is no such interface.</summary>
    Missing,

    /// <summary>None of the neighbours in <c>link_check</c> answers.</summary>
    Silent,

    /// <summary>The kernel gate cannot be opened although the node has a lease. Needs feature level 5.</summary>
    GateStuck,
}

/// <summary>Descriptions of link faults and their remedies, for people.</summary>
public static class LinkFaults
{
    /// <summary>A clause: <c>eth1 of n1 has no carrier</c>.</summary>
    public static string Of(NodeId node, string link, LinkFault fault) =>
        fault switch
        {
            LinkFault.Unsettled => $"{Name(node, link)} has not worked for 10 s yet",
            LinkFault.NoCarrier => $"{Name(node, link)} has no carrier",
            LinkFault.Off => $"{Name(node, link)} is switched off",
            LinkFault.Missing when IpAddressDefinition.AddressIn(link) is { } address =>
                $"{node} has no address in the network of {AddressList.InWords(address)}",
            LinkFault.Missing => $"{node} has no interface {link}",
            LinkFault.Silent => $"{Name(node, link)} reaches none of its neighbours in link_check",
            LinkFault.GateStuck => $"{Name(node, link)} is blocked, because drcm cannot update its rules in nftables",
        };

    /// <summary>What ends the fault: a clause.</summary>
    public static string Remedy(NodeId node, string link, LinkFault fault) =>
        fault switch
        {
            LinkFault.Unsettled => "wait",
            LinkFault.NoCarrier => "check its cable and its switch port",
            LinkFault.Off when IpAddressDefinition.AddressIn(link) is not null =>
                $"on {node}: ip link set INTERFACE up",
            LinkFault.Missing when IpAddressDefinition.AddressIn(link) is { } list && AddressList.Is(list) =>
                $"give {node} such an address, or add an address in a network of {node} to the row in [CM_IPADDRS]",
            LinkFault.Missing when IpAddressDefinition.AddressIn(link) is { } address =>
                $"give {node} such an address or, at a routed site, write one address for each network in "
                    + $"[CM_IPADDRS]: '{address}|ADDRESS'",
            LinkFault.Off => $"on {node}: ip link set {link} up",
            LinkFault.Missing => $"create it on {node}, or correct its rows in [CM_IPADDRS]",
            LinkFault.Silent => "check the switch and these neighbours",
            LinkFault.GateStuck => $"on {node}, look for a huge ruleset, or with nft monitor for a program that "
                + "keeps changing it",
        };

    private static string Name(NodeId node, string link) =>
        IpAddressDefinition.AddressIn(link) is { } address
            ? $"the interface of {node} for {AddressList.InWords(address)}"
            : $"{link} of {node}";
}
