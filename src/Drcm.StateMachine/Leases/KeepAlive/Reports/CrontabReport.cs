namespace Drcm.StateMachine.Leases.KeepAlive.Reports;

public enum CrontabNews
{
    /// <summary>Runs were due while no node owned the crontab.</summary>
    Missed,

    /// <summary>Runs were in progress when the node lost the crontab, or were due and had not begun.</summary>
    Interrupted,

    /// <summary>Result of catching up on missed runs.</summary>
    CaughtUp,
}

/// <summary>What a node noticed about runs of a crontab, under the token that it holds or held. Reported until the log
/// contains it.</summary>
/// <param name="FromSeconds">Start of the time in which runs were missed, as Unix time; 0: none.</param>
/// <param name="UntilSeconds">End of that time; 0 except for <see cref="CrontabNews.Missed"/>.</param>
/// <param name="Count">Number of runs; for <see cref="CrontabNews.Interrupted"/>, only those in progress.</param>
/// <param name="Detail">The lines of the template, the processes, or the results of the runs; at most
/// <see cref="Limits.DetailCharsMax"/>.</param>
public sealed record CrontabReport(
    SlotId Slot,
    LogIndex Token,
    CrontabNews News,
    long FromSeconds,
    long UntilSeconds,
    int Count,
    string Detail
)
{
    /// <summary>Most reports of one node; the oldest are dropped first.</summary>
    public const int CountMax = 32;
}
