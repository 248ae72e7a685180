using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Drcm.Node.History.Audit;
using Drcm.Node.Host.Files;
using Drcm.Node.Host.Scripts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;
using Microsoft.Data.Sqlite;

namespace Drcm.Node.Service.Support;

/// <summary>What the daemon knows, or what its files say about that.</summary>
/// <param name="WhyNot">Why the status or the state is missing.</param>
internal sealed record NodeKnowledge(ClusterStatus? Status, StateFile? State, string WhyNot);

/// <summary>Makes the part of one node in a report. Secrets are hidden here, so they never leave their host. A file
/// that cannot be read is left out, with the reason.</summary>
internal sealed class NodePart
{
    public const string Status = "status.json";

    public const string Versions = "versions.txt";

    /// <summary>Largest log or history. A daemon has one of them in its memory at a time.</summary>
    private const int FileBytesMax = 8 * 1024 * 1024;

    /// <summary>The history gets this part of the room, and the logs get the rest.</summary>
    private const int HistoryShare = 3;

    /// <summary>Less of a rotated log is not worth a file.</summary>
    private const int LogBytesMin = 16 * 1024;

    private const int ConfigurationsMax = 10;

    private const int JournalBytesMax = 256 * 1024;

    private static readonly TimeSpan JournalTimeout = TimeSpan.FromSeconds(5);

    /// <summary>No further file is begun after this time, so that the rest of the minute is left for sending.</summary>
    private static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(20);

    private readonly long _began = Stopwatch.GetTimestamp();
    private readonly ReportPlace _place;
    private readonly Secrets _secrets;
    private readonly PartWriter _part;

    private NodePart(ReportPlace place, Secrets secrets, PartWriter part) =>
        (_place, _secrets, _part) = (place, secrets, part);

