using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.Decisions.Members;

/// <summary>Records invitations and their tokens. A node gives the key away only after that is in the log.</summary>
internal static class JoinReports
{
    public static void Run(Plan plan, ReportJoin report)
    {
        if (plan.State.Level < FeatureLevel.Fourth)
        {
            plan.Refuse(Upgrade.NeedsAll);
            return;
        }
        var from = Words.Clip(report.From);
        ClusterEvent happened = report.News switch
        {
            JoinNews.Invited => new JoinInvited(report.Node),
            JoinNews.Admitted => new JoinAdmitted(report.Node, from),
            JoinNews.Refused => new JoinRefused(report.Node, from),
        };
        plan.Emit(happened, $"{report.Node} {report.What}");
    }
}
