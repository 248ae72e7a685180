using Drcm.StateMachine.Configuration.Model.Ocf;

namespace Drcm.Cli.Configuration.Agents;

/// <summary>What <c>drcm agents show</c> prints for people.</summary>
internal static class AgentPage
{
    private const int Indent = 4;

    private static readonly string[] Actions = ["start", "stop", "monitor"];

    public static string Of(Terminal terminal, OcfAgent agent, OcfMetadata metadata)
    {
        var page = new StringBuilder($"{terminal.Bold(agent.ToString())}: {metadata.Short}\n");
        if (metadata.NeedsPromotion(agent.Type))
            page.Append('\n').Append(terminal.Paragraphs($"Not supported: {OcfCheck.NeedsPromotion(agent)}.", 0));
        page.Append('\n').Append(terminal.Paragraphs(metadata.Long, 0));
        page.Append($"\n{terminal.Bold("Parameters")}\n");
        // Required parameters come first.
        foreach (var parameter in metadata.Parameters.OrderBy(p => !p.IsRequired))
        {
            var facts =
                parameter.IsRequired ? "required"
                : parameter.Default.Length > 0 ? $"default {parameter.Default}"
                : "optional";
            page.Append($"\n  {terminal.Bold(parameter.Name)} ({parameter.Type}, {facts})\n")
                .Append(terminal.Paragraphs(parameter.Long.Length > 0 ? parameter.Long : parameter.Short, Indent));
        }
        var advised = Actions
            .Select(a => (Action: a, Time: metadata.TimeoutOf(a)))
            .Where(a => a.Time is not null)
            .Select(a => $"{a.Action} {a.Time!.Value.TotalSeconds:0.#} s")
            .ToArray();
        if (advised.Length > 0)
            page.Append($"\n{terminal.Bold("Timeouts")} {string.Join(", ", advised)}\n");
        return page.ToString();
    }
}
