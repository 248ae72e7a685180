using System.Text.Json.Serialization;
using Drcm.StateMachine.Configuration.Model.Ocf;

namespace Drcm.Cli.Configuration.Agents;

/// <summary>What <c>drcm agents list --json</c> prints.</summary>
internal sealed record AgentList(ImmutableArray<AgentLine> Agents);

/// <param name="Agent">Name of the agent as in a <c>resource_script</c>.</param>
/// <param name="Description">One line; empty: the agent has no metadata.</param>
/// <param name="Supported">False: the agent needs promotion.</param>
internal sealed record AgentLine(string Agent, string Description, bool Supported);

/// <summary>What <c>drcm agents show --json</c> prints.</summary>
internal sealed record AgentReport(
    string Agent,
    string Version,
    bool Supported,
    string Description,
    string LongDescription,
    ImmutableArray<ParameterReport> Parameters,
    ImmutableArray<ActionReport> Actions
)
{
    public static AgentReport Of(OcfAgent agent, OcfMetadata metadata) =>
        new(
            agent.ToString(),
            metadata.Version,
            !metadata.NeedsPromotion(agent.Type),
            metadata.Short,
            metadata.Long,
            [
                .. metadata.Parameters.Select(p => new ParameterReport(
                    p.Name,
                    p.Type,
                    p.Default,
                    p.IsRequired,
                    p.Short,
                    p.Long
                )),
            ],
            [.. metadata.Actions.Select(a => new ActionReport(a.Name, a.Timeout?.TotalSeconds))]
        );
}

internal sealed record ParameterReport(
    string Name,
    string Type,
    string Default,
    bool Required,
    string Description,
    string LongDescription
);

/// <param name="TimeoutSeconds">Timeout that the agent advises; null: none.</param>
internal sealed record ActionReport(string Name, double? TimeoutSeconds);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true)]
[JsonSerializable(typeof(AgentList))]
[JsonSerializable(typeof(AgentReport))]
internal sealed partial class AgentsJson : JsonSerializerContext;
