using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Takeovers;

namespace Drcm.Simulation.Databases;

/// <summary>A database on two nodes without a witness, whose link and hosts fail at random. While the nodes cannot
/// reach each other, the router answers one of them at a time.</summary>
internal sealed class PairedRun
{
    private const int Steps = 300;

    private readonly SplitMix64 _random;
    private readonly DatabaseRules _rules;
    private readonly PairedCopy[] _nodes;
    private readonly List<string> _story = [];
    private string _acknowledged = "";
    private bool _hasLink = true;

    public PairedRun(ulong seed, DatabaseRules rules)
    {
        (_random, _rules, _nodes) = (new SplitMix64(seed), rules, [new PairedCopy(1, rules), new PairedCopy(2, rules)]);
        var first = _nodes[0];
        first.Log.Append(
            new ReasonedEvent(
                new DatabasePromoted(
                    DatabaseLog.Name,
                    LogIndex.None,
                    first.Node,
                    first.Copy,
                    first.End,
                    SyncList.Nobody
                ),
                "n1 has the data"
            )
        );
        _nodes[1].Join(first);
    }

    public IEnumerable<string> Story => _story;

    public int Rows => _acknowledged.Length;

    public int Promotions { get; private set; }

    private bool IsTogether => _hasLink && _nodes.All(n => n.IsUp);

    /// <returns>How a row was lost; empty: none was.</returns>
    public string Run()
    {
        for (var i = 0; i < Steps; i++)
        {
            Fail();
            if (IsTogether && Meet() is { } rewound)
                return rewound;
            if (
                !IsTogether
                && _nodes[_random.Below(2)] is { IsUp: true } alone
                && Continue(alone, _nodes.First(n => n != alone)) is { } lost
            )
                return lost;
        }
        return "";
    }

    private void Fail()
    {
        var node = _nodes[_random.Below(2)];
        if (_random.Chance(0.15))
            Tell((_hasLink = !_hasLink) ? "the link works again" : "the link fails");
        if (!node.IsUp && _random.Chance(0.3))
            Act(node, "starts", node.Start);
        else if (node.IsUp && _random.Chance(0.05))
            Act(node, "crashes", node.Crash);
    }

    /// <summary>If both were alone, the name decides which history counts (T5).</summary>
    private string? Meet()
    {
        var newest = _nodes.MaxBy(n => (n.Generation, n.Node))!;
        foreach (var node in _nodes)
            node.Join(newest);
        while (Decide(newest, _nodes)) { }
        if (_nodes.FirstOrDefault(n => n.IsPrimary) is not { } primary)
            return "both nodes are up, and none is the primary";
        if (!primary.Wal.StartsWith(_acknowledged, StringComparison.Ordinal))
            return $"{primary.Node} serves {primary.Wal}, but {_acknowledged} was acknowledged";
        foreach (var node in _nodes)
            node.Receive(primary);
        while (Decide(newest, _nodes)) { }
        if (!newest.Log.Database.Successors.IsNobody)
            Acknowledge(primary, _nodes);
        return null;
    }

    /// <summary>The router answers this node, and its peer does not.</summary>
    private string? Continue(PairedCopy node, PairedCopy other)
    {
        other.HasWatched = false;
        node.GoAlone();
        while (Decide(node, node)) { }
        if (!node.IsPrimary || !node.Log.Database.List.IsNobody)
            return null;
        if (!node.Wal.StartsWith(_acknowledged, StringComparison.Ordinal))
            return $"{node.Node} continues alone with {node.Wal}, but {_acknowledged} was acknowledged";
        Acknowledge(node, node);
        return null;
    }

    private void Acknowledge(PairedCopy primary, params PairedCopy[] nodes)
    {
        foreach (var node in nodes)
            node.Write(primary.Node.Value[^1]);
        _acknowledged = primary.Wal;
    }

    private bool Decide(PairedCopy leader, params PairedCopy[] nodes)
    {
        var view = new DatabaseView
        {
            Copies = [.. nodes.Select(n => new ReportedReplica(n.Node, n.Report(nodes.Length > 1)))],
            Up = [.. nodes.Select(n => n.Node)],
            IsAlone = leader.IsAlone,
            HasWatched = leader.HasWatched || !_rules.Watch,
        };
        if (DatabaseDecider.Next(leader.Log.Database, view) is not { } decided)
            return false;
        if (decided.Event is DatabasePromoted)
            Promotions++;
        Tell($"{leader.Node}{(leader.IsAlone ? " alone" : "")}: {decided.Reason}");
        return leader.Log.Append(decided);
    }

    private void Act(PairedCopy node, string verb, Action act)
    {
        act();
        Tell($"{node.Node} {verb}");
    }

    private void Tell(string what) => _story.Add(what);
}
