using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases;

/// <summary>Gives a node's reports about its databases their <see cref="ReplicaReport.Age"/>, and marks old ones as
/// hung. Keep-alives repeat the last report, so a poll that waits for a disk would otherwise look healthy forever.
/// </summary>
/// <remarks>The sender sets the flags, so that a leader of an earlier release acts on them too.</remarks>
public sealed class ReportAges
{
    /// <summary>The least age that counts. Up to 1 s passes between two polls, and each may wait 1 s for the server.
    /// </summary>
    public static readonly TimeSpan LateAfter = TimeSpan.FromSeconds(3);

    /// <summary>A report stays late for this long after its renewal. If a shared storage has paused on all nodes, the
    /// first replica that answers again must not replace the primary.</summary>
    public static readonly TimeSpan LateFor = TimeSpan.FromSeconds(5);

    /// <summary>The most that the time between two calls counts. A paused host is no hung database.</summary>
    private static readonly TimeSpan StepMax = TimeSpan.FromSeconds(2);

    private readonly Dictionary<string, TimeSpan> _renewedAt = [];
    private readonly Dictionary<string, TimeSpan> _lateUntil = [];
    private TimeSpan? _steppedAt;

    /// <summary>The time without the pauses of this host.</summary>
    private TimeSpan _awake;

    /// <summary>When <see cref="Of"/> is due again, however rare the keep-alives are.</summary>
    public TimeSpan NextWake => _renewedAt.Count > 0 && _steppedAt is { } at ? at + StepMax : TimeSpan.MaxValue;

    /// <summary>A poll of the database has ended. Until the first call, its reports have no age.</summary>
    public void Renew(TimeSpan now, string database) => _renewedAt[database] = StepTo(now);

    /// <param name="reports">Their age is how long the node's own writes have waited for a disk.</param>
    /// <param name="level">The feature level of the cluster.</param>
    public ImmutableArray<ReplicaReport> Of(
        TimeSpan now,
        ImmutableArray<ReplicaReport> reports,
        ClusterDefinition? definition,
        int level
    )
    {
        _ = StepTo(now);
        return reports.IsEmpty || _renewedAt.Count == 0
            ? reports
            : [.. reports.Select(report => Aged(report, definition, level))];
    }

    private TimeSpan StepTo(TimeSpan now)
    {
        var step = now - (_steppedAt ?? now);
        _steppedAt = now;
        return _awake += step < StepMax ? step : StepMax;
    }

    private ReplicaReport Aged(ReplicaReport report, ClusterDefinition? definition, int level)
    {
        var unrenewed = _awake - _renewedAt.GetValueOrDefault(report.Database, _awake);
        var age = unrenewed >= LateAfter && unrenewed > report.Age ? unrenewed : report.Age;
        if (age >= LateAfter)
            _lateUntil[report.Database] = _awake + LateFor;
        if (age == TimeSpan.Zero && _awake >= _lateUntil.GetValueOrDefault(report.Database))
            return report;
        var row = definition
            ?.Resources.OfType<DatabaseDefinition>()
            .FirstOrDefault(row => row.Id.Nickname == report.Database);
        var isHung = age >= LateAfter && age >= (row?.HangTimeout ?? DatabaseDefinition.HangDefault);
        // A late report makes the cluster unhealthy. A slow disk must not cause that during an upgrade.
        var isLate = level >= FeatureLevel.Sixth && _awake < _lateUntil.GetValueOrDefault(report.Database);
        return report with
        {
            // Whole seconds, because each change of a report is sent at once.
            Age = TimeSpan.FromSeconds(age.Ticks / TimeSpan.TicksPerSecond),
            IsLate = report.IsLate || isLate,
            IsHung = report.IsHung || isHung,
            IsUnable = report.IsUnable || isHung,
        };
    }
}
