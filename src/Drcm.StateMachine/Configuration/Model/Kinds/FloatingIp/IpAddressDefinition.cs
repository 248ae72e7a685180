namespace Drcm.StateMachine.Configuration.Model;

/// <summary>A floating IP address: one row of <c>[CM_IPADDRS]</c>.</summary>
public sealed record IpAddressDefinition : ScriptedDefinition
{
    /// <summary>Netmask and interface of a row that leaves them out.</summary>
    public const string Auto = "auto";

    internal static KindLayout Layout =>
        new()
        {
            Kind = ResourceKind.Ip,
            Level = FeatureLevel.First,
            Word = "ip",
            LogFile = "ipv4addr_resource.log",
            StartOrder = 1,
            Section = "CM_IPADDRS",
            HomeKey = "node_floating_ip_addrs",
            BackupKey = "node_backup_floating_ip_addrs",
            CheckKey = "ipaddrs_check",
            CheckInterval = TimeSpan.FromSeconds(5),
            Fields = ["nickname", "address", "netmask", "interface", "resource_script"],
            Remark =
                "A floating address. netmask: 24 or 255.255.255.0. interface: eth0, eth0:1 with a label, "
                + "or 'eth0|eth1' for the first one that is up. A row without netmask and interface may have one "
                + "address for each network: '10.1.0.50|10.2.0.50'.",
            IsAlwaysExclusive = true,
            CanBeSeen = true,
            Fault = v =>
                AddressList.Is(v[1]) ? AddressList.Fault(v[1], v[2], v[3], v[4])
                : !Addresses.TryNormalize(v[1], out _) ? AddressPrefix.NoAddress(v[1])
                : v[2] == Auto ? FaultOfAuto(v[1], v[3], v[4])
                : AddressPrefix.In(v[2]) is { } bits ? FaultOfAuto(v[1], v[3], v[4]) ?? FaultOfNetmask(v[1], bits)
                : FaultOfNetmask(v[1], v[2]),
            Read = (id, v) =>
                new IpAddressDefinition
                {
                    Id = id,
                    Address = AddressList.Bare(v[1]),
                    Netmask = v[2],
                    Interface = v[3],
                    Script = v[4],
                },
            Example = "web, 192.168.122.25, 255.255.255.0, eth0:1, /etc/drcm/resources/ipv4addr.sh",
            // From the address range for benchmarks, on the interface without neighbours. Only the script uses the
            // address.
            StandIn = s => [$"198.18.{s.Number / 250}.{(s.Number % 250) + 1}", "32", "lo", s.Script],
        };

    /// <summary>One address, or one for each network: <c>10.1.0.50|10.2.0.50</c>. To get single addresses, use
    /// <see cref="Choices"/> or <see cref="In"/>.</summary>
    public required string Address { get; init; }

    /// <summary>The row has one address for each network, and is <see cref="IsAuto"/>. Its owner holds all of them,
    /// and adds one to its host.</summary>
    public bool HasSeveral => AddressList.Is(Address);

    /// <summary>The row once for each of its addresses.</summary>
    public ImmutableArray<IpAddressDefinition> Choices() =>
        HasSeveral ? [.. NormalAddresses.Select(one => this with { Address = one })] : [this];

    /// <summary>The addresses of the row in their normal spelling.</summary>
    internal IEnumerable<string> NormalAddresses => Address.Split(AddressList.Separator).Select(Normal);

    /// <summary>drcm ends the clients' TCP connections when the address moves (<c>reset_connections</c>).</summary>
    public bool ResetsConnections { get; init; } = true;

    /// <summary>Dotted mask or prefix length, as written.</summary>
    public required string Netmask { get; init; }

    /// <summary><c>arp_probe=no</c>: a start does not ask whether another host has the address.</summary>
    public bool SkipsArpProbe { get; init; }

    /// <summary>Interface, alias (<c>eth0:1</c>) or list <c>'a|b'</c>, as written.</summary>
    public required string Interface { get; init; }

    /// <summary>The row has no interface. The address starts in the <see cref="HostNetwork"/> of its
    /// owner. The host records that interface, so a release never depends on the host's own addresses.</summary>
    public bool IsAuto => Netmask == Auto || Prefix is not null;

    /// <summary>The prefix length that a row without an interface names; null if it takes that of the host.</summary>
    internal string? Prefix => AddressPrefix.In(Netmask);

    /// <summary><see cref="Interface"/> without quotes.</summary>
    public string BareInterface => Interface.Trim().Trim('\'', '"').Trim();

    /// <summary>The interfaces in order of preference, without aliases; empty for <see cref="IsAuto"/>.</summary>
    public ImmutableArray<string> Devices => [.. Interfaces().Select(i => i.Split(':')[0])];

    /// <summary>The suitable interfaces as one name: <c>eth1</c>, <c>eth0|eth1</c>. Rows with the same interfaces are
    /// reachable or unreachable together. <c>auto:ADDRESS</c> stands for the interface that each host finds.</summary>
    public string Link =>
        IsAuto ? AutoLink
        : string.Join('|', Devices) is var all && all.Length <= LinkCharsMax ? all
        : all[..LinkCharsMax];

