using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Text;

namespace Drcm.Cli.Watching.Excerpts;

/// <summary><c>drcm logs</c>: what a resource and its scripts have logged on all nodes.</summary>
internal static class LogsCommand
{
    private const int DefaultLines = 50;

    public static Command Create()
    {
        var name = new Argument<string>("RESOURCE") { Description = "a resource, a group, or a checked service" };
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
                var names = await NamesAsync(client, status, parsed.GetValue(name)!, cancellationToken);
                var request = new LogsRequest(names, Since: first);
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

    /// <summary>The resources with that name, or in a group of that name; else those with that unit or address; else
    /// the checks.</summary>
    private static async Task<ImmutableArray<string>> NamesAsync(
        ControlClient client,
        ClusterStatus status,
        string name,
        CancellationToken cancellationToken
    )
    {
        var slots = status.Slots.Where(slot => SlotNames.Means(name, slot)).ToList();
        if (slots.Count == 0)
            slots = [.. status.Slots.Where(s => s.Kind is "service" or "ip" && Bare(s.Description) == Bare(name))];
        if (slots.Count > 0)
            return [.. slots.Select(s => s.Resource).Distinct(StringComparer.Ordinal)];
        return Checks(await DefinitionAsync(client, cancellationToken), name) is [_, ..] checks
            ? checks
            : throw Refusal(EventNamesKnown.Subject(new EventFilter(null, null, name), status)!);
    }

    /// <summary>The checks with that name, or whose unit or process has it.</summary>
    internal static ImmutableArray<string> Checks(ClusterDefinition? definition, string name) =>
        [
            .. from check in definition?.Checks ?? []
            let isNamed = name == check.Name || name == check.Nickname
            let isProgram = CheckTarget.Parse(check.Target) is { Kind: CheckKind.Service or CheckKind.Process }
            where isNamed || (isProgram && Bare(check.Target) == Bare(name))
            select check.Name,
        ];

    /// <returns>Null: the daemon has none, or is of a release whose state this drcm cannot read.</returns>
    private static async Task<ClusterDefinition?> DefinitionAsync(ControlClient client, CancellationToken stop)
    {
        try
        {
            return (await client.StateAsync(stop)).ToState().Definition;
        }
        catch (Exception e) when (e is ControlException or StateSnapshotException)
        {
            return null;
        }
    }

    private static string Bare(string text) => text.Split(' ')[^1].Split(["/", ".service"], StringSplitOptions.None)[0];

    private static string[] Nodes(ClusterStatus status, string? asked)
    {
        if (EventNamesKnown.Subject(new EventFilter(null, asked, null), status) is { } unknown)
            throw Refusal(unknown);
        return asked is null ? [.. status.Nodes.Where(n => !n.IsWitness).Select(n => n.Name)] : [asked];
    }

    private static ControlException Refusal(UnknownName unknown) => new(unknown.Error, unknown.Remedy, ExitCodes.Usage);
}
