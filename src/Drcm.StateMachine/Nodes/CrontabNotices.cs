using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Nodes;

/// <summary>Missed and running jobs of crontabs that this node has noticed, until the log contains them.</summary>
internal sealed class CrontabNotices
{
    private readonly List<CrontabReport> _reports = [];

    public void Add(CrontabReport report)
    {
        _reports.RemoveAll(r => r.Slot == report.Slot && r.News == report.News);
        if (_reports.Count >= CrontabReport.CountMax)
            _reports.RemoveAt(0);
        _reports.Add(report with { Detail = Words.Clip(report.Detail) });
    }

    public ImmutableArray<CrontabReport> Untold(ClusterState state)
    {
        _reports.RemoveAll(r => IsTold(state, r));
        return [.. _reports];
    }

    private static bool IsTold(ClusterState state, CrontabReport report)
    {
        if (state.Definition is null)
            return false;
        if (!state.Slots.TryGetValue(report.Slot, out var slot))
            return true;
        var record = CrontabRecords.Of(state, report.Slot);
        return report.News switch
        {
            CrontabNews.Missed => record.MissedAt >= report.Token || slot.Token > report.Token,
            CrontabNews.Interrupted => (report.Count == 0 || record.InterruptedAt >= report.Token)
                && (
                    report.FromSeconds == 0
                    || state.Level < FeatureLevel.Fourth
                    || slot.Owner is null
                    || slot.Token != report.Token
                ),
            CrontabNews.CaughtUp => record.CaughtUpAt >= report.Token,
        };
    }
}
