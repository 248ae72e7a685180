using System.Diagnostics;
using Drcm.Cli.Shell.Output;
using Drcm.StateMachine.Views.Protocol.Postgres;

namespace Drcm.Cli.Replicas.Postgres;

/// <summary>Shows how the nodes copy a database, until all that have answered before have it.</summary>
internal sealed class BaseBackupProgress(ControlClient client, PostgresPlan plan, TextWriter output)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    /// <summary>Shorter problems are not reported.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly HashSet<string> _told = [];
    private readonly Dictionary<string, long> _since = [];

    /// <returns>Why the database was withdrawn; null: it has begun.</returns>
    public async Task<string?> ShowAsync(CancellationToken cancellationToken)
    {
        string? problem = null;
        var awaited = plan.Others.Where(o => !o.IsSilent).Select(o => o.Node).Prepend(plan.Node).ToHashSet();
        while (true)
        {
            var status = await client.StatusAsync(cancellationToken);
            if (status.Databases.FirstOrDefault(d => d.Database == plan.Database) is { } line)
            {
                // This node may read of the beginning later than the leader.
                if (line.IsNew && problem is not null)
                    return problem.Length > 0 ? problem : "its log has the reason";
                if (!line.IsNew)
                    problem = status.Unfit.FirstOrDefault(u => u.Node == plan.Node && u.What == plan.Database)?.Why
                        ?? problem
                        ?? "";
                var copies = line.Copies.Where(c => awaited.Contains(c.Node)).ToArray();
                foreach (var copy in copies)
                    Tell(line, copy);
                Draw(copies);
                if (copies.All(c => IsReady(line, c)))
                    return null;
            }
            await Task.Delay(Pause, cancellationToken);
        }
    }

    private bool IsReady(DatabaseLine line, CopyLine copy) =>
        copy.Node == line.Primary
        || copy.IsAwaited
        || (copy is { Copied: null, DelayMs: not null } && (copy.IsRemote || AreTooFew(line)));

    /// <summary>No copy joins the list before the silent nodes have returned.</summary>
    private bool AreTooFew(DatabaseLine line) =>
        line.WhyCommitsWait is not null
        && line.Copies.Count(c => !c.IsRemote && plan.Others.Any(o => o.Node == c.Node && !o.IsSilent))
            < line.SyncCopies;

    private void Tell(DatabaseLine line, CopyLine copy)
    {
        if (copy.Node == line.Primary)
            TellOnce($"{copy.Node} is the primary.");
        else if (IsReady(line, copy))
            TellOnce($"{copy.Node} has the data, and receives all changes.");
        else if (
            line.Primary is not null
            && copy is { Copied: null, Note.Length: > 0 }
            && Lasts($"{copy.Node}: {copy.Note}")
        )
            TellOnce($"{copy.Node} waits: {copy.Note}");
    }

    private bool Lasts(string note)
    {
        _since.TryAdd(note, Stopwatch.GetTimestamp());
        return Stopwatch.GetElapsedTime(_since[note]) > Timeout;
    }

    private void TellOnce(string sentence)
    {
        if (!_told.Add(sentence))
            return;
        Clear();
        output.WriteLine(sentence);
    }

    private void Draw(IEnumerable<CopyLine> copies)
    {
        if (Console.IsOutputRedirected)
            return;
        Clear();
        output.Write(
            string.Join(
                "  ",
                copies.Where(c => c.Copied is not null).Select(c => $"{c.Node} {ProgressBar.Of(c.Copied!.Value)}")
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
