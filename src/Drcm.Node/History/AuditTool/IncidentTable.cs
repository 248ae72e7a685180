using Drcm.StateMachine;
using Drcm.StateMachine.Views.History;

namespace Drcm.Node.History.AuditTool;

/// <summary>The outages of a period for people: one row for all that began together, for one reason.</summary>
internal sealed class IncidentTable
{
    /// <summary>Number of resources that a row names; the others are only counted.</summary>
    private const int NamesMax = 4;

    /// <summary>Outages of one incident begin within this time: resources stop in order, and checks need a
    /// moment.</summary>
    private static readonly TimeSpan Together = TimeSpan.FromSeconds(10);

    /// <summary>If everything has run again for longer, the next outage is a new incident.</summary>
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(1);

    /// <summary>The event that has caused an incident is searched in this many entries before it.</summary>
    private const int EntriesBefore = 20;

    private readonly List<List<OutageLine>> _incidents = [];
    private readonly AuditQueries _history;
    private readonly Outages _felt;
    private readonly Dictionary<string, HashSet<string>> _involved = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Slot, long Index), string?> _nodes = [];
    private readonly ILookup<string?, EventLine> _failures;

    /// <param name="outages">Of slots and groups.</param>
    public IncidentTable(AuditQueries history, AuditSpan span, Outages felt, IEnumerable<OutageLine> outages)
    {
        (_history, _felt) = (history, felt);
        _failures = history
            .Effective(span.After + 1, span.UpTo, null, "resource.failed")
            .Where(Outages.IsOfStart)
            .ToLookup(f => f.Slot, StringComparer.Ordinal);
        var recent = new List<List<OutageLine>>();
        foreach (var outage in outages.OrderBy(o => o.From).ThenBy(o => o.Slot, StringComparer.Ordinal))
        {
            recent.RemoveAll(incident => outage.From - incident[0].From > Together);
            if (recent.FindLast(incident => Fits(incident, outage)) is { } known)
                known.Add(outage);
            else
            {
                _incidents.Add([outage]);
                recent.Add(_incidents[^1]);
            }
        }
    }

    /// <param name="isLongestFirst">False: the oldest first.</param>
    public string Render(AuditQuestion question, bool isLongestFirst) =>
        _incidents.Count == 0
            ? "There were none.\n"
            : question.Table(
                [
                    ["FROM", "LASTED", "CAUSE", "ENDED BY", "WHAT, AND WHY"],
                    .. _incidents
                        .OrderByDescending(incident => isLongestFirst ? incident.Max(o => o.Seconds) : 0)
                        .Select(Row),
                ],
                alignsNumbers: true
            );

    /// <summary>These causes follow from something else, if anything else happens at that time.</summary>
    /// <returns>0 for all other causes. The higher the number, the less the cause explains.</returns>
    private static int Effect(OutageLine outage) =>
        outage.Cause switch
        {
            "primary" => 1,
            "check" => 2,
            "stopped" => 3,
            _ => 0,
        };

    /// <summary>After a pause, an operator has given another command, or a primary has a fault of its own. What stops
    /// first belongs to what follows.</summary>
    private bool Fits(List<OutageLine> incident, OutageLine next)
    {
        var pause = next.Cause is "operator" or "primary" or "stopped" ? TimeSpan.Zero : PauseMax;
        return incident.Exists(o => !(next.From - o.Until > (o.Why == next.Why ? PauseMax : pause)))
            && (Effect(next) > 0 || incident.Find(o => Effect(o) == 0) is not { } lead || lead.Cause == next.Cause)
            && incident.Exists(o => AreLinked(o, next));
    }

    /// <summary>Whether two outages of the same time can have one cause.</summary>
    private bool AreLinked(OutageLine a, OutageLine b)
    {
        if (a.Why == b.Why || Involved(a.Slot).Overlaps(Involved(b.Slot)))
            return true;
        // drcm does not know what a check depends on, and a stop may be for any resource of its node.
        if (a.Cause is "check" or "stopped" || b.Cause is "check" or "stopped")
            return NodeOf(a) == NodeOf(b);
        if (IsOwn(a) || IsOwn(b) || (a.Cause, b.Cause) is ("primary", "primary"))
            return false;
        return (IsOfCluster(a) && IsOfCluster(b)) || NodeOf(a) == NodeOf(b);
    }

    /// <summary>The fault is in the resource itself.</summary>
    private static bool IsOwn(OutageLine outage) => outage.Cause is Outages.RepairCause or "failures" or "failed_stop";

    /// <summary>One such cause can stop resources on several nodes.</summary>
    private static bool IsOfCluster(OutageLine outage) =>
        outage.Cause is "operator" or "configuration" or "failback" or "first_start" or "reboot" or "gap";

    /// <summary>A slot or group, and the slots that it needs.</summary>
    private HashSet<string> Involved(string subject) =>
        _involved.TryGetValue(subject, out var known)
            ? known
            : _involved[subject] = new([subject, .. _felt.MembersOf(subject)], StringComparer.Ordinal);

    /// <summary>The node on which the outage began. Its own entry may already have the next owner.</summary>
    private string? NodeOf(OutageLine outage)
    {
        (string Slot, long Index) key = (outage.BecauseOf ?? outage.Slot, outage.Index - 1);
        return _nodes.TryGetValue(key, out var known)
            ? known
            : _nodes[key] = _history.NewestOwnership(key.Slot, key.Index)?.Owner;
    }

    private static string Lasted(OutageLine outage) =>
        outage.IsExact ? TimelineReport.Seconds(outage.Seconds)
        : outage.Seconds > 0 ? $"over {TimelineReport.Seconds(outage.Seconds)}"
        : "unknown";

    private string[] Row(List<OutageLine> incident)
    {
        var lead = incident.OrderBy(Effect).ThenByDescending(o => o.Seconds).First();
        var longest = incident.MaxBy(o => o.Seconds)!;
        var end = incident.Exists(o => o.Until is null)
            ? "(it lasts)"
            : incident.OrderByDescending(o => o.Seconds).FirstOrDefault(o => o.Owner is not null)?.Owner ?? "-";
        return
        [
            TimelineReport.Stamp(incident[0].From),
            Lasted(longest),
            lead.Cause.Replace('_', ' '),
            end,
            $"{Names(incident)}: {Origin(incident, lead) ?? lead.Why}{FailedStarts(incident)}",
        ];
    }

    /// <summary>The beginning of the event that explains more than the stop of any resource; null: none.</summary>
    private string? Origin(List<OutageLine> incident, OutageLine lead)
    {
        if (lead.Cause != "operator")
            return null;
        var first = incident.Where(o => o.Cause != "check").Min(o => o.Index);
        var origin = _history
            .Effective(first - EntriesBefore, first, null, "cluster.stop_requested", "cluster.start_requested")
            .LastOrDefault();
        return origin is { Event: "cluster.stop_requested" } ? origin.Reason.Split(": ")[0] : null;
    }

    /// <summary>A group stands for its members.</summary>
    private string Names(List<OutageLine> incident)
    {
        var groups = incident.Select(o => o.Slot).Where(ClientNeeds.IsGroup).ToList();
        var slots = incident.Select(o => o.Slot).Except(groups).Except(groups.SelectMany(_felt.MembersOf));
        return Words.List([.. groups.Concat(slots).Distinct(StringComparer.Ordinal)], NamesMax);
    }

    private string FailedStarts(List<OutageLine> incident) =>
        incident
            .SelectMany(o => _failures[o.Slot].Where(f => f.At >= o.From && !(f.At > o.Until)))
            .OrderBy(f => f.Index)
            .ToArray() switch
        {
            [] => "",
            [var one] => $". Then {one.Slot}: {one.Detail}",
            [.., var last] all => $". Then {all.Length} starts failed, last {last.Slot}: {last.Detail}",
        };
}
