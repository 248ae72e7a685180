using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Alerts;

/// <summary>Writes the alerts that people receive: what happened, since when, why, what to do, and which commands to
/// type.</summary>
/// <param name="from">The node that writes the alert.</param>
/// <param name="zone">UTC offset of that node's local time.</param>
public sealed class AlertText(NodeId from, TimeSpan zone)
{
    /// <summary>Longest text message. Gateways cut or split longer ones.</summary>
    public const int ShortCharsMax = 140;

    /// <summary>Number of incidents described in full; the others get one line each.</summary>
    private const int FullMax = 5;

    /// <summary>Number of incidents that are named; the others are only counted.</summary>
    private const int NamedMax = 40;

    private const int WrapColumn = 76;

    /// <summary>The name of the cluster; null: it has none.</summary>
    public string? Cluster { get; init; }

    /// <summary>The state that decides which commands are offered.</summary>
    public ClusterState State { get; init; } = ClusterState.Empty;

    private string Tag => Cluster is null ? "" : $"[{Cluster}] ";

    public string Subject(ImmutableArray<AlertItem> items)
    {
        var first = items[0];
        var more = items.Length == 1 ? "" : $" (and {items.Length - 1} more)";
        return $"[drcm] {Tag}{Word(first)}: {first.What}{more}";
    }

    /// <summary>Text for a phone: the worst incident, and the number of others.</summary>
    public string Short(ImmutableArray<AlertItem> items)
    {
        var more = items.Length == 1 ? "" : $" +{items.Length - 1} more";
        var head = $"drcm {Tag}{Word(items[0])}: ";
        var room = ShortCharsMax - head.Length - more.Length;
        var what = items[0].What;
        return $"{head}{(what.Length <= room ? what : what[..(room - 1)] + "…")}{more}";
    }

    /// <param name="bytesMax">Limit of the body in UTF-8. Incidents that do not fit are shortened, then only
    /// counted.</param>
    /// <param name="effects">Keys of the incidents that follow from another one of them. Each gets one line.</param>
    public string Body(
        ImmutableArray<AlertItem> items,
        DateTimeOffset now,
        int bytesMax,
        IReadOnlySet<string>? effects = null
    )
    {
        var own = items.ToLookup(item => effects?.Contains(item.Key) != true);
        items = [.. own[true], .. own[false]];
        var most = (Math.Min(FullMax, own[true].Count()), Math.Min(NamedMax, items.Length));
        for (var (full, named) = most; ; (full, named) = full > 1 ? (full - 1, named) : (full, named / 2))
        {
            var body = Body(items, now, full, named);
            if (Encoding.UTF8.GetByteCount(body) <= bytesMax || (full <= 1 && named <= 1))
                return body;
        }
    }

    private string Body(ImmutableArray<AlertItem> items, DateTimeOffset now, int full, int named)
    {
        var text = new StringBuilder();
        foreach (var item in items.Take(full))
            Full(text, item, now);
        foreach (var item in items.Skip(full).Take(named - full))
            text.Append(CultureInfo.InvariantCulture, $"{Word(item)}: {item.What}, since {Clock(item.Since)}\n");
        if (items.Length > Math.Max(full, named))
            text.Append(
                CultureInfo.InvariantCulture,
                $"and {items.Length - Math.Max(full, named)} more: drcm alerts list\n"
            );
        text.Append(CultureInfo.InvariantCulture, $"\n-- \ndrcm on {from}, {Clock(now)}. ");
        if (items.FirstOrDefault(i => i.Step != AlertStep.Recovered && i.Kind != IncidentKind.Test) is { } open)
        {
            text.Append("Sent again every 4 hours while it lasts, and once\nwhen it is over.");
            // Without a quorum nothing can be silenced any more.
            if (open.Kind != IncidentKind.NoQuorum)
                text.Append(
                    CultureInfo.InvariantCulture,
                    $" To silence it: drcm alerts silence {SilenceName(open)} 8h"
                );
        }
        text.Append('\n');
        return text.ToString();
    }

    private void Full(StringBuilder text, AlertItem item, DateTimeOffset now)
    {
        text.Append(CultureInfo.InvariantCulture, $"{Word(item)}: {item.What}\n\n");
        var isOver = item.Step == AlertStep.Recovered;
        Part(
            text,
            isOver ? "was" : "since",
            isOver
                ? $"{Clock(item.Since)} until {Clock(item.At)}"
                : $"{Clock(item.Since)} ({Words.Span(now - item.Since)} ago)"
        );
        Part(text, "why", item.Why);
        if (!isOver)
        {
            var help = AlertHelp.Of(item.Kind, item.Subject, State);
            Part(text, "do", help.Do);
            for (var i = 0; i < help.Type.Length; i++)
                text.Append(CultureInfo.InvariantCulture, $"  {(i == 0 ? "type" : ""), -7} {help.Type[i]}\n");
        }
        text.Append('\n');
    }

    private static void Part(StringBuilder text, string name, string value)
    {
        var column = 0;
        foreach (var word in value.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            if (column == 0 || column + word.Length >= WrapColumn)
            {
                text.Append(
                    CultureInfo.InvariantCulture,
                    $"{(column == 0 ? "" : "\n")}  {(column == 0 ? name : ""), -7}"
                );
                column = 9;
            }
            text.Append(' ').Append(word);
            column += word.Length + 1;
        }
        if (column > 0)
            text.Append('\n');
    }

    private static string Word(AlertItem item) =>
        item.Step switch
        {
            AlertStep.Recovered => "over",
            AlertStep.Repeated => $"still {item.Severity.ToString().ToLowerInvariant()}",
            AlertStep.Opened => item.Severity.ToString().ToLowerInvariant(),
        };

    /// <summary>Name that a silence uses for this incident.</summary>
    private static string SilenceName(AlertItem item) =>
        SlotId.TryParse(item.Subject, out var slot) ? slot.Resource.ToString()
        : item.Kind is IncidentKind.NoSpareVoter or IncidentKind.Undelivered ? "all"
        : item.Subject;

    private string Clock(DateTimeOffset at) =>
        at.ToOffset(zone).ToString("yyyy-MM-dd HH:mm:ss zzz", CultureInfo.InvariantCulture);
}
