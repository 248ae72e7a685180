namespace Drcm.StateMachine.Configuration.Model.Ocf;

/// <summary>Checks whether a host has the agent of a row, and has the agent check the row.</summary>
public static class OcfCheck
{
    /// <summary>Parameters that every agent accepts. They make it trace its commands.</summary>
    private static readonly ImmutableArray<string> OfEveryAgent = ["trace_ra", "trace_file", "trace_dir"];

    public static string NeedsPromotion(OcfAgent agent) =>
        $"{agent} does its work only when one of several instances is promoted, which drcm does not do; "
        + "use an agent that runs on one node at a time";

    /// <summary>Why an agent that is installed here cannot be used: it needs promotion. Null if there is no such
    /// agent.</summary>
    public static string? WhyNotRun(ClusterDefinition definition, IHostFacts host) =>
        definition
            .Resources.OfType<ScriptedDefinition>()
            .Select(r => r.Agent)
            .OfType<OcfAgent>()
            .FirstOrDefault(a =>
                host.Stat(a.Path) is { IsDirectory: false } && host.AskOcf(a.Path).NeedsPromotion(a.Type)
            )
            is { } agent
            ? NeedsPromotion(agent)
            : null;

    internal static IEnumerable<Diagnostic> Of(
        OcfAgent agent,
        ScriptedDefinition resource,
        SourceMap sources,
        IHostFacts host
    )
    {
        var at = sources.Of(resource.Id, "resource_script");
        if (Missing(agent, host) is { } missing)
            return
            [
                Diagnostic.Error(at, $"the OCF agent {agent} of {resource.Id} is not installed", missing) with
                {
                    Prevents = resource.Id,
                },
            ];
        var metadata = host.AskOcf(agent.Path);
        if (metadata.Problem is not null)
            return
            [
                Diagnostic.Error(
                    at,
                    $"the OCF agent {agent} of {resource.Id} {metadata.Problem}",
                    $"run OCF_ROOT={OcfAgent.Root} {agent.Path} {OcfCall.MetaData}, and install what it needs"
                ) with
                {
                    Prevents = resource.Id,
                },
            ];
        if (metadata.NeedsPromotion(agent.Type))
            return [Diagnostic.Error(at, NeedsPromotion(agent), "drcm agents list shows what is installed")];
        Diagnostic[] found =
        [
            .. Parameters(agent, resource, metadata).Select(f => Diagnostic.Error(at, f.What, f.Remedy)),
        ];
        if (found.Length > 0 || host.Validate(agent.Path, OcfCall.Environment(agent, resource)) is not { } problem)
            return found;
        // The disk with the files of the resource may be mounted on another node now.
        return
        [
            Diagnostic.Warning(
                at,
                $"{agent} of {resource.Id} says: {problem}",
                "if that is not only so because another node has it now, correct the row or this host"
            ) with
            {
                Prevents = MissingProgram(problem) is null ? null : resource.Id,
                Missing = MissingProgram(problem) ?? "",
            },
        ];
    }

    /// <summary>The program in the message of <c>check_binary</c>, the function with which agents look for their
    /// programs; null: the problem is another one.</summary>
    private static string? MissingProgram(string problem) =>
        problem.Split("couldn't find command: ") is [_, var rest] ? rest.Split(' ', '\n')[0].Trim('"') : null;

    /// <returns>The remedy; null if the agent is installed.</returns>
    private static string? Missing(OcfAgent agent, IHostFacts host)
    {
        if (host.Stat(agent.Path) is { IsDirectory: false })
            return null;
        var others = host.Names($"{OcfAgent.Directory}/{agent.Provider}");
        return others.IsEmpty ? $"the package {PackageOf(agent.Provider)} has it: install it on every node"
            : Nearest.To(agent.Type, others) is { } near ? $"did you mean ocf:{agent.Provider}:{near}?"
            : "install it on every node, or choose one that drcm agents list shows";
    }

    private static string PackageOf(string provider) =>
        provider == "pacemaker" ? "pacemaker-resource-agents" : "resource-agents";

    private static IEnumerable<(string What, string Remedy)> Parameters(
        OcfAgent agent,
        ScriptedDefinition resource,
        OcfMetadata metadata
    )
    {
        var known = metadata.Parameters.Select(p => p.Name).ToImmutableSortedSet(StringComparer.Ordinal);
        foreach (
            var (name, _) in agent.Parameters.Where(p =>
                p.Name != OcfCall.CheckLevel && !known.Contains(p.Name) && !OfEveryAgent.Contains(p.Name)
            )
        )
            yield return (
                $"{agent} has no parameter {name}",
                $"{Nearest.Remedy(name, known)}; drcm agents show {agent} describes them"
            );
        var given = OcfCall
            .Parameters(agent, resource)
            .Select(p => p.Name)
            .ToImmutableSortedSet(StringComparer.Ordinal);
        foreach (
            var parameter in metadata.Parameters.Where(p =>
                p is { IsRequired: true, Default: "" } && !given.Contains(p.Name)
            )
        )
            yield return (
                $"{agent} of {resource.Id} needs the parameter {parameter.Name} ({parameter.Short})",
                $"add {parameter.Name}=VALUE behind {agent}"
            );
    }
}