    /// <summary>A long list loses its last addresses. The name stays unique, because rows share no address.</summary>
    private string AutoLink
    {
        get
        {
            var all = $"{Auto}:{NormalAddress}";
            return all.Length <= LinkCharsMax ? all : all[..all.LastIndexOf(AddressList.Separator, LinkCharsMax)];
        }
    }

    /// <summary>The addresses in the <see cref="Link"/> of a row without an interface; null for other links.</summary>
    public static string? AddressIn(string link) => link?.Split(':', 2) is [Auto, var address] ? address : null;

    /// <summary>The row with one address, netmask and interface on a host with these networks; null if none of them
    /// fits.</summary>
    public IpAddressDefinition? In(IEnumerable<HostNetwork> networks) =>
        IsAuto ? ChoicesIn(networks).FirstOrDefault() : this;

    /// <summary>The <see cref="Choices"/> that fit a host, with netmask and interface. The smallest network comes
    /// first; among equal ones, the order of the row decides.</summary>
    public IEnumerable<IpAddressDefinition> ChoicesIn(IEnumerable<HostNetwork> networks)
    {
        if (!IsAuto)
            return [this];
        var choices = Choices();
        var floating = choices.Select(one => IPAddress.Parse(one.Address)).ToList();
        var own = networks.Where(network => !floating.Contains(network.Own));
        List<(IpAddressDefinition Row, int Bits)> fitting = [];
        foreach (var (one, address) in choices.Zip(floating))
        {
            if (HostNetwork.For(address, own) is { Interface: var device, PrefixLength: var bits })
                fitting.Add((one with { Netmask = Prefix ?? $"{bits}", Interface = device }, bits));
        }
        return fitting.OrderByDescending(fit => fit.Bits).Select(fit => fit.Row);
    }

    /// <summary>Why a row without an interface cannot start on a host; null if it can.</summary>
    public (string What, string Remedy)? FaultIn(IEnumerable<HostNetwork> networks) =>
        In(networks) is { } placed
            ? UnusableAddress.Fault(placed.Address, placed.Netmask)
            : ($"this host has no address in the network of {AddressList.InWords(Address)}", NetworkRemedy);

    private string NetworkRemedy =>
        HasSeveral
            ? "correct the row, or add an address in a network of this host to it"
            : $"correct the address. At a routed site, write one for each network: {Id.Nickname}, '{Address}|ADDRESS'. "
                + $"If this host is attached to that network, write: {Id.Nickname}, {Address}, 24, eth0";

    private const int LinkCharsMax = 100;

    /// <summary>The identity of a link-local address includes the interfaces, because the address means something else
    /// on each of them.</summary>
    public override string Identity => IsLinkLocal ? $"{FirstIdentity}%{Link}" : FirstIdentity;

    internal override string IdentityAt(int level) => level < FeatureLevel.Second ? FirstIdentity : Identity;

    /// <summary>The address without its interfaces. Releases of the first feature level refuse a second row with the
    /// same address.</summary>
    private string FirstIdentity =>
        HasSeveral ? string.Join(AddressList.Separator, NormalAddresses.Select(a => $"ip:{a}")) : $"ip:{NormalAddress}";

    internal override ImmutableArray<string> Claims =>
        IsLinkLocal ? [.. Devices.Select(d => $"{FirstIdentity}%{d}")] : [.. IdentityParts.Of(FirstIdentity)];

    /// <summary>True for an IPv6 address of fe80::/10. Each interface may have the same one.</summary>
    public bool IsLinkLocal => Addresses.IsLinkLocal(Address);

    /// <summary>True if two rows have the same link-local address, on different interfaces.</summary>
    internal static bool IsShared(ClusterDefinition definition) =>
        definition
            .Resources.OfType<IpAddressDefinition>()
            .Where(ip => ip.IsLinkLocal)
            .GroupBy(ip => ip.FirstIdentity, StringComparer.Ordinal)
            .Any(g => g.Skip(1).Any());

    private string NormalAddress => HasSeveral ? string.Join(AddressList.Separator, NormalAddresses) : Normal(Address);

    private static string Normal(string address) => Addresses.TryNormalize(address, out var one) ? one : address;

    public override string Summary => IsAuto ? Address : $"{Interface} {Address}/{Netmask}";

    public override ImmutableArray<string> HeldAddresses => HasSeveral ? [.. NormalAddresses] : [Address];

    public override ImmutableArray<string> HeldOn => Devices;

    internal override ImmutableArray<string> Columns => [Id.Nickname, Address, Netmask, Interface, Script];

