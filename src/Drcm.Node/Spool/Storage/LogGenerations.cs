using Drcm.Consensus;
using Drcm.StateMachine;

namespace Drcm.Node.Spool.Storage;

/// <summary>Generations in the form that the log uses, and the directories of their logs in a spool: <c>raft</c> for
/// the first one, <c>raft-NUMBER-OWNER-RUN</c> for each later one. RUN is the incarnation of the owner's daemon, so
/// that two histories never share a directory.</summary>
internal static class LogGenerations
{
    /// <summary>Logs of other generations that a spool keeps: the newest ones, and more than anybody will
    /// read.</summary>
    private const int SetAsideMax = 4;

    public static LogGeneration Of(Generation generation) =>
        generation.IsFirst
            ? LogGeneration.First
            : new LogGeneration(
                string.Create(CultureInfo.InvariantCulture, $"{generation.Number} {generation.Owner} {generation.By}"),
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{LogGeneration.FirstDirectory}-{generation.Number}-{generation.Owner}-{generation.By}"
                )
            );

    /// <summary>The generation that the promise file of a spool names; the first one if the file is missing or cannot
    /// be read.</summary>
    public static LogGeneration Present(string spoolDir)
    {
        try
        {
            return Of(new PromiseFile(spoolDir).Read().Generation);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or StartupException)
        {
            return LogGeneration.First;
        }
    }

    /// <summary>Directories of the logs that are set aside, the newest first. Sorted by generation and run, because the
    /// clock may have been wrong when a directory got its time.</summary>
    /// <exception cref="IOException">The spool cannot be read.</exception>
    public static IReadOnlyList<string> SetAside(string spoolDir, LogGeneration present) =>
        [
            .. Directory
                .EnumerateDirectories(spoolDir, LogGeneration.FirstDirectory + "*")
                .Select(d => Path.GetFileName(d))
                .Where(d => IsLog(d) && d != present.Directory)
                .OrderByDescending(AgeOf),
        ];

    /// <summary>Whether there is a log of any generation.</summary>
    public static bool HasLog(string spoolDir) =>
        Directory
            .EnumerateDirectories(spoolDir, LogGeneration.FirstDirectory + "*")
            .Any(d => IsLog(Path.GetFileName(d)));

    /// <summary>Removes the oldest logs if there are more than a spool keeps.</summary>
    /// <exception cref="IOException">A log cannot be removed.</exception>
    public static void RemoveOldest(string spoolDir, LogGeneration present)
    {
#pragma warning disable RS0030 // Logs of this node in its spool.
        foreach (var name in SetAside(spoolDir, present).Skip(SetAsideMax))
            Directory.Delete(Path.Combine(spoolDir, name), recursive: true);
#pragma warning restore RS0030
    }

    private static (long Number, long Run) AgeOf(string name)
    {
        var words = name.Split('-');
        return words.Length < 2 ? default : (NumberOf(words[1]), NumberOf(words[^1]));
    }

    private static long NumberOf(string word) =>
        long.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;

    /// <summary>Excludes <c>raft.removed</c>, the log of a member that was removed, and copies such as
    /// <c>raft-backup</c>.</summary>
    private static bool IsLog(string name) =>
        name == LogGeneration.FirstDirectory
        || (
            name.Split('-') is [LogGeneration.FirstDirectory, var number, _, .., var run]
            && NumberOf(number) > 0
            && NumberOf(run) > 0
        );
}
