using System.Text.Json;
using Drcm.StateMachine.Views.Text;

namespace Drcm.Cli.Watching.Excerpts;

/// <summary>The output of <c>drcm logs</c>: the lines of all nodes in the order of their times, then new lines as they
/// arrive. Standard error says what is missing.</summary>
internal sealed class LogsPrinter(
    Terminal terminal,
    ControlClient client,
    LogsRequest request,
    string[] nodes,
    bool asJson
)
{
    private const string Elsewhere = "the log files and the journal have them";

    /// <summary>The pause between two requests to a node.</summary>
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(1);

    /// <summary>Leaves most connections of the control socket to other commands.</summary>
    private static readonly SemaphoreSlim Connections = new(8);

    /// <param name="count">The number of past lines; null: as many as possible.</param>
    public async Task<int> RunAsync(int? count, bool follows, CancellationToken cancellationToken)
    {
        // A follower has to know the lines that it does not print, or the next answer would bring them as new ones.
        var last = follows ? null : count;
        NodeTail[] tails = [.. nodes.Select(node => new NodeTail(request with { Node = node, Last = last }))];
        var answers = await Task.WhenAll(tails.Select(tail => AskAsync(tail, cancellationToken)));
        var lines = answers.SelectMany(answer => answer.Lines).OrderBy(line => line.At).ToList();
        Print(lines.TakeLast(count ?? NodeLogs.LinesMax));
        foreach (var (tail, answer) in tails.Zip(answers))
            PrintNotes(terminal, tail, answer);
        if (Has("postgres"))
            terminal.Complain(
                "drcm: PostgreSQL's errors and warnings may quote data, and are only in its own log file"
            );
        if (Has("cron"))
            terminal.Complain("drcm: the output of jobs is not shown; cron mails it");
        var wanted = count ?? int.MaxValue;
        if (answers.Any(a => a.IsCut && a.Lines.Length < wanted) || (count is null && lines.Count > NodeLogs.LinesMax))
            terminal.Complain($"drcm: earlier lines do not fit; {Elsewhere}");
        // Each node has a loop of its own, so that one that does not answer holds up no other. Only errors end it.
        if (follows)
            await await Task.WhenAny(tails.Select(tail => FollowAsync(tail, cancellationToken)));
        if (answers.All(answer => answer.ReadAt is null))
            return ExitCodes.Unavailable;
        if (lines.Count == 0 && wanted > 0)
            terminal.Complain("drcm: no lines were found; drcm events tail shows what drcm itself has done");
        return ExitCodes.Success;
    }

    private bool Has(string kind) =>
        (request.Resources ?? []).Any(resource => resource.StartsWith($"{kind}:", StringComparison.Ordinal));

    private async Task FollowAsync(NodeTail tail, CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(Pace, cancellationToken);
            var news = await AskAsync(tail, cancellationToken);
            PrintNotes(terminal, tail, news);
            if (news.IsCut)
                terminal.Complain($"drcm: {tail.Next.Node}: too many lines, so some are left out; {Elsewhere}");
            Print(news.Lines);
        }
    }

    private async Task<NodeLogs> AskAsync(NodeTail tail, CancellationToken cancellationToken)
    {
        await Connections.WaitAsync(cancellationToken);
        try
        {
            return tail.Take(await client.OneAsync(tail.Next, answer => answer.Logs, cancellationToken));
        }
        catch (ControlException e) when (e.Code == ExitCodes.Unavailable)
        {
            return tail.Take(NodeLogs.Missing(e.Message));
        }
        finally
        {
            Connections.Release();
        }
    }

    private static void PrintNotes(Terminal terminal, NodeTail tail, NodeLogs answer)
    {
        foreach (var note in answer.Notes)
            terminal.Complain($"drcm: {tail.Next.Node}: {note}");
    }

    /// <summary>One write, so that the lines of two nodes do not mix.</summary>
    private void Print(IEnumerable<LoggedLine> lines) =>
        terminal.Out.Write(string.Concat(lines.Select(line => $"{TextOf(line)}\n")));

    private string TextOf(LoggedLine line)
    {
        if (asJson)
            return JsonSerializer.Serialize(line, ControlJson.Default.LoggedLine);
        var resource = request.Resources is { Length: > 1 } ? $"{line.Resource}  " : "";
        var head = $"{TimeText.Exact(line.At)}  {line.Node.PadRight(nodes.Max(n => n.Length))}  {resource}";
        return terminal.Width > 0 && head.Length + line.Text.Length > terminal.Width
            ? Wrapping.Fill(head, line.Text, 4, terminal.Width)
            : head + line.Text;
    }
}
