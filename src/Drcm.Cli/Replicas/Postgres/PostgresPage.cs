using Drcm.Cli.Watching.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Drcm.StateMachine.Views.Text;

namespace Drcm.Cli.Replicas.Postgres;

/// <summary>Renders the text of <c>drcm postgres status</c>: each database's primary, the synchronous (awaited)
/// replicas, and a table of all nodes' servers (copies). A slot here is a cluster resource, not a replication
/// slot.</summary>
internal static class PostgresPage
{
    /// <summary>Renders the given databases, and a line for each database that is stopped.</summary>
    /// <param name="hasCopyNames">Also shows the <c>application_name</c> of each replica.</param>
    public static string Of(ClusterStatus status, ImmutableArray<DatabaseLine> databases, bool hasCopyNames = true)
    {
        var stopped = status.Slots.Where(s => s.Kind == ResourceKind.Postgres.Word() && s.StoppedWith is not null);
        var running = databases.Select(d => Of(status, d, hasCopyNames ? Copies(d) : Copies(d).Without("COPY")));
        string[] parts = [.. running, .. stopped.Select(slot => $"{WhyStopped(status, slot)}.\n")];
        return parts is [] ? "There are no rows in [CM_POSTGRES].\n" : string.Join('\n', parts);
    }

    /// <summary>Why a database is stopped, and how it starts again: a sentence without its full stop.</summary>
    public static string WhyStopped(ClusterStatus status, SlotLine slot) =>
        JobFindings.JobOf(status, slot) is { } job
            ? $"{slot.Resource} is stopped for '{job}', and starts again by itself"
        : status.ClusterStop is not null ? $"{slot.Resource} is stopped with the cluster; drcm cluster start starts it"
        : $"{slot.Resource} is stopped by an operator; "
            + $"to start it, run drcm resource start {ShellWords.Quoted(slot.StoppedWith ?? slot.Slot)}";

    /// <summary>The page of a node without quorum: only the last known WAL positions. It omits roles and failover,
    /// because the other nodes may have a new primary by now.</summary>
    public static string WithoutQuorum(string node, ImmutableArray<DatabaseLine> databases) =>
        $"NO QUORUM: {node} does not know which node is the primary. Ask another node, or see drcm status.\n"
        + string.Concat(
            from line in databases
            from replica in line.Copies
            where replica.Position.Length > 0
            select $"{line.Database}: {replica.Node} has last reported WAL up to {replica.Position}.\n"
        );

    private static string Of(ClusterStatus status, DatabaseLine line, TableModel replicas) =>
        $"{Heading(status, line)}\n{Guarantees(line)}\n{PlainTable.Render(replicas)}{string.Concat(Settings(line))}"
        + string.Concat(Backups(line));

    private static IEnumerable<string> Backups(DatabaseLine line)
    {
        static string WithDate(DateTimeOffset time) => TimeText.Short(time, DateTimeOffset.UnixEpoch);
        if (line.Backups is { Newest: { } newest, Oldest: { } oldest })
        {
            yield return $"The last good backup ended at {WithDate(newest)}. "
                + $"A restore can go back to {WithDate(oldest)} at most.\n";
        }
        if (line.Backups is { Error: { } error })
            yield return $"{line.Primary} cannot check all backups: {error.TrimEnd('.')}.\n";
        else if (line.Backups is { Newest: null })
            yield return "pgBackRest has NO GOOD BACKUP of these data; take a full backup.\n";
    }

    private static IEnumerable<string> Settings(DatabaseLine line)
    {
        if (DatabaseFindings.ShortList(line) is { } gap)
            yield return $"{gap}.\n";
        if (line.Primary is not null && DatabaseFindings.PendingRestart(line) is { } pending)
            yield return $"{pending}: {DatabaseFindings.RestartOf(line)}\n";
        if (DatabaseFindings.ReplacedProgram(line) is { } replaced)
            yield return $"{replaced.Text}\n";
        foreach (var replica in line.Copies.Where(c => c.Differing is not null))
            yield return $"{replica.Node} has other values than the primary: {replica.Differing}.\n";
    }

    private static string Heading(ClusterStatus status, DatabaseLine line) =>
        line switch
        {
            { Primary: { } primary, WhyCommitsWait: { } why } =>
                $"{line.Database}: {primary} is the primary, but {why}.",
            { Primary: { } primary, MovesTo: { } next } =>
                $"{line.Database}: {primary} is the primary, and prepares the handover to {next}.",
            { Primary: { } primary } => $"{line.Database}: {primary} is the primary.",
            { WhyNoPrimary: { } why } => $"{line.Database} has NO PRIMARY: {why}.",
            _ when line.Failing(status) is { } slot =>
                $"{line.Database} has NO PRIMARY: it fails on {slot.Owner}: {slot.WhyFailing}".TrimEnd('.', ' ', ':')
                    + ".",
            _ => $"{line.Database} has no primary at this moment; it is about to get one.",
        };

    private static string Guarantees(DatabaseLine line)
    {
        if (line.Primary is null)
            return "";
        var awaited = line.Copies.Where(c => c.IsAwaited).Select(c => c.Node).ToArray();
        var whom =
            line.Needed == 0 ? "no replica"
            : awaited.Length == 0 ? "a replica that is missing"
            : line.Needed == awaited.Length ? string.Join(" and ", awaited)
            : $"{line.Needed} of {string.Join(", ", awaited)}";
        return $"Commits wait for {whom}{(line.IsListInForce ? "" : ", as soon as PostgreSQL has that setting")} "
            + $"({SyncSettings(line)}).\n"
            + $"{DatabaseFindings.Takeover(line)}\n";
    }

    private static string SyncSettings(DatabaseLine line) =>
        $"sync = {line.Sync.Word()}" + $"{(line.SyncCopies > 1 ? $", sync_copies = {line.SyncCopies}" : "")}";

    private static TableModel Copies(DatabaseLine line) =>
        new(
            ["NODE", "COPY", "ROLE", "WAL UP TO", "BEHIND", "TO REPLAY", "DATA FROM", "TAKES OVER", "WHY NOT"],
            [
                .. line.Copies.Select(replica =>
                    (Cell[])
                        [
                            replica.Node,
                            replica.Copy ?? "-",
                            DatabaseTable.Role(line, replica),
                            replica.Position.Length > 0 ? replica.Position : "-",
                            DatabaseTable.Behind(replica),
                            replica.Unreplayed > 0 ? DatabaseFindings.Size(replica.Unreplayed) : "-",
                            DatabaseTable.Age(replica),
                            DatabaseTable.TakesOver(line, replica),
                            DatabaseTable.WhyNot(line, replica),
                        ]
                ),
            ]
        );
}
