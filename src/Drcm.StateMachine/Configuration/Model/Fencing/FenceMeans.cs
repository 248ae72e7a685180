namespace Drcm.StateMachine.Configuration.Model.Fencing;

/// <summary>A problem with the way in which a node would be fenced.</summary>
/// <param name="Severity">Error if the fencing fails, or does not release the resources for which it is needed.</param>
/// <param name="What">One clause that names node and agent.</param>
public sealed record FenceFinding(Severity Severity, string What, string Remedy);

/// <summary>How one host would fence a node: its <c>fence</c> line together with the agent that is installed on that
/// host.</summary>
public sealed record FenceMeans(NodeId Node, FenceDefinition Fence, AgentMetadata Agent)
{
    /// <summary>True if a success proves that nothing runs on the node any more.</summary>
    public bool EndsHost => Agent.Facts is { Reach: FenceReach.Power } facts && facts.Knows(Action);

    private string Action => Fence.Reboots ? "reboot" : "off";

    private string Name => $"the fence agent {Fence.Agent} of {Node}";

    /// <summary>One line for people.</summary>
    public string Words =>
        Agent.Facts switch
        {
            { Reach: FenceReach.Power } facts =>
                $"{Node} by {Fence.Agent}: {(Fence.Reboots ? "reset" : "switched off")}, {Limit(facts)}",
            { Reach: FenceReach.Storage } facts =>
                $"{Node} by {Fence.Agent}: cut off its shared storage, {Limit(facts)}; its host still runs",
            _ => $"{Node} by {Fence.Agent}: not at all",
        };

    private string Limit(AgentFacts facts) => $"time limit {facts.ActionLimit(Fence).TotalSeconds:0} s";

    public IEnumerable<FenceFinding> Findings(ClusterDefinition definition)
    {
        if (Agent.Problem is not null)
            yield return new(
                Agent.Facts is null ? Severity.Error : Severity.Warning,
                $"{Name} {Agent.Problem}",
                Agent.Remedy
            );
        if (Agent.Facts is not { } facts)
            yield break;
        if (!facts.Knows(Action))
            yield return new(
                Severity.Error,
                $"{Name} has no action {Action}",
                Fence.Reboots ? "leave action=reboot out" : "write action=reboot"
            );
        if (facts.Reach == FenceReach.Nothing)
            yield return new(
                Severity.Error,
                $"{Name} stops nothing that runs there, and releases nothing",
                "choose an agent that switches the host off"
            );
        foreach (var (option, why) in AsyncOptions.Of(Fence, facts))
        {
            var what = $"{Name} is run without its option {option}: {why}";
            yield return new(Severity.Warning, what, $"remove {option} from fence");
        }
        if (facts.Reach != FenceReach.Storage)
            yield break;
        if (definition is { IsPair: true, GoesAlone: false })
            yield return new(
                Severity.Error,
                $"{Name} cuts off its storage and leaves its host running: neither node continues alone after that",
                "choose an agent that switches the host off, or set arbitration_ip"
            );
        var held = Held(definition).ToArray();
        if (held.Length > 0)
        {
            yield return new(
                Severity.Warning,
                $"{Name} cuts off its storage and leaves its host running: after a crash {string.Join(", ", held)} "
                    + "still waits for its reboot",
                "choose an agent that switches the host off, or write with=filesystem:NAME in [CM_OPTIONS] for each "
                    + "resource that cannot run without that file system"
            );
        }
    }

    /// <summary>Resources that are released only when the host is off or reset.</summary>
    private IEnumerable<ResourceId> Held(ClusterDefinition definition)
    {
        if (definition.Nodes.FirstOrDefault(n => n.Id == Node) is not { } node)
            return [];
        var released = StorageCut.Releases(definition, Fence);
        return definition
            .Resources.Where(r =>
                ReleaseRules.BudgetOf(r, definition.SelfFence) == ReleaseRules.Unbounded
                && ReleaseRules.MayRun(node, r.Id)
                && !released.Contains(r.Id)
            )
            .Select(r => r.Id);
    }
}

/// <summary>What a successful <c>off</c> of a fence agent takes from a node.</summary>
public enum FenceReach
{
    /// <summary>Everything: the host is off, or was reset.</summary>
    Power,

    /// <summary>Only its shared storage (fabric fencing). The host still runs, with its addresses and
    /// programs.</summary>
    Storage,

    /// <summary>Nothing that a resource needs: the agent serves another purpose.</summary>
    Nothing,
}
