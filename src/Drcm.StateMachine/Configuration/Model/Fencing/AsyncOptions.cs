namespace Drcm.StateMachine.Configuration.Model.Fencing;

/// <summary>Options with which an agent reports success although the host may still write to its disks. The agents'
/// documentation says so. drcm does not pass them on: without them, the agent waits until the host is off or reset.
/// </summary>
public static class AsyncOptions
{
    private const string EveryAgent = "";

    private static readonly ImmutableArray<(string Agent, string Option, string Why)> Known =
    [
        ("fence_azure_arm", "network_fencing", "the agent reports success when only the host's network is cut off"),
        ("fence_gce", "earlyexit", "the agent reports success while the host is being reset"),
        ("fence_gce", "warntimeout", "the agent reports success even if the host was not reset in time"),
        (EveryAgent, "missing_as_off", "the agent takes a host that its device does not know for switched off"),
    ];

    private const string Method = "method";
    private const string Cycle = "cycle";

    public static FenceDefinition LeftOut(FenceDefinition fence, AgentFacts facts) =>
        fence.Without([.. Of(fence, facts).Select(o => o.Option)]);

    /// <returns>The options of this node, and why they are not passed on.</returns>
    internal static IEnumerable<(string Option, string Why)> Of(FenceDefinition fence, AgentFacts facts)
    {
        var agent = fence.Agent[(fence.Agent.LastIndexOf('/') + 1)..];
        foreach (var (name, option, why) in Known)
        {
            if ((name == EveryAgent || name == agent) && fence.Option(option) is not null)
                yield return (option, why);
        }
        // Agents that can only cycle have that as their default.
        if (fence.Option(Method) == Cycle && facts.Defaults.GetValueOrDefault(Method, Cycle) != Cycle)
            yield return (Method, "with method=cycle, the agent may report success before the host is off");
    }
}
