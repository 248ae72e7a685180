using Drcm.Node.Host.Network;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Nodes;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Resources.Addresses;

/// <summary>Checks the interfaces of this node's floating addresses when the kernel reports a change (rtnetlink(7),
/// RTMGRP_LINK), and every second if neighbours have to be asked. Runs on its own thread.</summary>
internal sealed partial class LinkMonitor : IDisposable
{
    private const uint Group = 1;
    private const string Loopback = "lo";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Interval without neighbours to ask. The kernel reports every change, so this only bounds the effect of
    /// a mistake.</summary>
    private static readonly TimeSpan QuietInterval = TimeSpan.FromSeconds(3);

    /// <summary>The return of the host's own address is no change of a link, and has to be seen before the link counts
    /// as lost. Reports of addresses would wake this thread for each floating one.</summary>
    private static readonly TimeSpan MissingInterval = TimeSpan.FromMilliseconds(200);

    private readonly NodeId _self;
    private readonly ILogger _logger;
    private readonly Thread _thread;
    private readonly LinkQuestions _questions = new();
    private volatile Needs _needs;
    private ImmutableArray<SeenLink> _told = [];
    private int _quickChecks;
    private string? _lastProblem;
    private volatile bool _isEnding;

    public LinkMonitor(NodeId self, ClusterDefinition definition, ILogger<LinkMonitor> logger)
    {
        (_self, _logger, _needs) = (self, logger, Needs.Of(self, definition));
        _thread = new Thread(Run) { IsBackground = true, Name = "link monitor" };
        // If this check fails, and the next one as well, that one reports the problem.
        First = BestEffort.Read(() => ReadLinks(_needs, mayAsk: false), []);
        Remember(First);
    }

    /// <summary>The links at the creation of this object.</summary>
    public ImmutableArray<SeenLink> First { get; }

    /// <summary>Receives all links after each change, on the monitor's thread.</summary>
    public Action<ImmutableArray<SeenLink>>? Changed { get; set; }

    public void Start() => _thread.Start();

    /// <summary>The next check uses the new configuration.</summary>
    public void Follow(ClusterDefinition definition) => _needs = Needs.Of(_self, definition);

    /// <summary>Does not wait for the thread, which ends within <see cref="QuietInterval"/>.</summary>
    public void Dispose() => _isEnding = true;

    internal TimeSpan Pause =>
        _quickChecks > 0 ? MissingInterval
        : _needs.Neighbours.IsEmpty ? QuietInterval
        : Interval;

    private void Run()
    {
        NetlinkSocket? news = null;
        while (!_isEnding)
        {
            try
            {
                news ??= NetlinkSocket.Open(Group);
                Tell();
                if (news.Wait(Pause))
                    news.Receive();
                else if (_quickChecks > 0)
                    _quickChecks--;
            }
            catch (IOException e)
            {
                // Reports that the kernel dropped do not matter: the next check sees the current state.
                if (e.Message != _lastProblem)
                    LogNotSeen(_lastProblem = e.Message);
                Thread.Sleep(news is null ? Interval : TimeSpan.FromMilliseconds(50));
            }
        }
        news?.Dispose();
        _questions.Dispose();
    }

    private void Tell()
    {
        var seen = ReadLinks(_needs, mayAsk: true);
        if (seen.AsSpan().SequenceEqual(_told.AsSpan()))
            return;
        Remember(seen);
        Changed?.Invoke(seen);
    }

    private void Remember(ImmutableArray<SeenLink> seen)
    {
        _told = seen;
        if (seen.Any(link => link.Fault == LinkFault.Missing))
            _quickChecks = (int)(QuietInterval / MissingInterval);
    }

