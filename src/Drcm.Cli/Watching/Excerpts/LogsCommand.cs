using Drcm.StateMachine.Views.Text;

namespace Drcm.Cli.Watching.Excerpts;

/// <summary><c>drcm logs</c>: what a resource and its scripts have logged on all nodes.</summary>
internal static class LogsCommand
{
    private const int DefaultLines = 50;

    public static Command Create()
    {
        var name = new Argument<string>("RESOURCE") { Description = "a resource or a group" };
        var follow = new Option<bool>("--follow", "-f") { Description = "keep printing new lines, also after a move" };
        var lines = new Option<int?>("--lines", "-n")
        {
            Description = $"number of past lines (default {DefaultLines}; {NodeLogs.LinesMax} with --since)",
            HelpName = "N",
        };
        var since = new Option<string>("--since")
        {
            Description = $"only lines since then: {TimeText.Help}",
            HelpName = "TIME",
        };
        var node = new Option<string>("--node") { Description = "only the lines of this node", HelpName = "NAME" };
        var json = new Option<bool>("--json") { Description = "one JSON object per line" };
        var command = new Command("logs", "what a resource and its scripts have logged, on all nodes")
        {
            name,
            follow,
            lines,
            since,
            node,
            json,
        };
        return command.Asking(
            async (parsed, client, cancellationToken) =>
            {
                var first = TimeArgument.Of("--since", parsed.GetValue(since));
                var count = Count(parsed.GetValue(lines)) ?? (first is null ? DefaultLines : null);
                var status = await client.StatusAsync(cancellationToken);
                var request = new LogsRequest(Resources(status, parsed.GetValue(name)!), Since: first);
                var nodes = Nodes(status, parsed.GetValue(node));
                var printer = new LogsPrinter(parsed.Terminal, client, request, nodes, parsed.GetValue(json));
                return await parsed.Terminal.WhileReadAsync(
                    reading => printer.RunAsync(count, parsed.GetValue(follow), reading),
                    cancellationToken
                );
            }
        );
    }

    private static int? Count(int? asked) =>
        asked is < 0 or > NodeLogs.LinesMax
            ? throw Refusal(new($"-n {asked} is out of range", $"use 0 to {NodeLogs.LinesMax}"))
            : asked;

    /// <summary>The resources with that name, or in a group of that name; else those with that unit or address.
    /// </summary>
    private static ImmutableArray<string> Resources(ClusterStatus status, string name)
    {
        var slots = status.Slots.Where(slot => SlotNames.Means(name, slot)).ToList();
        if (slots.Count == 0)
            slots = [.. status.Slots.Where(s => s.Kind is "service" or "ip" && Bare(s.Description) == Bare(name))];
        if (slots.Count == 0)
            throw Refusal(EventNamesKnown.Subject(new EventFilter(null, null, name), status)!);
        return [.. slots.Select(s => s.Resource).Distinct(StringComparer.Ordinal)];

        static string Bare(string text) => text.Split(' ')[^1].Split(["/", ".service"], StringSplitOptions.None)[0];
    }

    private static string[] Nodes(ClusterStatus status, string? asked)
    {
        if (EventNamesKnown.Subject(new EventFilter(null, asked, null), status) is { } unknown)
            throw Refusal(unknown);
        return asked is null ? [.. status.Nodes.Where(n => !n.IsWitness).Select(n => n.Name)] : [asked];
    }

    private static ControlException Refusal(UnknownName unknown) => new(unknown.Error, unknown.Remedy, ExitCodes.Usage);
}
