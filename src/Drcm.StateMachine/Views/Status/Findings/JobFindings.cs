namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>Resources that a job has stopped, such as an upgrade of a database. Their clients wait.</summary>
public static class JobFindings
{
    /// <summary>The title of the job that keeps the slot stopped; null: none does.</summary>
    public static string? JobOf(ClusterStatus status, SlotLine slot) =>
        slot.StoppedWith is { } stopped
            ? status
                .Wishes.FirstOrDefault(w => w.Job is not null && (w.Subject == stopped || w.Subject == slot.Group))
                ?.Job
            : null;

    public static IEnumerable<Finding> Of(ClusterStatus status) =>
        from wish in status.Wishes
        where wish.Job is not null
        let slots = FindingWords.Slots(status, slot => JobOf(status, slot) == wish.Job)
        select new Finding(
            HealthLevel.Degraded,
            "job",
            slots,
            $"'{wish.Job}' is under way, and has stopped {wish.Subject}",
            "it starts again by itself"
        );
}