    private ImmutableArray<SeenLink> ReadLinks(Needs needs, bool mayAsk)
    {
        if (needs.Links.IsEmpty)
            return [];
        using var route = new RouteSocket();
        var networks = new Lazy<List<HostNetwork>>(() => NetlinkAddresses.List().ConvertAll(a => a.Network));
        var states = needs
            .Links.Select(n => n.DevicesIn(networks).Select(route.Link).OfType<LinkState>().ToArray())
            .ToArray();
        var silent = mayAsk && !needs.Neighbours.IsEmpty ? Silent(needs, states) : [];
        return [.. needs.Links.Select((need, i) => new SeenLink(need.Name, FaultOf(states[i], silent)))];
    }

    /// <summary>One working interface of several is enough.</summary>
    private static LinkFault? FaultOf(LinkState[] devices, HashSet<uint> silent)
    {
        if (devices.Length == 0)
            return LinkFault.Missing;
        if (!Array.Exists(devices, d => d.IsUp))
            return LinkFault.Off;
        var working = Array.FindAll(devices, d => d.HasCarrier);
        if (working.Length == 0)
            return LinkFault.NoCarrier;
        return Array.TrueForAll(working, d => silent.Contains(d.Index)) ? LinkFault.Silent : null;
    }

    /// <summary>Interfaces with a carrier on which none of the neighbours in their networks answers.</summary>
    private HashSet<uint> Silent(Needs needs, LinkState[][] states)
    {
        var own = NetlinkAddresses.List();
        var questions = new HashSet<(uint Link, IPAddress Neighbour)>();
        for (var i = 0; i < states.Length; i++)
        {
            foreach (var device in states[i].Where(d => d.HasCarrier))
            {
                IPNetwork[] networks =
                [
                    .. own.Where(a => a.Link == device.Index).Select(a => a.Placed.Network),
                    .. needs.Links[i].Networks,
                ];
                foreach (var neighbour in needs.Neighbours.Where(n => Array.Exists(networks, w => w.Contains(n))))
                    questions.Add((device.Index, neighbour));
            }
        }
        return _questions.SilentOf(questions);
    }

    [LoggerMessage(
        2330,
        LogLevel.Warning,
        "the interfaces for floating addresses could not be looked at: {Reason}; tried again"
    )]
    private partial void LogNotSeen(string reason);

    /// <param name="Row">One of the rows with that link.</param>
    private sealed record Need(string Name, IpAddressDefinition Row, ImmutableArray<IPNetwork> Networks)
    {
        public ImmutableArray<string> DevicesIn(Lazy<List<HostNetwork>> networks) =>
            Row.IsAuto ? Row.In(networks.Value)?.Devices ?? [] : Row.Devices;
    }

    private sealed record Needs(ImmutableArray<Need> Links, ImmutableArray<IPAddress> Neighbours)
    {
        public static Needs Of(NodeId self, ClusterDefinition definition)
        {
            var node = definition.Nodes.FirstOrDefault(n => n.Id == self);
            var listed = node is null
                ? []
                : node.HomeResources.Concat(node.Backups.Select(b => b.Resource)).ToHashSet();
            var rows = definition
                .Resources.OfType<IpAddressDefinition>()
                .Where(ip => listed.Contains(ip.Id))
                .Where(ip => ip.IsAuto || (!ip.Devices.Contains(Loopback) && !ip.Devices.IsEmpty));
            return new Needs(
                [
                    .. rows.GroupBy(ip => ip.Link, StringComparer.Ordinal)
                        .OrderBy(g => g.Key, StringComparer.Ordinal)
                        .Select(g => new Need(g.Key, g.First(), [.. g.SelectMany(NetworksOf).Distinct()])),
                ],
                [.. definition.LinkCheckAddresses.Select(IPAddress.Parse)]
            );
        }

        private static IEnumerable<IPNetwork> NetworksOf(IpAddressDefinition ip) =>
            IPAddress.TryParse(ip.Address, out var address)
            && AddressPlace.PrefixLength(ip.Netmask, address) is { } prefix
                ? [new PlacedAddress(0, address, prefix).Network]
                : [];
    }
}
