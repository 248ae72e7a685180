using System.Diagnostics;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Views.Protocol.Postgres;

namespace Drcm.Cli.Replicas.Postgres;

/// <summary>Shows the progress of the base backups after <c>drcm postgres init</c>. Polls the status until every node
/// that answered during planning has the data.</summary>
/// <remarks><c>IsAwaited</c> marks a synchronous replica; a remote replica (no automatic takeover) never is one. A
/// neighbour is at the primary's site, and is synchronous only in place of replicas at other sites. <c>Copied</c> is a
/// running base backup's percentage. The cluster withdraws the initialisation if the first primary fails.</remarks>
internal sealed class BaseBackupProgress(Terminal terminal, ControlClient client, PostgresPlan plan)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>How long a replica's problem has to last before it is printed.</summary>
    private static readonly TimeSpan ProblemDelay = TimeSpan.FromSeconds(10);

    private readonly HashSet<string> _printed = [];
    private readonly Dictionary<string, long> _problemFirstSeenAt = [];

    /// <returns>Why the cluster has withdrawn the initialisation; null: it has succeeded.</returns>
    public async Task<string?> ShowAsync(CancellationToken cancellationToken)
    {
        // Null until the database is seen initialised. Then empty until the primary reports a problem.
        string? primaryProblem = null;
        var reachableNodes = plan.Others.Where(o => !o.IsSilent).Select(o => o.Node).Prepend(plan.Node).ToHashSet();
        while (true)
        {
            var status = await client.StatusAsync(cancellationToken);
            if (status.Databases.FirstOrDefault(d => d.Database == plan.Database) is { } database)
            {
                // This node may apply the initialisation later than the leader, so "new" means "withdrawn" only after
                // the database was seen initialised.
                if (database.IsNew && primaryProblem is not null)
                    return primaryProblem.Length > 0 ? primaryProblem : "its log has the reason";
                if (!database.IsNew)
                    primaryProblem = status
                        .Unfit.FirstOrDefault(u => u.Node == plan.Node && u.What == plan.Database)
                        ?.Why
                        ?? primaryProblem
                        ?? "";
                var replicas = database.Copies.Where(c => reachableNodes.Contains(c.Node)).ToArray();
                foreach (var replica in replicas)
                    PrintState(database, replica);
                DrawProgressBars(replicas);
                if (replicas.All(c => IsReady(database, c)))
                    return null;
            }
            await Task.Delay(PollInterval, cancellationToken);
        }
    }

    /// <summary>Whether the command can stop waiting for a node: it is the primary, is synchronous, or streams and is
    /// not expected to become synchronous.</summary>
    private bool IsReady(DatabaseLine database, CopyLine replica) =>
        replica.Node == database.Primary
        || replica.IsAwaited
        || (
            replica is { Copied: null, DelayMs: not null }
            && (replica.IsRemote || replica.IsNeighbour || HasTooFewReplicas(database))
        );

    /// <summary>Whether commits wait, and fewer replicas have answered than <c>sync_copies</c> demands. Then no replica
    /// becomes synchronous before the unreachable nodes return.</summary>
    private bool HasTooFewReplicas(DatabaseLine database) =>
        database.WhyCommitsWait is not null
        && database.Copies.Count(c =>
            !c.IsRemote
            && !(c.IsNeighbour && database.Sync == SyncMode.Sites)
            && plan.Others.Any(o => o.Node == c.Node && !o.IsSilent)
        ) < database.SyncCopies;

    private void PrintState(DatabaseLine database, CopyLine replica)
    {
        if (replica.Node == database.Primary)
            PrintOnce($"{replica.Node} is the primary.");
        else if (IsReady(database, replica))
            PrintOnce($"{replica.Node} has the data, and receives all changes.");
        else if (
            database.Primary is not null
            && replica is { Copied: null, Note.Length: > 0 }
            && HasPersisted($"{replica.Node}: {replica.Note}")
        )
            PrintOnce($"{replica.Node} waits: {replica.Note}");
    }

    private bool HasPersisted(string note)
    {
        _problemFirstSeenAt.TryAdd(note, Stopwatch.GetTimestamp());
        return Stopwatch.GetElapsedTime(_problemFirstSeenAt[note]) > ProblemDelay;
    }

    private void PrintOnce(string sentence)
    {
        if (!_printed.Add(sentence))
            return;
        ClearProgressBars();
        terminal.Out.WriteLine(sentence);
    }

    private void DrawProgressBars(IEnumerable<CopyLine> replicas)
    {
        if (terminal.IsOutputRedirected)
            return;
        ClearProgressBars();
        terminal.Out.Write(
            string.Join(
                "  ",
                replicas.Where(c => c.Copied is not null).Select(c => $"{c.Node} {ProgressBar.Of(c.Copied!.Value)}")
            )
        );
        terminal.Out.Flush();
    }

    private void ClearProgressBars()
    {
        if (!terminal.IsOutputRedirected)
            terminal.Out.Write("\r\e[K");
    }
}
