using Drcm.Cli.Shell.Output;
using Drcm.Cli.Watching.Status;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Cli.Replicas.Postgres;

/// <summary>What <c>drcm postgres status</c> prints.</summary>
internal static class PostgresPage
{
    /// <summary>These databases, and all that are stopped.</summary>
    /// <param name="hasCopyNames">Also shows the <c>application_name</c> of each copy.</param>
    public static string Of(ClusterStatus status, ImmutableArray<DatabaseLine> databases, bool hasCopyNames = true)
    {
        var stopped = status.Slots.Where(s => s.Kind == ResourceKind.Postgres.Word() && s.StoppedWith is not null);
        var running = databases.Select(d => Of(status, d, hasCopyNames ? Copies(d) : Copies(d).Without("COPY")));
        string[] parts = [.. running, .. stopped.Select(slot => $"{WhyStopped(status, slot)}.\n")];
        return parts is [] ? "There are no rows in [CM_POSTGRES].\n" : string.Join('\n', parts);
    }

    /// <summary>A sentence without its full stop.</summary>
    public static string WhyStopped(ClusterStatus status, SlotLine slot) =>
        JobFindings.JobOf(status, slot) is { } job
            ? $"{slot.Resource} is stopped for '{job}', and starts again by itself"
        : status.ClusterStop is not null ? $"{slot.Resource} is stopped with the cluster; drcm cluster start starts it"
        : $"{slot.Resource} is stopped by an operator; "
            + $"to start it, run drcm resource start {ShellWords.Quoted(slot.StoppedWith ?? slot.Slot)}";

    /// <summary>The others may have another primary by now, so nothing is said about roles and takeovers.</summary>
    public static string WithoutQuorum(string node, ImmutableArray<DatabaseLine> databases) =>
        $"NO QUORUM: {node} does not know which node is the primary. Ask another node, or see drcm status.\n"
        + string.Concat(
            from line in databases
            from copy in line.Copies
            where copy.Position.Length > 0
            select $"{line.Database}: {copy.Node} has last reported WAL up to {copy.Position}.\n"
        );

    private static string Of(ClusterStatus status, DatabaseLine line, TableModel copies) =>
        $"{Heading(status, line)}\n{Promises(line)}\n{PlainTable.Render(copies)}{string.Concat(Settings(line))}";

    private static IEnumerable<string> Settings(DatabaseLine line)
    {
        if (DatabaseFindings.ShortList(line) is { } gap)
            yield return $"{gap}.\n";
        if (line.Primary is not null && DatabaseFindings.PendingRestart(line) is { } pending)
            yield return $"{pending}: {DatabaseFindings.RestartOf(line)}\n";
        foreach (var copy in line.Copies.Where(c => c.Differing is not null))
            yield return $"{copy.Node} has other values than the primary: {copy.Differing}.\n";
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

    private static string Promises(DatabaseLine line)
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
            + $"({Choice(line)}).\n"
            + $"{DatabaseFindings.Takeover(line)}\n";
    }

    private static string Choice(DatabaseLine line) =>
        $"sync = {(line.Sync == SyncMode.Always ? "always" : "available")}"
            + $"{(line.SyncCopies > 1 ? $", sync_copies = {line.SyncCopies}" : "")}";

    private static TableModel Copies(DatabaseLine line) =>
        new(
            ["NODE", "COPY", "ROLE", "WAL UP TO", "BEHIND", "TO REPLAY", "DATA FROM", "TAKES OVER", "WHY NOT"],
            [
                .. line.Copies.Select(copy =>
                    (Cell[])
                        [
                            copy.Node,
                            copy.Copy ?? "-",
                            DatabaseTable.Role(line, copy),
                            copy.Position.Length > 0 ? copy.Position : "-",
                            DatabaseTable.Behind(copy),
                            copy.Unreplayed > 0 ? DatabaseFindings.Size(copy.Unreplayed) : "-",
                            DatabaseTable.Age(copy),
                            DatabaseTable.TakesOver(line, copy),
                            copy.Note,
                        ]
                ),
            ]
        );
}
