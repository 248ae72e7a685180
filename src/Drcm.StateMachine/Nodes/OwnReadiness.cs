using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Nodes;

/// <summary>What this host lacks for a takeover, and what is wrong between it and the other nodes.</summary>
internal sealed class OwnReadiness
{
    /// <summary>Most findings about resources, and most about the host. The first ones tell enough, and
    /// <c>drcm config check --cluster</c> lists more.</summary>
    private const int CountMax = 8;

    /// <summary>Null until the daemon has looked for the first time.</summary>
    private ImmutableArray<UnfitReport>? _found;

    /// <summary>What the daemon watches all the time.</summary>
    public ImmutableArray<UnfitReport> Watched { get; set; } = [];

    public void See(ImmutableArray<UnfitReport> found) => _found = found;

    /// <summary>The findings for the next keep-alive. Only one that the log lacks has its reason with it: a keep-alive
    /// that grows may be lost on a network with a wrong MTU, and the node would be declared dead for reporting
    /// it.</summary>
    /// <param name="known">This node in the log. After a restart, its findings last until the first look.</param>
    /// <param name="runs">What runs here shows that it can.</param>
    public IEnumerable<UnfitReport> Reports(NodeState? known, Func<string, bool> runs)
    {
        var logged = known?.Unfit ?? Unfitness.None;
        if (logged.IsEmpty && Watched.IsEmpty && _found is not { IsEmpty: false })
            return [];
        var found = _found ?? logged.Keys.Where(LastsUntilLook).Select(what => new UnfitReport(what, ""));
        var kept = Watched
            .UnionBy(found, u => u.What)
            .Where(u => !runs(u.What))
            .GroupBy(u => HostFault.Of(u.What) is null)
            .SelectMany(kind => kind.Take(CountMax))
            .ToArray();
        return kept.Where(u => logged.ContainsKey(u.What))
            .Select(u => u with { Why = "" })
            .Concat(kept.Where(u => !logged.ContainsKey(u.What)).Take(1));
    }

    /// <summary>Which nodes a leader does not hear follows from the keep-alives, and no look finds that.</summary>
    private static bool LastsUntilLook(string what) =>
        UnfitNode.IsOfReadiness(what) && HostFault.Of(what) is not { Kind: HostFaultKind.Unheard };
}
