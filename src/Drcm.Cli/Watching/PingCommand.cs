using System.Text.Json;

namespace Drcm.Cli.Watching;

/// <summary><c>drcm ping</c>: whether the daemon answers, and which nodes it receives keep-alives from.</summary>
internal static class PingCommand
{
    public static Command Create()
    {
        var json = CommonOptions.Json();
        return new Command("ping", "nodes that this node receives keep-alives from") { json }.Asking(
            async (parsed, client, cancellationToken) =>
            {
                var answer = await client.PingAsync(cancellationToken);
                if (parsed.GetValue(json))
                    parsed.Terminal.Out.WriteLine(JsonSerializer.Serialize(answer, ControlJson.Default.PingAnswer));
                else
                    foreach (
                        var line in answer.Nodes.SelectMany(n => n.Paths.Select(Line).Prepend(Line(n, answer.Node)))
                    )
                        parsed.Terminal.Out.WriteLine(line);
                return answer.Nodes.All(node => node.Answers) ? ExitCodes.Success : ExitCodes.Failed;
            }
        );
    }

    private static string Line(PathLine path)
    {
        var way = $"  {path.From} - {path.To}: ";
        if (path.HeardMs is not { } heard)
            return way + "DEAD, nothing was received over it";
        var ago = heard.ToString("0", CultureInfo.InvariantCulture);
        return way + (path.IsAlive ? $"heard {ago} ms ago" : $"DEAD, nothing for {ago} ms");
    }

    private static string Line(PingLine node, string self)
    {
        if (node.Name == self)
            return $"{node.Name} at {node.Address}: answers on its control socket";
        if (node.HeardMs is not { } heard)
            return $"{node.Name} at {node.Address}: never heard";
        var ago = heard.ToString("0", CultureInfo.InvariantCulture);
        var lost = node.LostPercent is { } percent ? $", {percent} % lost" : "";
        return node.Answers
            ? $"{node.Name} at {node.Address}: heard {ago} ms ago{lost}"
            : $"{node.Name} at {node.Address}: silent for {ago} ms";
    }
}
