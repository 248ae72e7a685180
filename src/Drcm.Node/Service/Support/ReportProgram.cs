using System.Text.Json;
using Drcm.Consensus;
using Drcm.Node.History.Audit;
using Drcm.Node.History.AuditTool;
using Drcm.Node.History.LogTool;
using Drcm.Node.History.Observation;
using Drcm.Node.Host.Files;
using Drcm.Node.Peers.Datagrams;
using Drcm.Node.Service.Commands;
using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Keys;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;

namespace Drcm.Node.Service.Support;

/// <summary><c>drcmd report</c>, which <c>drcm report</c> runs: asks each node for its files, and writes the archive.
/// Needs the auth key, but neither a daemon on this host nor a quorum.</summary>
internal static class ReportProgram
{
    public const string Verb = "report";

    private const string OutputOption = "--output=";

    /// <summary>All files together before they are compressed. The rest of the archive's limit is for notes and
    /// headers.</summary>
    private const int FilesBytesMax = 45_000_000;

    /// <summary>What this host may have beyond an equal share, so that a large cluster has one full state and
    /// history.</summary>
    private const int OwnBytesMore = 15_000_000;

    /// <summary>The rest of the minute is for writing the archive.</summary>
    private static readonly TimeSpan AskingMax = TimeSpan.FromSeconds(45);

    /// <summary>If this host's daemon has sent nothing by then, there is still time to read its files.</summary>
    private static readonly TimeSpan OwnAskingMax = TimeSpan.FromSeconds(30);

    public static async Task<int> RunAsync(string[] words)
    {
        var output = words.LastOrDefault(IsOutput)?[OutputOption.Length..];
        var arguments = DaemonArguments.Parse([.. words.Where(w => !IsOutput(w) && w != "--json")]);
        if (arguments.WantsHelp)
            return await FailAsync("see drcm report --help");
        var path = Path.GetFullPath(string.IsNullOrEmpty(output) ? "." : output);
        if (Directory.Exists(path))
            path = Path.Combine(path, ArchiveWriter.NameAt(DateTimeOffset.Now) + ArchiveWriter.Extension);
        if (Path.Exists(path))
            return await FailAsync($"{path} exists already; name another file");
        if (!Directory.Exists(Path.GetDirectoryName(path)))
            return await FailAsync($"the directory of {path} does not exist");
        try
        {
            var place = PlaceOf(arguments);
            var secrets = HostSecrets.Of(place);
            var parts = await CollectAsync(place, arguments.Node, secrets);
            var index = ArchiveWriter.IndexOf(path, DateTimeOffset.Now, parts, secrets);
            Write(index, parts);
            await Console.Out.WriteLineAsync(
                words.Contains("--json")
                    ? JsonSerializer.Serialize(index, ReportJson.Default.ReportIndex)
                    : Summary(index)
            );
            return 0;
        }
        catch (UnauthorizedAccessException e)
        {
            return await FailAsync($"{e.Message.TrimEnd('.')}; become root or the account that runs drcmd");
        }
        catch (Exception e) when (e is IOException or UsageException)
        {
            return await FailAsync(e.Message);
        }
    }

    private static bool IsOutput(string word) => word.StartsWith(OutputOption, StringComparison.Ordinal);

    private static async Task<int> FailAsync(string why)
    {
        await Console.Error.WriteLineAsync($"drcm report: {why}");
        return 1;
    }

    /// <summary>A cm.cfg with errors will do: the report may be about them.</summary>
    private static ReportPlace PlaceOf(DaemonArguments arguments)
    {
        try
        {
            var local = CmConfigReader.Read(LimitedFile.Config(arguments.ConfigFile)).Local;
            return new ReportPlace(
                arguments.ConfigFile,
                local with
                {
                    LogDir = arguments.LogDir ?? local.LogDir,
                    SpoolDir = arguments.SpoolDir ?? local.SpoolDir,
                }
            );
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new UsageException(
                $"there is no {arguments.ConfigFile}; run the command on a node, or give --config"
            );
        }
    }