    /// <summary>The parameters for an OCF agent. The interface is left out if there are several; the agent then finds
    /// the right one by the routes of its host.</summary>
    internal override ImmutableArray<(string Name, string Value)> AgentParameters =>
        [
            ("ip", Address),
            ("ipv6addr", Address),
            ("cidr_netmask", Addresses.PrefixLength(Netmask)),
            .. Devices is [var device] ? [("nic", device)] : Array.Empty<(string, string)>(),
        ];

    /// <summary>The script call for an action; none for <c>watch</c>, because the daemon itself monitors
    /// addresses.</summary>
    private protected override ScriptLine? OwnScriptFor(ScriptAction action) =>
        action == ScriptAction.Watch ? null : new(Script, Address, Netmask, BareInterface, action.Word());

    public override bool IsAnotherThan(ResourceDefinition row) =>
        row is not IpAddressDefinition ip
        || FirstIdentity != ip.FirstIdentity
        || (
            ip.IsAuto
                ? Devices.Contains(HostNetwork.Loopback)
                    || (ip.Prefix is { } bits && !Addresses.IsSameNetmask(Prefix ?? Netmask, bits))
                : !(Addresses.IsSameNetmask(Netmask, ip.Netmask) && StaysOnInterface(ip))
        );

    /// <summary>Reports an address that the host has as its own: on another interface, or with another prefix length.
    /// Otherwise, drcm itself has added it.</summary>
    internal override IEnumerable<Diagnostic> Check(SourceMap sources, IHostFacts host) =>
        Choices()
            .SelectMany(one => (one.In(NetworksOf(host)) ?? one).CheckNamed(sources, host))
            .Concat(CheckUnused(sources, host))
            .Concat(base.Check(sources, host));

    /// <summary>Reports two addresses in one network, because their author may expect both to run.</summary>
    private IEnumerable<Diagnostic> CheckUnused(SourceMap sources, IHostFacts host) =>
        Choices()
            .GroupBy(one => HasSeveral ? HostNetwork.For(IPAddress.Parse(one.Address), NetworksOf(host)) : null)
            .Where(same => same.Key is not null && same.Skip(1).Any())
            .Select(same =>
                Diagnostic.Warning(
                    sources.Of(Id, "address"),
                    $"{string.Join(" and ", same.Select(one => one.Address))} are in the same network of this host, "
                        + $"which takes only one address of {Id}",
                    "give each address that has to run a row of its own"
                )
            );

    /// <summary>The networks that a host is in.</summary>
    public static IEnumerable<HostNetwork> NetworksOf(IHostFacts host) =>
        host.Addresses.Select(a => new HostNetwork(a.Interface, IPAddress.Parse(a.Address), a.PrefixLength));

    private IEnumerable<Diagnostic> CheckNamed(SourceMap sources, IHostFacts host)
    {
        var normal = NormalAddress;
        var here = host.Addresses.Where(a => a.Address == normal && Devices.Contains(a.Interface) && !IsLinkLocal);
        foreach (
            var own in here.Where(a =>
                !Addresses.IsSameNetmask(Netmask, a.PrefixLength.ToString(CultureInfo.InvariantCulture))
            )
        )
        {
            yield return Diagnostic.Warning(
                sources.Of(Id, "address"),
                $"this host has {own.Address}/{own.PrefixLength} on {own.Interface}, where drcm removes it, "
                    + $"because only the owner of {Id} may have it there",
                "if drcm has not added it with an earlier netmask, delete it from the network "
                    + "configuration of this host"
            );
        }
        if (
            !IsLinkLocal
            && host.Addresses.FirstOrDefault(a => a.Address == normal && !Devices.Contains(a.Interface))
                is { Interface: { } other }
        )
        {
            yield return Diagnostic.Warning(
                sources.Of(Id, "address"),
                $"this host has {normal} as its own on {other}, which drcm leaves there",
                $"give {Id} an address that no host has as its own, or remove it from {other}"
            );
        }
    }

    private static (string What, string Remedy)? FaultOfNetmask(string address, string netmask) =>
        Addresses.IsNetmask(netmask, address)
            ? UnusableAddress.Fault(address, netmask)
            : (
                $"{Diagnostic.Shown(netmask)} is not a netmask for {address}",
                "write a prefix length, such as 24, or a mask, such as 255.255.255.0"
            );

    private static (string What, string Remedy)? FaultOfAuto(string address, string device, string script) =>
        device != Auto || script != ShortRow.ScriptOf(address)
            ? ($"the netmask {Auto} needs the interface {Auto} and the usual script", "write netmask and interface")
        : Addresses.IsLinkLocal(address)
            ? ($"{address} is link-local, so every interface is in its network", "write netmask and interface")
        : UnusableAddress.Fault(address, address.Contains(':') ? "128" : "32");

    /// <summary>True if the running address can stay where it is. The first suitable interface of a list is used, so
    /// further ones at its end change nothing.</summary>
    private bool StaysOnInterface(IpAddressDefinition row) => row.Interfaces().AsSpan().StartsWith(Interfaces());

    private string[] Interfaces() =>
        IsAuto ? [] : BareInterface.Split('|', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}
