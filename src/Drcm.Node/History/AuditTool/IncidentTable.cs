using Drcm.StateMachine;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Text;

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

    private readonly List<List<OutageLine>> _incidents = [];
    private readonly ClientOutages _felt;
    private readonly ILookup<string, FailureRow> _failures;

    /// <param name="outages">Of slots and groups.</param>
    public IncidentTable(AuditQueries history, AuditSpan span, ClientOutages felt, IEnumerable<OutageLine> outages)
    {
        _felt = felt;
        _failures = history.Failures(span.After, span.UpTo).Where(f => f is { IsOfStart: true, IsRepaired: false })
            .ToLookup(f => f.Slot, StringComparer.Ordinal);
        var recent = new List<List<OutageLine>>();
        foreach (var outage in outages.OrderBy(o => o.From).ThenBy(o => o.Slot, StringComparer.Ordinal))
        {
            recent.RemoveAll(incident => outage.From - incident[0].From > Together);
            if (recent.Find(incident => Fits(incident, outage)) is { } known) known.Add(outage);
            else
            {
                _incidents.Add([outage]);
                recent.Add(_incidents[^1]);
            }
        }
    }

    /// <param name="isLongestFirst">False: the oldest first.</param>
    public string Render(bool isLongestFirst) => _incidents.Count == 0 ? "There were none.\n" : TextColumns.Render(
    [
        ["FROM", "LASTED", "CAUSE", "ENDED BY", "WHAT, AND WHY"],
        .. _incidents.OrderByDescending(incident => isLongestFirst ? incident.Max(o => o.Seconds) : 0).Select(Row),
    ], alignsNumbers: true);

    /// <summary>These causes follow from something else, if anything else happens at that time.</summary>
    private static bool IsEffect(OutageLine outage) => outage.Cause is "stopped" or "check" or "primary";

    private static bool Fits(List<OutageLine> incident, OutageLine next) =>
        incident.Exists(o => !(next.From - o.Until > PauseMax))
        && Lead(incident) is var lead && (lead.Cause == next.Cause || IsEffect(lead) || IsEffect(next));

    private static OutageLine Lead(List<OutageLine> incident) => incident.Find(o => !IsEffect(o)) ?? incident[0];

    private static string Lasted(OutageLine outage) => outage.IsExact ? TimelineReport.Seconds(outage.Seconds)
        : outage.Seconds > 0 ? $"over {TimelineReport.Seconds(outage.Seconds)}"
        : "unknown";

    private string[] Row(List<OutageLine> incident)
    {
        var lead = Lead(incident);
        var longest = incident.MaxBy(o => o.Seconds)!;
        var end = incident.Exists(o => o.Until is null) ? "(it lasts)"
            : incident.OrderByDescending(o => o.Seconds).FirstOrDefault(o => o.Owner is not null)?.Owner ?? "-";
        return
        [
            TimelineReport.Stamp(incident[0].From), Lasted(longest), lead.Cause.Replace('_', ' '), end,
            $"{Names(incident)}: {lead.Why}{FailedStarts(incident)}",
        ];
    }

    /// <summary>A group stands for its members.</summary>
    private string Names(List<OutageLine> incident)
    {
        var groups = incident.Select(o => o.Slot).Where(ClientNeeds.IsGroup).ToList();
        var slots = incident.Select(o => o.Slot).Except(groups).Except(groups.SelectMany(_felt.MembersOf));
        return Words.List([.. groups.Concat(slots).Distinct(StringComparer.Ordinal)], NamesMax);
    }

    private string FailedStarts(List<OutageLine> incident) =>
        incident.SelectMany(o => _failures[o.Slot].Where(f => f.At >= o.From && !(f.At > o.Until)))
            .OrderBy(f => f.Index).ToArray() switch
        {
            [] => "",
            [var one] => $". Then {one.Slot}: {one.Detail}",
            [.., var last] all => $". Then {all.Length} starts failed, last {last.Slot}: {last.Detail}",
        };
}