    /// <returns>This host's part first.</returns>
    private static async Task<CollectedPart[]> CollectAsync(ReportPlace place, string? named, Secrets secrets)
    {
        var definition = place.Definition();
        var nodes = definition?.Nodes.ToDictionary(n => n.Id.Value, n => NodeAddresses.Of(n, definition)) ?? [];
        if (named is not null && nodes.Count > 0 && !nodes.ContainsKey(named))
            throw new UsageException($"there is no node {named}; {Nearest.Remedy(named, [.. nodes.Keys])}");
        // A host that is no node has a part too: that may be the problem.
        var own = (nodes.Count > 0 ? named : null) ?? IdentityReader.OwnNode(definition)?.Id.Value ?? "this-host";
        var share = (FilesBytesMax - OwnBytesMore) / nodes.Keys.Union([own], StringComparer.Ordinal).Count();
        var (fetcher, whyNot) = Fetcher(place, secrets, named ?? place.OwnNode());
        return await Task.WhenAll(
            nodes.Keys.Where(n => n != own).Select(n => AskAsync(n, share, AskingMax)).Prepend(OwnAsync())
        );

        async Task<CollectedPart> AskAsync(string node, int bytesMax, TimeSpan limit)
        {
            if (!nodes.TryGetValue(node, out var addresses))
                return new CollectedPart(
                    node,
                    ReportNode.NoAnswer,
                    $"{place.ConfigFile} has no node for this host",
                    []
                );
            if (fetcher is null)
                return new CollectedPart(node, ReportNode.NoAnswer, $"it was not asked: {whyNot}", []);
            using var deadline = new CancellationTokenSource(limit);
            return await fetcher.FetchAsync(node, addresses, bytesMax, deadline.Token);
        }

        async Task<CollectedPart> OwnAsync()
        {
            var asked = await AskAsync(own, share + OwnBytesMore, OwnAskingMax);
            return asked.Result is ReportNode.Complete or ReportNode.Incomplete
                ? asked
                : await FromFilesAsync(place, asked, share + OwnBytesMore);
        }
    }

    private static (PartFetcher? Fetcher, string? WhyNot) Fetcher(ReportPlace place, Secrets secrets, string? host)
    {
        try
        {
            var keyedBy = AuthKeyRules.KeyedBy(place.ConfigFile, File.Exists);
            var ring = new KeyRing(new AuthKeyStore(keyedBy, File.ReadAllBytes(AuthKeyRules.KeyPathOf(keyedBy))));
            return (new PartFetcher(ring.Transport, secrets, host), null);
        }
        catch (Exception e) when (e is IOException or ArgumentException)
        {
            return (null, $"this host has no usable auth key ({e.Message.TrimEnd('.')})");
        }
    }

    private static async Task<CollectedPart> FromFilesAsync(ReportPlace place, CollectedPart asked, int bytesMax)
    {
        var known = Stored(place) with { Status = asked.Status };
        var files = PartWriter.Unpack(await NodePart.MakeAsync(place, known, bytesMax), bytesMax);
        var why = asked.Result == ReportNode.OlderRelease ? "it is of an older release" : asked.Why;
        return asked with { Result = ReportNode.FromFiles, Why = why, Files = files };
    }

    /// <summary>The state after the entries that the log on this disk has as committed.</summary>
    private static NodeKnowledge Stored(ReportPlace place)
    {
        try
        {
            var history = Path.Combine(place.Local.SpoolDir, AuditDatabase.FileName);
            var state = StoredEntries
                .Read(place.Local.SpoolDir, AppliedIn(history))
                .Aggregate(ClusterState.Empty, (before, entry) => AppliedEntry.Take(before, entry).State);
            var times = ForecastHandler.Times(history, state);
            return new NodeKnowledge(null, StateFile.Of(state, times, ProductVersion.Short, DateTimeOffset.UtcNow), "");
        }
        catch (Exception e)
            when (e
                    is UsageException
                        or IOException
                        or LogDamagedException
                        or StateSnapshotException
                        or CorruptEventException
                        or UnknownEventException
                        or StartupException
            )
        {
            return new NodeKnowledge(null, null, $"{ReportArchive.State}: {e.Message}");
        }
    }

    private static long AppliedIn(string history)
    {
        try
        {
            using var queries = AuditQueries.Open(history);
            return queries.Applied;
        }
        catch (Exception e) when (e is Microsoft.Data.Sqlite.SqliteException or AuditDamagedException)
        {
            return 0;
        }
    }

    /// <summary>Only the owner may read the archive: it describes the site.</summary>
    private static void Write(ReportIndex index, CollectedPart[] parts)
    {
        var file = new FileStream(
            index.File,
            new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                UnixCreateMode = AuthKeyRules.FileMode,
            }
        );
        try
        {
            using (file)
                ArchiveWriter.Write(file, index, parts);
        }
        catch (IOException e)
        {
            File.Delete(index.File);
            throw new IOException($"{index.File} cannot be written: {e.Message}; name a file on another disk", e);
        }
    }

    private static string Summary(ReportIndex index) =>
        $"""
            {string.Join('\n', index.Nodes)}
            Wrote {index.File} ({Words.Size(new FileInfo(index.File).Length)}).
            Secrets that drcm knows are replaced by ***. Names, addresses and other output of scripts are not.
            """;
}
