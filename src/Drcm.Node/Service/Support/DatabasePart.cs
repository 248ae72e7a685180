using System.Text.RegularExpressions;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;

namespace Drcm.Node.Service.Support;

/// <summary>The settings and the log of a replicated PostgreSQL for a report. They are read as their owner.</summary>
/// <param name="Files">Null: they were not found, and <paramref name="WhyNot"/> has the reason.</param>
internal sealed partial record DatabasePart(string Name, DatabaseFiles? Files, string WhyNot)
{
    /// <summary>Holds any file of settings, and the last hours of a usual log.</summary>
    private const int FileBytesMax = 256 * 1024;

    private static readonly TimeSpan SearchTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Names in the report, and paths.</summary>
    public IEnumerable<(string Name, string Path)> Settings =>
        Files is null
            ? []
            : new[]
            {
                Files.Settings,
                Path.Combine(Files.Data, "postgresql.auto.conf"),
                Files.OwnSettings,
                Files.Access,
            }.Select(p => ($"{Name}/{Path.GetFileName(p)}", p));

    public static Task<DatabasePart[]> FindAsync(ReportPlace place) =>
        Task.WhenAll((place.Definition()?.Resources ?? []).OfType<PostgresDefinition>().Select(FindAsync));

    /// <exception cref="IOException">It cannot be read.</exception>
    public string Setting(string path, Secrets secrets) =>
        secrets.Hide(SecretValue().Replace(Read(path, Secrets.ByName), "***"));

    /// <exception cref="IOException">It cannot be read.</exception>
    public string Log(Secrets secrets) =>
        string.Concat(
            ServerMessages.WithoutData(Read(ServerLog.PathOf(Files!), secrets).Split('\n')).Select(l => $"{l}\n")
        );

    private string Read(string path, Secrets secrets) =>
        Encoding.UTF8.GetString(
            Files!.Owner.Read(() => LogTails.Read(new FileInfo(path), secrets, FileBytesMax)).Lines.Span
        );

    /// <summary>The value of a setting of an application, or of one that is named like a secret; and the rest of a line
    /// after a password in a value.</summary>
    [GeneratedRegex(
        @"(?<=^[# \t]*\w*(\w\.|passphrase|secret|token)[\w.]*[ \t=]+)'.*|(?<=password *= *)['*].*",
        RegexOptions.Multiline | RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex SecretValue();

    public static async Task<DatabasePart> FindAsync(PostgresDefinition row)
    {
        var name = $"postgres/{row.Id.Nickname}";
        using var timeout = new CancellationTokenSource(SearchTimeout);
        try
        {
            var files = await Task.Run(() =>
                    new DatabaseSearch(programs: row.Programs).FindAsync(row.Cluster, timeout.Token)
                )
                .WaitAsync(timeout.Token);
            // A host may have a cluster of that name for another purpose.
            return File.Exists(files.OwnSettings)
                ? new DatabasePart(name, files, "")
                : new DatabasePart(name, null, $"drcm does not run {files.Data}");
        }
        catch (Exception e)
            when (e is DatabaseException or IOException or UnauthorizedAccessException or OperationCanceledException)
        {
            return new DatabasePart(
                name,
                null,
                e is OperationCanceledException ? "its disk does not answer" : e.Message
            );
        }
    }
}
