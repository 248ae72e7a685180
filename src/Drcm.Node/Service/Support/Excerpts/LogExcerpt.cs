using System.Text.Json;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Views.Protocol;

namespace Drcm.Node.Service.Support.Excerpts;

/// <summary>The newest lines from several logs of this host. Secrets are hidden here, so they never leave it.</summary>
/// <param name="since">Earlier lines are left out.</param>
/// <param name="count">The number of lines that are wanted.</param>
internal sealed class LogExcerpt(NodeId self, ReportPlace place, DateTimeOffset? since, int count)
{
    /// <summary>A longer line is cut, so that it does not displace the others.</summary>
    private const int LineCharsMax = 2000;

    private readonly DateTimeOffset _began = TimeProvider.System.GetUtcNow();
    private readonly Lazy<Secrets> _secrets = new(() => HostSecrets.Of(place));
    private readonly List<string> _notes = [];

    /// <summary>The newest first. One more than is wanted shows that there are earlier ones.</summary>
    private List<LoggedLine> _lines = [];

    public void AddScripts(IEnumerable<ResourceId> resources, CancellationToken cancellationToken)
    {
        foreach (var kind in resources.GroupBy(resource => resource.Kind))
        {
            var names = kind.Select(resource => resource.ToString()).ToHashSet(StringComparer.Ordinal);
            var lines = BackwardLog.Lines(Path.Combine(place.Local.LogDir, kind.Key.LogFile()), cancellationToken);
            Add(
                from entry in LogFormats
                    .OfScripts(lines)
                    .TakeWhile(IsRecent)
                    .Select(LogFormats.ForPeople)
                    .OfType<TimedEntry>()
                let words = entry.Text.Split(' ', 2)
                where names.Contains(words[0])
                from line in LinesOf(words[0], "script", entry with { Text = words[^1] })
                select line
            );
        }
    }

    /// <param name="service">A service or a check, with its kind.</param>
    /// <param name="run">Of journalctl, with at most <see cref="NodeLogs.BytesMax"/> of output.</param>
    public void AddJournal(string service, ScriptResult run)
    {
        var entries = LogFormats.OfJournal(Enumerable.Reverse(run.Output.Split('\n'))).ToList();
        if (!run.Succeeded)
            _notes.Add($"the journal of {service} cannot be read: {run.Summary}");
        else if (Encoding.UTF8.GetByteCount(run.Output) >= NodeLogs.BytesMax && entries.TrueForAll(IsRecent))
            _notes.Add($"only the newest {Words.Size(NodeLogs.BytesMax)} of the journal of {service} were read");
        Add(entries.Where(IsRecent).SelectMany(entry => LinesOf(service, "journal", entry)));
    }

    /// <summary>Adds the messages of a database server about itself. Its files are read as their owner.</summary>
    public void AddServer(ResourceId database, DatabasePart part, CancellationToken cancellationToken)
    {
        if (part.Files is not { } files)
        {
            _notes.Add($"the log of {database} cannot be read: {part.WhyNot}");
            return;
        }
        // The owner may not read the files with the secrets.
        var (secrets, path) = (_secrets.Value, ServerLog.PathOf(files));
        files.Owner.Do(() =>
            Add(
                from newest in BackwardLog.Files(path).Take(1)
                let writtenAt = new DateTimeOffset(newest.LastWriteTimeUtc)
                from entry in LogFormats
                    .OfServer(BackwardLog.Lines(path, cancellationToken), writtenAt)
                    .TakeWhile(IsRecent)
                from text in ServerMessages.WithoutData([secrets.Hide(entry.Text)])
                select new LoggedLine(entry.At, self.Value, database.ToString(), "server", text)
            )
        );
    }

    /// <exception cref="IOException">A file with secrets cannot be read, so they could not be hidden.</exception>
    /// <exception cref="UnauthorizedAccessException">The same.</exception>
    public NodeLogs Finish(CancellationToken cancellationToken)
    {
        var (shown, bytes) = (new Stack<LoggedLine>(), 0);
        foreach (var line in _lines.Take(count).Select(l => l with { Text = Shown(l.Text) }))
        {
            cancellationToken.ThrowIfCancellationRequested();
            bytes += JsonSerializer.SerializeToUtf8Bytes(line, ControlJson.Default.LoggedLine).Length;
            if (bytes > NodeLogs.BytesMax)
                break;
            shown.Push(line);
        }
        return new(_began, [.. shown], shown.Count < _lines.Count, [.. _notes.Select(Shown)]);
    }

    private bool IsRecent(TimedEntry entry) => since is null || entry.At >= since;

    private IEnumerable<LoggedLine> LinesOf(string resource, string source, TimedEntry entry) =>
        entry
            .More.Where(text => !string.IsNullOrWhiteSpace(text))
            .Prepend(entry.Text)
            .Reverse()
            .Select(text => new LoggedLine(entry.At, self.Value, resource, source, text));

    /// <summary>If a log cannot be read to its end, the lines up to there are kept.</summary>
    private void Add(IEnumerable<LoggedLine> newestFirst)
    {
        BestEffort.Do(() => _lines.AddRange(newestFirst.Take(count + 1)), _notes.Add);
        _lines = [.. _lines.OrderByDescending(line => line.At).Take(count + 1)];
    }

    private string Shown(string text) => Words.Clip(_secrets.Value.Hide(TerminalCodes.Without(text)), LineCharsMax);
}
