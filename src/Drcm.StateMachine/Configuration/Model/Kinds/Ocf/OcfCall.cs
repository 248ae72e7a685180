namespace Drcm.StateMachine.Configuration.Model.Ocf;

/// <summary>How an agent is called: by the OCF resource agent API 1.1, with the variables that Pacemaker
/// sets.</summary>
public static class OcfCall
{
    public const string MetaData = "meta-data";

    public const string ValidateAll = "validate-all";

    /// <summary>A setting for the monitor. Pacemaker takes it from the operation.</summary>
    public const string CheckLevel = "OCF_CHECK_LEVEL";

    public const string Monitor = "monitor";

    /// <summary>Variables for every call of every agent.</summary>
    public static ImmutableArray<string> Common { get; } =
    [$"OCF_ROOT={OcfAgent.Root}", "OCF_RA_VERSION_MAJOR=1", "OCF_RA_VERSION_MINOR=1"];

    /// <returns>Null if agents have no such action.</returns>
    internal static ScriptLine? Of(OcfAgent agent, ScriptedDefinition resource, ScriptAction action)
    {
        var word = action switch
        {
            ScriptAction.Start => "start",
            ScriptAction.Stop => "stop",
            ScriptAction.Watch or ScriptAction.Status => Monitor,
            ScriptAction.CatchUp or ScriptAction.Push => "",
        };
        if (word.Length == 0)
            return null;
        // Agents recognise a probe by its interval of zero.
        var interval = action == ScriptAction.Watch ? KindLayout.Of(resource.Id.Kind).CheckInterval : TimeSpan.Zero;
        return new ScriptLine(agent.Path, word)
        {
            IsOcf = true,
            Environment =
            [
                .. Environment(agent, resource),
                $"OCF_RESKEY_CRM_meta_interval={interval.TotalMilliseconds.ToString(CultureInfo.InvariantCulture)}",
            ],
        };
    }

    /// <summary>The variables for an agent, with the parameters from the row's columns and from the agent's own
    /// line.</summary>
    public static ImmutableArray<string> Environment(OcfAgent agent, ScriptedDefinition resource) =>
        Environment(agent, InstanceOf(resource.Id), Parameters(agent, resource));

    /// <summary>The variables for an agent that no resource belongs to.</summary>
    /// <param name="name">Distinguishes it from other uses of the agent.</param>
    public static ImmutableArray<string> Environment(OcfAgent agent, string name) =>
        Environment(agent, FileName(name), agent.Parameters.Where(p => p.Name != CheckLevel));

    private static ImmutableArray<string> Environment(
        OcfAgent agent,
        string instance,
        IEnumerable<(string Name, string Value)> parameters
    ) =>
        [
            .. Common,
            $"OCF_RESOURCE_PROVIDER={agent.Provider}",
            $"OCF_RESOURCE_TYPE={agent.Type}",
            $"OCF_RESOURCE_INSTANCE={instance}",
            $"{CheckLevel}={agent.Parameters.FirstOrDefault(p => p.Name == CheckLevel).Value ?? "0"}",
            .. parameters.Select(p => $"OCF_RESKEY_{p.Name}={p.Value}"),
        ];

    /// <summary>The parameters from the row's columns and from the agent's own line. If both have the same parameter,
    /// the agent's line has priority.</summary>
    public static IEnumerable<(string Name, string Value)> Parameters(OcfAgent agent, ScriptedDefinition resource) =>
        resource
            .AgentParameters.Where(c => agent.Parameters.All(p => p.Name != c.Name))
            .Concat(agent.Parameters.Where(p => p.Name != CheckLevel));

    /// <summary>Agents use this name for files, and treat the part after a colon as the number of a clone.</summary>
    private static string InstanceOf(ResourceId id) => $"{id.Kind.Word()}-{FileName(id.Nickname)}";

    private static string FileName(string nickname) =>
        string.Concat(
            nickname.Select(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.' ? $"{c}" : $"_{(int)c:x}")
        );
}