    /// <returns>As <see cref="PartWriter"/> packs it.</returns>
    /// <exception cref="IOException">A file with secrets cannot be read, so they could not be hidden.</exception>
    /// <exception cref="UnauthorizedAccessException">The same.</exception>
    public static async Task<byte[]> MakeAsync(ReportPlace place, NodeKnowledge known, int bytesMax)
    {
        var (journal, databases) = (await JournalAsync(), await DatabasePart.FindAsync(place));
        // On a thread of its own: a slow disk must not hold up the few threads of the daemon's pool.
        return await Task.Factory.StartNew(
            () =>
            {
                using var part = new PartWriter(bytesMax);
                new NodePart(place, HostSecrets.Of(place), part).Add(known, journal, databases);
                return part.Finish();
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
    }

    /// <summary>Only the journal has the reason why a daemon did not start, and the lines of the guard.</summary>
    private static async Task<string> JournalAsync()
    {
        if (!Directory.Exists("/run/systemd/system"))
            return "";
        var call = new ScriptCall
        {
            Resource = default,
            Action = ScriptAction.Status,
            Timeout = JournalTimeout,
            OutputMax = JournalBytesMax,
            Context = new ScriptContext(new NodeId("report"), LogIndex.None, "collects a report"),
            Words =
            [
                "journalctl",
                "--no-pager",
                "--quiet",
                "--output=short-iso-precise",
                "--lines=1000",
                "--unit=drcm*",
            ],
        };
        return (await new ScriptRunner().RunAsync(call, CancellationToken.None)).Output;
    }

    private void Add(NodeKnowledge known, string journal, DatabasePart[] databases)
    {
        Try(Versions, () => _part.Add(Versions, _secrets.Hide(Host())));
        if (known.WhyNot.Length > 0)
            _part.LeaveOut(_secrets.Hide(known.WhyNot));
        Try(ReportArchive.Config, () => AddText(ReportArchive.Config, _place.ConfigFile));
        if (known.State is { } state)
            Try(ReportArchive.State, () => _part.Add(ReportArchive.State, HiddenState.Of(state, _secrets)));
        if (known.Status is { } status)
            Try(Status, () => _part.Add(Status, HiddenState.Of(status, _secrets)));
        Try(ReportArchive.History, AddHistory);
        if (journal.Length > 0)
            _part.Add("logs/journal.txt", _secrets.Hide(journal));
        foreach (var database in databases)
            AddDatabase(database);
        Try("logs", () =>
        {
            var logs = LogTails.Present(_place.Local);
            if (logs.Length == 0)
                _part.LeaveOut($"logs: there are none in {_place.Local.LogDir}");
            // One share stays free for the earlier configurations.
            foreach (var (i, log) in logs.Index())
                AddLog(log, _part.Room / (logs.Length - i + 1));
        });
        Try(ConfigurationVersion.Folder, AddConfigurations);
        Try("rotated logs", () =>
        {
            foreach (var log in LogTails.Rotated(_place.Local))
            {
                if (_part.Room >= Math.Min(log.Length, LogBytesMin))
                    AddLog(log, _part.Room);
                else
                    _part.LeaveOut($"logs/{log.Name}: no room");
            }
        });
    }

    private void AddText(string name, string path) =>
        _part.Add(name, _secrets.Hide(File.ReadAllText(path).ReplaceLineEndings("\n")));

    private void AddDatabase(DatabasePart database)
    {
        if (database.Files is null)
            _part.LeaveOut(_secrets.Hide($"{database.Name}: {database.WhyNot}"));
        else
            Try($"{database.Name}/server.log", () => _part.Add($"{database.Name}/server.log", database.Log(_secrets)));
        foreach (var (name, path) in database.Settings)
            Try(name, () => _part.Add(name, database.Setting(path, _secrets)));
    }

    private void AddHistory()
    {
        var path = Path.Combine(_place.Local.SpoolDir, AuditDatabase.FileName);
        if (HistoryExcerpt.Of(path, _secrets, Math.Min(FileBytesMax, _part.Room / HistoryShare)) is { } history)
            _part.Add(ReportArchive.History, history);
        else
            _part.LeaveOut($"{ReportArchive.History}: no room");
    }

    private void AddLog(FileInfo log, int bytesMax) => Try($"logs/{log.Name}", () =>
        {
            var (lines, isWhole) = LogTails.Read(log, _secrets, Math.Min(bytesMax, FileBytesMax));
            _part.Add($"logs/{log.Name}", lines);
            if (!isWhole)
                _part.LeaveOut($"logs/{log.Name}: all but the newest {Words.Size(lines.Length)}");
        });

    private void AddConfigurations()
    {
        var directory = Path.Combine(_place.Local.SpoolDir, ConfigurationVersion.Folder);
        if (!Directory.Exists(directory))
            return;
        foreach (
            var path in Directory
                .GetFiles(directory, "*.cfg")
                .OrderDescending(StringComparer.Ordinal)
                .Take(ConfigurationsMax)
        )
            AddText($"{ConfigurationVersion.Folder}/{Path.GetFileName(path)}", path);
    }

    private string Host() =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"""
            drcm: {ProductVersion.Short}
            feature level: {FeatureLevel.Newest}
            host: {Dns.GetHostName()}
            system: {RuntimeInformation.OSDescription}, {RuntimeInformation.OSArchitecture}
            kernel: {Kernel("sys/kernel/osrelease")}
            clock: {DateTimeOffset.Now:O}
            seconds since boot: {Kernel("uptime").Split(' ')[0]}
            load: {Kernel("loadavg")}
            free in {_place.Local.SpoolDir}: {Free(_place.Local.SpoolDir)}
            free in {_place.Local.LogDir}: {Free(_place.Local.LogDir)}

            """
        );

    private static string Kernel(string name) =>
        BestEffort.Read(() => File.ReadAllText($"/proc/{name}").Trim(), "unknown");

    private static string Free(string directory) =>
        BestEffort.Read(() => Words.Size(new DriveInfo(directory).AvailableFreeSpace), "unknown");

    private void Try(string what, Action add)
    {
        try
        {
            if (Stopwatch.GetElapsedTime(_began) < TimeMax)
                add();
            else
                _part.LeaveOut($"{what}: no time");
        }
        catch (Exception e)
            when (e
                    is IOException
                        or UnauthorizedAccessException
                        or SqliteException
                        or AuditDamagedException
                        or StateSnapshotException
                        or RegexMatchTimeoutException
            )
        {
            _part.LeaveOut(_secrets.Hide($"{what}: {e.Message}"));
        }
    }
}
