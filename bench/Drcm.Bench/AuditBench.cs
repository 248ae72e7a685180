using System.Diagnostics;
using Drcm.Consensus;
using Drcm.Integration.Tests.Node.History;
using Drcm.Node.History.Audit;
using Drcm.Node.History.AuditTool;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.Bench;

/// <summary>Measures a million events, as many as a cluster commits in a year: applying them to the state, writing them
/// to audit.db, and querying them.</summary>
internal static class AuditBench
{
    public const int EventsDefault = 1_000_000;

    private const int SlotsPerNode = 8;
    private const int Questions = 7;

    public static void Run(int events)
    {
        var directory = Directory.CreateTempSubdirectory("drcm-bench-").FullName;
        try
        {
            // Warm-up, as in a daemon that has been running for a while.
            IntoFile(
                Path.Combine(directory, "warm.db"),
                new RealisticLog(SlotsPerNode, 2).Grow(events / 20, Pace(events)).Entries
            );
            var (entries, count, until) = Made(events);
            Console.WriteLine(
                $"{count} events in {entries.Length} entries, {entries.Sum(e => (long)e.Payload.Length) / count} "
                    + "bytes of log for each"
            );
            Time("into state (decode and apply), s", () => IntoState(entries));
            var path = Path.Combine(directory, AuditDatabase.FileName);
            Time("into audit.db, s", () => IntoFile(path, entries));
            Row("audit.db for each event, bytes", new FileInfo(path).Length / (double)count);
            Ask("audit --since 24h of the newest day, ms", path, book =>
                Report(book, until - TimeSpan.FromHours(24), until)
            );
            Ask("audit --since 24h of a day in the middle, ms", path, book =>
                Report(book, until - TimeSpan.FromDays(180), until - TimeSpan.FromDays(179))
            );
            Ask("audit --at the newest moment, ms", path, book => At(book, until));
            Ask("audit --at half a year ago, ms", path, book => At(book, until - TimeSpan.FromDays(180)));
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    /// <summary>Stores all payloads in one block of memory, like a segment of the log. With a million small arrays,
    /// this would measure the garbage collector.</summary>
    private static (CommittedEntry[] Entries, int Events, DateTimeOffset Until) Made(int events)
    {
        var log = new RealisticLog(SlotsPerNode, 1).Grow(events, Pace(events));
        var bytes = new byte[log.Entries.Sum(e => e.Payload.Length)];
        var entries = new CommittedEntry[log.Entries.Count];
        for (var (i, at) = (0, 0); i < entries.Length; at += entries[i++].Payload.Length)
        {
            log.Entries[i].Payload.CopyTo(bytes.AsMemory(at));
            entries[i] = log.Entries[i] with { Payload = bytes.AsMemory(at, log.Entries[i].Payload.Length) };
        }
        return (entries, log.Events, log.At);
    }

    /// <summary>Time between two simulated incidents (about 35 events each), so that all of them together cover one
    /// year.</summary>
    private static TimeSpan Pace(int events) => TimeSpan.FromDays(365) / (events / 12.0);

    private static void IntoState(IReadOnlyList<CommittedEntry> entries)
    {
        var state = ClusterState.Empty;
        foreach (var entry in entries)
            state = Transition.Apply(state, new LogIndex(entry.Index), EventCodec.Decode(entry.Payload)).State;
    }

    private static void IntoFile(string path, IReadOnlyList<CommittedEntry> entries)
    {
        using var database = AuditDatabase.Open(path);
        using var projector = new AuditProjector(database, TimeProvider.System);
        foreach (var entry in entries)
        {
            projector.Take(entry);
            if (projector.RowsWaiting >= AuditOptions.RowsPerTransactionDefault)
                projector.Commit();
        }
        projector.Commit();
    }

    private static void Report(AuditQueries book, DateTimeOffset since, DateTimeOffset until)
    {
        var arguments = AuditArguments.Parse(
            [$"--since={since:yyyy-MM-ddTHH:mm:ssK}", $"--until={until:yyyy-MM-ddTHH:mm:ssK}"],
            until
        );
        TimelineReport.Print(book, AuditQuestion.Of(arguments, book), arguments, [], TextWriter.Null);
    }

    private static void At(AuditQueries book, DateTimeOffset at)
    {
        var arguments = AuditArguments.Parse([$"--at={at:yyyy-MM-ddTHH:mm:ssK}"], at);
        AtReport.Print(book, AuditQuestion.Of(arguments, book), arguments, TextWriter.Null);
    }

    /// <summary>Runs a query several times. The first run is cold, like a call of drcm by an operator. The median is
    /// that of the other runs.</summary>
    private static void Ask(string what, string path, Action<AuditQueries> ask)
    {
        var times = new List<double>();
        for (var i = 0; i < Questions; i++)
        {
            var started = Stopwatch.GetTimestamp();
            using (var book = AuditQueries.Open(path))
                ask(book);
            times.Add(Stopwatch.GetElapsedTime(started).TotalMilliseconds);
        }
        Row($"{what}: first", times[0]);
        times.Sort();
        Row($"{what}: median", times[times.Count / 2]);
    }

    private static void Time(string what, Action action)
    {
        var (started, busy) = (Stopwatch.GetTimestamp(), Environment.CpuUsage.TotalTime);
        action();
        Row(what, Stopwatch.GetElapsedTime(started).TotalSeconds);
        Row("  of it processor time", (Environment.CpuUsage.TotalTime - busy).TotalSeconds);
    }

    private static void Row(string what, double value) =>
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{what, -62}{value, 9:0.00}"));
}
