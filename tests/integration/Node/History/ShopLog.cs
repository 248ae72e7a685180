using Drcm.Consensus;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;

namespace Drcm.Integration.Tests.Node.History;

/// <summary>The log of a site, written second by second: a group, a service on two nodes with an address, and a single
/// service. Everything runs at home from second 0 on.</summary>
internal sealed class ShopLog
{
    public const string Address = "ip:shop@n1",
        Service = "service:shop@n1",
        Jobs = "cron:shop@n1";
    public const string Proxy = "ip:proxy@n1",
        Mail = "service:mail@n1";

    public const string Text = """
        [CM_SERVER]
        [CM_IPADDRS]
        shop, 192.0.2.50, 24, eth0, /etc/drcm/resources/ipv4addr.sh
        proxy, 192.0.2.51, 24, eth0, /etc/drcm/resources/ipv4addr.sh
        [CM_SERVICES]
        shop, shop, /etc/drcm/resources/service.sh
        proxy, haproxy, /etc/drcm/resources/service.sh
        mail, postfix, /etc/drcm/resources/service.sh
        [CM_CRONTABS]
        shop, /etc/drcm/crontabs/shop, /etc/cron.d, /etc/drcm/resources/crontab.sh
        [CM_GROUPS]
        shop, ip:shop, service:shop, cron:shop
        [CM_OPTIONS]
        ip:proxy, with=service:proxy
        [CM_NODE]
        nodename = n1
        hostname = a
        keep_alive_ip = 192.0.2.1
        node_groups = shop
        node_services = proxy, mail
        node_floating_ip_addrs = proxy
        [CM_NODE]
        nodename = n2
        hostname = b
        keep_alive_ip = 192.0.2.2
        node_backup_groups = n1:shop
        node_services = proxy
        node_backup_services = n1:mail
        node_backup_floating_ip_addrs = n1:proxy
        [CM_NODE]
        nodename = n3
        hostname = c
        keep_alive_ip = 192.0.2.3
        witness = 1
        """;

    private static readonly Incarnation Run = new(1);

    private readonly List<CommittedEntry> _entries = [];

    /// <param name="level">Feature level of the cluster.</param>
    public ShopLog(int level = FeatureLevel.Second)
    {
        Configure(
            0,
            Text.Replace("[CM_GROUPS]\nshop, ip:shop, service:shop, cron:shop\n", "", StringComparison.Ordinal)
                .Replace("ip:proxy, with=service:proxy", "", StringComparison.Ordinal)
                .Replace("node_groups = shop\n", "", StringComparison.Ordinal)
                .Replace("node_backup_groups = n1:shop\n", "", StringComparison.Ordinal)
        );
        At(0, new FeaturesEnabled(level));
        Configure(0, Text);
        foreach (var node in State.Nodes.Keys)
            At(0, new NodeStarted(node, Run, "boot"), new NodeUp(node, Run));
        foreach (var slot in State.Slots.Keys)
            Start(0, $"{slot}", slot.Home.Value);
    }

    public static DateTimeOffset Zero { get; } = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public ClusterState State { get; private set; } = ClusterState.Empty;

    public IReadOnlyList<CommittedEntry> Entries => _entries;

    /// <summary>Has seen every entry. The owner of a slot was last heard 1.5 s before it is declared dead.</summary>
    public OutageTimer Timer { get; } = new();

    public SlotState this[string slot] => State.Slots.Values.Single(s => $"{s.Id}" == slot);

    public void Configure(double second, string text) =>
        At(second, new ClusterConfigured(CanonicalText.Render(CmConfigReader.Read(text).Definition!)));

    public void Fail(double second, string slot, string what = "monitor") =>
        At(
            second,
            new ResourceFailed(
                this[slot].Id,
                this[slot].Token,
                Run,
                this[slot].FailuresCounted + 1,
                $"{what} failed: exit 1"
            )
        );

    public void Repair(double second, string slot) =>
        At(second, new ResourceRepaired(this[slot].Id, this[slot].Token, Run));

    public void Restart(double second, string slot, double lasted)
    {
        var (id, token, number) = (this[slot].Id, this[slot].Token, this[slot].RestartsCounted + 1);
        At(second, new ResourceRestarted(id, token, Run, number, TimeSpan.FromSeconds(lasted)));
    }

    public void Revoke(double second, CauseCode cause, params string[] slots) =>
        Commit(
            second,
            [
                .. slots.Select(s => new ReasonedEvent(new SlotRevoked(this[s].Id, this[s].Token), $"{cause}")
                {
                    Cause = new Cause(cause, this[s].Owner!.Value),
                }),
            ]
        );

    public void Stop(double second, string slot) =>
        At(second, new ResourceStopped(this[slot].Id, this[slot].Token, Run));

    public void Start(double second, string slot, string node)
    {
        At(second, new SlotAssigned(this[slot].Id, new NodeId(node)));
        At(second, new ResourceStarted(this[slot].Id, this[slot].Token, Run));
    }

    public void At(double second, params ClusterEvent[] events) =>
        Commit(second, [.. events.Select(e => new ReasonedEvent(e, ReasonOf(e)))]);

    private static string ReasonOf(ClusterEvent e) =>
        e is ResourceFailed failed ? $"{failed.Slot} failed" : EventNames.Of(e);

    private void Commit(double second, ImmutableArray<ReasonedEvent> events)
    {
        var batch = new EventBatch(Zero.AddSeconds(second), "node:n1", events);
        var applied = Transition.Apply(State, new LogIndex(_entries.Count + 1), batch);
        if (applied.Events.FirstOrDefault(e => !e.IsEffective) is { } idle)
            throw new InvalidOperationException($"{idle.Event}: {idle.WhyNot}");
        State = applied.State;
        _entries.Add(new CommittedEntry(_entries.Count + 1, 1, EventCodec.Encode(batch)));
        Timer.Applied(TimeSpan.FromSeconds(second), State, applied.Events, _ => TimeSpan.FromSeconds(1.5));
    }
}
