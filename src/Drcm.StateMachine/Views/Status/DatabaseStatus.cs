using System.Text.Json;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Databases;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Takeovers;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.StateMachine.Views.Status;

/// <summary>Replicated databases in status, alerts and metrics.</summary>
internal sealed class DatabaseStatus : ReplicaStatus
{
    private static readonly ReplicaGauge Primary = new(
        "drcm_database_primary",
        "",
        "1: a node serves the database as its primary."
    );

    private static readonly ReplicaGauge Ready = new(
        "drcm_database_standby_ready",
        "",
        "Nodes that could take over from the primary now without losing an acknowledged row."
    );

    private static readonly ReplicaGauge Awaited = new(
        "drcm_database_awaited_copies",
        "",
        "Copies that can confirm a commit: those in synchronous_standby_names."
    );

    private static readonly ReplicaGauge Role = new(
        "drcm_database_role",
        "",
        "1, with what the server does on the node as a label."
    );

    private static readonly ReplicaGauge Behind = new(
        "drcm_database_behind",
        "By",
        "WAL that the copy of a node lacks. Copies of another history are left out."
    );

    private static readonly ReplicaGauge Delay = new(
        "drcm_database_delay",
        "s",
        "Age of the data that queries on a replica see."
    );

    private static readonly ReplicaGauge Archive = new(
        "drcm_database_archive_at_risk",
        "",
        "1: the WAL archive refuses a file, is far behind, or may have a gap; or backup_max_hours is exceeded."
    );

    private static readonly ReplicaGauge LastBackup = new(
        "drcm_database_last_backup_timestamp",
        "s",
        "End of the last good backup, since 1970; 0: none is known."
    );

    private static readonly ReplicaGauge FirstBackup = new(
        "drcm_database_first_backup_timestamp",
        "s",
        "End of the first good backup, before which no restore can go, since 1970; 0: none is known."
    );

    public override ImmutableArray<ReplicaGauge> Gauges { get; } =
    [Primary, Ready, Awaited, Role, Behind, Delay, Archive, LastBackup, FirstBackup];

    public override IEnumerable<ReplicaReading> Readings(ClusterStatus status, ClusterState state, LeaderView view) =>
        ReplicatedDatabases
            .Outlooks(state, view)
            .Zip(status.Databases)
            .SelectMany(database => Readings(database.First, database.Second, state));

    public override ClusterStatus WithLines(ClusterStatus status, ClusterState state, LeaderView view) =>
        status with
        {
            Databases =
            [
                .. ReplicatedDatabases
                    .Outlooks(state, view)
                    .Select(seen => ReplicaDoubts.Applied(DatabaseLine.Of(seen, state), seen, status)),
            ],
        };

    internal override IEnumerable<Finding> Findings(ClusterStatus status) => DatabaseFindings.Of(status);

    /// <summary>Copies whose node is down or silent have no series, and neither has a value that is unknown.</summary>
    internal static IEnumerable<ReplicaReading> Readings(
        DatabaseOutlook database,
        DatabaseLine line,
        ClusterState state
    )
    {
        var name = ("database", database.Slot.Resource.Nickname);
        yield return new(Primary, line.Copies.Any(copy => copy.Node == line.Primary && copy.SilentMs is null), [name]);
        yield return new(Ready, line.Successors.Length, [name]);
        yield return new(Awaited, database.State?.List.Copies.Count ?? 0, [name]);
        if (database.Primary is { } primary)
        {
            var remark = DatabaseRemarks.Archive(database.Slot.Resource.Nickname);
            var isAtRisk = state.Nodes.GetValueOrDefault(primary)?.Unfit.ContainsKey(remark) == true;
            yield return new(Archive, isAtRisk, [name]);
        }
        if (line.Backups is { } backups)
        {
            yield return new(LastBackup, backups.Newest?.ToUnixTimeSeconds() ?? 0, [name]);
            yield return new(FirstBackup, backups.Oldest?.ToUnixTimeSeconds() ?? 0, [name]);
        }
        foreach (var copy in line.Copies.Where(copy => copy is { Role: not null, SilentMs: null }))
        {
            var node = ("node", copy.Node);
            var role = JsonNamingPolicy.SnakeCaseLower.ConvertName($"{copy.Role}");
            yield return new(Role, 1, [name, node, ("role", role)]);
            if (copy.Behind is { } bytes)
                yield return new(Behind, bytes, [name, node]);
            if (copy.DelayMs is { } delay)
                yield return new(Delay, delay / 1000.0, [name, node]);
        }
    }
}
