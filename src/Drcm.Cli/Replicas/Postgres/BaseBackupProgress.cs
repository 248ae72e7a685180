using System.Diagnostics;
using Drcm.Cli.Shell.Output;
using Drcm.StateMachine.Views.Protocol.Postgres;

namespace Drcm.Cli.Replicas.Postgres;

/// <summary>Shows the progress of the base backups after <c>drcm postgres init</c>. Polls the status until every node
/// that answered during planning has the data.</summary>
/// <remarks><c>IsAwaited</c> marks a synchronous replica; a remote replica never becomes one. <c>Copied</c> is the
/// percentage of a running base backup. The cluster withdraws the initialisation if the first primary fails.</remarks>
internal sealed class BaseBackupProgress(ControlClient client, PostgresPlan plan, TextWriter output)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>How long a replica's problem has to last before it is printed.</summary>
    private static readonly TimeSpan ProblemDelay = TimeSpan.FromSeconds(10);

    private readonly HashSet<string> _printed = [];
    private readonly Dictionary<string, long> _since = [];

    /// <returns>Why the cluster has withdrawn the initialisation; null: it has succeeded.</returns>
    public async Task<string?> ShowAsync(CancellationToken cancellationToken)
    {
        string? problem = null;
        var awaited = plan.Others.Where(o => !o.IsSilent).Select(o => o.Node).Prepend(plan.Node).ToHashSet();
        while (true)
        {
            var status = await client.StatusAsync(cancellationToken);
            if (status.Databases.FirstOrDefault(d => d.Database == plan.Database) is { } line)
            {
                // This node may apply the initialisation later than the leader, so "new" means "withdrawn" only after
                // the database was seen initialised.
                if (line.IsNew && problem is not null)
                    return problem.Length > 0 ? problem : "its log has the reason";
                if (!line.IsNew)
                    problem = status.Unfit.FirstOrDefault(u => u.Node == plan.Node && u.What == plan.Database)?.Why
                        ?? problem
                        ?? "";
                var replicas = line.Copies.Where(c => awaited.Contains(c.Node)).ToArray();
                foreach (var replica in replicas)
                    PrintState(line, replica);
                Draw(replicas);
                if (replicas.All(c => IsReady(line, c)))
                    return null;
            }
            await Task.Delay(PollInterval, cancellationToken);
        }
    }

    private bool IsReady(DatabaseLine line, CopyLine replica) =>
        replica.Node == line.Primary
        || replica.IsAwaited
        || (replica is { Copied: null, DelayMs: not null } && (replica.IsRemote || HasTooFewReplicas(line)));

    /// <summary>Whether commits wait, and fewer replicas have answered than <c>sync_copies</c> demands. Then no replica
    /// becomes synchronous before the unreachable nodes return.</summary>
    private bool HasTooFewReplicas(DatabaseLine line) =>
        line.WhyCommitsWait is not null
        && line.Copies.Count(c => !c.IsRemote && plan.Others.Any(o => o.Node == c.Node && !o.IsSilent))
            < line.SyncCopies;

    private void PrintState(DatabaseLine line, CopyLine replica)
    {
        if (replica.Node == line.Primary)
            PrintOnce($"{replica.Node} is the primary.");
        else if (IsReady(line, replica))
            PrintOnce($"{replica.Node} has the data, and receives all changes.");
        else if (
            line.Primary is not null
            && replica is { Copied: null, Note.Length: > 0 }
            && Lasts($"{replica.Node}: {replica.Note}")
        )
            PrintOnce($"{replica.Node} waits: {replica.Note}");
    }

    private bool Lasts(string note)
    {
        _since.TryAdd(note, Stopwatch.GetTimestamp());
        return Stopwatch.GetElapsedTime(_since[note]) > ProblemDelay;
    }

    private void PrintOnce(string sentence)
    {
        if (!_printed.Add(sentence))
            return;
        Clear();
        output.WriteLine(sentence);
    }

    private void Draw(IEnumerable<CopyLine> replicas)
    {
        if (Console.IsOutputRedirected)
            return;
        Clear();
        output.Write(
            string.Join(
                "  ",
                replicas.Where(c => c.Copied is not null).Select(c => $"{c.Node} {ProgressBar.Of(c.Copied!.Value)}")
            )
        );
        output.Flush();
    }

    private void Clear()
    {
        if (!Console.IsOutputRedirected)
            output.Write("\r\e[K");
    }
}
