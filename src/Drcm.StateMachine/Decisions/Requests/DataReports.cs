using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.Decisions.Requests;

/// <summary>The events for what nodes report about data that they keep or destroy.</summary>
internal static class DataReports
{
    public static void Run(Plan plan, ReportSetAside report)
    {
        var data = report.Data;
        var end = data.Until is { } until
            ? string.Create(CultureInfo.InvariantCulture, $"until {until.UtcDateTime:yyyy-MM-dd HH:mm} UTC")
            : "until an operator removes them";
        Emit(
            plan,
            new DataSetAside(report.Node, data),
            $"{report.Node} keeps data of {data.Subject} in {data.Path} ({Words.Size(data.Bytes)}) {end}: "
                + data.Reason
        );
    }

    public static void Run(Plan plan, ReportRemoved report) =>
        Emit(
            plan,
            new DataRemoved(report.Node, report.Path),
            $"{report.Node} no longer keeps {report.Path}: {report.How}"
        );

    public static void Run(Plan plan, ReportReplaced report) =>
        Emit(
            plan,
            new DataReplaced(report.Node, report.Subject, report.Path, report.Ground),
            $"{report.Node} replaces data of {report.Subject} in {report.Path}: "
                + (report.Ground == ReplacementGround.Confirmed ? $"confirmed by {report.Why}" : report.Why)
        );

    private static void Emit(Plan plan, ClusterEvent happened, string reason)
    {
        if (plan.State.Level < FeatureLevel.Fifth)
            plan.Refuse(Upgrade.NeedsAll);
        else
            plan.Emit(happened, reason);
    }
}
