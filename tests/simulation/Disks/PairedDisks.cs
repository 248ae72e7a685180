using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Disks;

/// <summary>A disk on two nodes without a witness, whose link and hosts fail at random. While the nodes cannot reach
/// each other, the router answers one of them at a time.</summary>
internal sealed class PairedDisks
{
    private const int Steps = 300;

    private readonly SplitMix64 _random;
    private readonly Host[] _hosts;
    private readonly List<string> _story = [];
    private bool _hasLink = true;

    public PairedDisks(ulong seed, DiskRules rules)
    {
        _random = new SplitMix64(seed);
        var log = new DiskLog(rules, hasWitness: false);
        _hosts = [new Host(new NodeId("n1"), log), new Host(new NodeId("n2"), log)];
    }

    public IEnumerable<string> Story => _story;

    public int Writes { get; private set; }

    /// <returns>How a write was lost; empty: none was.</returns>
    public string Run()
    {
        for (var i = 0; i < Steps; i++)
        {
            Fail();
            if (_hasLink && Array.TrueForAll(_hosts, h => h.IsUp))
                Meet();
            else if (
                _hosts[_random.Below(2)] is { IsUp: true } alone
                && Continue(alone, _hosts.First(h => h != alone)) is { Length: > 0 } lost
            )
                return lost;
        }
        return "";
    }

    private void Fail()
    {
        var host = _hosts[_random.Below(2)];
        if (_random.Chance(0.15))
            Tell((_hasLink = !_hasLink) ? "the link works again" : "the link fails");
        if (!host.IsUp && _random.Chance(0.3))
            (host.IsUp, host.HasWatched) = (true, false);
        else if (host.IsUp && _random.Chance(0.05))
            (host.IsUp, host.HasWatched) = (false, false);
        else
            return;
        Tell($"{host.Node} is {(host.IsUp ? "up" : "off")}");
    }

    /// <summary>Both use the newest generation, and DRBD copies to the host that lacks writes.</summary>
    private void Meet()
    {
        var newest = _hosts.MaxBy(h => h.Generation)!;
        if (newest.IsAlone)
            newest.Log.Join();
        foreach (var host in _hosts)
        {
            (host.Log, host.Generation, host.IsAlone, host.HasWatched) = (newest.Log, newest.Generation, false, true);
            if (host.Log.State.Nodes[host.Node].Status != NodeStatus.Up)
                host.Log.Boot(host.Node, ++host.Run);
        }
        foreach (var host in _hosts)
        {
            host.Lacks = 0;
            if (DiskLog.OutdatedAt(newest.Log.State, host.Node) is { Value: > 0 } at)
                newest.Log.Ask(new ReportDisk(DiskNews.Current, DiskLog.Disk, host.Node, DiskLog.Slot, at));
        }
        Decide(newest);
    }

    /// <summary>The router answers this node, and its peer does not.</summary>
    private string Continue(Host host, Host other)
    {
        other.HasWatched = false;
        if (!host.IsAlone)
        {
            (host.IsAlone, host.Log) = (true, host.Log.GoAlone(host.Node));
            host.Generation++;
            host.Log.Bury(other.Node);
        }
        Decide(host);
        var slot = DiskLog.SlotIn(host.Log.State);
        if (!slot.IsPlacedOn(host.Node))
            return "";
        if (
            host.Log.Ask(
                new ReportDisk(DiskNews.Outdated, DiskLog.Disk, other.Node, slot.Id, slot.Token)
                {
                    HasWatched = host.HasWatched,
                }
            ).Length == 0
        )
            return "";
        if (host.Lacks > 0)
            return $"{host.Node} continues alone with a disk that lacks {host.Lacks} acknowledged writes";
        other.Lacks++;
        Writes++;
        return "";
    }

    private void Decide(Host leader)
    {
        while (leader.Log.Decide(leader.HasWatched) is { Length: > 0 } decided)
            Tell($"{leader.Node}{(leader.IsAlone ? " alone" : "")}: {decided}");
        var slot = DiskLog.SlotIn(leader.Log.State);
        if (slot.IsPlaced)
            leader.Log.Ask(new ReportDisk(DiskNews.Guarded, DiskLog.Disk, slot.Owner!.Value, slot.Id, slot.Token));
    }

    private void Tell(string what) => _story.Add(what);

    private sealed class Host(NodeId node, DiskLog log)
    {
        public NodeId Node { get; } = node;

        public DiskLog Log { get; set; } = log;

        /// <summary>Counts how often a node has continued alone. The newest generation counts (T5).</summary>
        public int Generation { get; set; }

        public long Run { get; set; } = 1;

        public bool IsAlone { get; set; }

        public bool IsUp { get; set; } = true;

        public bool HasWatched { get; set; } = true;

        /// <summary>Acknowledged writes that are missing here.</summary>
        public int Lacks { get; set; }
    }
}
