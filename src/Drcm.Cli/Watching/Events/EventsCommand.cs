using System.Text.Json;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Text;

namespace Drcm.Cli.Watching.Events;

/// <summary><c>drcm events</c>: the committed events, live.</summary>
internal static class EventsCommand
{
    private const int DefaultLast = 20;

    public static Command Create()
    {
        var events = new Command("events", "the last decisions of the cluster, with their reasons");
        var follow = new Option<bool>("--follow", "-f")
        {
            Description = "keep printing new events, also after a restart of the daemon",
        };
        var last = new Option<int?>("--lines", "-n")
        {
            Description = $"number of past events (default {DefaultLast}; all with --since or --after)",
            HelpName = "N",
        };
        var since = new Option<string>("--since")
        {
            Description = $"only events since then: {TimeText.Help}",
            HelpName = "TIME",
        };
        var until = new Option<string>("--until") { Description = "only events up to then", HelpName = "TIME" };
        var after = new Option<long?>("--after")
        {
            Description = "only events after this index, to continue where you stopped",
            HelpName = "INDEX",
        };
        var resource = new Option<string>("--resource")
        {
            Description = "only events about this kind:nickname, nickname or group:nickname",
            HelpName = "NAME",
        };
        var node = new Option<string>("--node") { Description = "only events about this node", HelpName = "NAME" };
        var type = new Option<string>("--type")
        {
            Description = "only events of this name (node.down) or family (node)",
            HelpName = "NAME",
        };
        var json = new Option<bool>("--json") { Description = "one JSON object per line: docs/events.md" };
        foreach (var option in new Option[] { follow, last, since, until, after, resource, node, type, json })
            events.Options.Add(option);
        events.Asking(
            async (parsed, client, cancellationToken) =>
            {
                var request = new EventsRequest(
                    After: After(parsed.GetValue(after)),
                    Follow: parsed.GetValue(follow),
                    Since: TimeArgument.Of("--since", parsed.GetValue(since)),
                    Until: TimeArgument.Of("--until", parsed.GetValue(until), TimeRange.Any),
                    Node: parsed.GetValue(node),
                    Resource: parsed.GetValue(resource),
                    Type: parsed.GetValue(type)
                );
                if (EventNamesKnown.Type(request.Type) is { } unknown)
                    throw Refusal(unknown);
                var isBounded = request.Since is not null || parsed.GetValue(after) is not null;
                request = request with { Last = Last(parsed.GetValue(last), isBounded) };
                return await parsed.Terminal.WhileReadAsync(
                    reading => PrintAsync(parsed.Terminal, client, request, parsed.GetValue(json), reading),
                    cancellationToken
                );
            }
        );
        // Both share their options, so that it does not matter whether one stands before or after "tail".
        var tail = new Command("tail", "the same as drcm events") { Hidden = true, Action = events.Action };
        foreach (var option in events.Options)
            tail.Options.Add(option);
        events.Add(tail);
        return events;
    }

    private static async Task<int> PrintAsync(
        Terminal terminal,
        ControlClient client,
        EventsRequest request,
        bool asJson,
        CancellationToken cancellationToken
    )
    {
        UnknownName? unknown = null;
        if (request.Node is not null || request.Resource is not null)
        {
            var status = await client.StatusAsync(cancellationToken);
            request = request with { Resource = EventNamesKnown.Meant(request.Resource, status) };
            var filter = EventFilter.Of(request);
            unknown = EventNamesKnown.Subject(filter, status);
            request = request with { GroupMembers = filter.In(status).Members };
        }
        if (unknown is not null && request.Follow)
            throw Refusal(unknown);
        var wasAny = false;
        var tail = new EventTail(client, lost =>
            terminal.Error.WriteLine($"drcm: {lost.Message}; waiting until it answers again")
        );
        var lines = tail.ReadAsync(request, cancellationToken);
        if (!asJson && terminal.IsPerson)
            lines = FoldedTail.ReadAsync(lines, await client.StatusAsync(cancellationToken), cancellationToken);
        await foreach (var line in lines)
        {
            wasAny |= line.Event != EventLines.GapName;
            terminal.Out.WriteLine(
                asJson ? JsonSerializer.Serialize(line, ControlJson.Default.EventLine) : EventText.Line(terminal, line)
            );
        }
        // A removed node or resource still has old events. A name without any events is a mistake.
        if (!wasAny && unknown is not null)
            throw Refusal(unknown);
        return ExitCodes.Success;
    }

    private static ControlException Refusal(UnknownName unknown) => new(unknown.Error, unknown.Remedy, ExitCodes.Usage);

    private static long After(long? asked) =>
        asked is < 0
            ? throw new ControlException(
                $"--after {asked} is out of range",
                "indexes begin at 1; 0 stands before the first",
                ExitCodes.Usage
            )
            : asked ?? 0;

    private static int? Last(int? asked, bool isBounded)
    {
        if (asked is < 0 or > ControlProtocol.LastEventsMax)
        {
            throw new ControlException(
                $"-n {asked} is out of range",
                $"use 0 to {ControlProtocol.LastEventsMax}, or --since for more",
                ExitCodes.Usage
            );
        }
        return asked ?? (isBounded ? null : DefaultLast);
    }
}
