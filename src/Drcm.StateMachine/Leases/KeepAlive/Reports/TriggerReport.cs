namespace Drcm.StateMachine.Leases.KeepAlive.Reports;

/// <summary>Why a service that was started on a node without drcm would be started again after a stop.</summary>
/// <param name="Units">Names of sockets, timers and paths, separated by blanks.</param>
public readonly record struct TriggerReport(ResourceId Service, string Units)
{
    /// <summary>The units of a service; empty if there are none.</summary>
    public static string Of(ImmutableArray<TriggerReport> reports, ResourceId service)
    {
        foreach (var report in reports)
        {
            if (report.Service == service)
                return report.Units;
        }
        return "";
    }
}
