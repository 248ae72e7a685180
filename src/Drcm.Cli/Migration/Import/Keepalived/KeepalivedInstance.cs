namespace Drcm.Cli.Migration.Import.Keepalived;

/// <summary>One virtual router as all files describe it.</summary>
/// <param name="Members">The instance of each node, the one with the highest priority first.</param>
internal sealed record KeepalivedInstance(ImmutableArray<(string Node, KeepalivedEntry Entry)> Members)
{
    /// <summary>The blocks with floating addresses.</summary>
    public static readonly string[] AddressBlocks = ["virtual_ipaddress", "virtual_ipaddress_excluded"];

    public string Name => Members[0].Entry.Value;

    public string Home => Members[0].Node;

    public KeepalivedEntry First => Members[0].Entry;

    public ImmutableArray<string> Backups => [.. Members.Skip(1).Select(m => m.Node)];

    /// <summary>By how much the priority of the home node exceeds the next one.</summary>
    public int Lead => Members.Length < 2 ? 0 : Priority(Members[0].Entry) - Priority(Members[1].Entry);

    /// <summary>The greatest weight that moves no address. A backup with nopreempt ignores the owner's priority.
    /// </summary>
    public int Tolerance => Members.Length > 1 && Members.Skip(1).All(m => Waits(m.Entry)) ? int.MaxValue : Lead;

    /// <summary>The addresses, each once. Nodes may use different interfaces for the same address.</summary>
    public IEnumerable<(string Address, string? Device)> Addresses =>
        Members
            .SelectMany(m => AddressesOf(m.Entry))
            .GroupBy(a => (a.Address, a.Own))
            .Select(g =>
                (
                    g.Key.Address,
                    Devices: g.Select(a => a.Device).OfType<string>().Distinct(StringComparer.Ordinal).ToArray()
                )
            )
            .Select(a =>
                (
                    a.Address,
                    a.Devices.Length == 0 ? null
                    : a.Devices.Length == 1 ? a.Devices[0]
                    : $"'{string.Join('|', a.Devices)}'"
                )
            );

    /// <summary>Only a higher priority takes an address back. Only the node that would return decides.</summary>
    public ImmutableArray<string> Failback =>
        (Members.Length > 1 && Lead == 0) || Waits(First) ? ["failback=manual"]
        : First.Find("state")?.Value == "MASTER" ? []
        : First.Find("preempt_delay") is { } delay ? [$"failback=delay={delay.Value}"]
        : [];

    /// <summary>Instances belong together if they have the same name, or the same router ID and a common address,
    /// because names may differ between hosts.</summary>
    public static ImmutableArray<KeepalivedInstance> Of(IEnumerable<(string Node, KeepalivedEntry Entry)> instances)
    {
        var routers = new List<List<(string Node, KeepalivedEntry Entry)>>();
        foreach (var instance in instances)
        {
            var router = routers.FirstOrDefault(r =>
                r.TrueForAll(m => m.Node != instance.Node) && r.Exists(m => IsSame(m.Entry, instance.Entry))
            );
            if (router is null)
                routers.Add([instance]);
            else
                router.Add(instance);
        }
        return
        [
            .. routers.Select(r => new KeepalivedInstance([
                .. r.OrderByDescending(m => Priority(m.Entry))
                    .ThenByDescending(m => m.Entry.Find("state")?.Value == "MASTER"),
            ])),
        ];
    }

    /// <summary>The label of an address; null: it has none that begins with its interface, as drcm's do.</summary>
    public static string? LabelOf(KeepalivedEntry address, KeepalivedEntry instance) =>
        address.After("label") is { } label && label.Split(':')[0] == DeviceOf(address, instance) ? label : null;

    private static string? DeviceOf(KeepalivedEntry address, KeepalivedEntry instance) =>
        address.After("dev") ?? instance.Find("interface")?.Value;

    /// <summary>keepalived ignores nopreempt together with <c>state MASTER</c>.</summary>
    private static bool Waits(KeepalivedEntry instance) =>
        instance.Find("nopreempt") is not null && instance.Find("state")?.Value != "MASTER";

    private static bool IsSame(KeepalivedEntry a, KeepalivedEntry b) =>
        a.Value == b.Value
        || (
            a.Find("virtual_router_id")?.Value == b.Find("virtual_router_id")?.Value
            && AddressesOf(a).Select(x => x.Address).Intersect(AddressesOf(b).Select(x => x.Address)).Any()
        );

    private static int Priority(KeepalivedEntry entry) =>
        int.TryParse(entry.Find("priority")?.Value, NumberStyles.None, CultureInfo.InvariantCulture, out var priority)
            ? priority
            : 100;

    /// <summary>Two equal link-local addresses differ if each has its own interface. The interface of the instance does
    /// not count, because it may differ between hosts.</summary>
    private static IEnumerable<(string Address, string? Own, string? Device)> AddressesOf(KeepalivedEntry instance) =>
        instance
            .Block.Where(e => AddressBlocks.Contains(e.Name))
            .SelectMany(e => e.Block)
            .Select(e => (e.Name, e.After("dev"), LabelOf(e, instance) ?? DeviceOf(e, instance)));
}
