using Drcm.StateMachine.Leases.KeepAlive.Reports;

namespace Drcm.StateMachine.Nodes;

/// <summary>What a visit has shown of another node, and the findings that follow from all visits.</summary>
public sealed record PeerSight(NodeId Node)
{
    /// <summary>Faults of the way to that node.</summary>
    public ImmutableArray<UnfitReport> Faults { get; private init; } = [];

    /// <summary>Null: the node did not answer.</summary>
    public ClockOffset? Clock { get; init; }

    /// <summary>Digests of its scripts and templates, by path.</summary>
    public IReadOnlyDictionary<string, string> Files { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>It runs another release, whose package may have other scripts.</summary>
    public bool IsOfOtherRelease { get; init; }

    public PeerSight With(HostFaultKind kind, string why) =>
        this with
        {
            Faults = Faults.Add(new UnfitReport(new HostFault(kind, Node.Value).ToString(), why)),
        };

    /// <summary>A finding if this node's clock differs from more clocks than it agrees with. So one wrong clock is
    /// named by its own node alone; of two nodes, both report it.</summary>
    public static IEnumerable<UnfitReport> OfClock(IReadOnlyList<PeerSight> peers)
    {
        var differing = peers.Where(p => p.Clock is { Differs: true }).OrderBy(p => p.Clock!.Value.Ahead).ToArray();
        if (differing.Length * 2 <= peers.Count(p => p.Clock is not null))
            yield break;
        var middle = differing[differing.Length / 2];
        var ahead = middle.Clock!.Value.Ahead;
        yield return new UnfitReport(
            new HostFault(HostFaultKind.Clock).ToString(),
            $"it is {Words.Span(ahead.Duration())} {(ahead > TimeSpan.Zero ? "ahead of" : "behind")} the "
                + $"clock of {middle.Node}"
        );
    }

    /// <summary>A finding for each file of which as many or more nodes have another text. So one odd file is
    /// named by its own node alone; of two nodes, both report it.</summary>
    public static IEnumerable<UnfitReport> OfFiles(
        NodeId self,
        IReadOnlyDictionary<string, string> own,
        IReadOnlyList<PeerSight> peers
    )
    {
        foreach (var (path, digest) in own)
        {
            var texts = peers
                .Where(p => !p.IsOfOtherRelease && p.Files.ContainsKey(path))
                .ToLookup(p => p.Files[path], p => p.Node);
            var most = texts.Where(same => same.Key != digest).MaxBy(same => same.Count());
            if (most is null || most.Count() <= texts[digest].Count())
                continue;
            yield return new UnfitReport(
                new HostFault(HostFaultKind.File, path).ToString(),
                $"{self} has another text than {Words.List([.. most], 3)}"
            );
        }
    }
}

/// <summary>How far this node's wall clock is ahead of another one.</summary>
/// <param name="Error">The measurement may be wrong by this much, because the answer took time.</param>
public readonly record struct ClockOffset(TimeSpan Ahead, TimeSpan Error)
{
    /// <summary>Hosts that follow a time server differ by milliseconds. Crontabs and the history suffer from
    /// seconds.</summary>
    private static readonly TimeSpan Tolerated = TimeSpan.FromSeconds(2);

    public bool Differs => Ahead.Duration() - Error > Tolerated;

    /// <param name="theirs">The other clock at some moment between the two readings of this one.</param>
    public static ClockOffset Of(DateTimeOffset before, DateTimeOffset theirs, DateTimeOffset after) =>
        new(before - theirs + ((after - before) / 2), (after - before).Duration() / 2);
}
